import { type Baseline, compileInvariants } from "../../faults/search/index.ts";
import { fingerprintFinding, unpackBaseline } from "./ci/cached-baseline.ts";
import { type Failure, runFirstAttempt } from "./first-attempt.ts";
import type { PlanFile } from "./plan-file.ts";
import { runPlanOnce } from "./play.ts";
import type { PreparedSearch } from "./prepare.ts";
import { savePlanFile } from "./saved-plans.ts";
import type { SearchOptions } from "./search-config.ts";
import type { Testbed } from "./testbed.ts";
import { hasPassedInTime, type PlanResult } from "./types.ts";

// `trimast try --plan FILE` replays the faults that once made a controller fail. To save time, the file caches the baseline: the
// controller's behavior without faults, with which the replay is compared.

/**
 * Replays a plan file once, using the baseline that is cached in it. The controller may have been changed since the file was written,
 * and may now correctly reach a different state. The result is therefore trusted only if a run without faults still matches the cached
 * baseline, and the plan passes or fails exactly as recorded. Otherwise this returns undefined, and the caller must record a new baseline.
 */
export async function runWithCachedBaseline(
  { config, setupState }: PreparedSearch,
  file: PlanFile,
  options: SearchOptions,
): Promise<{ readonly baseline: Baseline; readonly results: readonly PlanResult[] } | undefined> {
  const cached = file.packedBaseline === undefined ? undefined : unpackBaseline(file.packedBaseline, setupState);
  if (cached === undefined) return undefined;
  const { baseline, resources, findingFingerprint } = cached;
  const invariants = config.scenario.invariants.length === 0 ? undefined : compileInvariants(config.scenario.invariants, resources);
  // A string is the message of a compilation error.
  if (typeof invariants === "string") return undefined;

  const isRecordedFinding = (testbed: Testbed, { finding, step }: Failure): boolean => {
    const wasFaultInjected = testbed.lastDisruptionMs !== undefined;
    return wasFaultInjected && fingerprintFinding(finding, step) === findingFingerprint;
  };
  try {
    const inputs = { config, baseline, invariants };
    // A plan without actions ends as "not reached" if every step had the baseline's result.
    const withoutFaults = await runPlanOnce(inputs, { kind: file.plan.kind, text: "without faults", actions: [] });
    if (withoutFaults.kind !== "not reached") return undefined;

    const { result } = await runFirstAttempt(inputs, { number: 1, plan: file.plan }, options, {
      isReportable: isRecordedFinding,
    });
    // Only the recorded failure is reportable, so both verdicts refer to it. "accepted" means that the user's `--accept` file lists it.
    const hasFailedAsRecorded = result.verdict === "failed" || result.verdict === "accepted";
    if (!hasPassedInTime(result) && !hasFailedAsRecorded) return undefined;
    if (result.files !== undefined) savePlanFile(result.files.plan, { ...file, scenario: config.scenario });
    return { baseline, results: [result] };
  } catch (error) {
    if (!config.signal.aborted) throw error;
    return { baseline, results: [] };
  }
}
