// Timings and limits of `trimast try`, which tests a controller by running the user's shell steps, first without faults (the baseline
// runs) and then once for each plan of faults.

// ---- Repetitions

/** The number of baseline runs. With only two, a random field would too often have the same value in both. */
export const BASELINE_RUNS = 3;
/** A failure is confirmed if it recurs within this many replays. */
export const CONFIRMATIONS_MAX = 2;

// ---- Idleness
// A controller does not announce that it has finished its work. It counts as idle once it has changed nothing for a time, the idle
// threshold. Each run computes its threshold from the controller's pauses between changes, and from a fixed duration, `--quiet`.

/** In the first baseline run the pauses are still unknown, so the threshold is generous: up to this multiple of `--quiet`. */
export const FIRST_RUN_IDLE_FACTOR = 6;
/** In later baseline runs, the threshold is this multiple of the longest pause seen so far, but at least `--quiet`. */
export const PAUSE_FACTOR = 1.5;
/**
 * Once the baseline is recorded, runs can save time with a shorter threshold:
 * min(`--quiet`, IDLE_THRESHOLD_MS_MIN + 2 * the step's longest pause in the baseline).
 */
export const IDLE_THRESHOLD_MS_MIN = 100;
/** After a fault or a failed write, a run waits this multiple of `--quiet`, because many clients retry after exactly one second. */
export const AFTER_FAULT_FACTOR = 1.25;
/**
 * A run waits this multiple of `--quiet` in three cases: for the controller to reopen a watch, for it to retry a failed
 * write, and for its first resource request if it has so far only called the discovery API.
 */
export const RECOVERY_WAIT_FACTOR = 3;
/**
 * Watch events that a fault withholds are delivered after this multiple of `--quiet` if a test step appears to be
 * blocked by them.
 */
export const BLOCKED_STEP_FACTOR = 2;

// ---- Timeouts
// After a fault, the controller must reach the expected state within the recovery timeout (`--patience`).

/**
 * The extra wait after the recovery timeout, which distinguishes a slow recovery from none. It exceeds the retry delays
 * of common frameworks: kopf retries after 60 s.
 */
export const EXTENDED_WAIT_MS = 70_000;
/**
 * Only the first few requests that a fault affects reset the recovery timeout. Otherwise a client that keeps retrying
 * would reset it forever.
 */
export const TIMEOUT_RESETS_MAX = 3;
/**
 * A second replica gets this long to take over, on top of the recovery timeout. client-go's Leases last 15 s, and others
 * up to a minute.
 */
export const TAKEOVER_MS_MAX = 60_000;
/**
 * The timeout from the start of the controller to its first request. It is long enough to start a JVM, or to compile
 * the controller first.
 */
export const PROCESS_START_TIMEOUT_MS = 60_000;
/**
 * By default a step may run this long without any change in the cluster. It exceeds the 30 s after which `kubectl wait` reports its
 * own timeout.
 */
export const STEP_LIMIT_MS = 60_000;
/**
 * In a run with faults, a test step's overall deadline is DEADLINE_FACTOR * (its duration in the baseline + the recovery timeout).
 * The timeouts above and the durations of the faults are added to that.
 */
export const DEADLINE_FACTOR = 3;
/** At the end of a run, the shell gets this long to run any EXIT traps that the steps have set. */
export const SHELL_EXIT_TIMEOUT_MS = 2_000;

// ---- Clocks
// Two clocks slow down under load, so that a slow machine does not fail a test:
// - The run's clock measures idleness and timeouts. A polling loop advances it.
// - The cluster's clock drives the timers of the test cluster, whose control plane runs inside this process.

export const POLL_MS = 20;
/** One poll advances the run's clock by at most this much, so that a stall of this process is not mistaken for an idle controller. */
export const POLL_ELAPSED_MS_MAX = 30;
/**
 * The run's clock advances at this rate while the controller or the cluster needs the CPU. The rate is not 0, so that a controller
 * in a busy loop still times out.
 */
export const BUSY_TIME_FACTOR = 0.2;
/** Checking whether the controller needs the CPU reads two files for each thread, so it is done only once in this many polls. */
export const POLLS_PER_BUSY_CHECK = 3;
/** If this process was idle for less than this between two polls, the interval counts as busy, whatever the controller did. */
export const IDLE_MS_MIN = 2;

// ---- Restarts and faults

/** A controller that exits by itself is restarted at most this many times in one run. */
export const RESTARTS_MAX = 5;
/**
 * With `--as-pod`, which restarts the controller like a container, the crash-loop backoff starts at this delay.
 * A kubelet starts at 10 s, or at this value with ReduceDefaultCrashLoopBackOffDecay.
 */
export const BACKOFF_MS = 1_000;
/** After a restarted controller is served a stale list, its watch is delayed by this much, so that it acts on the stale data. */
export const STALE_CACHE_LAG_MS = 2_000;
/**
 * Some plans break a watch a second time just after the controller has reopened it. This delay lets the client read the
 * response headers first.
 */
export const SECOND_FAULT_DELAY_MS = 200;

// ---- Sizes

/** Limits the events and changes of one run. A controller that exceeds it is reported as never becoming idle. */
export const EVENTS_MAX = 200_000;
/** Only the last this many characters of a process's output are kept. */
export const OUTPUT_CHARS_MAX = 256 * 1024;
/** At most this many distinct RBAC denials are reported for one run. */
export const DENIALS_MAX = 20;
/** At most this many differences between the baseline runs are reported. */
export const DIFFERENCES_MAX = 20;
/** A plan file includes the compressed results of the baseline runs, unless they are larger than this. */
export const PACKED_BASELINE_BYTES_MAX = 256 * 1024;
/** The results of the baseline runs are also left out of a plan file if their JSON is larger than this before compression. */
export const BASELINE_JSON_BYTES_MAX = 16 * 1024 * 1024;
/** Some runs kill the leader, so every cluster has this many masters. */
export const MASTER_COUNT = 3;
