// These are the timings of `trimast rotate`, which replaces a cluster's CAs or its service account key in phases. The
// command and the masters coordinate through a record in the store.

/** How often a master checks its keys and the store's record, and how often the command checks its progress. */
export const POLL_MS = 500;
/** Timeout for one request to the store. */
export const STORE_REQUEST_TIMEOUT_MS = 5_000;
/** Pods get this long to read a new token or CA bundle. client-go reads its token file once a minute. */
export const PODS_GRACE_MS = 90_000;
/**
 * The grace period if all nodes are simulated. It only has to cover the metrics.k8s.io server, which reloads the front
 * proxy CA every 15 s.
 */
export const SIMULATED_NODES_GRACE_MS = 20_000;
/**
 * Pause between two phases of a CA rotation. It lets local processes reload the master's kubeconfig, which they do
 * every second without reporting back.
 */
export const PHASE_PAUSE_MS = 2_000;
/** After waiting this long, the command prints what it is waiting for. */
export const REPORT_WAIT_AFTER_MS = 3_000;
