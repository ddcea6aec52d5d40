/** One call with all its tries. Longer than a member's own time limit for a request, and than an election. */
export const CALL_MS_MAX = 15_000;
/** One try of a call that may be repeated: a silent server must not use up all of its time. */
export const TRY_MS_MAX = 5_000;
/** The store's deadline for a write is so much earlier than the call's, so that it can still say that the write is in no log. */
export const VERDICT_MS = 500;
export const RETRY_PAUSE_MS = 100;
/** Keys in one read of a list. */
export const PAGE_KEYS = 500;
/** Changes that a watch holds for a slow reader before its stream is paused. The store then keeps them, until a compaction. */
export const WATCH_BUFFER_EVENTS_MAX = 1_000;
/** Compare-and-set rounds of one `update`, and the longest random pause between two. */
export const UPDATE_TRIES_MAX = 100;
export const UPDATE_PAUSE_MS_MAX = 100;
/** After this time the next `update` of the same key begins anyway: `change` may be waiting for it. */
export const UPDATE_TURN_MS_MAX = 1_000;
/** Of a lock's or a leader's lease. etcd's sessions have 60 s, which is how long a dead holder then blocks the others. */
export const HOLD_TTL_SECONDS = 10;
/** Timers hold 24 days. */
export const TTL_SECONDS_MAX = 7 * 24 * 3600;
/** As in etcd's client. */
export const RENEWALS_PER_TTL = 3;
/** The share of its TTL for which a holder trusts a lease. The rest allows for clock drift, and gives it time to stop. */
export const TTL_TRUSTED = 0.9;
/** `close` waits so long for callbacks to return and leases to be revoked. What is left expires by itself. */
export const CLOSE_MS_MAX = 2_000;
