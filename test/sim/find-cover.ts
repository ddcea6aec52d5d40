import { COVERAGE, type CoveredScenario } from "./coverage.ts";
import { sweep } from "./sweep.ts";

const SEEDS_MAX = 1_500;

/** Plays the pinned seeds, and then others, until everything required has happened. Returns those that added something. */
export async function findCover(scenario: CoveredScenario): Promise<readonly number[]> {
  const missing = new Set<string>(COVERAGE[scenario].required);
  const cover: number[] = [];
  for (const seed of new Set([...COVERAGE[scenario].seeds, ...Array.from({ length: SEEDS_MAX }, (_, i) => i + 1)])) {
    const counts = new Map<string, number>();
    const found = await sweep({ scenario, seeds: [seed], counts });
    if (found !== undefined) throw new Error(found.report);
    if ([...counts.keys()].filter((name) => missing.delete(name)).length > 0) cover.push(seed);
    if (missing.size === 0) return cover.sort((a, b) => a - b);
  }
  throw new Error(`in none of ${SEEDS_MAX} seeds: ${[...missing].join(", ")}`);
}
