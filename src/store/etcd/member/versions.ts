/** The etcd versions that Trimast reports to clients, which use them to detect features. */
export const ETCD_VERSION = "3.7.1";
export const CLUSTER_VERSION = "3.7.0";
export const STORAGE_VERSION = "3.7.0";

/**
 * The newest of Trimast's own cluster versions that this binary supports. They are unrelated to the etcd versions
 * above. New clusters start at this version, and existing ones keep theirs until `finishUpgrade` is called.
 */
export const SUPPORTED_CLUSTER_VERSION = 2;
/**
 * From this cluster version on, the quota and the minimum lease TTL come from the Raft log instead of local flags.
 * Binaries that support only older cluster versions can then no longer join.
 */
export const REPLICATED_LIMITS_VERSION = 2;
/** From this cluster version on, a voter can become a learner. */
export const DEMOTION_VERSION = 2;
/**
 * The version that members advertise in the Raft log. It stays at 1, because a leader that runs Trimast 0.3.0 would
 * automatically raise the cluster version once all members advertised a higher one.
 */
export const PUBLISHED_CLUSTER_VERSION = 1;
