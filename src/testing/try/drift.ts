import { type Difference, findDifferences } from "../../faults/search/index.ts";
import type { PlanRunInputs } from "./play.ts";
import type { FinalWait } from "./run/state.ts";
import { Run } from "./run.ts";
import { Testbed } from "./testbed.ts";

// A field drifts if it changes with time alone, as a counter of retries does. A run that has waited long for a recovery then differs
// from the baseline, whose runs were short, although the fault did no harm.

/** Runs the steps without faults, waits after one of them, and returns what then differs from the baseline. */
export async function measureDrift({ config, baseline }: PlanRunInputs, finalWait: FinalWait): Promise<readonly Difference[]> {
  const expected = baseline.expectedAfterStep[finalWait.step]?.snapshot;
  if (expected === undefined) return [];
  const idleThresholdMs = config.scenario.quietMs + Math.max(...baseline.expectedAfterStep.map((step) => step.longestPauseMs));
  const testbed = await Testbed.open(config);
  try {
    const run = new Run(testbed, { idleThresholdMs, finalWait });
    await run.execute();
    const actual = run.stepRecords[finalWait.step]?.snapshot;
    return actual === undefined ? [] : findDifferences(expected, actual, baseline.rules);
  } finally {
    await testbed.close();
  }
}

/** Two runs never wait exactly as long, so their counters and times may differ. The rest of a value must be equal. */
const describeWithoutNumbers = ({ object, path, actual }: Difference): string => `${object} ${path} ${actual.replace(/\d+/g, "0")}`;

export function isExplainedByDrift(differences: readonly Difference[], drift: readonly Difference[]): boolean {
  const drifted = new Set(drift.map(describeWithoutNumbers));
  return differences.every((difference) => drifted.has(describeWithoutNumbers(difference)));
}
