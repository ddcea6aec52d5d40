import type { FaultKind } from "./kinds.js";

type Among<Kinds extends FaultKind> = Kinds;

/**
 * The kinds of release 0.4.0. `MasterFaults` keeps the form in which that release exported it, so its types have only these.
 */
type ReleasedFaultKind = Among<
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

/** A fault, or a view of one, as release 0.4.0 declared it. */
export type Released<Fault extends { readonly kind: FaultKind }> = Omit<Fault, "kind"> & { readonly kind: ReleasedFaultKind };
