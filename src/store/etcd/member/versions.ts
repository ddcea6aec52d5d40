// The server, cluster and storage versions of etcd that Trimast reports to clients, which use them to detect features.
export const ETCD_VERSION = "3.7.1";
export const CLUSTER_VERSION = "3.7.0";
export const STORAGE_VERSION = "3.7.0";

// The remaining constants are values of Trimast's own cluster version, an integer that determines which features the members
// may use. It is unrelated to the etcd versions above, including CLUSTER_VERSION.

/**
 * The newest cluster version that this binary supports. New clusters start at this version, and existing ones keep theirs
 * until `finishUpgrade` is called. Version 3 changes nothing in the store. It locks out the masters that lack Kubernetes 1.37.
 */
export const SUPPORTED_CLUSTER_VERSION = 3;
/**
 * From this cluster version on, the quota and the minimum lease TTL come from the Raft log instead of local flags.
 * Binaries that support only older cluster versions can then no longer join.
 */
export const REPLICATED_LIMITS_VERSION = 2;
/** From this cluster version on, a voter can become a learner. */
export const DEMOTION_VERSION = 2;
