/** The etcd versions that Trimast reports to clients, which use them to detect features. */
export const ETCD_VERSION = "3.7.1";
export const CLUSTER_VERSION = "3.7.0";
export const STORAGE_VERSION = "3.7.0";

/**
 * The newest of Trimast's own cluster versions that this release supports; they are unrelated to the etcd versions
 * above. New clusters begin with it, and existing ones keep theirs until `finishUpgrade`.
 */
export const SUPPORTED_CLUSTER_VERSION = 2;
/**
 * From this cluster version on, the quota and the minimum lease TTL come from the Raft log instead of local flags, and
 * no earlier release can take part.
 */
export const REPLICATED_LIMITS_VERSION = 2;
/** From this cluster version on, a voter can become a learner. */
export const DEMOTION_VERSION = 2;
/**
 * The version that members publish in the log. It stays at 1, because a 0.3.0 leader would raise the cluster's version once all had
 * published more.
 */
export const PUBLISHED_CLUSTER_VERSION = 1;
