export { optional, readName, readSignal } from "./arguments.js";
export { LeaseLost, LockLost, OutcomeUnknown, RevisionConflict, StoreClosed, StoreUnavailable } from "./errors.js";
export { createKv } from "./handle.js";
export { AbortScope } from "./scope.js";
export { Session } from "./session.js";
export type * from "./types.js";
