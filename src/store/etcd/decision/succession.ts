import type { Standing } from "./standing.js";

// Decides which cluster must stop if an old one and its successor both run. A successor is a cluster that
// --force-new-cluster or `trimast recover` created from the old one. The old cluster keeps running only if it had a
// quorum before the successor existed, or if the operator overruled the successor.

type Origin = Pick<Standing, "clusterId" | "recovery">;

/**
 * Whether `recover` created `one` to replace `other`, given that both have the same keys. A backup holds no cluster ID, so a cluster that
 * was never recovered counts as the ancestor of all. Of two unrelated recoveries, the operator is assumed to want the later one.
 */
export function succeeds(one: Origin, other: Origin): boolean {
  if (one.recovery === undefined || one.clusterId === other.clusterId) return false;
  if (other.recovery === undefined || one.recovery.ancestors.includes(other.clusterId)) return true;
  return !other.recovery.ancestors.includes(one.clusterId) && one.recovery.ageMs < other.recovery.ageMs;
}

/**
 * The age that is assumed if a successor does not report its own. Old members that restart query their peers well
 * within this time.
 */
const ESTABLISHED_MS = 10_000;

/** What one member of the old cluster reports. */
export interface Witness {
  /** How long the member's cluster has had a quorum, or 0 if it has none. */
  readonly quorumAgeMs: number;
  /** The successor's age at the same moment. Undefined if the successor's release does not report it. */
  readonly successorAgeMs: number | undefined;
  readonly hasOverruled: boolean;
}

/**
 * Whether the report lets the old cluster keep running. One such member is enough, because the others may have been
 * restarted or unreachable.
 */
export function vouches({ quorumAgeMs, successorAgeMs = ESTABLISHED_MS, hasOverruled }: Witness): boolean {
  return hasOverruled || quorumAgeMs > Math.max(0, successorAgeMs);
}
