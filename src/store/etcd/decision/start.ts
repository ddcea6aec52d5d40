import { hexId } from "../../../lib/base/index.js";
import type { Evidence, Identity, UsedDirectoryScan } from "./evidence.js";
import { checkFirstStart, checkNotStartedBefore } from "./first-start.js";
import { checkForceNotRepeated, decideForceNewCluster } from "./force.js";
import { resolveIdentity } from "./identity.js";
import { type CheckResult, type Decision, type Effect, isEvidenceRequest, rejectStart } from "./outcome.js";
import { isFromOwnCluster } from "./peer-status.js";
import {
  canElectWith,
  collectMemberLists,
  collectPeerUrls,
  followUpQueries,
  knownPeers,
  queriesForUrls,
  requestMissingReplies,
} from "./peers.js";

// This module decides whether a store member can start without losing data or splitting its cluster. It does no I/O. Its input
// (`Evidence`) holds the member's flags, facts about its data directory, and the replies of peers so far. If a decision needs
// more, the result is a request for it, and the caller gathers that evidence and calls `decideStart` again.
//
// Each `check` function returns a rejection, a request for evidence, or undefined if the check has passed.

/**
 * Decides whether the member bootstraps a cluster, joins one, restarts from its data, forces a new cluster or must not start.
 * The `effects` of a decision are actions that the caller performs first, such as writing a file or logging a warning.
 */
export function decideStart(evidence: Evidence): Decision {
  const { flags, directory } = evidence;
  const mayForce = flags.forceNewCluster && !directory.wasForceNewClusterApplied;
  if (directory.isRemoved && !mayForce) return rejectStart({ rule: "removed" });

  const identityResult = resolveIdentity(evidence);
  if (identityResult.kind !== "identified") return identityResult;

  const decision = decideWithIdentity(identityResult.identity, evidence, mayForce);
  if (decision.kind === "reject" || isEvidenceRequest(decision)) return decision;
  return { ...decision, effects: [...identityResult.effects, ...decision.effects] };
}

function decideWithIdentity(identity: Identity, evidence: Evidence, mayForce: boolean): Decision {
  const { directory, scan } = evidence;
  const lostDataCheck = directory.hasData ? undefined : checkNotStartedBefore(identity, evidence);
  if (lostDataCheck !== undefined) return lostDataCheck;

  // `hasData` covers only the WAL and the database. The file with Raft's term and vote, which also holds the IDs, may exist without them.
  const isEmpty = !directory.hasData && directory.idsInRaftData === undefined;
  if (isEmpty) return decideFirstStart(identity, evidence);

  // Files without a WAL may be mere leftovers of an interrupted first startup. Only a full scan can tell.
  if (!directory.hasWal && scan === undefined) return { kind: "scanDirectory", identity };
  if (scan?.kind === "blank") return decideFirstStart(identity, evidence);

  const restoreCheck = checkNotFromBeforeRestore(identity, evidence);
  if (restoreCheck !== undefined) return restoreCheck;
  if (mayForce) return decideForceNewCluster(identity, evidence);
  if (directory.wasWiped) return rejectStart({ rule: "directoryWiped", id: identity.id, evidenceSource: "storedPeerReport" });
  return checkForceNotRepeated(identity, evidence) ?? checkMissingLog(identity, evidence) ?? restartUnlessReplaced(identity, evidence);
}

function decideFirstStart(identity: Identity, evidence: Evidence): Decision {
  const effects: readonly Effect[] = evidence.flags.forceNewCluster ? [{ kind: "warnForceHasNoEffect" }] : [];
  return checkFirstStart(identity, evidence) ?? { kind: identity.isInitialMember ? "bootstrap" : "join", identity, effects };
}

/**
 * Rejects a data directory from before a snapshot restore. Suppose that m1, m2 and m3 on this host were restored, which gave them a new
 * cluster ID, and the operator then puts back m1's old directory. m1 is rejected, because the other directories (its siblings) belong to
 * the restored cluster. If all three old directories are put back, the restore has been undone, and the check passes.
 */
function checkNotFromBeforeRestore(identity: Identity, { directory, machineRecord, siblings }: Evidence): CheckResult {
  // The machine records, outside the data directory, which cluster this member last ran in or was restored into.
  const recordedClusterId = machineRecord?.clusterId;
  if (recordedClusterId === undefined || recordedClusterId === hexId(identity.clusterId)) return undefined;
  // Raft data of another cluster causes a more specific error when the member opens it.
  if (directory.idsInRaftData?.clusterId !== identity.clusterId) return undefined;

  if (siblings === undefined) return { kind: "readSiblings" };
  const sibling = siblings.find(({ clusterId }) => hexId(clusterId) === recordedClusterId);
  return sibling && rejectStart({ rule: "predatesRestore", ownIds: identity, sibling });
}

/**
 * Lets a member whose WAL is missing start only if it can recover the entries from a leader. Starting creates a new, empty WAL,
 * after which the operator can no longer repair the member by putting the old WAL back. If a majority of members started that
 * way, no leader could be elected safely.
 */
function checkMissingLog(identity: Identity, evidence: Evidence): CheckResult {
  const { directory, scan } = evidence;
  if (directory.hasWal || scan?.kind !== "used") return undefined;
  // An unusable directory causes a more specific error when the member opens it.
  const isTooDamagedToOpen = scan.loss === undefined;
  if (isTooDamagedToOpen) return undefined;

  const rejection = rejectStart({ rule: "logAbsent", id: identity.id });
  // If the WAL has its own disk, that disk may just not be mounted yet. A new WAL would be written into the empty mount point,
  // and would disappear from view once the disk is mounted.
  if (directory.hasSeparateWalDisk) return rejection;

  const others = (scan.members ?? identity.members).filter(({ id }) => id !== identity.id);
  // The only voter has no leader to recover from, so it may start only if it is known to have lost no entries.
  if (others.every(({ isLearner }) => isLearner)) return scan.mayHaveLostEntries ? rejection : undefined;

  const leaderCheck = checkLeaderAvailable(identity, evidence, scan);
  if (leaderCheck !== "noLeader") return leaderCheck;
  return evidence.mayWaitForPeers ? { kind: "wait", rule: "logAbsent" } : rejection;
}

/**
 * Passes if the cluster has a leader or could elect one with this member's help. Returns "noLeader" otherwise.
 *
 * Trimast extends Raft: a member that may have lost entries does not count toward a majority. It does count in a unanimous vote, provided
 * that only a minority has certainly lost entries. So if m1 is intact and m2 may have lost entries, they need the vote of this member,
 * m3. Peers whose own WAL is missing do not reply to queries, and so are not counted.
 */
function checkLeaderAvailable(identity: Identity, evidence: Evidence, scan: UsedDirectoryScan): CheckResult | "noLeader" {
  const { replies } = evidence;
  const peers = knownPeers(evidence, scan.members);
  const memberLists = collectMemberLists(replies, "localMembers", peers).filter(({ clusterId }) => clusterId === identity.clusterId);
  const pendingQueries = requestMissingReplies(
    replies,
    queriesForUrls(collectPeerUrls(peers), "localMembers"),
    followUpQueries(memberLists, "status"),
  );
  if (pendingQueries !== undefined) return pendingQueries;

  // Without a WAL, this member counts as a voter that has certainly lost entries.
  const localVoter = { id: identity.id, loss: "proven", hasUncommittedConfChange: false } as const;
  if (canElectWith(replies, memberLists, localVoter)) return undefined;

  // An existing leader can send the missing entries too. A successful linearizable read proves that there is one.
  const pendingLeaderQueries = requestMissingReplies(replies, followUpQueries(memberLists, "linearizableMembers"));
  if (pendingLeaderQueries !== undefined) return pendingLeaderQueries;
  const hasLeader = collectMemberLists(replies, "linearizableMembers", peers).length > 0;
  return hasLeader ? undefined : "noLeader";
}

/**
 * Restarts the member, unless its cluster was replaced by a new one through --force-new-cluster or `trimast recover`. The data
 * directory has a marker file for each such replacement, with the new cluster's ID and the URLs of the member's old peers.
 *
 * An operator may decide to keep the old cluster running anyway, which overrules the new cluster (its successor). It is enough to do
 * that on one member: if a peer reports that choice, this member records it and starts too.
 */
function restartUnlessReplaced(identity: Identity, { directory, replies }: Evidence): Decision {
  const effects: Effect[] = [];
  for (const marker of directory.replacedBy) {
    const pendingQueries = requestMissingReplies(replies, queriesForUrls(marker.peerUrls, "status"));
    if (pendingQueries !== undefined) return pendingQueries;
    const statuses = marker.peerUrls.map((url) => replies.status.get(url));
    const overrulingPeer = statuses.find((status) => isFromOwnCluster(identity, status) && status.overruled.includes(marker.id));
    if (overrulingPeer === undefined) return rejectStart({ rule: "replaced", marker });
    effects.push({ kind: "overruleSuccessor", successorId: marker.id, peerName: overrulingPeer.name });
  }
  return { kind: "restart", identity, effects };
}
