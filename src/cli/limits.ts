/** How long a command waits for its signal to take effect. */
export const FAILOVER_TIMEOUT_MS = 30_000;
export const LOGS_POLL_MS = 200;
export const TOP_PERIOD_MS = 1_000;
/** A kv request without an answer. etcdctl's --command-timeout. */
export const KV_TIMEOUT_MS = 5_000;
export const WAIT_TIMEOUT_MS = 30_000;
/** `heal` waits this long for sick masters to recover before it reports on them. */
export const RECOVERY_MS_MAX = 3_000;
/** `patienceMs` is above the 10 or 15 s after which many operators reconcile again. */
export const TRY_DEFAULTS = { nodes: 3, quietMs: 1_000, patienceMs: 20_000, out: "try" } as const;
/** More jobs would not help, because the clusters of all jobs share one thread. */
export const TRY_JOBS_MAX = 16;
/** `--jobs auto` runs several plans per CPU because a plan mostly waits. Each needs memory for a cluster and a program. */
export const TRY_JOBS_PER_CPU = 4;
export const TRY_JOB_BYTES = 512 * 1024 * 1024;
export const TRY_SHARDS_MAX = 1_000;
/** How often `--time-limit` is compared with the clock. */
export const TRY_LIMIT_CHECK_MS = 200;
/** The setup and the runs without faults may exceed `--time-limit` by this much, so that a short limit still reports on them. */
export const TRY_BASELINE_GRACE_MS = 120_000;
/** The long wait and the confirmation of an alarm may exceed `--time-limit` by this much. */
export const TRY_CONFIRMATION_GRACE_MS = 900_000;
export const TRY_NODES_MAX = 100;
/** If the output is a pipe, a line of progress is printed this often. */
export const TRY_PROGRESS_MS = 15_000;
/** `kv watch --resync` pauses this long before it repeats a read that failed. */
export const KV_RESYNC_RETRY_MS = 500;
/** `trimast raft --follow` queries the masters this often. */
export const RAFT_POLL_MS = 500;
/** It prints a line again once its count has stopped rising for this long. */
export const STORY_SETTLE_MS = 1_000;
/** While a count keeps rising, it prints the line again this often. */
export const STORY_REPEAT_MS = 10_000;
/** `trimast raft` prints this many lines of the story, which are about four elections. */
export const STORY_LINES_MAX = 20;
