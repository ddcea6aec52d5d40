/**
 * The safety rules that decide whether a member may start or keep running, by ID. In the descriptions, "force" is
 * --force-new-cluster, a "forced peer" is one that was started with it, and "recover" is `trimast recover`. Both create a
 * "successor": a new cluster that replaces the old one. RULES.md describes the failure scenario behind each rule.
 */
export const START_RULES = {
  removed: "a member that was removed does not start",
  identityUnknown: "a member with a damaged identity file starts only if its log holds its ID",
  otherConfiguration: "a restored member starts only with the configuration that it was restored with",
  etcdAmongMembers: "etcd members and Trimast members cannot form one cluster",
  ranBefore: "a member that has run before does not restart with an empty directory",
  otherClusterExists: "an initial member does not bootstrap if a peer belongs to another cluster",
  notAdded: "a joining member needs an entry at its address that has never started",
  logAbsent: "a missing log is recreated only if a leader can refill it",
  olderDirectory: "a directory from before a restore does not start beside restored ones",
  forceSpent: "force takes effect only once",
  quorumNotLost: "force is refused if a leader can be elected",
  oldCopy: "a member stops if a peer has seen a later start of its data directory",
  otherFounding: "a member with data keeps running if a second bootstrap with the same cluster ID rejects it",
  leftBehind: "a member stops if peers report its removal, and permanently only if a forced peer cannot be the cause",
  missedRestore: "a member without a majority stops if its peers now belong to a restored cluster",
  replaced: "a member stops permanently if force or recover has replaced its cluster",
  keptQuorum: "a cluster that has kept its quorum keeps running alongside its successor",
} as const;

export type StartRule = keyof typeof START_RULES;
