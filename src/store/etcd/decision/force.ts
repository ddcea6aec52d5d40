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

// Decides whether a member may start with --force-new-cluster. The functions do no I/O: if they need a reply from a
// peer or a scan of the data directory, they return a request for it and are called again with the result.

const listOtherMembers = (survey: DirectoryScan, { id }: Identity): readonly Member[] =>
  survey.kind === "used" ? (survey.members ?? []).filter((m) => m.id !== id) : [];

const uniqueById = (members: readonly Member[]): readonly Member[] =>
  members.filter((member) => members.find(({ id }) => id === member.id) === member);

/** --force-new-cluster removes all other members. It is rejected if that would split a cluster that has a quorum or can regain one. */
export function decideForceNewCluster(identity: Identity, evidence: Evidence): Decision {
  const { survey, replies } = evidence;
  // The decision "survey" requests a scan of the data directory, whose result arrives in `evidence.survey`.
  if (survey?.kind !== "used") return { kind: "survey", identity };
  // `survey.logged` lists the members that appear only in unapplied WAL entries.
  const storedMembers = [...listOtherMembers(survey, identity), ...(survey.logged ?? [])];
  const peers = knownPeers(evidence, storedMembers);
  const listsFromOwnCluster = (topic: "members" | "quorum") =>
    collectMemberLists(replies, topic, peers).filter(
      ({ clusterId, memberId }) => clusterId === identity.clusterId && memberId !== identity.id,
    );
  // "members" queries a peer's local member list, "quorum" the list after a linearizable read, and "standing" its status report.
  const [lists, quorumLists] = [listsFromOwnCluster("members"), listsFromOwnCluster("quorum")];
  const listsWithoutSelf = lists.filter((list) => !includesMember(list, identity.id));
  const pendingQueries = requestMissingReplies(
    replies,
    queriesForUrls(collectPeerUrls(peers), "members"),
    followUpQueries(lists, "standing"),
    followUpQueries(listsWithoutSelf, "quorum"),
  );
  if (pendingQueries !== undefined) return pendingQueries;
  const quorumListsWithoutSelf = quorumLists.filter((list) => !includesMember(list, identity.id));
  // Another member has already formed a cluster without this one. The flag may be in every member's systemd unit, so
  // record it as used ("spendForce"). Otherwise a restart while that cluster is down would create a second one.
  if (quorumListsWithoutSelf.length > 0)
    return rejectStart(
      { rule: "quorumNotLost", finding: "goesOnWithout", names: formatPeerNames(quorumListsWithoutSelf) },
      { kind: "spendForce" },
    );
  // Without a WAL this member might not vote, so it is not counted. Starting it to find out is unsafe: if this
  // directory is a copy, peers would then reject the original.
  // `loss` says whether the member has lost acknowledged entries. Leaving it undefined excludes the member from the count.
  const self: LocalVoter = {
    id: identity.id,
    loss: evidence.directory.hasWal ? survey.loss : undefined,
    hasUncommittedConfChange: survey.hasUncommittedConfChange,
  };
  if (canElectWith(replies, lists, self)) return rejectStart({ rule: "quorumNotLost", finding: "canElect", names: formatPeerNames(lists) });
  const pendingLeaderQueries = requestMissingReplies(replies, followUpQueries(lists, "quorum"));
  if (pendingLeaderQueries !== undefined) return pendingLeaderQueries;
  if (quorumLists.length > 0) return rejectStart({ rule: "quorumNotLost", finding: "hasLeader", names: formatPeerNames(quorumLists) });
  // Warn that writes may be lost with the members being removed. Members whose removal was already committed (`gone`) are left out.
  const removed = uniqueById(storedMembers).filter(({ id }) => id !== identity.id && !survey.gone?.includes(id));
  const unreachableMembers = removed.filter(({ id }) => !lists.some(({ memberId }) => memberId === id));
  return { kind: "force", identity, effects: removed.length > 0 ? [{ kind: "warnOfLoss", removed, silent: unreachableMembers }] : [] };
}

/**
 * Rejects --force-new-cluster if it has already taken effect and members have been added since. Otherwise the flag
 * would be ignored with a warning.
 */
export function checkForceNotRepeated(identity: Identity, { flags, survey }: Evidence): CheckResult {
  if (!flags.forceNewCluster || !flags.rejectsRepeatedForce) return undefined;
  if (survey === undefined) return { kind: "survey", identity };
  return listOtherMembers(survey, identity).length > 0 ? rejectStart({ rule: "forceSpent" }) : undefined;
}
