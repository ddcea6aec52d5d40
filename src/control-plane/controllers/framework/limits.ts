/** Pods created or deleted in one pass over a replica set, so that a set of 10,000 does not block a worker. Kubernetes: 500. */
export const BURST_REPLICAS_MAX = 500;
/** Size of the first batch of creations; it doubles as long as all succeed. So an exhausted quota causes one failed request, not 500. */
export const SLOW_START_BATCH = 1;
/**
 * Pods that one controller creates or deletes at a time. With hundreds, the API refuses some, the scheduler's bindings wait behind them, and the
 * objects they hold get into the old generation. Ours.
 */
export const POD_WRITES_MAX = 64;
/** Changes that a loop waits to see in its cache are given up after this. Kubernetes: 5 min. */
export const EXPECTATIONS_MS = 300_000;
/**
 * For this long after a takeover, a cache may lack the former leader's writes. Trimast uses twice an informer's longest pause between two
 * watches.
 */
export const TAKEOVER_MS = 60_000;
/** Longest generated name: the base is cut so that the random end fits. */
export const GENERATED_BASE_MAX = 58;
/**
 * Longest pause after repeated failures of a key. client-go's loops wait up to 17 minutes, which would delay a rollout long after an
 * exhausted quota has room again. Ours.
 */
export const RETRY_MS_MAX = 30_000;
/** A leader reads its clock at least this often. It is the period in which it renews its Lease, so an idle master gets little extra work. */
export const RUNNING_CHECK_MS = 2_000;
/** If more time lies between two readings, the process stood still for the rest of it. */
export const RUNNING_GAP_MS_MAX = 2 * RUNNING_CHECK_MS;
