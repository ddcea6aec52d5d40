import { hexId } from "../../../lib/base/index.js";
import { checkFirstStart, checkNotStartedBefore } from "./birth.js";
import type { DirectoryScan, Evidence, Identity } from "./evidence.js";
import { checkForceNotRepeated, decideForceNewCluster } from "./force.js";
import { resolveIdentity } from "./identity.js";
import { type CheckResult, type Decision, type Effect, rejectStart } from "./outcome.js";
import {
  canElectWith,
  collectMemberLists,
  collectPeerUrls,
  followUpQueries,
  knownPeers,
  queriesForUrls,
  requestMissingReplies,
} from "./peers.js";
import { isFromOwnCluster } from "./standing.js";

// This module decides whether a store member can start without losing data or splitting its cluster. It does no I/O. Its input
// (`Evidence`) holds the member's flags, facts about its data directory, and the replies of peers so far. If a decision needs
// more, the result is a request for it, and the caller gathers that evidence and calls `decideStart` again.
//
// Each `check` function returns a rejection, a request for evidence, or undefined if the check has passed. In a rejection,
// `rule` names the safety rule that was violated, which selects the error message.

/** The query for a peer's status report, which says among other things whether the peer has lost log entries. */
const STATUS_QUERY = "standing";
/** The query for a peer's local member list. */
const MEMBER_LIST_QUERY = "members";
/** The query for the member list after a linearizable read. A peer responds only if its cluster has a leader and a quorum. */
const LINEARIZABLE_MEMBER_LIST_QUERY = "quorum";
/** The kind of decision that bootstraps a new cluster. */
const BOOTSTRAP = "birth";

/**
 * Decides whether the member bootstraps a cluster, joins one, restarts from its data, forces a new cluster or must not start.
 * The `effects` of a decision are actions that the caller performs first, such as writing a file or logging a warning.
 */
export function decideStart(evidence: Evidence): Decision {
  const { flags, directory } = evidence;
  const mayForce = flags.forceNewCluster && !directory.wasForceNewClusterApplied;
  if (directory.isRemoved && !mayForce) return rejectStart({ rule: "removed" });
  // Determine the member ID and the cluster ID. This step may itself reject the start or request evidence.
  const identified = resolveIdentity(evidence);
  if (identified.kind !== "identified") return identified;
  const decision = decideWithIdentity(identified.identity, evidence, mayForce);
  // Only a decision to start also gets the effects of resolving the identity. A request for evidence has no `effects`.
  if (decision.kind === "refuse" || !("effects" in decision)) return decision;
  return { ...decision, effects: [...identified.effects, ...decision.effects] };
}

function decideWithIdentity(identity: Identity, evidence: Evidence, mayForce: boolean): Decision {
  const { flags, directory, survey } = evidence;
  // `directory.owner` holds the member ID and cluster ID that are recorded in the directory's Raft files.
  const wasUsedBefore = directory.hasData || directory.owner !== undefined;
  const lostDataCheck = directory.hasData ? undefined : checkNotStartedBefore(identity, evidence);
  if (lostDataCheck !== undefined) return lostDataCheck;
  // A used directory without a WAL needs a survey, which is a full scan of its contents. A survey is costly, so the caller performs it
  // only on request. Its result is "blank" if there are only leftovers of an interrupted first startup, and "used" otherwise.
  if (wasUsedBefore && !directory.hasWal && survey === undefined) return { kind: "survey", identity };
  if (!wasUsedBefore || survey?.kind === "blank") {
    // The "warnOfIdleForce" effect logs a warning that --force-new-cluster does nothing on an empty directory.
    const effects: readonly Effect[] = flags.forceNewCluster ? [{ kind: "warnOfIdleForce" }] : [];
    return checkFirstStart(identity, evidence) ?? { kind: identity.isInitialMember ? BOOTSTRAP : "join", identity, effects };
  }
  const restoreCheck = checkNotFromBeforeRestore(identity, evidence);
  if (restoreCheck !== undefined) return restoreCheck;
  if (mayForce) return decideForceNewCluster(identity, evidence);
  // `wasWiped` means that a peer has reported that this member had another data directory before, whose data is lost. `evidenceSource`
  // names the source of that information for the error message. Here the source is a marker file in the data directory.
  if (directory.wasWiped) return rejectStart({ rule: "ranBefore", id: identity.id, evidenceSource: "directory" });
  return checkForceNotRepeated(identity, evidence) ?? checkMissingLog(identity, evidence) ?? restartUnlessReplaced(identity, evidence);
}

/**
 * Rejects a data directory from before a snapshot restore, if another member's directory on this host (a sibling) belongs to the
 * restored cluster. If the operator has put back the old directories of all members on this host, the check passes.
 */
function checkNotFromBeforeRestore(identity: Identity, { directory, machineRecord, siblings }: Evidence): CheckResult {
  // `machineRecord` is kept outside the data directory, and names the cluster that this member last ran in or was restored into.
  const recordedClusterId = machineRecord?.clusterId;
  // The last condition skips a directory whose Raft files do not match the member's cluster ID. If they belong to another
  // cluster, opening the member fails later with a more specific error.
  if (
    recordedClusterId === undefined ||
    recordedClusterId === hexId(identity.clusterId) ||
    directory.owner?.clusterId !== identity.clusterId
  )
    return undefined;
  if (siblings === undefined) return { kind: "readSiblings" };
  const sibling = siblings.find(({ clusterId }) => hexId(clusterId) === recordedClusterId);
  return sibling && rejectStart({ rule: "olderDirectory", own: identity, sibling });
}

/**
 * Lets a member whose WAL is missing start only if it can recover the entries from a leader. Starting creates a new, empty WAL,
 * after which the operator can no longer repair the member by putting the old WAL back. If a majority of members started that
 * way, no leader could be elected safely.
 */
function checkMissingLog(identity: Identity, evidence: Evidence): CheckResult {
  const { directory, survey } = evidence;
  // `survey.loss` says whether the member has lost acknowledged entries. It is undefined if the directory cannot be opened at
  // all, in which case opening the member fails later with a more specific error.
  if (directory.hasWal || survey?.kind !== "used" || survey.loss === undefined) return undefined;
  const rejection = rejectStart({ rule: "logAbsent", id: identity.id });
  // If the WAL has its own disk, that disk may just not be mounted yet. A new WAL would be written into the empty mount point,
  // and would disappear from view once the disk is mounted.
  if (directory.hasSeparateWalDisk) return rejection;
  const others = (survey.members ?? identity.members).filter(({ id }) => id !== identity.id);
  // The only voter has no leader to recover from, so it may start only if it is known to have lost no entries.
  if (others.every(({ isLearner }) => isLearner)) return survey.mayHaveLostEntries ? rejection : undefined;
  const leaderCheck = checkLeaderAvailable(identity, evidence, survey);
  if (leaderCheck !== "noLeader") return leaderCheck;
  // Query the peers again later, until the timeout for waiting for them has expired.
  return evidence.mayWait ? { kind: "wait", rule: "logAbsent" } : rejection;
}

/**
 * Passes if the cluster has a leader or could elect one with this member's help. Returns "noLeader" otherwise.
 *
 * Trimast extends Raft here: the vote of a member that may have lost entries counts only if the election is unanimous. So if
 * a peer is in that state, for example after a partial write to its WAL, an election may need this member's vote too. Peers
 * whose own WAL is missing do not respond to queries, and so are not counted.
 */
function checkLeaderAvailable(
  identity: Identity,
  evidence: Evidence,
  survey: Extract<DirectoryScan, { kind: "used" }>,
): CheckResult | "noLeader" {
  const { replies } = evidence;
  const peers = knownPeers(evidence, survey.members);
  const memberLists = collectMemberLists(replies, MEMBER_LIST_QUERY, peers).filter(({ clusterId }) => clusterId === identity.clusterId);
  const pendingQueries = requestMissingReplies(
    replies,
    queriesForUrls(collectPeerUrls(peers), MEMBER_LIST_QUERY),
    followUpQueries(memberLists, STATUS_QUERY),
  );
  if (pendingQueries !== undefined) return pendingQueries;
  // Without a WAL, this member counts as a voter that has certainly lost entries.
  const localVoter = { id: identity.id, loss: "proven", hasUncommittedConfChange: false } as const;
  if (canElectWith(replies, memberLists, localVoter)) return undefined;
  // Even if no new leader could be elected, an existing leader can send this member the missing entries.
  return (
    requestMissingReplies(replies, followUpQueries(memberLists, LINEARIZABLE_MEMBER_LIST_QUERY)) ??
    (collectMemberLists(replies, LINEARIZABLE_MEMBER_LIST_QUERY, peers).length > 0 ? undefined : "noLeader")
  );
}

/**
 * Restarts the member, unless its cluster was replaced by a new one through --force-new-cluster or `trimast recover`. The data
 * directory has a marker file for each such replacement, with the new cluster's ID and the URLs of the member's old peers.
 *
 * A replacement can be overruled, which means that the old cluster ignores it and keeps running, for example because the operator
 * has told one of its members to do so. That peer lists the new cluster's ID under `overruled` in its status report. The local member
 * then starts too, and the "overrule" effect records the same choice in the local data directory.
 */
function restartUnlessReplaced(identity: Identity, { directory, replies }: Evidence): Decision {
  const effects: Effect[] = [];
  for (const marker of directory.replacedBy) {
    const pendingQueries = requestMissingReplies(replies, queriesForUrls(marker.urls, STATUS_QUERY));
    if (pendingQueries !== undefined) return pendingQueries;
    const statuses = marker.urls.map((url) => replies[STATUS_QUERY].get(url));
    const overrulingPeer = statuses.find((status) => isFromOwnCluster(identity, status) && status.overruled.includes(marker.id));
    if (overrulingPeer === undefined) return rejectStart({ rule: "replaced", marker });
    effects.push({ kind: "overrule", id: marker.id, by: overrulingPeer.name });
  }
  return { kind: "restart", identity, effects };
}
