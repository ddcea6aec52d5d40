import type { MemberId } from "../../../lib/base/index.js";
import type { Member } from "../api/index.js";
import type { Identity, ResponsesByTopic } from "./evidence.js";
import type { QueryPeers } from "./outcome.js";
import { collectMemberLists, followUpQueries, hasMajorityWithout, type PeerMemberList, requestMissingReplies } from "./peers.js";

// Decides whether a running store member must stop because its cluster has moved on without it. The member finds that out by querying
// its neighbours, the other voters, when it has no Raft connection to them. There are two reasons to stop:
// - The other voters were restored from a backup, which gave them a new cluster ID, but this member was not.
// - The other voters have removed this member, for example through --force-new-cluster.
//
// A voter that reports a different cluster ID than this member's is called "foreign". The functions here do no I/O.

/** The query for a peer's local member list, which includes its cluster ID. */
const MEMBER_LIST_QUERY = "members";
/** The query for the member list after a linearizable read. A peer responds only if its cluster has a leader and a quorum. */
const LINEARIZABLE_LIST_QUERY = "quorum";
/** The query for a peer's status report, which says among other things whether its cluster was restored from a backup. */
const STATUS_QUERY = "standing";

/** The information that a running member has about the voters that are not connected to it. */
export interface DisconnectedVotersInput {
  readonly identity: Identity;
  /** All voters, including this member. */
  readonly voters: readonly Member[];
  /**
   * The voters that rejected this member's connection because they have removed it. The list omits the voters of a cluster that
   * was bootstrapped separately, which may have removed a different member with the same ID.
   */
  readonly removedBy: readonly MemberId[];
  /** True if this member has no data beyond what it got at bootstrap or from a backup. */
  readonly hasNoUniqueData: boolean;
  /**
   * Whether to follow up reports in `removedBy` that do not prove the removal. The caller sets it only during startup, before any client
   * is served, and only if no peer has announced a --force-new-cluster, because an announced one is handled elsewhere.
   */
  readonly checksUnprovenRemoval: boolean;
  /** The replies received so far, by query and peer URL. The caller has already sent MEMBER_LIST_QUERY to the disconnected voters. */
  readonly replies: ResponsesByTopic;
}

/** A `PeerMemberList` is used here to identify the peer that returned it. In a decision to stop, `rule` selects the error message. */
export type DisconnectedVotersDecision =
  /** The caller must send these queries, and call again with the replies. */
  | QueryPeers
  /** This member missed a restore: the `foreign` voters now form another cluster. `peerWithLeader` is a voter of that cluster. */
  | {
      readonly kind: "stop";
      readonly rule: "missedRestore";
      readonly foreign: readonly PeerMemberList[];
      readonly peerWithLeader: PeerMemberList;
    }
  /** The cluster continues without this member. `removingPeers` have removed it and have a leader. */
  | { readonly kind: "stop"; readonly rule: "leftBehind"; readonly removingPeers: readonly PeerMemberList[] }
  /** The member keeps running. The caller logs the `foreign` voters, which belong to other clusters. */
  | { readonly kind: "goOn"; readonly foreign: readonly PeerMemberList[] };

/**
 * Returns whether to stop, to keep running, or to query peers first. A decision to stop is not stored, so the next
 * start queries the peers again.
 */
export function decideOnDisconnectedVoters(input: DisconnectedVotersInput): DisconnectedVotersDecision {
  const { identity, voters, replies } = input;
  const lists = collectMemberLists(replies, MEMBER_LIST_QUERY, voters);
  const foreign = lists.filter(({ clusterId }) => clusterId !== identity.clusterId);
  // Foreign voters only matter if this member's cluster cannot reach a quorum without them.
  const foreignNeededForQuorum = hasMajorityWithout(voters.length, foreign.length) ? [] : foreign;
  // A proven removal (see `isRemovalProven`) needs no decision here, because the caller stops the member in that case. An unproven
  // removal may mean that the reporting peer has used --force-new-cluster, which versions of Trimast before 0.5.0 do not announce. The
  // member therefore stops if such a peer has a leader.
  const peersReportingRemoval =
    input.checksUnprovenRemoval && !isRemovalProven(input) ? lists.filter(({ memberId }) => input.removedBy.includes(memberId)) : [];
  const pendingQueries = requestMissingReplies(
    replies,
    followUpQueries([...foreignNeededForQuorum, ...peersReportingRemoval], LINEARIZABLE_LIST_QUERY),
    followUpQueries(foreignNeededForQuorum, STATUS_QUERY),
  );
  if (pendingQueries !== undefined) return pendingQueries;
  const hasLeader = ({ url }: PeerMemberList): boolean => replies[LINEARIZABLE_LIST_QUERY].get(url) !== undefined;
  const foreignWithLeader = foreignNeededForQuorum.find(hasLeader);
  // The foreign voters were either restored from a backup, or lost their disks and bootstrapped an empty cluster. In the second case,
  // this member may have the only copy of the data, so it stops only if it has no unique data. A peer that does not say
  // whether it was restored is assumed to have been.
  const mayBeRestored = foreignNeededForQuorum.some(({ url }) => replies[STATUS_QUERY].get(url)?.isRestored !== false);
  if (foreignWithLeader !== undefined && (mayBeRestored || input.hasNoUniqueData))
    return { kind: "stop", rule: "missedRestore", foreign, peerWithLeader: foreignWithLeader };
  const removersWithLeader = peersReportingRemoval.filter(hasLeader);
  return removersWithLeader.length > 0
    ? { kind: "stop", rule: "leftBehind", removingPeers: removersWithLeader }
    : { kind: "goOn", foreign };
}

/**
 * A single report of this member's removal is no proof: that peer may have used --force-new-cluster while the others
 * kept their quorum. The removal is proven only if the voters that do not report it are not a majority.
 */
export const isRemovalProven = ({ voters, removedBy }: Pick<DisconnectedVotersInput, "voters" | "removedBy">): boolean =>
  removedBy.length > 0 && !hasMajorityWithout(voters.length, removedBy.length);
