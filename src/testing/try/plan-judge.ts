import { type Difference, type Finding, hasOnlyFieldDifferences, mayBeRace, type Plan } from "../../faults/search/index.ts";
import { type CachedBaseline, fingerprintFinding, packBaseline } from "./ci/cached-baseline.ts";
import { describeFailedCall, listGroupingKeys } from "./ci/causes.ts";
import { listSymptoms, toCauseKey } from "./ci/symptoms.ts";
import { isExplainedByDrift, measureDrift } from "./drift.ts";
import { type Failure, type NumberedPlan, runFirstAttempt } from "./first-attempt.ts";
import { CONFIRMATIONS_MAX, EXTENDED_WAIT_MS } from "./limits.ts";
import { runPlanOnce } from "./play.ts";
import type { PreparedSearch } from "./prepare.ts";
import { savePlanFile } from "./saved-plans.ts";
import type { SearchOptions } from "./search-config.ts";
import type { Testbed } from "./testbed.ts";
import type { PlanResult } from "./types.ts";

// `trimast try` tests a controller once for each plan of faults, and compares each run with a baseline of runs without faults.
//
// Each run ends with an `outcome`. If something went wrong, the outcome has a `finding`, which describes the problem and lists any
// differences from the baseline. One run can mislead, so the plan's `verdict`, which the user sees, may differ from that outcome:
// 1. Run the plan, which gives a provisional verdict. A controller that misses the recovery timeout may get extra time, and is only
//    "late" if it then recovers.
// 2. If the run failed, replay the plan. The verdict stays "failed" if the failure is reproduced, and otherwise becomes "unconfirmed".
//    It becomes "race" if the same differences also occur without faults, and "inconclusive" if they come from waiting alone.
// 3. Mark the plan as a duplicate if an earlier plan seems to have hit the same bug.

const formatFieldValue = ({ object, path, actual }: Difference): string => `${object} ${path} ${actual}`;

function describeDrift({ differences }: Finding): string {
  const fields = differences.map(({ object, path }) => `${object} ${path}`).join(", ");
  return `what differs also changes in an equally long wait without faults: ${fields}. Look for a handler that keeps failing, or use --ignore`;
}

/** Assigns verdicts to the plans of one search, using the results of earlier plans. */
export class PlanJudge {
  /** The search's configuration and baseline. */
  readonly #prepared: PreparedSearch;
  readonly #options: SearchOptions;
  /** For step 1: the failures that outlasted the extra time. A later plan that fails in the same way gets no extra time. */
  readonly #persistentFailureKeys = new Set<string>();
  /** For step 2: maps each likely cause of a failure to whether a replay has reproduced it. The promise is pending during the replays. */
  readonly #confirmationsByCause = new Map<string, Promise<boolean>>();
  /** The unexpected field values that appeared before any fault was injected, and so come from a race in the controller. */
  readonly #racingValues = new Set<string>();
  /** For step 2: what changes without faults, by the step and the length of the wait after it. */
  readonly #drifts = new Map<string, Promise<readonly Difference[]>>();
  /** For step 3: the number of the plan under which each group of similar results is reported. */
  readonly #reportedPlanByKey = new Map<string, number>();

  constructor(prepared: PreparedSearch, options: SearchOptions) {
    this.#prepared = prepared;
    this.#options = options;
  }

  /** Resolves when the running confirmations have ended. A worker awaits this before its next plan, so that the replays get the CPU. */
  async waitForConfirmations(): Promise<void> {
    await Promise.allSettled(this.#confirmationsByCause.values());
  }

  async judge(numbered: NumberedPlan): Promise<PlanResult> {
    const { plan } = numbered;
    // Step 1: run the plan. `clues` has details of the run, such as its log and the request that the fault hit (`failedCall`).
    const { result: provisional, clues } = await runFirstAttempt(this.#prepared, numbered, this.#options, {
      timeLimitSignal: this.#options.timeLimitSignal,
      isWorthWaiting: ({ failedCall }, finding) => {
        const getsExtraTime = this.#getsExtraTime(plan, finding, failedCall);
        if (getsExtraTime) this.#options.onExtendedWait?.(numbered.number);
        return getsExtraTime;
      },
    });
    const { outcome } = provisional;
    // There is nothing to confirm if the run found no problem, or one that the user has listed in the --accept file.
    if (!("finding" in outcome) || provisional.verdict === "accepted") return provisional;

    // A single run can reveal a race too, if fields differ from the baseline before the first fault is injected.
    if (outcome.kind === "race") for (const difference of outcome.finding.differences) this.#racingValues.add(formatFieldValue(difference));

    // Step 2: replay a failure.
    const hasWaitedLong = clues.persistentFinding !== undefined;
    const result = outcome.kind === "failed" ? await this.#confirm(provisional, outcome, hasWaitedLong) : provisional;
    // `persistentFinding` is set only if the controller got extra time, and still did not recover.
    if (result.verdict === "failed" && clues.persistentFinding)
      this.#persistentFailureKeys.add(toPersistentFailureKey(plan, clues.persistentFinding, clues.failedCall));
    this.#savePlan(result, outcome);

    // Step 3: look for a duplicate. Each grouping key is one sign of a shared bug, such as the error that the controller logged.
    const revisedOutcome = result.verdict === "race" ? { ...outcome, kind: "race" as const } : outcome;
    return this.#markIfDuplicate(result, listGroupingKeys(plan, revisedOutcome, clues));
  }

  /** Decides whether a controller that has missed the recovery timeout gets extra time, to tell a slow recovery from none. */
  #getsExtraTime(plan: Plan, finding: Finding, failedCall: string | undefined): boolean {
    const { hasDeadline: isExtraTimeDisabled, acceptedFindings } = this.#options;
    if (isExtraTimeDisabled || this.#persistentFailureKeys.has(toPersistentFailureKey(plan, finding, failedCall))) return false;
    // Neither a race nor a known failure is worth the time. `accept` returns true if the --accept file lists the finding.
    return !this.#isRace(finding) && !acceptedFindings.accept(plan, finding);
  }

  /**
   * Returns whether every differing value also occurs without faults: either it varied between the baseline runs (`isMasked`), or it
   * appeared in an earlier plan before any fault was injected.
   */
  #isRace(finding: Finding): boolean {
    const { rules } = this.#prepared.baseline;
    const isRacing = (difference: Difference): boolean =>
      rules.isMasked(difference.object, difference.path, difference.actual) || this.#racingValues.has(formatFieldValue(difference));
    // `mayBeRace` is false for a missing or unexpected object, and for a value that breaks a built-in correctness rule.
    return mayBeRace(finding) && finding.differences.every(isRacing);
  }

  /** Decides the verdict of a failed run. One successful reproduction confirms all failures with the same likely cause. */
  async #confirm(result: PlanResult, { finding, step }: Failure, hasWaitedLong: boolean): Promise<PlanResult> {
    // Failures are assumed to share a cause if they have the same symptoms and quote the same process output.
    const cause = toCauseKey(finding);
    // Wait for any earlier replays for this cause, and replay this plan only if they did not reproduce it.
    const earlierConfirmation = Promise.resolve(this.#confirmationsByCause.get(cause));
    const confirmation = earlierConfirmation.then((isConfirmed) => isConfirmed || this.#failsAgain(result.plan, finding));
    this.#confirmationsByCause.set(cause, confirmation);
    try {
      const isConfirmed = await confirmation;
      if (this.#isRace(finding)) return { ...result, verdict: "race" };
      if (hasWaitedLong && mayBeRace(finding) && isExplainedByDrift(finding.differences, await this.#findDrift(result.plan, step)))
        return { ...result, verdict: "inconclusive", outcome: { kind: "inconclusive", why: describeDrift(finding) } };
      return { ...result, verdict: isConfirmed ? "failed" : "unconfirmed" };
    } catch (error) {
      if (!this.#prepared.config.signal.aborted) throw error;
      return { ...result, verdict: "unconfirmed", isConfirmationInterrupted: true };
    }
  }

  /** Returns what changes in a run without faults that waits after the step for as long as the plan's run did. */
  #findDrift({ graceMs = 0 }: Plan, step: number): Promise<readonly Difference[]> {
    const waitMs = this.#prepared.config.scenario.patienceMs + graceMs + EXTENDED_WAIT_MS;
    const key = `${step} ${waitMs}`;
    const drift = this.#drifts.get(key) ?? measureDrift(this.#prepared, { step, waitMs });
    this.#drifts.set(key, drift);
    return drift;
  }

  async #failsAgain(plan: Plan, finding: Finding): Promise<boolean> {
    const isExtraTimeDisabled = this.#options.hasDeadline;
    // More runs without faults may reveal a race, which makes the replays unnecessary.
    if (hasOnlyFieldDifferences(finding)) await this.#prepared.recordMoreBaselineRuns();
    for (let attempts = 0; attempts < CONFIRMATIONS_MAX && !this.#isRace(finding); attempts++) {
      // If the replay shows the same failure at the recovery timeout, that confirms it. If it shows a different failure, it gets extra
      // time, because that one may be temporary.
      const isWorthWaiting = (_: Testbed, replayFinding: Finding): boolean =>
        !isExtraTimeDisabled && !isReproducedBy(finding, replayFinding);
      const replay = await runPlanOnce(this.#prepared, plan, { isWorthWaiting });
      if (replay.kind === "failed" && isReproducedBy(finding, replay.finding)) return true;
    }
    return false;
  }

  /**
   * Writes the plan file, from which the user can replay the failure. For a failed or late plan, the file also caches the baseline, so
   * that the replay need not record it again. A result has `files` only if step 1 has saved the run's log and recording.
   */
  #savePlan({ plan, verdict, files }: PlanResult, { finding, step }: Failure): void {
    if (files === undefined) return;
    const { config, baseline, resources, setupState, containerEnvs } = this.#prepared;
    const cached: CachedBaseline = { baseline, resources, findingFingerprint: fingerprintFinding(finding, step) };
    const packedBaseline = verdict === "failed" || verdict === "late" ? packBaseline(cached, setupState, containerEnvs) : undefined;
    savePlanFile(files.plan, { scenario: config.scenario, plan, packedBaseline });
  }

  /** Links the result to an earlier plan that has the same verdict and shares any grouping key, if there is one. */
  #markIfDuplicate(result: PlanResult, groupingKeys: readonly string[]): PlanResult {
    const keys = groupingKeys.map((groupingKey) => `${result.verdict} ${groupingKey}`);
    const sameAs = keys.map((key) => this.#reportedPlanByKey.get(key)).find((number) => number !== undefined);
    for (const key of keys) if (!this.#reportedPlanByKey.has(key)) this.#reportedPlanByKey.set(key, sameAs ?? result.number);
    return sameAs === undefined ? result : { ...result, sameAs };
  }
}

/**
 * Combines the request that the fault hit with the failure's likely cause. The request matters, because a controller that never recovers
 * from a failed create may still recover from a failed update that has the same symptoms.
 */
function toPersistentFailureKey(plan: Plan, finding: Finding, failedCall: string | undefined): string {
  return `${describeFailedCall(plan, failedCall)}\n${toCauseKey(finding)}`;
}

/**
 * A replay reproduces a finding if they share a symptom, such as a wrong value in the same field of the same object. If the original
 * finding lists no differences, as after a crash, only the kinds are compared.
 */
function isReproducedBy(original: Finding, replayed: Finding): boolean {
  if (original.differences.length === 0) return original.kind === replayed.kind;
  return listSymptoms(original).some((symptom) => listSymptoms(replayed).includes(symptom));
}
