import type { PeerStatus } from "./peer-status.ts";

// Decides which cluster must stop if an old one and its successor both run. A successor is a cluster that
// --force-new-cluster or `trimast recover` created from the old one. Normally the old cluster stops. It keeps running in two cases:
// - Its current quorum is older than the successor. It was then working when it was "replaced", for example in a recovery drill.
// - The operator has overruled the successor, by creating the file `overruled-ID` (with the successor's cluster ID) in an old
//   member's directory.

type ClusterOrigin = Pick<PeerStatus, "clusterId" | "recovery">;

/**
 * Whether `trimast recover` created `candidate` to replace `other`. The caller must have established that the two clusters are related,
 * because they use the same credentials.
 */
export function isSuccessorOf(candidate: ClusterOrigin, other: ClusterOrigin): boolean {
  if (candidate.recovery === undefined || candidate.clusterId === other.clusterId) return false;
  // `ancestors` lists the IDs of the replaced clusters, but may be incomplete, because a backup does not contain its cluster's ID.
  // So a recovered cluster is always assumed to replace one that was never recovered.
  if (other.recovery === undefined) return true;
  if (candidate.recovery.ancestors.includes(other.clusterId)) return true;
  if (other.recovery.ancestors.includes(candidate.clusterId)) return false;
  // Both were recovered, but neither from the other. The later recovery wins.
  return candidate.recovery.ageMs < other.recovery.ageMs;
}

/**
 * The age that is assumed if a successor does not report its own. Suppose that the old members m2 and m3 restart, regain a quorum, and
 * discover the successor 2 s later. Their quorum is younger than this age, so they stop. With an age of 0, they would keep running.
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
