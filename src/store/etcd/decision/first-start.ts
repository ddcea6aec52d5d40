import { hexId } from "../../../lib/base/index.ts";
import type { Evidence, Identity, MemberList } from "./evidence.ts";
import { type CheckResult, rejectStart } from "./outcome.ts";
import {
  collectMemberLists,
  collectPeerUrls,
  hasStarted,
  includesMember,
  knownPeers,
  queriesForUrls,
  requestMissingReplies,
} from "./peers.ts";

// The checks for the first startup of a member, whose data directory is empty. They do no I/O. Each returns a rejection, undefined if it
// passes, or a request for more evidence, which the caller fetches before it runs the checks again.
//
// An initial member is one that bootstraps the cluster (--initial-cluster-state=new), as opposed to one that joins it later.

/**
 * Decides whether a member may create a new WAL. Two cases are unsafe. A member that has lost its WAL could vote twice
 * in a term, and elect a leader that is missing acknowledged writes. An initial member whose peers already run another
 * cluster would bootstrap a second one. Startup is allowed unless there is evidence of either.
 */
export function checkFirstStart(identity: Identity, evidence: Evidence): CheckResult {
  return (
    checkNotStartedBefore(identity, evidence) ??
    checkSiblingDirectories(identity, evidence) ??
    checkNoEtcdPeers(evidence) ??
    checkPeerMemberLists(identity, evidence)
  );
}

/** Rejects an empty data directory if local files show that the member once had data. */
export function checkNotStartedBefore({ id, isInitialMember, isRestored }: Identity, { machineRecord }: Evidence): CheckResult {
  // `machineRecord` is a file outside the data directory, which shows that a member of this name has run here, and with which ID. For a
  // joining member, only a record of the same ID counts: if it was removed and added again, it has a new ID and rightly starts empty.
  const hasRunOnThisMachine = machineRecord !== undefined && (isInitialMember || machineRecord.id === hexId(id));
  if (hasRunOnThisMachine) return rejectStart({ rule: "directoryWiped", id, evidenceSource: "machineRecord" });

  // A restore writes the member's data, so the directory of a restored member cannot be empty either.
  return isRestored ? rejectStart({ rule: "directoryWiped", id, evidenceSource: "restore" }) : undefined;
}

/** Rejects a bootstrap if the data directory of another member on this host (a sibling) belongs to a different cluster. */
function checkSiblingDirectories({ isInitialMember, clusterId }: Identity, { siblings }: Evidence): CheckResult {
  if (!isInitialMember) return undefined;
  if (siblings === undefined) return { kind: "readSiblings" };
  const otherCluster = siblings.find((sibling) => sibling.clusterId !== clusterId);
  return otherCluster && rejectStart({ rule: "otherClusterExists", foundAt: otherCluster, clusterId: otherCluster.clusterId });
}

/**
 * Rejects the startup if a peer runs etcd rather than Trimast. Their peer protocols are incompatible, so both would retry forever.
 * While replies are missing, this also requests each peer's local member list, which saves `checkPeerMemberLists` a round trip.
 */
export function checkNoEtcdPeers(evidence: Evidence): CheckResult {
  const { replies } = evidence;
  const peers = knownPeers(evidence);
  for (const { name, peerUrls } of peers)
    for (const url of peerUrls) {
      const version = replies.etcdVersion.get(url);
      if (version !== undefined) return rejectStart({ rule: "etcdAmongMembers", foundAt: { name, url }, version });
    }

  const urls = collectPeerUrls(peers);
  return requestMissingReplies(replies, queriesForUrls(urls, "localMembers"), queriesForUrls(urls, "etcdVersion"));
}

/**
 * Rejects the startup if a peer reports that this member has already run. Also rejects an initial member if a peer belongs to a
 * different cluster, or to a cluster that does not include this member.
 */
function checkPeerMemberLists({ id, clusterId, isInitialMember }: Identity, evidence: Evidence): CheckResult {
  const peers = knownPeers(evidence);
  const lists = [
    ...collectMemberLists(evidence.replies, "localMembers", peers),
    ...collectMemberLists(evidence.replies, "linearizableMembers", peers),
  ];

  // A lagging peer may still list the member as unstarted, so one peer that lists it as started is enough.
  const isListedAsStarted = lists.some((list) => list.clusterId === clusterId && hasStarted(list.members.find((m) => m.id === id)));
  if (isListedAsStarted) return rejectStart({ rule: "directoryWiped", id, evidenceSource: "peer" });
  if (!isInitialMember) return undefined;

  // A peer that has no database returns an empty list, which is no evidence about this member.
  const omitsThisMember = (list: MemberList): boolean => list.members.length > 0 && !includesMember(list, id);
  const otherCluster = lists.find((list) => list.clusterId !== clusterId || omitsThisMember(list));
  if (otherCluster === undefined) return undefined;
  const { name, url } = otherCluster;
  return rejectStart({ rule: "otherClusterExists", foundAt: { name, url }, clusterId: otherCluster.clusterId });
}
