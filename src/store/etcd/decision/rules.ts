/** The rules that decide whether a member starts or keeps running. RULES.md describes the scenario that needs each one. */
export const START_RULES = {
  removed: "a member that was removed does not start",
  identityUnknown: "a damaged identity file needs a log that names its member",
  otherConfiguration: "a restored member starts only with the configuration that it was restored with",
  etcdAmongMembers: "an etcd and a Trimast do not form a cluster",
  ranBefore: "a member that has run before does not begin again with an empty directory",
  otherClusterExists: "a founder does not begin beside a member of another cluster",
  notAdded: "a joining member needs an entry at its address that has never started",
  logAbsent: "an absent log is begun again only if a leader can fill it",
  olderDirectory: "a directory from before a restore does not start beside restored ones",
  forceSpent: "force acts once",
  quorumNotLost: "force is refused if a leader can be elected",
  oldCopy: "a directory stops if a member of its cluster has seen a later start of it",
  otherFounding: "a member that holds data goes on if another founding of its cluster ID refuses it",
  leftBehind: "a member stops if its removal is on record, and for good only if that cannot be one peer's force",
  missedRestore: "a member without a majority stops if a restored cluster has taken its peers' place",
  replaced: "a member stops for good if force or recover has replaced its cluster",
  keptQuorum: "a cluster that has kept its quorum goes on beside its successor",
} as const;

export type StartRule = keyof typeof START_RULES;
