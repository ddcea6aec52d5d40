/** A client uses a master for calls or renewals if the last one was served there within this time. */
export const ACTIVE_MS = 10_000;
/** A client calls regularly if it was served in this many different seconds of the last `ACTIVE_MS`. */
export const REGULAR_SECONDS_MIN = 4;
/** Calls at other masters prove a failover only after this time, because a client that takes turns reaches the faulty one later. */
export const FAILOVER_PROOF_MS = 3_000;
/** A master that wakes from a pause starts on the requests that were waiting within this time. */
export const WAKE_MS = 3_000;
/** A client that has not come back this long after a fault is taken to stay away. */
export const RETURN_MS = 30_000;
/** A serializable read is stale if it lacks a write that was acknowledged at least this long before. */
export const STALE_MS = 1_000;
/** Errors that are closer together belong to concurrent calls, and count as one. */
export const ERROR_SPACING_MS = 2;
/** A client ignores a compaction if the same revision is refused this often, over at least `REFUSALS_MS`. */
export const REFUSALS_MAX = 3;
export const REFUSALS_MS = 10_000;
/** An equal write within this time after a lost response is taken for a retry. */
export const RETRY_MS = 10_000;
/** A write that is stored this soon after a Kubernetes Lease has run out may have been sent in time. */
export const LEASE_GRACE_MS = 1_000;
/** At most this many keys are remembered as having been written under one lock. */
export const PROTECTED_KEYS_MAX = 100;
/** A client spreads its calls if it changed masters this often, within `ACTIVE_MS` or within its last `SPREAD_CALLS` calls. */
export const SPREAD_SWITCHES = 4;
export const SPREAD_CALLS = 6;
/** A call that a faulty master holds for this long has stalled. */
export const STALL_MS = 1_000;
/** A client needs one stalled call to notice a fault. This many show that the client keeps using the master. */
export const STALLS_MIN = 3;
/** An outage has lasted through a whole fault after this share of the time that a client has to leave. Pings that take 40 s of 60 stay below it. */
export const WAITED_OUT_SHARE = 0.75;
/** At most this many expired locks are remembered until their holders release them. */
export const LOST_LOCKS_MAX = 1_000;
/** One repeated event proves nothing, because what a master sent may not have arrived. This many resumptions with one are a habit. */
export const REPETITIONS_MIN = 3;
