import { pathToFileURL } from "node:url";
import { expect } from "vitest";
import { bundleOf } from "../kit/bundle.ts";
import { violation } from "../kit/violation.ts";
import type { Found, Scenario, SweepOptions } from "./sweep.ts";

/** How many of a commit's new seeds `npm test` plays. */
export const QUICK_SEEDS: Partial<Record<Scenario, number>> = { safety: 5, starts: 2, resize: 3, liveness: 3 };

/** Runs `sweep` from a bundle. In Vitest's modules each use of an import calls a getter, which makes a seed two fifths slower. */
export async function sweep(options: SweepOptions): Promise<Found | undefined> {
  const bundled: typeof import("./sweep.ts") = await import(pathToFileURL(bundleOf("test/sim/sweep.ts")).href);
  return bundled.sweep(options);
}

/** Plays the seeds, and returns how often each fault struck. Time is virtual, so a missed time limit is a finding too. */
export async function expectClean(scenario: Scenario, seeds: readonly number[]): Promise<ReadonlyMap<string, number>> {
  const counts = new Map<string, number>();
  const found = await sweep({ scenario, seeds, counts });
  expect(found?.message, `${violation("the simulator broke a rule")}\n${found?.report}`).toBeUndefined();
  return counts;
}
