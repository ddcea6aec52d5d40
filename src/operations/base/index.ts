export { OperationError, type Reason } from "./error.js";
export type { Report, Warning } from "./events.js";
