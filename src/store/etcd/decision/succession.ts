import type { Standing } from "./standing.js";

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

/** Old masters that come back query their peers well within this time. */
const ESTABLISHED_MS = 10_000;

export interface Witness {
  /** How long the witness's cluster has had a quorum, or 0 if it has none. */
  readonly quorumAgeMs: number;
  /** The successor's age at the same moment. Undefined if the successor's release does not report it. */
  readonly successorAgeMs: number | undefined;
  readonly hasOverruled: boolean;
}

/** One member that vouches for the old cluster is enough, because the others may have been restarted or unreachable. */
export function vouches({ quorumAgeMs, successorAgeMs = ESTABLISHED_MS, hasOverruled }: Witness): boolean {
  return hasOverruled || quorumAgeMs > Math.max(0, successorAgeMs);
}
