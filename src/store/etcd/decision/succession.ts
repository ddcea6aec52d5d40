import type { Standing } from "./standing.js";

type Origin = Pick<Standing, "clusterId" | "recovery">;

/**
 * Whether `recover` made `one` to replace `other`, given that both have the same keys. A backup holds no cluster id, so a cluster that was never
 * recovered is the ancestor of all. Of two recoveries that do not know of each other, the later one is what the operator wants.
 */
export function succeeds(one: Origin, other: Origin): boolean {
  if (one.recovery === undefined || one.clusterId === other.clusterId) return false;
  if (other.recovery === undefined || one.recovery.ancestors.includes(other.clusterId)) return true;
  return !other.recovery.ancestors.includes(one.clusterId) && one.recovery.ageMs < other.recovery.ageMs;
}

/** Old masters that return ask their peers well within this time. */
const ESTABLISHED_MS = 10_000;

export interface Witness {
  /** 0 without a quorum. */
  readonly quorumAgeMs: number;
  /** At the same moment. Undefined: its release does not say. */
  readonly successorAgeMs: number | undefined;
  readonly hasOverruled: boolean;
}

/** One member that vouches for the old cluster is enough: the others may have been restarted, or away. */
export function vouches({ quorumAgeMs, successorAgeMs = ESTABLISHED_MS, hasOverruled }: Witness): boolean {
  return hasOverruled || quorumAgeMs > Math.max(0, successorAgeMs);
}
