/**
 * The safety rules that decide whether a member of the etcd-compatible store may start or keep running. Each key is the ID by
 * which the code refers to a rule, and each value describes that rule. RULES.md gives the failure scenario behind each one.
 */
export const START_RULES = {
  // The member's own data directory.
  identityUnknown: "a member whose identity.json is corrupt starts only if its member ID can be read from its WAL",
  directoryWiped: "a member that has run before does not start with an empty data directory",
  logAbsent: "a member whose WAL is missing creates a new one only if a leader can send it the lost entries",
  oldCopy: "a member stops if its data directory is a stale copy: a peer remembers a more recent startup than the directory records",

  // Bootstrapping a cluster, and joining one.
  etcdAmongMembers: "etcd members and Trimast members cannot form one cluster",
  otherClusterExists: "an initial member does not bootstrap a cluster if one of its peers already belongs to another cluster",
  notAdded: "a member joins only if the cluster's member list has an unstarted member with its peer URL, as after `member add`",
  // Cluster IDs are derived from flags, so members that have lost their disks can bootstrap a second cluster with the same ID.
  secondBootstrap: "a member with data keeps running if the peer that rejects its connection belongs to a second cluster with the same ID",

  // Restoring from a backup, which creates a cluster with a new ID.
  flagsChangedSinceRestore: "a restored member starts only with the configuration that it was restored with",
  predatesRestore: "a member whose data directory predates a restore does not start if another member on the same host was restored",
  missedRestore: "a member stops if so many of its peers now belong to a restored cluster that its own cluster has no majority",

  // Removal from the cluster.
  removed: "a member whose data directory records its removal from the cluster does not start",
  removedByPeers: "a member stops if its peers report that it was removed from the cluster",

  // Disaster recovery. Both --force-new-cluster and `trimast recover` create a new cluster to replace one that has lost its quorum.
  quorumNotLost: "--force-new-cluster is rejected if the existing cluster has a leader or can elect one",
  forceAlreadyUsed: "--force-new-cluster takes effect only once, even if the flag is still set when the member restarts",
  replaced: "a member stops, and does not start again, if disaster recovery has replaced its cluster",
  keptQuorum: "as an exception to `replaced`, a cluster keeps running if it has had a quorum since before its replacement was created",
} as const;

export type StartRule = keyof typeof START_RULES;
