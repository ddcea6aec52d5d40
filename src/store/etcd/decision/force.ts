import type { Member } from "../api/index.js";
import type { DirectoryScan, Evidence, Identity, MemberListTopic, UsedDirectoryScan } from "./evidence.js";
import { type CheckResult, type Decision, type Effect, rejectStart } from "./outcome.js";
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
} from "./peers.js";

// Decides whether a member may start with --force-new-cluster, which makes it the only member of its cluster.
//
// The functions do no I/O. If they need a scan of the data directory or replies from peers, they return a request, and are called again
// with the result in `evidence`.

/** Rejects --force-new-cluster if it would split a cluster that has a quorum or can regain one, and allows it otherwise. */
export function decideForceNewCluster(identity: Identity, evidence: Evidence): Decision {
  const { scan, replies } = evidence;
  // A blank directory never gets here, so this is true only if the directory has not been scanned yet.
  if (scan?.kind !== "used") return { kind: "scanDirectory", identity };

  // Members that appear only in unapplied WAL entries are queried too, because they may be part of a quorum.
  const storedMembers = [...listOtherMembers(scan, identity), ...(scan.unappliedMembers ?? [])];
  const peers = knownPeers(evidence, storedMembers);
  const isPeerInOwnCluster = ({ clusterId, memberId }: PeerMemberList) => clusterId === identity.clusterId && memberId !== identity.id;
  const omitsThisMember = (list: PeerMemberList) => !includesMember(list, identity.id);
  // A peer can be asked for two member lists: its local one, which needs no quorum, and one from a linearizable read.
  const peersThatReplied = (topic: MemberListTopic) => collectMemberLists(replies, topic, peers).filter(isPeerInOwnCluster);
  const reachablePeers = peersThatReplied("localMembers");
  // A linearizable read succeeds only with a leader. It can take seconds to fail, so it is requested only when a check needs it.
  const peersWithLeader = peersThatReplied("linearizableMembers");

  // Check 1 needs a linearizable list from the peers that do not list this member, and check 2 needs the status of each peer.
  const pendingQueries = requestMissingReplies(
    replies,
    queriesForUrls(collectPeerUrls(peers), "localMembers"),
    followUpQueries(reachablePeers, "status"),
    followUpQueries(reachablePeers.filter(omitsThisMember), "linearizableMembers"),
  );
  if (pendingQueries !== undefined) return pendingQueries;

  // Check 1: the cluster has removed this member, and runs without it. The flag takes effect only once, and this attempt uses it up.
  // Otherwise a flag that was left in a systemd unit would create a second cluster as soon as this member restarted with its peers down.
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

  const membersToRemove = uniqueById(storedMembers).filter(({ id }) => id !== identity.id && !scan.removedMemberIds?.includes(id));
  return { kind: "force", identity, effects: buildLossWarnings(membersToRemove, reachablePeers) };
}

/**
 * Describes this member's part in the election that check 2 predicts. `loss` says whether it has lost log entries, and is undefined if
 * it cannot vote at all.
 *
 * A member without a WAL counts as unable to vote. Counting it could make check 2 tell the operator to start it without the flag. If
 * its directory is a copy, the peers would record that startup, and from then on reject the original directory as outdated.
 */
function describeLocalVoter({ id }: Identity, { directory }: Evidence, scan: UsedDirectoryScan): LocalVoter {
  return { id, loss: directory.hasWal ? scan.loss : undefined, hasUncommittedConfChange: scan.hasUncommittedConfChange };
}

/** Writes that only the removed members have are lost, so the operator is warned. */
function buildLossWarnings(removed: readonly Member[], reachablePeers: readonly PeerMemberList[]): readonly Effect[] {
  if (removed.length === 0) return [];
  const unreachable = removed.filter(({ id }) => !reachablePeers.some(({ memberId }) => memberId === id));
  return [{ kind: "warnOfLoss", removed, unreachable }];
}

/**
 * Rejects the startup if --force-new-cluster is still set after it has taken effect, and members have been added since. The
 * etcd-compatible command line turns this check off, and only warns. Returns undefined if the startup may continue.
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
