export { toUseKey, type Use } from "./activity.js";
export { toClientKey } from "./entries.js";
export type { FailoverCheck } from "./failover.js";
export { adviceFor, type ClientId, FINDING_KINDS } from "./kinds.js";
export type { StoreState } from "./leases.js";
export { RETURN_MS, WAKE_MS } from "./limits.js";
export { ClientObserver, type CountedFinding, toFaultId } from "./observer.js";
export type { MasterState, RelayedCall, WaitCheck } from "./waits.js";
