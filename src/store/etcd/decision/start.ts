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

/**
 * Decides, without doing I/O, whether a member bootstraps a cluster ("birth"), joins one, restarts, forces a new
 * cluster or must not start. The result may also be a request for more evidence, such as replies from peers or a scan
 * of the data directory ("survey"). The caller then gathers it and calls again. Each `check` function returns undefined
 * if it passes.
 */
export function decideStart(evidence: Evidence): Decision {
  const { flags, directory } = evidence;
  const mayForce = flags.forceNewCluster && !directory.wasForceNewClusterApplied;
  if (directory.isRemoved && !mayForce) return rejectStart({ rule: "removed" });
  const identified = resolveIdentity(evidence);
  if (identified.kind !== "identified") return identified;
  const decision = decideWithIdentity(identified.identity, evidence, mayForce);
  // Only a decision to start also gets the effects of resolving the identity. A request for evidence has no `effects`.
  if (decision.kind === "refuse" || !("effects" in decision)) return decision;
  return { ...decision, effects: [...identified.effects, ...decision.effects] };
}

function decideWithIdentity(identity: Identity, evidence: Evidence, mayForce: boolean): Decision {
  const { flags, directory, survey } = evidence;
  const wasUsedBefore = directory.hasData || directory.owner !== undefined;
  const lostDataCheck = directory.hasData ? undefined : checkNotStartedBefore(identity, evidence);
  if (lostDataCheck !== undefined) return lostDataCheck;
  if (wasUsedBefore && !directory.hasWal && survey === undefined) return { kind: "survey", identity };
  if (!wasUsedBefore || survey?.kind === "blank") {
    const effects: readonly Effect[] = flags.forceNewCluster ? [{ kind: "warnOfIdleForce" }] : [];
    return checkFirstStart(identity, evidence) ?? { kind: identity.isInitialMember ? "birth" : "join", identity, effects };
  }
  const restoreCheck = checkNotFromBeforeRestore(identity, evidence);
  if (restoreCheck !== undefined) return restoreCheck;
  if (mayForce) return decideForceNewCluster(identity, evidence);
  if (directory.wasWiped) return rejectStart({ rule: "ranBefore", id: identity.id, says: "directory" });
  return checkForceNotRepeated(identity, evidence) ?? checkMissingLog(identity, evidence) ?? restartUnlessReplaced(identity, evidence);
}

/**
 * Rejects a data directory that predates a restore if another member's directory on this host (a sibling) is a restored
 * one. Rolling back all of the directories together is allowed.
 */
function checkNotFromBeforeRestore(identity: Identity, { directory, machineRecord, siblings }: Evidence): CheckResult {
  // `machineRecord` is kept outside the data directory, and names the cluster that this member last ran in or was restored into.
  const recordedClusterId = machineRecord?.clusterId;
  // If the WAL belongs to another cluster than the flags specify, opening the member fails with a more specific error.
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
 * Lets a member whose log is missing start only if a leader can refill the log. Once a new log has been created,
 * putting the old one back no longer helps, and if a majority did that, no leader could be elected safely.
 */
function checkMissingLog(identity: Identity, evidence: Evidence): CheckResult {
  const { directory, survey } = evidence;
  // `survey.loss` is undefined if the directory cannot be opened at all. The member then reports that more specific error itself.
  if (directory.hasWal || survey?.kind !== "used" || survey.loss === undefined) return undefined;
  const rejection = rejectStart({ rule: "logAbsent", id: identity.id });
  // A separate WAL disk may merely not be mounted yet. Mounting it later would hide the new log.
  if (directory.hasSeparateWalDisk) return rejection;
  const others = (survey.members ?? identity.members).filter(({ id }) => id !== identity.id);
  if (others.every(({ isLearner }) => isLearner)) return survey.mayHaveLostEntries ? rejection : undefined;
  const leaderCheck = checkLeaderAvailable(identity, evidence, survey);
  if (leaderCheck !== "none") return leaderCheck;
  return evidence.mayWait ? { kind: "wait", rule: "logAbsent" } : rejection;
}

/**
 * Returns undefined if there is a leader or one can be elected, and "none" otherwise. This member counts as a voter that
 * has lost entries. Its vote matters if a peer's last write was torn, because the election must then be unanimous. Peers
 * whose own WAL is missing do not respond.
 */
function checkLeaderAvailable(
  identity: Identity,
  evidence: Evidence,
  survey: Extract<DirectoryScan, { kind: "used" }>,
): CheckResult | "none" {
  const { replies } = evidence;
  const peers = knownPeers(evidence, survey.members);
  // "members" queries a peer's local member list, "quorum" the list after a linearizable read, and "standing" its status report.
  const lists = collectMemberLists(replies, "members", peers).filter(({ clusterId }) => clusterId === identity.clusterId);
  const pendingQueries = requestMissingReplies(
    replies,
    queriesForUrls(collectPeerUrls(peers), "members"),
    followUpQueries(lists, "standing"),
  );
  if (pendingQueries !== undefined) return pendingQueries;
  if (canElectWith(replies, lists, { id: identity.id, loss: "proven", hasUncommittedConfChange: false })) return undefined;
  // Even if no new leader could be elected, an existing leader can refill the log.
  return (
    requestMissingReplies(replies, followUpQueries(lists, "quorum")) ??
    (collectMemberLists(replies, "quorum", peers).length > 0 ? undefined : "none")
  );
}

/**
 * A member stays down if a forced or recovered cluster has replaced its own, unless the operator has overruled that on
 * another member.
 */
function restartUnlessReplaced(identity: Identity, { directory, replies }: Evidence): Decision {
  const effects: Effect[] = [];
  for (const marker of directory.replacedBy) {
    const pendingQueries = requestMissingReplies(replies, queriesForUrls(marker.urls, "standing"));
    if (pendingQueries !== undefined) return pendingQueries;
    const statuses = marker.urls.map((url) => replies.standing.get(url));
    const overridingPeer = statuses.find((status) => isFromOwnCluster(identity, status) && status.overruled.includes(marker.id));
    if (overridingPeer === undefined) return rejectStart({ rule: "replaced", mark: marker });
    effects.push({ kind: "overrule", id: marker.id, by: overridingPeer.name });
  }
  return { kind: "restart", identity, effects };
}
