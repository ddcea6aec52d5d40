import type { MemberId } from "../../../lib/base/index.js";
import type { Member } from "../api/index.js";
import type { Identity, RepliesByTopic } from "./evidence.js";
import type { QueryPeers } from "./outcome.js";
import { collectMemberLists, followUpQueries, hasMajorityWithout, type PeerMemberList, requestMissingReplies } from "./peers.js";

// Decides whether a running store member must stop because its cluster has moved on without it. The member finds that out by querying
// the voters to which it has no Raft connection. There are two reasons to stop:
// - The other voters were restored from a backup, which gave them a new cluster ID, but this member was not.
// - The other voters have removed this member, for example through --force-new-cluster.
//
// A removal is proven if so many voters report it that the rest are no majority. `PeerMonitor.awaitRemoval` handles that case. This file
// handles an unproven removal: m1 was forced into a cluster of its own, and is the only one of three voters to tell m3 that it is removed.
// If m3 is still starting and m1 has a leader, m3 stops, so that it cannot form a second cluster with m2.

/** The information that a running member has about the voters that are not connected to it. */
export interface DisconnectedVotersInput {
  readonly identity: Identity;
  /** All voters, including this member. */
  readonly voters: readonly Member[];
  /** The voters of this cluster that rejected this member's connection because they have removed it. */
  readonly removedBy: readonly MemberId[];
  /** True if this member has no data beyond what it got at bootstrap or from a backup. */
  readonly hasNoUniqueData: boolean;
  /**
   * Whether an unproven removal may stop this member. It may only during startup, and only if no peer has announced a
   * --force-new-cluster in its handshake. After such an announcement, `ReplacementDetector` decides instead.
   */
  readonly checksUnprovenRemoval: boolean;
  /** The replies so far. The caller has already requested the local member lists of the disconnected voters. */
  readonly replies: RepliesByTopic;
}

/** A voter is represented by the member list that it returned, which includes its name and URL. */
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
  // Voters that have moved to another cluster matter only if this cluster has no majority without them.
  const votersBlockingQuorum = hasMajorityWithout(voters.length, otherClusterVoters.length) ? [] : otherClusterVoters;
  const possiblyForcedVoters = findPossiblyForcedVoters(input, reachableVoters);

  // Find out whether these voters have a leader, and whether the other cluster was restored from a backup.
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
  // A peer that does not say, because it runs an older version or did not reply, is assumed to have been restored.
  const mayBeRestored = itsVoters.some(({ url }) => replies.status.get(url)?.isRestored !== false);
  return mayBeRestored || hasNoUniqueData;
}

/**
 * Finds the voters that may have been started with --force-new-cluster. Versions before 0.5.0 do not announce that, so the only sign is
 * that they report an unproven removal of this member.
 */
function findPossiblyForcedVoters(input: DisconnectedVotersInput, reachableVoters: readonly PeerMemberList[]): readonly PeerMemberList[] {
  if (!input.checksUnprovenRemoval || isRemovalProven(input)) return [];
  return reachableVoters.filter(({ memberId }) => input.removedBy.includes(memberId));
}

/**
 * With three voters, m1's report that m3 is removed is no proof: m1 may have used --force-new-cluster while m2 and m3 kept their quorum.
 * If m2 reports it too, the removal is proven, because m3 alone is no majority.
 */
export const isRemovalProven = ({ voters, removedBy }: Pick<DisconnectedVotersInput, "voters" | "removedBy">): boolean =>
  removedBy.length > 0 && !hasMajorityWithout(voters.length, removedBy.length);
