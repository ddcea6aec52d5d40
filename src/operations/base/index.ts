export { OperationError, type Reason } from "./error.ts";
export type { Report, Warning } from "./events.ts";
