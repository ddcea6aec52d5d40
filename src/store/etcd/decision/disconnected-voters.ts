import type { MemberId } from "../../../lib/base/index.ts";
import type { Member } from "../api/index.ts";
import type { Identity, RepliesByTopic } from "./evidence.ts";
import type { QueryPeers } from "./outcome.ts";
import { collectMemberLists, followUpQueries, hasMajorityWithout, type PeerMemberList, requestMissingReplies } from "./peers.ts";

// Decides whether a store member must stop because its cluster has moved on without it. At startup and then periodically, the member
// queries the voters to which it has no Raft connection. Two rules can stop it. In the examples, this member is m3 of three voters.
//
// "missedRestore": m1 and m2 were restored from a backup, which gave them a new cluster ID, but m3 was not.
//
// "removedByPeers": m1 was possibly forced, that is, started with --force-new-cluster, which removes all others from m1's member list.
// m3 stops so that it does not form a second quorum with m2. The sign of this case is an unproven removal: m1 reports that m3 was
// removed, but m2 does not. (If both report it, the removal is proven, and `PeerMonitor.awaitRemoval` stops m3 instead.)

/** The information that a member has about the voters that are not connected to it. */
export interface DisconnectedVotersInput {
  readonly identity: Identity;
  /** All voters, including this member. */
  readonly voters: readonly Member[];
  /** The voters of this cluster that rejected this member's connection because they have removed it. */
  readonly removedBy: readonly MemberId[];
  /** True if this member has no data beyond what it got at bootstrap or from a backup. */
  readonly hasNoUniqueData: boolean;
  /**
   * Enables the rule "removedByPeers", a startup check for clusters that were forced under release 0.4.0 or earlier, which stored no
   * lineage. A later --force-new-cluster is announced in the handshake. After such an announcement this is false, and the `ReplacementDetector` decides whether to stop.
   */
  readonly checksUnprovenRemoval: boolean;
  /** The replies so far. The caller has already sent "localMembers", which asks each disconnected voter for its own member list. */
  readonly replies: RepliesByTopic;
}

/** What the member must do next. Each voter in it is represented by its reply (`PeerMemberList`), which has its name, URL and IDs. */
export type DisconnectedVotersDecision =
  /** The caller must send these queries, and call again with the replies. */
  | QueryPeers
  /** Other voters now form another cluster, which has a leader. */
  | {
      readonly kind: "stop";
      readonly rule: "missedRestore";
      readonly otherClusterVoters: readonly PeerMemberList[];
      readonly peerWithLeader: PeerMemberList;
    }
  /** The cluster continues without this member. `removingPeers` have removed it and have a leader. */
  | { readonly kind: "stop"; readonly rule: "removedByPeers"; readonly removingPeers: readonly PeerMemberList[] }
  /** The caller only logs the voters that belong to other clusters. */
  | { readonly kind: "keepRunning"; readonly otherClusterVoters: readonly PeerMemberList[] };

/**
 * Returns whether to stop, to keep running, or to query peers first. A decision to stop is not stored, so the next
 * start queries the peers again.
 */
export function decideOnDisconnectedVoters(input: DisconnectedVotersInput): DisconnectedVotersDecision {
  const { identity, voters, replies } = input;
  const reachableVoters = collectMemberLists(replies, "localMembers", voters);
  const otherClusterVoters = reachableVoters.filter(({ clusterId }) => clusterId !== identity.clusterId);

  // The suspects for "missedRestore" are the voters of other clusters, but only if this cluster has no majority without them.
  const votersBlockingQuorum = hasMajorityWithout(voters.length, otherClusterVoters.length) ? [] : otherClusterVoters;
  // These are the suspects for "removedByPeers".
  const possiblyForcedVoters = findPossiblyForcedVoters(input, reachableVoters);

  // Each rule applies only if one of its suspects has a leader, which the query "linearizableMembers" tests.
  // The query "status" tells whether a suspect was restored from a backup.
  const pendingQueries = requestMissingReplies(
    replies,
    followUpQueries([...votersBlockingQuorum, ...possiblyForcedVoters], "linearizableMembers"),
    followUpQueries(votersBlockingQuorum, "status"),
  );
  if (pendingQueries !== undefined) return pendingQueries;

  // A linearizable read succeeds only with a leader.
  const hasLeader = ({ url }: PeerMemberList): boolean => replies.linearizableMembers.get(url) !== undefined;

  const peerWithLeader = votersBlockingQuorum.find(hasLeader);
  if (peerWithLeader !== undefined && shouldYieldToOtherCluster(input, votersBlockingQuorum))
    return { kind: "stop", rule: "missedRestore", otherClusterVoters, peerWithLeader };

  const removingPeers = possiblyForcedVoters.filter(hasLeader);
  if (removingPeers.length > 0) return { kind: "stop", rule: "removedByPeers", removingPeers };

  return { kind: "keepRunning", otherClusterVoters };
}

/**
 * A member yields to a cluster that was restored from a backup. If the other voters have instead lost their disks and bootstrapped an
 * empty cluster, this member may have the only copy of the data, so it yields only if it has nothing to lose.
 */
function shouldYieldToOtherCluster({ replies, hasNoUniqueData }: DisconnectedVotersInput, itsVoters: readonly PeerMemberList[]): boolean {
  // Silence is no evidence: if no voter sends its status, the member keeps running, and its next periodic check asks again.
  return hasNoUniqueData || itsVoters.some(({ url }) => replies.status.get(url)?.isRestored === true);
}

/** Returns the voters that report an unproven removal of this member, which suggests that they were started with --force-new-cluster. */
function findPossiblyForcedVoters(input: DisconnectedVotersInput, reachableVoters: readonly PeerMemberList[]): readonly PeerMemberList[] {
  if (!input.checksUnprovenRemoval || isRemovalProven(input)) return [];
  return reachableVoters.filter(({ memberId }) => input.removedBy.includes(memberId));
}

/** A removal is proven if the voters that have not reported it, including this member, are too few to form a quorum. */
export const isRemovalProven = ({ voters, removedBy }: Pick<DisconnectedVotersInput, "voters" | "removedBy">): boolean =>
  removedBy.length > 0 && !hasMajorityWithout(voters.length, removedBy.length);
