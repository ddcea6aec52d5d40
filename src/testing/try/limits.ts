/** With two, a field that is random would too often be the same. */
export const REFERENCE_RUNS = 3;
/** An alarm counts if it comes again in one of so many more plays. */
export const CONFIRMATIONS_MAX = 2;
/** An alarm that could heal gets this much time after the patience. It outlasts the retry of common frameworks: kopf's comes after 60 s. */
export const LONG_WAIT_MS = 70_000;
/** From the program's start to its first request: a JVM, or a compiler in front of it. */
export const START_MS_MAX = 60_000;
/** The default time for which a step may run without any change in the cluster. Above the 30 s after which `kubectl wait` reports by itself. */
export const STEP_LIMIT_MS = 60_000;
/** Held events are released after so many times the usual rest, if a step that has reached the cluster does not end. */
export const STEP_WAITS_FACTOR = 2;
/** For the EXIT traps of the steps, at the end of a run. */
export const SHELL_EXIT_MS_MAX = 2_000;
export const POLL_MS = 20;
/** Cap on the time credited per poll, so that a stall of this process is not taken for idleness. */
export const POLL_ELAPSED_MS_MAX = 30;
/** Cap on the cluster's time that passes during a stall of this process. Far below the election timeout. */
export const STALL_ELAPSED_MS_MAX = 50;
/** While the program or the cluster runs or waits for a CPU, time counts so much. Not 0: a program that spins must come to its verdict too. */
export const BUSY_TIME_FACTOR = 0.2;
/** That check reads two files for each thread. */
export const POLLS_PER_BUSY_CHECK = 3;
/** A poll with less idle time counts as busy without that check. */
export const IDLE_MS_MIN = 2;
/** Where the runs without faults show no pause at all, the program still gets this long to do more. */
export const SETTLE_MS_MIN = 100;
/** After a fault or a failed write, rest takes this much longer than usual: many clients retry after exactly one second. */
export const DISTURBED_FACTOR = 1.25;
/** So many times the usual rest for a watch to come back, for retries of failed writes, or for a program that has only asked what the API serves to do more. */
export const RETURN_FACTOR = 3;
/** The first run waits so many times the usual rest, to learn whether the program pauses in its work. */
export const FIRST_REST_FACTOR = 6;
/** The later runs without faults wait so many times the longest pause that it saw. */
export const PAUSE_FACTOR = 1.5;
/** Restarts of a program that ends by itself, in one run. */
export const RESTARTS_MAX = 5;
/** With `--as-pod`, before the second restart. A kubelet begins with 10 s, or with this under ReduceDefaultCrashLoopBackOffDecay. */
export const BACKOFF_MS = 1_000;
/** For a second copy to take over, on top of the patience: client-go's Leases last 15 s, others' up to a minute. */
export const TAKEOVER_MS_MAX = 60_000;
/** How long an old state lasts after a restart: the watch that follows a stale list is this late. */
export const STALE_MS = 2_000;
/** Events and changes of one run. A program that makes more never comes to rest. */
export const EVENTS_MAX = 200_000;
/** The end of a process's output that is kept. */
export const OUTPUT_CHARS_MAX = 256 * 1024;
/** Different requests of one run whose denial by RBAC is reported. */
export const DENIALS_MAX = 20;
/** Between the runs without faults, in their report. */
export const DIFFERENCES_MAX = 20;
/** Only the first hits of a fault renew the patience: a client that retries against a lasting one would renew it for ever. */
export const DISTURBING_HITS_MAX = 3;
/** With a fault, a step and its rest may take so many times as long as without, on top of the limits of all their waits. */
export const DEADLINE_FACTOR = 3;
/** From a watch's return to the second fault: its client has read the response's head by then. */
export const SECOND_FAULT_MS = 200;
/** The runs without faults in a plan's file: as written, and before compression. Larger ones are left out. */
export const CARRIED_BYTES_MAX = 256 * 1024;
export const CARRIED_TEXT_BYTES_MAX = 16 * 1024 * 1024;
