import { hexId } from "../../../lib/base/index.js";
import type { Evidence, Identity, MemberList } from "./evidence.js";
import { type Objection, refuse } from "./outcome.js";
import { askUnasked, hasStarted, knownPeers, listsMember, listsOf, questionsTo, urlsOf } from "./peers.js";

// The checks for the first start of a member, whose data directory is empty. A founder is one of the cluster's initial
// members, and siblings are members whose directories lie next to this one. Each check returns a refusal, a request for
// more evidence, or undefined if it passes.

/**
 * Decides whether a member may create its log. A member that lost its log would vote twice in a term, and could elect a leader that lacks
 * acknowledged writes. A founder next to a running cluster would bootstrap a second one. The start is allowed if there is no evidence of
 * either.
 */
export function objectToBirth(identity: Identity, evidence: Evidence): Objection {
  return (
    objectToEarlierLife(identity, evidence) ??
    objectToSiblings(identity, evidence) ??
    objectToEtcd(evidence) ??
    objectToPeers(identity, evidence)
  );
}

/** Refuses an empty directory if the machine's record or the identity file shows that the member had data. No peer is needed. */
export function objectToEarlierLife({ id, founder, isRestored }: Identity, { record }: Evidence): Objection {
  if (record !== undefined && (founder || record.id === hexId(id))) return refuse({ rule: "ranBefore", id, says: "machine" });
  return isRestored ? refuse({ rule: "ranBefore", id, says: "restore" }) : undefined;
}

function objectToSiblings({ founder, clusterId }: Identity, { siblings }: Evidence): Objection {
  if (!founder) return undefined;
  if (siblings === undefined) return { kind: "readSiblings" };
  const other = siblings.find((sibling) => sibling.clusterId !== clusterId);
  return other && refuse({ rule: "otherClusterExists", at: other, clusterId: other.clusterId });
}

/**
 * Refuses the start if a peer is a real etcd: the two peer protocols are incompatible, so both would retry forever. It
 * also requests the member list of every known peer.
 */
export function objectToEtcd(evidence: Evidence): Objection {
  const { replies } = evidence;
  const peers = knownPeers(evidence);
  for (const { name, peerUrls } of peers)
    for (const url of peerUrls) {
      const version = replies.etcd.get(url);
      if (version !== undefined) return refuse({ rule: "etcdAmongMembers", at: { name, url }, version });
    }
  return askUnasked(replies, questionsTo(urlsOf(peers), "members"), questionsTo(urlsOf(peers), "etcd"));
}

function objectToPeers({ id, clusterId, founder }: Identity, evidence: Evidence): Objection {
  const peers = knownPeers(evidence);
  const lists = [...listsOf(evidence.replies, "members", peers), ...listsOf(evidence.replies, "quorum", peers)];
  // A peer that lags may list the member as unstarted, so one that has seen it start is enough.
  if (lists.some((list) => list.clusterId === clusterId && hasStarted(list.members.find((m) => m.id === id))))
    return refuse({ rule: "ranBefore", id, says: "peer" });
  // A peer without a state lists no members, which says nothing about this one.
  const isOther = (list: MemberList): boolean => list.clusterId !== clusterId || (list.members.length > 0 && !listsMember(list, id));
  const other = founder ? lists.find(isOther) : undefined;
  return other && refuse({ rule: "otherClusterExists", at: { name: other.name, url: other.url }, clusterId: other.clusterId });
}
