import type { FaultKind } from "./kinds.js";

// Keeps the public type `MasterFaults` compatible with version 0.4.0. Fault kinds that were added later are left out,
// because a wider union would break programs that handle every kind.

/** Checks at compile time that each listed kind still exists. */
type ExistingKinds<Kinds extends FaultKind> = Kinds;

/** These are the fault kinds of version 0.4.0. */
type ReleasedFaultKind = ExistingKinds<
  | "kill"
  | "kill-leader"
  | "write-timeout"
  | "write-cut"
  | "write-error"
  | "write-throttle"
  | "write-conflict"
  | "echo-late"
  | "watch-late"
  | "watch-silent"
  | "watch-end"
  | "watch-reset"
  | "watch-expire"
  | "watch-gone"
  | "watch-fragments"
  | "stale-list"
  | "renewals-withheld"
  | "lease-end"
  | "no-leader"
>;

/** Narrows the `kind` of a fault, or of a fault's status, to the kinds of version 0.4.0. */
export type Released<Fault extends { readonly kind: FaultKind }> = Omit<Fault, "kind"> & { readonly kind: ReleasedFaultKind };
