export { RESIZE_CONDITIONS } from "./conditions.ts";
export { STATEFUL_TERMINATION_MS } from "./limits.ts";
export { DEADLINE, planPod } from "./plan.ts";
export { isAhead, isSidecar } from "./restarts.ts";
export type * from "./types.ts";
