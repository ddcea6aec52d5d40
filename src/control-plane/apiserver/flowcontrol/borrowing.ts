import { allocate } from "./allocation.ts";
import type { Level } from "./level.ts";

/**
 * Gives levels with little to do less, and those with much to do more. A level keeps what it used lately, up to its own part. Source: KEP-1040. Returns the
 * fraction of its target that a level gets which meets no bound.
 */
export function adjustBorrowing(levels: readonly Level[], nowMs: number): number {
  let all = 0;
  for (const level of levels) {
    level.set.demand.settle(nowMs);
    all += level.nominal;
  }
  let left = all;
  for (const level of levels.filter(({ isExempt }) => isExempt)) {
    const used = Math.max(level.lower, level.set.demand.highest);
    level.target = used;
    level.set.limit = used;
    left -= used;
  }
  const limited = levels.filter(({ isExempt }) => !isExempt);
  const claims = limited.map(({ lower, upper, nominal, set: { demand } }) => {
    const kept = Math.max(lower, Math.min(nominal, demand.highest));
    return { lower: kept, upper, target: Math.max(kept, demand.smoothed) };
  });
  const least = limited.reduce((sum, { lower }) => sum + lower, 0);
  const kept = claims.reduce((sum, { lower }) => sum + lower, 0);
  const { seats, fraction } =
    left > kept
      ? allocate(all, claims)
      : { seats: partly(limited, claims, Math.max(0, (left - least) / (kept - least || 1))), fraction: 0 };
  for (const [i, level] of limited.entries()) {
    level.target = claims[i]?.target ?? 0;
    level.set.limit = Math.round(seats[i] ?? level.lower);
  }
  return fraction;
}
/** Exempt requests took so much that not even what was used lately can be kept. */
const partly = (levels: readonly Level[], claims: readonly { readonly lower: number }[], part: number): readonly number[] =>
  levels.map(({ lower }, i) => lower + ((claims[i]?.lower ?? lower) - lower) * part);
