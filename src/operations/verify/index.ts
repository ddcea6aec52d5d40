export type { Check } from "./checks.js";
export { type VerifyReport, verifyStore } from "./verify.js";
