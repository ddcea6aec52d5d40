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

// This file has the checks for the first startup of a member, whose data directory is empty. An initial member is one of those that
// bootstrap the cluster, as opposed to a member that is added later.
//
// The checks do no I/O. Each returns a rejection, undefined if it passes, or a request for more evidence, which the caller fetches before
// it runs the checks again. In a rejection, `rule` selects the error message, and the other fields supply its details.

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
 * this host keeps outside the data directory, so it survives the loss of that directory. In a rejection, `evidenceSource` names what
 * shows that the member ran before.
 */
export function checkNotStartedBefore({ id, isInitialMember, isRestored }: Identity, { machineRecord }: Evidence): CheckResult {
  // The record of a member that was added later counts only if it has the same ID, because a member can rejoin under a new ID.
  if (machineRecord !== undefined && (isInitialMember || machineRecord.id === hexId(id)))
    return rejectStart({ rule: "ranBefore", id, evidenceSource: "machine" });
  // A restore writes the member's data, so the directory of a restored member cannot be empty either.
  return isRestored ? rejectStart({ rule: "ranBefore", id, evidenceSource: "restore" }) : undefined;
}

/** Rejects a bootstrap if the data directory of another member on this host (a sibling) belongs to a different cluster. */
function checkSiblingDirectories({ isInitialMember, clusterId }: Identity, { siblings }: Evidence): CheckResult {
  if (!isInitialMember) return undefined;
  if (siblings === undefined) return { kind: "readSiblings" };
  const otherCluster = siblings.find((sibling) => sibling.clusterId !== clusterId);
  return otherCluster && rejectStart({ rule: "otherClusterExists", at: otherCluster, clusterId: otherCluster.clusterId });
}

/**
 * Rejects the startup if a peer runs etcd rather than Trimast. Their peer protocols are incompatible, so both would retry forever.
 * Otherwise, it requests any replies that are still missing to two queries: "etcd", which only etcd answers (with its version), and
 * "members", which returns the member list that `checkPeerMemberLists` needs.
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

/**
 * Rejects the startup if a peer reports that this member has already run. Also rejects an initial member if a peer belongs to a
 * different cluster, or to a cluster that does not include this member.
 */
function checkPeerMemberLists({ id, clusterId, isInitialMember }: Identity, evidence: Evidence): CheckResult {
  const peers = knownPeers(evidence);
  // A peer answers the "members" query from its local state, and the "quorum" query after a linearizable read.
  const locallyReadLists = collectMemberLists(evidence.replies, "members", peers);
  const linearizableLists = collectMemberLists(evidence.replies, "quorum", peers);
  const lists = [...locallyReadLists, ...linearizableLists];
  // A lagging peer may still list the member as unstarted, so one peer that lists it as started is enough.
  if (lists.some((list) => list.clusterId === clusterId && hasStarted(list.members.find((m) => m.id === id))))
    return rejectStart({ rule: "ranBefore", id, evidenceSource: "peer" });
  // A peer that has no database (applied state) returns an empty list, which is no evidence about this member.
  const isOtherCluster = (list: MemberList): boolean =>
    list.clusterId !== clusterId || (list.members.length > 0 && !includesMember(list, id));
  const otherCluster = isInitialMember ? lists.find(isOtherCluster) : undefined;
  return (
    otherCluster &&
    rejectStart({ rule: "otherClusterExists", at: { name: otherCluster.name, url: otherCluster.url }, clusterId: otherCluster.clusterId })
  );
}
