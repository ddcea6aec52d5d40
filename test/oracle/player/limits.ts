/** A shell step is killed after this time. */
export const SHELL_MS_MAX = 60_000;
/** A request fails if its connection is idle for this long. */
export const REQUEST_IDLE_MS_MAX = 30_000;
/** A `~` step gives up after this time. */
export const RETRY_MS_MAX = 120_000;
/** Each retry starts kubectl, which takes CPU from the cluster that it waits for, so the pause doubles up to the maximum. */
export const RETRY_PAUSE_MS = 200;
export const RETRY_PAUSE_MS_MAX = 1_000;
/** A long wait pauses for this share of its time so far, if that is more. */
export const RETRY_PAUSE_SHARE = 1 / 8;
/** A `%` step waits this long for the number of events that it names. */
export const EVENTS_MS_MAX = 10_000;
export const EVENTS_POLL_MS = 20;
/** After the expected events, a `%` step waits EVENTS_SURPLUS_MS for extra ones. If it names no count, it waits EVENTS_UNCOUNTED_MS. */
export const EVENTS_SURPLUS_MS = 150;
export const EVENTS_UNCOUNTED_MS = 700;
/** Corpus requests in flight. The corpus was recorded with this batch size, and dependent requests are in different batches. */
export const CORPUS_BATCH = 16;
/** These limit how many lines of each side a diff compares (its cost is quadratic), and how many it prints. */
export const DIFF_INPUT_LINES_MAX = 400;
export const DIFF_OUTPUT_LINES_MAX = 60;
/** Reports truncate the body of a corpus request to this many characters. */
export const BODY_SHOWN_MAX = 600;
