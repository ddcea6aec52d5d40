import type { Member } from "../api/index.js";
import type { DirectoryScan, Evidence, Identity } from "./evidence.js";
import { type CheckResult, type Decision, rejectStart } from "./outcome.js";
import {
  canElectWith,
  collectMemberLists,
  collectPeerUrls,
  followUpQueries,
  formatPeerNames,
  includesMember,
  knownPeers,
  type LocalVoter,
  queriesForUrls,
  requestMissingReplies,
} from "./peers.js";

// Decides whether a member may start with --force-new-cluster, which makes it the only member of its cluster.
//
// The functions do no I/O. If they need more information, they return a request for it, and are called again with the result in
// `evidence`. They can request two things:
// - A scan of the data directory, which loads the WAL and the applied state. The result is `evidence.survey`.
// - Replies from peers. The query "members" returns the peer's local member list. The query "quorum" returns that list after a
//   linearizable read, so a reply proves that the peer's cluster has a quorum.
//
// `rejectStart` takes codes that select the error message: `rule` names the violated rule, and `finding` says how it was violated.

/** The decision that asks the caller to scan the data directory. */
const requestDirectoryScan = (identity: Identity) => ({ kind: "survey", identity }) as const;
/** The query for a peer's status report, which says whether the peer has lost log entries. */
const STATUS_QUERY = "standing";

/** Lists the other members in the applied state. The scan's kind is "used" if the directory holds a member's data. */
const listOtherMembers = (survey: DirectoryScan, { id }: Identity): readonly Member[] =>
  survey.kind === "used" ? (survey.members ?? []).filter((m) => m.id !== id) : [];

const uniqueById = (members: readonly Member[]): readonly Member[] =>
  members.filter((member) => members.find(({ id }) => id === member.id) === member);

/** Rejects --force-new-cluster if it would split a cluster that has a quorum or can regain one, and allows it otherwise. */
export function decideForceNewCluster(identity: Identity, evidence: Evidence): Decision {
  const { survey, replies } = evidence;
  if (survey?.kind !== "used") return requestDirectoryScan(identity);
  // `logged` holds the members that appear in unapplied WAL entries, and the initial members if there is no applied state.
  const unappliedMembers = survey.logged ?? [];
  const storedMembers = [...listOtherMembers(survey, identity), ...unappliedMembers];

  // Query every known peer. Replies from other clusters, and from this member itself, are ignored.
  const peers = knownPeers(evidence, storedMembers);
  const collectPeerLists = (query: "members" | "quorum") =>
    collectMemberLists(replies, query, peers).filter(
      ({ clusterId, memberId }) => clusterId === identity.clusterId && memberId !== identity.id,
    );
  const peerLists = collectPeerLists("members");
  const quorumLists = collectPeerLists("quorum");
  const peerListsWithoutSelf = peerLists.filter((list) => !includesMember(list, identity.id));
  const pendingQueries = requestMissingReplies(
    replies,
    queriesForUrls(collectPeerUrls(peers), "members"),
    followUpQueries(peerLists, STATUS_QUERY),
    followUpQueries(peerListsWithoutSelf, "quorum"),
  );
  if (pendingQueries !== undefined) return pendingQueries;

  // Check 1: reject if a peer has a quorum in a cluster that no longer includes this member. The flag may have been left in this
  // member's systemd unit, so also record it as used (the effect "spendForce"), which makes later startups ignore it. Otherwise,
  // restarting this member while that cluster is down would create a second cluster.
  const quorumListsWithoutSelf = quorumLists.filter((list) => !includesMember(list, identity.id));
  if (quorumListsWithoutSelf.length > 0)
    return rejectStart(
      { rule: "quorumNotLost", finding: "goesOnWithout", names: formatPeerNames(quorumListsWithoutSelf) },
      { kind: "spendForce" },
    );

  // Check 2: reject if this member and the reachable peers could elect a leader without the flag.
  // `loss` says whether this member has lost log entries that it had acknowledged: "none", "possible" or "proven". The value undefined
  // means that the member cannot vote at all, which is assumed if its WAL is missing. Starting it on trial would show whether it can
  // vote, but is unsafe: if this directory is a copy, the peers would afterwards reject the original directory as outdated.
  const self: LocalVoter = {
    id: identity.id,
    loss: evidence.directory.hasWal ? survey.loss : undefined,
    hasUncommittedConfChange: survey.hasUncommittedConfChange,
  };
  if (canElectWith(replies, peerLists, self))
    return rejectStart({ rule: "quorumNotLost", finding: "canElect", names: formatPeerNames(peerLists) });

  // Check 3: reject if any peer has a leader right now.
  const pendingLeaderQueries = requestMissingReplies(replies, followUpQueries(peerLists, "quorum"));
  if (pendingLeaderQueries !== undefined) return pendingLeaderQueries;
  if (quorumLists.length > 0) return rejectStart({ rule: "quorumNotLost", finding: "hasLeader", names: formatPeerNames(quorumLists) });

  // The quorum is lost, so the flag is allowed. It removes all other members, so warn that any writes which only they have will be
  // lost. The warning omits members whose removal was already committed, and points out those that did not reply (`silent`).
  const alreadyRemovedIds = survey.gone;
  const removed = uniqueById(storedMembers).filter(({ id }) => id !== identity.id && !alreadyRemovedIds?.includes(id));
  const unreachableMembers = removed.filter(({ id }) => !peerLists.some(({ memberId }) => memberId === id));
  return { kind: "force", identity, effects: removed.length > 0 ? [{ kind: "warnOfLoss", removed, silent: unreachableMembers }] : [] };
}

/**
 * Handles a --force-new-cluster that has already taken effect in this data directory, and that is therefore not applied again. If
 * members have been added since, the startup is rejected (rule "forceSpent"). The etcd-compatible command line does not set
 * `rejectsRepeatedForce`, and only warns instead. Returns undefined if the startup may continue.
 */
export function checkForceNotRepeated(identity: Identity, { flags, survey }: Evidence): CheckResult {
  if (!flags.forceNewCluster || !flags.rejectsRepeatedForce) return undefined;
  if (survey === undefined) return requestDirectoryScan(identity);
  return listOtherMembers(survey, identity).length > 0 ? rejectStart({ rule: "forceSpent" }) : undefined;
}
