import { hexId } from "../../../lib/base/index.js";
import type { Evidence, Identity, MemberList } from "./evidence.js";
import { type CheckResult, refuse } from "./outcome.js";
import {
  collectMemberLists,
  collectPeerUrls,
  hasStarted,
  includesMember,
  knownPeers,
  queriesForUrls,
  requestMissingReplies,
} from "./peers.js";

// The checks for the first start of a member, whose data directory is empty. A founder is one of the cluster's initial
// members, and siblings are members whose directories lie next to this one. Each check returns a refusal, a request for
// more evidence, or undefined if it passes.

/**
 * Decides whether a member may create its log. A member that lost its log would vote twice in a term, and could elect a leader that lacks
 * acknowledged writes. A founder next to a running cluster would bootstrap a second one. The start is allowed if there is no evidence of
 * either.
 */
export function checkFirstStart(identity: Identity, evidence: Evidence): CheckResult {
  return (
    checkNotStartedBefore(identity, evidence) ??
    checkSiblingDirectories(identity, evidence) ??
    checkNoEtcdPeers(evidence) ??
    checkPeerMemberLists(identity, evidence)
  );
}

/** Refuses an empty directory if the machine's record or the identity file shows that the member had data. No peer is needed. */
export function checkNotStartedBefore({ id, founder, isRestored }: Identity, { record }: Evidence): CheckResult {
  if (record !== undefined && (founder || record.id === hexId(id))) return refuse({ rule: "ranBefore", id, says: "machine" });
  return isRestored ? refuse({ rule: "ranBefore", id, says: "restore" }) : undefined;
}

function checkSiblingDirectories({ founder, clusterId }: Identity, { siblings }: Evidence): CheckResult {
  if (!founder) return undefined;
  if (siblings === undefined) return { kind: "readSiblings" };
  const other = siblings.find((sibling) => sibling.clusterId !== clusterId);
  return other && refuse({ rule: "otherClusterExists", at: other, clusterId: other.clusterId });
}

/**
 * Refuses the start if a peer is a real etcd: the two peer protocols are incompatible, so both would retry forever. It
 * also requests the member list of every known peer.
 */
export function checkNoEtcdPeers(evidence: Evidence): CheckResult {
  const { replies } = evidence;
  const peers = knownPeers(evidence);
  for (const { name, peerUrls } of peers)
    for (const url of peerUrls) {
      const version = replies.etcd.get(url);
      if (version !== undefined) return refuse({ rule: "etcdAmongMembers", at: { name, url }, version });
    }
  return requestMissingReplies(replies, queriesForUrls(collectPeerUrls(peers), "members"), queriesForUrls(collectPeerUrls(peers), "etcd"));
}

function checkPeerMemberLists({ id, clusterId, founder }: Identity, evidence: Evidence): CheckResult {
  const peers = knownPeers(evidence);
  const lists = [...collectMemberLists(evidence.replies, "members", peers), ...collectMemberLists(evidence.replies, "quorum", peers)];
  // A peer that lags may list the member as unstarted, so one that has seen it start is enough.
  if (lists.some((list) => list.clusterId === clusterId && hasStarted(list.members.find((m) => m.id === id))))
    return refuse({ rule: "ranBefore", id, says: "peer" });
  // A peer without a state lists no members, which says nothing about this one.
  const isOtherCluster = (list: MemberList): boolean =>
    list.clusterId !== clusterId || (list.members.length > 0 && !includesMember(list, id));
  const other = founder ? lists.find(isOtherCluster) : undefined;
  return other && refuse({ rule: "otherClusterExists", at: { name: other.name, url: other.url }, clusterId: other.clusterId });
}
