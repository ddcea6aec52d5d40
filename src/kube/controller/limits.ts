/** A controller fails if it has not read its resources after this time. Source: controller-runtime's CacheSyncTimeout. */
export const SYNC_TIMEOUT_MS = 120_000;
/** The signal of one reconciliation aborts after this time, so that a request that hangs cannot keep a worker. */
export const RECONCILE_TIMEOUT_MS = 60_000;
/** A stopping controller waits this long for its reconciliations. Source: controller-runtime's GracefulShutdownTimeout. */
export const STOP_MS_MAX = 30_000;
/** Reconciliations mostly wait for the server, so several run at once. Each object is still handled by one at a time. */
export const WORKERS = 8;
export const WORKERS_MAX = 1_000;
/** The server for health and metrics has a few probes and scrapers as its clients. */
export const PROBE_CONNECTIONS_MAX = 100;
/** This many conflicts in a row are not logged as errors. */
export const QUIET_CONFLICTS = 8;
