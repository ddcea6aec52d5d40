/** A controller fails if it has not read its resources after this time. Source: controller-runtime's CacheSyncTimeout. */
export const SYNC_TIMEOUT_MS = 120_000;
/** The signal of one reconciliation aborts after this time, so that a request that hangs cannot keep a worker. */
export const RECONCILE_TIMEOUT_MS = 60_000;
/** A stopping controller waits this long for its reconciliations and the release of its Lease. Source: controller-runtime's GracefulShutdownTimeout. */
export const STOP_MS_MAX = 30_000;
/** Reconciliations mostly wait for the server, so several run at once. Each object is still handled by one at a time. */
export const WORKERS = 8;
export const WORKERS_MAX = 1_000;
/** The server for health and metrics has a few probes and scrapers as its clients. */
export const PROBE_CONNECTIONS_MAX = 100;
/** This many conflicts in a row are not logged as errors. */
export const QUIET_CONFLICTS = 8;
/** A status is applied to a newer object at most this often, before the reconciliation counts as failed. */
export const STATUS_CONFLICTS_MAX = 5;
/** The API server refuses a longer name. */
export const FIELD_MANAGER_LENGTH_MAX = 128;
/** A worker waits this long for a call whose signal has aborted. It is less than a Lease lasts by default. */
export const ABORTED_CALL_MS_MAX = 10_000;
