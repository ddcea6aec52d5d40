import type { PeerStatus } from "./peer-status.js";

// Decides which cluster must stop if an old one and its successor both run. A successor is a cluster that
// --force-new-cluster or `trimast recover` created from the old one. The old cluster keeps running only if it had a
// quorum before the successor existed, or if the operator overruled the successor by creating the file
// `overruled-ID` (with the successor's cluster ID) in an old member's directory.

type ClusterOrigin = Pick<PeerStatus, "clusterId" | "recovery">;

/** Whether `trimast recover` created `candidate` to replace `other`. The caller must know that both use the same credentials. */
export function isSuccessorOf(candidate: ClusterOrigin, other: ClusterOrigin): boolean {
  if (candidate.recovery === undefined || candidate.clusterId === other.clusterId) return false;
  // A backup contains no cluster ID, so any recovered cluster is assumed to replace one that was never recovered.
  if (other.recovery === undefined) return true;
  if (candidate.recovery.ancestors.includes(other.clusterId)) return true;
  if (other.recovery.ancestors.includes(candidate.clusterId)) return false;
  // Of two unrelated recoveries, the later one wins.
  return candidate.recovery.ageMs < other.recovery.ageMs;
}

/**
 * The age that is assumed if a successor does not report its own. An old member that has just restarted queries its peers well
 * within this time, so a quorum that the old cluster has only just regained does not count as older than the successor.
 */
const DEFAULT_SUCCESSOR_AGE_MS = 10_000;

/** What one member of the old cluster reports. */
export interface OldMemberReport {
  /** How long the member's cluster has had a quorum, or 0 if it has none. */
  readonly quorumAgeMs: number;
  /** The successor's age at the same moment. Undefined if the successor runs a version that does not report it. */
  readonly successorAgeMs: number | undefined;
  /** True if the member has already recorded that it ignores this successor. */
  readonly hasOverruled: boolean;
}

/**
 * Whether the report lets the old cluster keep running. One such member is enough, because the others may have been
 * restarted or unreachable.
 */
export function provesOldClusterAlive({ quorumAgeMs, successorAgeMs = DEFAULT_SUCCESSOR_AGE_MS, hasOverruled }: OldMemberReport): boolean {
  return hasOverruled || quorumAgeMs > Math.max(0, successorAgeMs);
}
