export type { ImageAccess, PullSecret } from "./access.ts";
export { PullRecords } from "./records.ts";
