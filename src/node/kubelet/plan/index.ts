export { RESIZE_CONDITIONS } from "./conditions.js";
export { STATEFUL_TERMINATION_MS } from "./limits.js";
export { DEADLINE, planPod } from "./plan.js";
export { isAhead, isSidecar } from "./restarts.js";
export type * from "./types.js";
