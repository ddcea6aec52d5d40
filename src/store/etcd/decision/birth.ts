import { hexId } from "../../../lib/base/index.js";
import type { Evidence, Identity, MemberList } from "./evidence.js";
import { type CheckResult, rejectStart } from "./outcome.js";
import {
  collectMemberLists,
  collectPeerUrls,
  hasStarted,
  includesMember,
  knownPeers,
  queriesForUrls,
  requestMissingReplies,
} from "./peers.js";

// The checks for the first startup of a member, whose data directory is empty. Each check returns a rejection, a
// request for more information, or undefined if it passes.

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

/**
 * Rejects an empty data directory if local files show that the member once had data. `machineRecord` is a record of the member that
 * this host keeps outside the data directory, so it survives the loss of that directory. In a rejection, `says` names the source that
 * shows that the member ran before.
 */
export function checkNotStartedBefore({ id, isInitialMember, isRestored }: Identity, { machineRecord }: Evidence): CheckResult {
  if (machineRecord !== undefined && (isInitialMember || machineRecord.id === hexId(id)))
    return rejectStart({ rule: "ranBefore", id, says: "machine" });
  // A restore writes the member's data, so the directory of a restored member cannot be empty either.
  return isRestored ? rejectStart({ rule: "ranBefore", id, says: "restore" }) : undefined;
}

/** Rejects a bootstrap if the data directory of another member on this host (a sibling) belongs to a different cluster. */
function checkSiblingDirectories({ isInitialMember, clusterId }: Identity, { siblings }: Evidence): CheckResult {
  if (!isInitialMember) return undefined;
  if (siblings === undefined) return { kind: "readSiblings" };
  const otherCluster = siblings.find((sibling) => sibling.clusterId !== clusterId);
  return otherCluster && rejectStart({ rule: "otherClusterExists", at: otherCluster, clusterId: otherCluster.clusterId });
}

/**
 * Rejects the startup if a peer is a real etcd: the two peer protocols are incompatible, so both would retry forever. It
 * also requests the member list of every known peer.
 */
export function checkNoEtcdPeers(evidence: Evidence): CheckResult {
  const { replies } = evidence;
  const peers = knownPeers(evidence);
  for (const { name, peerUrls } of peers)
    for (const url of peerUrls) {
      const version = replies.etcd.get(url);
      if (version !== undefined) return rejectStart({ rule: "etcdAmongMembers", at: { name, url }, version });
    }
  return requestMissingReplies(replies, queriesForUrls(collectPeerUrls(peers), "members"), queriesForUrls(collectPeerUrls(peers), "etcd"));
}

function checkPeerMemberLists({ id, clusterId, isInitialMember }: Identity, evidence: Evidence): CheckResult {
  const peers = knownPeers(evidence);
  const locallyReadLists = collectMemberLists(evidence.replies, "members", peers);
  const linearizableLists = collectMemberLists(evidence.replies, "quorum", peers);
  const lists = [...locallyReadLists, ...linearizableLists];
  // A lagging peer may still list the member as unstarted, so one peer that lists it as started is enough.
  if (lists.some((list) => list.clusterId === clusterId && hasStarted(list.members.find((m) => m.id === id))))
    return rejectStart({ rule: "ranBefore", id, says: "peer" });
  // A peer that has no applied state returns an empty list, which is no evidence about this member.
  const isOtherCluster = (list: MemberList): boolean =>
    list.clusterId !== clusterId || (list.members.length > 0 && !includesMember(list, id));
  const otherCluster = isInitialMember ? lists.find(isOtherCluster) : undefined;
  return (
    otherCluster &&
    rejectStart({ rule: "otherClusterExists", at: { name: otherCluster.name, url: otherCluster.url }, clusterId: otherCluster.clusterId })
  );
}
