import type { MemberId } from "../../../lib/base/index.js";
import type { Member } from "../api/index.js";
import type { Identity, Replies } from "./evidence.js";
import type { QueryPeers } from "./outcome.js";
import { collectMemberLists, followUpQueries, hasMajorityWithout, type PeerMemberList, requestMissingReplies } from "./peers.js";

// Decides whether a running member must stop, based on the replies of voters that have no Raft connection to it. Those
// voters may have been restored from a backup into another cluster, or may have removed this member.

/** The information that a running member has about the voters that are not connected to it. */
export interface DisconnectedVotersInput {
  readonly identity: Identity;
  /** All voters, including this member. */
  readonly voters: readonly Member[];
  /** Voters that have applied this member's removal. Voters from another bootstrap are excluded. */
  readonly removedBy: readonly MemberId[];
  /** True if this member has no data beyond what it got at bootstrap or from a backup. */
  readonly hasNoUniqueData: boolean;
  /** True if no client has been served yet and no peer has reported a --force-new-cluster. */
  readonly isStarting: boolean;
  /** The replies include the member lists of the disconnected voters. */
  readonly replies: Replies;
}

export type DisconnectedVotersDecision =
  | QueryPeers
  /** The `foreign` voters now belong to a restored cluster. `working` is one of them that has a leader. */
  | { readonly kind: "stop"; readonly rule: "missedRestore"; readonly foreign: readonly PeerMemberList[]; readonly working: PeerMemberList }
  /** The peers in `by` have removed this member, and have a leader. */
  | { readonly kind: "stop"; readonly rule: "leftBehind"; readonly by: readonly PeerMemberList[] }
  /** The member keeps running. The caller logs the `foreign` voters, which belong to other clusters. */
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
  // A peer older than 0.5.0 does not announce its --force-new-cluster, and only reports that this member was removed. An
  // unproven removal is therefore checked here. The caller handles a proven one.
  const removingPeers =
    input.isStarting && !isRemovalProven(input) ? lists.filter(({ memberId }) => input.removedBy.includes(memberId)) : [];
  // A peer answers the "quorum" query only if it has a leader. The "standing" query fetches its status report.
  const pendingQueries = requestMissingReplies(
    replies,
    followUpQueries([...foreignMajority, ...removingPeers], "quorum"),
    followUpQueries(foreignMajority, "standing"),
  );
  if (pendingQueries !== undefined) return pendingQueries;
  const hasLeader = ({ url }: PeerMemberList): boolean => replies.quorum.get(url) !== undefined;
  const working = foreignMajority.find(hasLeader);
  // If the other cluster was not restored, members that lost their disks bootstrapped it, and this member may have the only
  // copy of the data. A peer that does not say which is the case is assumed to be restored.
  const mayBeRestored = foreignMajority.some(({ url }) => replies.standing.get(url)?.isRestored !== false);
  if (working !== undefined && (mayBeRestored || input.hasNoUniqueData)) return { kind: "stop", rule: "missedRestore", foreign, working };
  const by = removingPeers.filter(hasLeader);
  return by.length > 0 ? { kind: "stop", rule: "leftBehind", by } : { kind: "goOn", foreign };
}

/**
 * A single report of this member's removal is no proof: that peer may have used --force-new-cluster while the others
 * kept their quorum. The removal is proven only if the voters that do not report it are not a majority.
 */
export const isRemovalProven = ({ voters, removedBy }: Pick<DisconnectedVotersInput, "voters" | "removedBy">): boolean =>
  removedBy.length > 0 && !hasMajorityWithout(voters.length, removedBy.length);
