// These are the timeouts and limits of the `trimast/kv` handle, the high-level client for keys, watches, leases, locks
// and elections.

/**
 * This is the timeout for one call with all its attempts. It is longer than a member's own request timeout, and longer
 * than an election.
 */
export const CALL_MS_MAX = 15_000;
/**
 * This is the timeout for one attempt of a retriable call, so that an unresponsive server does not use up all of the
 * call's time.
 */
export const ATTEMPT_MS_MAX = 5_000;
/**
 * The store's deadline for a write is this much earlier than the call's, so that the store can still report that the
 * write was never proposed to Raft.
 */
export const DEADLINE_MARGIN_MS = 500;
export const RETRY_PAUSE_MS = 100;
/** The number of keys in the first page of a list. Later pages have more, if that many of the largest so far fit into PAGE_BYTES. */
export const PAGE_KEYS = 500;
export const PAGE_KEYS_MAX = 10_000;
export const PAGE_BYTES = 2 * 1024 * 1024;
/**
 * A watch buffers this many changes for a slow reader before its stream is paused. The store then keeps them, until a
 * compaction.
 */
export const WATCH_BUFFER_EVENTS_MAX = 1_000;
/** Maximum number of compare-and-set rounds of one `update` or `transaction`, and the longest random pause between two rounds. */
export const UPDATE_ATTEMPTS_MAX = 100;
export const UPDATE_PAUSE_MS_MAX = 100;
/**
 * Updates of one key are queued. After this time the next one starts anyway, to avoid a deadlock if the running update's
 * callback waits for it.
 */
export const UPDATE_QUEUE_WAIT_MS_MAX = 1_000;
/** Default TTL of a lock's or a leader's lease. etcd's sessions use 60 s, so a dead holder blocks the others for that long there. */
export const LOCK_TTL_SECONDS = 10;
/** The TTL is limited because timers overflow after 24 days. */
export const TTL_SECONDS_MAX = 7 * 24 * 3600;
/** A lease is renewed this often per TTL, as by etcd's client. */
export const RENEWALS_PER_TTL = 3;
/** The share of its TTL for which a holder trusts a lease. The rest allows for clock drift, and gives it time to stop. */
export const TTL_TRUSTED_FRACTION = 0.9;
/** `close` waits this long for callbacks to return and leases to be revoked. Remaining leases expire by themselves. */
export const CLOSE_MS_MAX = 2_000;
/** By default a cache is stale if the store has not confirmed it for this long. That outlasts an election and a failover. */
export const CACHE_STALE_MS = 10_000;
export const CACHE_STALE_MS_MIN = 100;
export const CACHE_CHECKS_PER_STALE_TIME = 4;
/** A cache moves this many changed keys into its sorted list one by one. After more changes it sorts all keys again. */
export const CACHE_UNSORTED_KEYS_MAX = 200;
