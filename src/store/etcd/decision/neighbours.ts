import type { MemberId } from "../../../lib/base/index.js";
import type { Member } from "../api/index.js";
import type { Identity, Replies } from "./evidence.js";
import type { QueryPeers } from "./outcome.js";
import { collectMemberLists, followUpQueries, hasMajorityWithout, type PeerMemberList, requestMissingReplies } from "./peers.js";

// Decides whether a running member must stop, given what the voters that are not connected to it report. They may have
// been restored from a backup into another cluster, or have removed this member. An incarnation is the generation of a
// cluster that each --force-new-cluster begins.

/** The information that a running member has about the voters that are not connected to it. */
export interface DisconnectedVotersInput {
  readonly identity: Identity;
  /** All voters, including this member. */
  readonly voters: readonly Member[];
  /** Voters that have applied this member's removal. Voters from another bootstrap are excluded. */
  readonly removedBy: readonly MemberId[];
  /** True if this member has no data beyond what it got at bootstrap or from a backup. */
  readonly isDispensable: boolean;
  /** True while no client has been served and no peer has reported a later incarnation. */
  readonly isStarting: boolean;
  /** The replies include the member lists of the disconnected voters. */
  readonly replies: Replies;
}

export type DisconnectedVotersDecision =
  | QueryPeers
  | { readonly kind: "stop"; readonly rule: "missedRestore"; readonly foreign: readonly PeerMemberList[]; readonly working: PeerMemberList }
  | { readonly kind: "stop"; readonly rule: "leftBehind"; readonly by: readonly PeerMemberList[] }
  /** `foreign` are members of other clusters, to be reported. */
  | { readonly kind: "goOn"; readonly foreign: readonly PeerMemberList[] };

/**
 * Returns whether to stop, to keep running, or to query peers first. A decision to stop is not stored, so the next
 * start queries the peers again.
 */
export function decideOnDisconnectedVoters(input: DisconnectedVotersInput): DisconnectedVotersDecision {
  const { identity, voters, replies } = input;
  const lists = collectMemberLists(replies, "members", voters);
  const foreign = lists.filter(({ clusterId }) => clusterId !== identity.clusterId);
  // Voters that now belong to another cluster only matter if this cluster has no majority without them.
  const foreignMajority = hasMajorityWithout(voters.length, foreign.length) ? [] : foreign;
  // A peer that was forced under a release before 0.5.0 sends no incarnation. A proven removal is handled like any other removal.
  const removingPeers =
    input.isStarting && !isRemovalProven(input) ? lists.filter(({ memberId }) => input.removedBy.includes(memberId)) : [];
  const pendingQueries = requestMissingReplies(
    replies,
    followUpQueries([...foreignMajority, ...removingPeers], "quorum"),
    followUpQueries(foreignMajority, "standing"),
  );
  if (pendingQueries !== undefined) return pendingQueries;
  const hasLeader = ({ url }: PeerMemberList): boolean => replies.quorum.get(url) !== undefined;
  const working = foreignMajority.find(hasLeader);
  // The other cluster may have been bootstrapped by members that lost their disks, in which case this member has the data.
  const isSuccessor = foreignMajority.some(({ url }) => replies.standing.get(url)?.isRestored !== false);
  if (working !== undefined && (isSuccessor || input.isDispensable)) return { kind: "stop", rule: "missedRestore", foreign, working };
  const by = removingPeers.filter(hasLeader);
  return by.length > 0 ? { kind: "stop", rule: "leftBehind", by } : { kind: "goOn", foreign };
}

/** A peer may report the removal after a force, while the others kept their majority. It is proven only if the remaining voters are no majority. */
export const isRemovalProven = ({ voters, removedBy }: Pick<DisconnectedVotersInput, "voters" | "removedBy">): boolean =>
  removedBy.length > 0 && !hasMajorityWithout(voters.length, removedBy.length);
