// These are the timings of `trimast rotate`, which replaces a cluster's CAs or its service account key in phases. The
// command and the masters coordinate through a record in the store.

/** How often a master checks its keys and the store's record, and how often the command checks its progress. */
export const POLL_MS = 500;
/** Timeout for one call to the store. */
export const CALL_MS_MAX = 5_000;
/** Pods get this long to read a new token or CA bundle. client-go reads its token file once a minute. */
export const PODS_GRACE_MS = 90_000;
/**
 * The grace period if all nodes are simulated (hollow). The server of metrics.k8s.io reads the front proxy's CA every
 * 15 s.
 */
export const HOLLOW_GRACE_MS = 20_000;
/** Pause between two phases of a CA rotation. Processes next to a master read its kubeconfig every second, and not all of them confirm. */
export const PHASE_PAUSE_MS = 2_000;
/** The command prints what it is waiting for after this time. */
export const REPORT_WAIT_AFTER_MS = 3_000;
