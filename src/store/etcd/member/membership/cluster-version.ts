import { EtcdError, type Member } from "../../api/index.ts";
import type { ProposePort, ReadPort } from "../ports.ts";
import { type ComparePort, compareAllData } from "../upkeep/corruption.ts";
import { SUPPORTED_CLUSTER_VERSION } from "../versions.ts";
import { computeClusterLimits } from "./cluster-limits.ts";
import { listOtherMembers, runsCurrentVersion, type VersionDeps } from "./peer-versions.ts";

// Finishes a rolling upgrade by raising the cluster version. That is an integer, replicated through the Raft log, which determines the
// Trimast releases that may take part in the cluster.

/** Thrown if the cluster's version cannot be raised now. The message gives the reason. */
export class UpgradeRefused extends Error {
  override readonly name = "UpgradeRefused";
}

const displayName = ({ name, peerUrls }: Member): string => name || peerUrls.join();

/** Returns the names of the members that run an older version or are not connected to this member. */
export const upgradeBlockers = (member: VersionDeps): readonly string[] =>
  listOtherMembers(member).flatMap((other) => (runsCurrentVersion(other) ? [] : [displayName(other.member)]));

function assertNoBlockers(member: VersionDeps): void {
  const blockers = upgradeBlockers(member);
  if (blockers.length > 0) throw new UpgradeRefused(`not running this release, or not reachable: ${blockers.join(", ")}`);
}

/**
 * Raises the cluster version to the newest supported one, which locks out older binaries. Resolves with false if it is
 * already that version.
 */
export async function finishUpgrade(member: VersionDeps & ComparePort & ProposePort & ReadPort): Promise<boolean> {
  const contextWithoutDeadline = {};
  // Catch up with the leader first, so that the version below is current.
  await member.readable(contextWithoutDeadline);
  if (member.state.members.version >= SUPPORTED_CLUSTER_VERSION) return false;
  assertNoBlockers(member);

  const comparisons = await compareAllData(member);
  for (const { member: other } of listOtherMembers(member)) {
    const comparison = comparisons.get(other.id);
    if (comparison === "different")
      throw new UpgradeRefused(`the data of ${displayName(other)} differs from that of ${member.parts.config.name}`);
    if (comparison !== "same") throw new UpgradeRefused(`the data of ${displayName(other)} could not be compared: try again`);
  }
  // Check again, because a member may have disconnected or been downgraded during the comparison.
  assertNoBlockers(member);

  // The same log entry sets the limits that all members must share: the storage quota and the minimum lease TTL.
  const limits = computeClusterLimits(member, listOtherMembers(member));
  const applied = await member.propose({ kind: "clusterVersion", version: SUPPORTED_CLUSTER_VERSION, limits }, contextWithoutDeadline);
  if (applied.kind === "refused") throw new EtcdError(applied.code);
  return true;
}
