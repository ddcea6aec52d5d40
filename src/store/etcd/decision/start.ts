import { hexId } from "../../../lib/base/index.ts";
import type { Evidence, Identity, UsedDirectoryScan } from "./evidence.ts";
import { checkFirstStart, checkNotStartedBefore } from "./first-start.ts";
import { checkForceNotRepeated, decideForceNewCluster } from "./force.ts";
import { resolveIdentity } from "./identity.ts";
import { type CheckResult, type Decision, type Effect, isEvidenceRequest, rejectStart } from "./outcome.ts";
import { isFromOwnCluster } from "./peer-status.ts";
import {
  canElectWith,
  collectMemberLists,
  collectPeerUrls,
  followUpQueries,
  knownPeers,
  queriesForUrls,
  requestMissingReplies,
} from "./peers.ts";

// Decides whether a store member can start without losing data or splitting its cluster.
//
// This module does no I/O. Its input (`Evidence`) begins with the member's flags and with facts that are cheap to read from disk. If
// those are not enough, `decideStart` returns a request for more evidence, such as a full scan of the data directory or the replies of
// peers. The caller gathers that evidence and calls `decideStart` again.
//
// A data directory holds the WAL, the database, and a small file with Raft's term and vote. There are three main cases:
// - The directory is empty. The member bootstraps or joins a cluster, unless it has run before and so must have lost its data.
// - The directory has a WAL. The member restarts, unless it was removed, or its cluster has since been restored or replaced.
// - The directory was in use, but its WAL is missing. To restart, the member also needs a way to get the lost entries back.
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

  // The identity consists of the member ID, the cluster ID and the initial member list.
  const identityResult = resolveIdentity(evidence);
  if (identityResult.kind !== "identified") return identityResult;

  const decision = decideWithIdentity(identityResult.identity, evidence, mayForce);
  if (decision.kind === "reject" || isEvidenceRequest(decision)) return decision;
  return { ...decision, effects: [...identityResult.effects, ...decision.effects] };
}

function decideWithIdentity(identity: Identity, evidence: Evidence, mayForce: boolean): Decision {
  const { directory, scan } = evidence;
  // `hasData` is true if any part of the WAL or the database exists.
  const lostDataCheck = directory.hasData ? undefined : checkNotStartedBefore(identity, evidence);
  if (lostDataCheck !== undefined) return lostDataCheck;

  // Even without a WAL or a database, the term-and-vote file may exist. `idsInRaftData` then has the IDs from that file.
  const isEmpty = !directory.hasData && directory.idsInRaftData === undefined;
  if (isEmpty) return decideFirstStart(identity, evidence);

  // Without a WAL, only a scan can tell whether the directory was "used", or is "blank" except for leftovers of an interrupted first start.
  if (!directory.hasWal && scan === undefined) return { kind: "scanDirectory", identity };
  if (scan?.kind === "blank") return decideFirstStart(identity, evidence);

  const restoreCheck = checkNotFromBeforeRestore(identity, evidence);
  if (restoreCheck !== undefined) return restoreCheck;
  if (mayForce) return decideForceNewCluster(identity, evidence);
  // In an earlier run, a peer reported that this member once had another data directory. The present one lacks that older data.
  if (directory.wasWiped) return rejectStart({ rule: "directoryWiped", id: identity.id, evidenceSource: "storedPeerReport" });
  return checkForceNotRepeated(identity, evidence) ?? checkMissingLog(identity, evidence) ?? restartUnlessReplaced(identity, evidence);
}

function decideFirstStart(identity: Identity, evidence: Evidence): Decision {
  const effects: readonly Effect[] = evidence.flags.forceNewCluster ? [{ kind: "warnForceHasNoEffect" }] : [];
  return checkFirstStart(identity, evidence) ?? { kind: identity.isInitialMember ? "bootstrap" : "join", identity, effects };
}

/**
 * Rejects a data directory from before a snapshot restore. It consults the directories of the other members on this host (the siblings).
 *
 * Suppose that m1, m2 and m3 share a host, and a restore has given them a new cluster ID.
 * - If the operator puts back only m1's old directory, m1 is rejected, because its siblings belong to the restored cluster.
 * - If the operator puts back all three old directories, the restore has been undone, and the check passes.
 */
function checkNotFromBeforeRestore(identity: Identity, { directory, machineRecord, siblings }: Evidence): CheckResult {
  // `machineRecord` is a file outside the data directory. It names the cluster that this member last ran in or was restored into.
  const recordedClusterId = machineRecord?.clusterId;
  if (recordedClusterId === undefined || recordedClusterId === hexId(identity.clusterId)) return undefined;
  // Raft data that does not match the identity is a different problem. It gets a more specific error when the member opens the data.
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
  // `scan.loss` rates the loss of log entries or of the database as "none", "possible" or "proven". There is no rating if the directory
  // cannot be opened at all. The check then passes, because the attempt to open the directory reports a more specific error.
  const isTooDamagedToOpen = scan.loss === undefined;
  if (isTooDamagedToOpen) return undefined;

  const rejection = rejectStart({ rule: "logAbsent", id: identity.id });
  // If the WAL has its own disk, that disk may just not be mounted yet. A new WAL would be written into the empty mount point,
  // and would disappear from view once the disk is mounted.
  if (directory.hasSeparateWalDisk) return rejection;

  const others = (scan.members ?? identity.members).filter(({ id }) => id !== identity.id);
  // The only voter of a cluster has no leader to recover from, so it may start only if it has certainly lost no log entries.
  if (others.every(({ isLearner }) => isLearner)) return scan.mayHaveLostEntries ? rejection : undefined;

  const leaderCheck = checkLeaderAvailable(identity, evidence, scan);
  if (leaderCheck !== "noLeader") return leaderCheck;
  return evidence.mayWaitForPeers ? { kind: "wait", rule: "logAbsent" } : rejection;
}

/**
 * Passes if the cluster has a leader or could elect one with this member's help. Returns "noLeader" otherwise.
 *
 * Trimast extends Raft's elections to members with damaged logs. A candidate wins in either of two ways:
 * - It gets a majority from voters whose logs are intact.
 * - It gets the votes of all voters, and fewer than a majority of them have a proven loss of entries.
 *
 * The second way can depend on this member. If m1 is intact and m2 has a possible loss, they can elect a leader only after m3 has started,
 * even though m3 has no WAL.
 */
function checkLeaderAvailable(identity: Identity, evidence: Evidence, scan: UsedDirectoryScan): CheckResult | "noLeader" {
  const { replies } = evidence;
  const peers = knownPeers(evidence, scan.members);
  // Ask each peer for its local member list. Then ask the peers of this cluster for their status, which includes their data loss.
  // A peer whose own WAL is missing does not reply, and so is not counted.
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
 * Restarts the member, unless --force-new-cluster or `trimast recover` has replaced its cluster with a new one, the successor. The data
 * directory has a marker file for each successor, with the successor's cluster ID and the URLs of this member's old peers.
 *
 * An operator can overrule a replacement, to keep the old cluster running. That has to be done on only one member, whose status then
 * lists the successor's ID under `overruled`. If an old peer has such a status, this member records the same choice and starts too.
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
