export { optional, readName, readSignal } from "./arguments.ts";
export { LeaseLost, LockLost, OutcomeUnknown, RevisionConflict, StoreClosed, StoreUnavailable, TransactionConflict } from "./errors.ts";
export { createKv, createNamespace } from "./handle.ts";
export { AbortScope } from "./scope.ts";
export { Session } from "./session.ts";
export type * from "./types.ts";
