import { expect } from "vitest";
import { violation } from "../kit/violation.js";
import { type Scenario, sweep } from "./sweep.js";

/** Plays the seeds, and returns how often each fault struck. Time is virtual, so a missed time limit is a finding too. */
export async function expectClean(scenario: Scenario, seeds: readonly number[]): Promise<ReadonlyMap<string, number>> {
  const counts = new Map<string, number>();
  const found = await sweep({ scenario, seeds, counts });
  expect(found?.message, `${violation("the simulator broke a rule")}\n${found?.report}`).toBeUndefined();
  return counts;
}
