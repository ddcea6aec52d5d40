/** How often the runtime is asked for what has changed. Source: the kubelet's relist period. */
export const RELIST_MS = 1_000;
/** The same where the runtime sends events for ended containers. Ours: the kernel may drop such events when it is busy. */
export const RELIST_TOLD_MS = 5_000;
/** A failed step of a pod is tried again after this time. Source: the kubelet's sync period. */
export const RETRY_MS = 10_000;
/** Pause before an image is pulled again; doubled each time. Source: the kubelet. */
export const PULL_PAUSE_MS = 10_000;
export const PULL_PAUSE_MS_MAX = 300_000;
/** After its first failure a pull is told as one that waits. Ours: a kubelet does at its next sync. */
export const PULL_TOLD_MS = 2_000;
/** Ended runs of a container that are kept, for their logs. Source: the kubelet keeps one. */
export const ENDED_RUNS_MAX = 1;
/** A termination message, and the part of a log that replaces it. Source: the kubelet. */
export const MESSAGE_BYTES_MAX = 4_096;
export const LOG_MESSAGE_BYTES_MAX = 2_048;
export const LOG_MESSAGE_LINES_MAX = 80;
/** The least that a container gets to stop after its hook. Source: the kubelet. */
export const STOP_SECONDS_MIN = 2;
/** How long a command that cannot be started is told, before the container waits as one that crashes. Ours: a kubelet does at its next sync. */
export const START_TOLD_MS = 2_000;
