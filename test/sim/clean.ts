import { createRequire } from "node:module";
import { expect } from "vitest";
import { violation } from "../kit/violation.ts";
import type { Found, Scenario, SweepOptions } from "./sweep.ts";

/** How many of a commit's new seeds `npm test` plays. */
export const QUICK_SEEDS: Partial<Record<Scenario, number>> = { safety: 5, starts: 2, resize: 3, liveness: 3 };

/** Node.js loads the simulator itself. In Vitest's modules each use of an import calls a getter, which makes a seed two fifths slower. */
export const loadSimulator = (): typeof import("./sweep.ts") => createRequire(import.meta.url)("./sweep.ts");

export const sweep = (options: SweepOptions): Promise<Found | undefined> => loadSimulator().sweep(options);

/** Plays the seeds, and returns how often each fault struck. Time is virtual, so a missed time limit is a finding too. */
export async function expectClean(scenario: Scenario, seeds: readonly number[]): Promise<ReadonlyMap<string, number>> {
  const counts = new Map<string, number>();
  const found = await sweep({ scenario, seeds, counts });
  expect(found?.message, `${violation("the simulator broke a rule")}\n${found?.report}`).toBeUndefined();
  return counts;
}
