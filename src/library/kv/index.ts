export { optional, readName, readSignal } from "./arguments.ts";
export { LeaseLost, LockLost, OutcomeUnknown, RevisionConflict, StoreClosed, StoreUnavailable } from "./errors.ts";
export { createKv } from "./handle.ts";
export { AbortScope } from "./scope.ts";
export { Session } from "./session.ts";
export type * from "./types.ts";
