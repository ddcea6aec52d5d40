import type { Member } from "../api/index.ts";
import type { DirectoryScan, Evidence, Identity, MemberListTopic, UsedDirectoryScan } from "./evidence.ts";
import { type CheckResult, type Decision, type Effect, rejectStart } from "./outcome.ts";
import {
  canElectWith,
  collectMemberLists,
  collectPeerUrls,
  followUpQueries,
  formatPeerNames,
  includesMember,
  knownPeers,
  type LocalVoter,
  type PeerMemberList,
  queriesForUrls,
  requestMissingReplies,
} from "./peers.ts";

// Decides whether a member may start with --force-new-cluster, which makes it the only member of its cluster. That would cause a split
// brain if the old cluster can still work. So the member first queries its peers, and the startup is rejected if any check applies:
// - Check 1: the cluster has removed this member, and has a leader without it.
// - Check 2: this member and the reachable peers could elect a leader, so a normal startup would restore the quorum.
// - Check 3: a peer has a leader right now.
// - Check 4: this member has applied its own removal. Its peers no longer dial it, so they would never learn of the new cluster.
//
// A peer answers three queries:
// - "localMembers" returns the peer's own copy of the member list. Any reply shows that the peer is reachable.
// - "linearizableMembers" returns the list from a linearizable read. Any reply shows that the peer has a leader. Without a leader, this
//   query can take seconds to fail, so it is sent as late as possible.
// - "status" reports, among other things, whether the peer has lost log entries, which restricts its vote.
//
// The functions here do no I/O. If one needs a scan of the data directory or replies from peers, it returns a request. The caller adds
// the results to `evidence`, and calls the function again, until it gets a final decision.

/** Runs the four checks for the starting member, whose member ID and cluster ID are in `identity`. */
export function decideForceNewCluster(identity: Identity, evidence: Evidence): Decision {
  const { scan, replies } = evidence;
  // A scan finds the directory either "blank" or "used". The caller has handled a blank one, so this tests only for a missing scan.
  if (scan?.kind !== "used") return { kind: "scanDirectory", identity };

  // Members that appear only in unapplied WAL entries are queried too, because they may be part of a quorum.
  const storedMembers = [...listOtherMembers(scan, identity), ...(scan.unappliedMembers ?? [])];
  const peers = knownPeers(evidence, storedMembers);
  const isPeerInOwnCluster = ({ clusterId, memberId }: PeerMemberList) => clusterId === identity.clusterId && memberId !== identity.id;
  const omitsThisMember = (list: PeerMemberList) => !includesMember(list, identity.id);

  // These lists reflect the replies so far, and are empty until the queries below have been answered.
  const peersThatReplied = (topic: MemberListTopic) => collectMemberLists(replies, topic, peers).filter(isPeerInOwnCluster);
  const reachablePeers = peersThatReplied("localMembers");
  const peersWithLeader = peersThatReplied("linearizableMembers");

  // Request the replies that checks 1 and 2 need. A follow-up query goes to peers that have answered "localMembers".
  const pendingQueries = requestMissingReplies(
    replies,
    queriesForUrls(collectPeerUrls(peers), "localMembers"),
    followUpQueries(reachablePeers, "status"),
    followUpQueries(reachablePeers.filter(omitsThisMember), "linearizableMembers"),
  );
  if (pendingQueries !== undefined) return pendingQueries;

  // Check 1: the cluster has removed this member, and has a leader without it.
  // The rejection also writes a marker ("markForceUsed") that makes later startups ignore the flag. Without the marker, a flag that was
  // left in a systemd unit would create a second cluster as soon as this member restarted while its peers were down.
  const peersWithoutThisMember = peersWithLeader.filter(omitsThisMember);
  if (peersWithoutThisMember.length > 0)
    return rejectStart(
      { rule: "quorumNotLost", finding: "runsWithoutThisMember", peerNames: formatPeerNames(peersWithoutThisMember) },
      { kind: "markForceUsed" },
    );

  // Check 2: this member and the reachable peers could elect a leader without the flag.
  if (canElectWith(replies, reachablePeers, describeLocalVoter(identity, evidence, scan)))
    return rejectStart({ rule: "quorumNotLost", finding: "canElect", peerNames: formatPeerNames(reachablePeers) });

  // Check 3: a peer has a leader right now.
  const pendingLeaderQueries = requestMissingReplies(replies, followUpQueries(reachablePeers, "linearizableMembers"));
  if (pendingLeaderQueries !== undefined) return pendingLeaderQueries;
  if (peersWithLeader.length > 0)
    return rejectStart({ rule: "quorumNotLost", finding: "hasLeader", peerNames: formatPeerNames(peersWithLeader) });

  // Check 4: this member has applied its own removal. The operator overrides this by deleting the marker file behind `isRemoved`.
  if (evidence.directory.isRemoved && containsOwnRemoval(scan, identity)) return rejectStart({ rule: "removed" });

  // No check applies, so the new cluster may be forced.
  const membersToRemove = uniqueById(storedMembers).filter(({ id }) => id !== identity.id && !scan.removedMemberIds?.includes(id));
  return { kind: "force", identity, effects: buildLossWarnings(membersToRemove, reachablePeers) };
}

/**
 * Describes this member for the election that check 2 predicts. `loss` is the member's data loss ("none", "possible" or "proven"), or
 * undefined if its vote must not be counted.
 *
 * The vote of a member without a WAL is not counted, because that member may be unable to vote. Check 2 would otherwise advise a normal
 * startup that may not restore the quorum. Such an attempt does harm if it is made on a copy of the data directory: the peers then
 * reject the original directory as outdated.
 */
function describeLocalVoter({ id }: Identity, { directory }: Evidence, scan: UsedDirectoryScan): LocalVoter {
  return { id, loss: directory.hasWal ? scan.loss : undefined, hasUncommittedConfChange: scan.hasUncommittedConfChange };
}

function containsOwnRemoval({ members, removedMemberIds = [] }: UsedDirectoryScan, { id }: Identity): boolean {
  const isMissingFromState = members?.every((member) => member.id !== id) ?? false;
  return isMissingFromState || removedMemberIds.includes(id);
}

/** Writes that only the removed members have are lost, so the operator is warned. */
function buildLossWarnings(removed: readonly Member[], reachablePeers: readonly PeerMemberList[]): readonly Effect[] {
  if (removed.length === 0) return [];
  const unreachable = removed.filter(({ id }) => !reachablePeers.some(({ memberId }) => memberId === id));
  return [{ kind: "warnOfLoss", removed, unreachable }];
}

/**
 * Handles a later startup at which --force-new-cluster is still set, although the flag has already taken effect. Rejects that startup
 * if members have been added since, and otherwise returns undefined. The etcd-compatible command line turns `rejectsRepeatedForce`
 * off, and only warns.
 */
export function checkForceNotRepeated(identity: Identity, { flags, scan }: Evidence): CheckResult {
  if (!flags.forceNewCluster || !flags.rejectsRepeatedForce) return undefined;
  if (scan === undefined) return { kind: "scanDirectory", identity };
  return listOtherMembers(scan, identity).length > 0 ? rejectStart({ rule: "forceAlreadyUsed" }) : undefined;
}

const listOtherMembers = (scan: DirectoryScan, { id }: Identity): readonly Member[] =>
  scan.kind === "used" ? (scan.members ?? []).filter((m) => m.id !== id) : [];

const uniqueById = (members: readonly Member[]): readonly Member[] =>
  members.filter((member) => members.find(({ id }) => id === member.id) === member);
