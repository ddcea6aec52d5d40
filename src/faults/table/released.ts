import type { FaultKind } from "./kinds.js";

// Keeps the public type `MasterFaults`, the library's fault injection API, compatible with the released version 0.4.0. Fault
// kinds that were added after that release are left out, because a wider union would break programs that handle every kind.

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

/** The type `Fault` (a fault or a fault's status) as it was released in version 0.4.0: its `kind` excludes the newer kinds. */
export type Released<Fault extends { readonly kind: FaultKind }> = Omit<Fault, "kind"> & { readonly kind: ReleasedFaultKind };
