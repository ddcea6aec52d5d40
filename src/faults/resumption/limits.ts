// These are the time windows and size limits of the checker that verifies, during `trimast run --chaos`, that clients
// resume their watches correctly after a fault. A watch's successor is the watch that resumes it, and its scope is the
// set of watched keys. A user is the identity with which a client authenticates.

/**
 * A read within this time after a watch was opened counts as part of the resumption, because some clients open the
 * watch first and then read.
 */
export const READ_AFTER_OPEN_MS = 2_000;
/** A watch that ended without a fault is assumed to be resumed within this time or never. */
export const REOPEN_WITHOUT_FAULT_MS = 5_000;
/**
 * When a client closes a watch and opens the next on another master, the close may be recorded up to this long after
 * the opening.
 */
export const CLOSE_DELAY_MS = 200;
/**
 * A fault is considered to last this much longer after the masters accept writes again, because some masters and clients notice the
 * recovery late. The value must be shorter than the pause between two faults.
 */
export const FAULT_AFTERMATH_MS = 500;
/**
 * If the same user opens yet another watch of the same keys within this time after a resumption, it is unclear which of the
 * two is the successor.
 */
export const SUCCESSOR_AMBIGUITY_MS = 10_000;
/**
 * A watch that is not reopened within this time counts as abandoned. client-go and gRPC libraries reconnect within
 * seconds after a single failure.
 */
export const REOPEN_TIMEOUT_MS = 30_000;
/**
 * This replaces `REOPEN_TIMEOUT_MS` if the watch was itself opened after a fault, because client-go backs off for up to
 * 60 s after repeated failures.
 */
export const REOPEN_TIMEOUT_AFTER_BACKOFF_MS = 90_000;
/** A period of at least this length in which a watch sends nothing is remembered, because the client may have disconnected during it. */
export const IDLE_PERIOD_MS_MIN = 200;
/** At most this many idle periods are remembered for each watch. */
export const IDLE_PERIODS_MAX = 16;
/** At most this many reads are remembered for each user and scope. */
export const RECENT_READS_MAX = 2_000;
/** At most this many scopes are tracked for each user. Further watches are not checked. */
export const SCOPES_PER_USER_MAX = 100_000;
/** The commit times of this many revisions are remembered. Beyond that, the older half is dropped. */
export const COMMIT_TIMES_MAX = 1_000_000;
/** A watch that expires within this time, without having sent an event, was refused. */
export const REFUSAL_MS = 1_000;
/** A client that closed its watch is blamed for a gap only if an event had been overdue for this long when it opened the next. */
export const OVERDUE_MS = 1_000;
