/** A value, a transaction or a line on standard input may be this large. A store accepts requests of 1.5 MiB by default. */
export const INPUT_BYTES_MAX = 64 * 1024 * 1024;
/** This is the default of `--max-request-bytes`. */
export const REQUEST_BYTES_MAX = 2 * 1024 * 1024;
/** Output is collected until it has this size, because a system call for each key would dominate a large read. */
export const OUTPUT_BATCH_BYTES = 256 * 1024;
/** With HTTP/2's default of 64 KiB, the server of a large response would mostly wait for window updates. */
export const FLOW_CONTROL_WINDOW_BYTES = 16 * 1024 * 1024;
/** A call that found no server is repeated after a pause, which doubles between these bounds. */
export const RETRY_PAUSE_MS_MIN = 50;
export const RETRY_PAUSE_MS_MAX = 400;
/** gRPC for Go pings no more often than this, whatever `--keepalive-time` says. etcd disconnects clients that ping more often. */
export const PING_INTERVAL_MS_MIN = 10_000;
/** A renewal of a lease without a response is repeated after this time. */
export const RENEWAL_TIMEOUT_MS = 3_000;
/** Timers of Node.js fire immediately if their delay is longer. */
export const TIMER_MS_MAX = 2 ** 31 - 1;
/** Without `--range`, the deletion of a range waits this long, so that the user can interrupt it. */
export const RANGE_DELETION_DELAY_MS = 2_000;
/** The lease of a lock or an election has this TTL unless the user gives one. */
export const LOCK_TTL_SECONDS = 10n;
export const SESSION_TTL_SECONDS = 60;
