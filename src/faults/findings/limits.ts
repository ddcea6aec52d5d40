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
/** This many errors within `ERROR_WINDOW_MS` suggest retries without a pause. A pause of 100 ms stays below that. */
export const ERRORS_MAX = 32;
export const ERROR_WINDOW_MS = 3_000;
/** Errors that are closer together belong to concurrent calls, and count as one. */
export const ERROR_SPACING_MS = 2;
/** A client ignores a compaction if the same revision is refused this often, over at least `REFUSALS_MS`. */
export const REFUSALS_MAX = 3;
export const REFUSALS_MS = 10_000;
/** An equal write within this time after a lost response is taken for a retry. */
export const RETRY_MS = 10_000;
/** A write that is stored this soon after a Kubernetes Lease has run out may have been sent in time. */
export const LEASE_GRACE_MS = 1_000;
/** For each client, at most this many keys are remembered as being written without a lock. */
export const UNLOCKED_KEYS_MAX = 10_000;
/** A client is suspected of an off-by-one error after this many resumptions that repeat its last event. */
export const EARLY_RESUMPTIONS_MIN = 3;
