export type { Check } from "./checks.ts";
export { type VerifyReport, verifyStore } from "./verify.ts";
