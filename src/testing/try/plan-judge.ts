import { writeFileSync } from "node:fs";
import { type Difference, type Finding, hasOnlyFieldDifferences, mayBeRace, type Plan } from "../../faults/search/index.js";
import { type CachedBaseline, fingerprintFinding, packBaseline } from "./ci/cached-baseline.js";
import { describeFailedCall, listGroupingKeys } from "./ci/causes.js";
import { listSymptoms, toCauseKey } from "./ci/symptoms.js";
import { type Failure, type NumberedPlan, runFirstAttempt } from "./first-attempt.js";
import { CONFIRMATIONS_MAX } from "./limits.js";
import { serializePlanFile } from "./plan-file.js";
import { runPlanOnce } from "./play.js";
import type { PreparedSearch } from "./prepare.js";
import type { SearchOptions } from "./search-config.js";
import type { Testbed } from "./testbed.js";
import type { PlanResult } from "./types.js";

// `trimast try` tests a controller once for each plan of faults, and compares each run with a baseline of runs without faults. A failure
// that a run detects is a `Finding`. It lists the differences from the baseline, if there are any.
//
// The result of a single run is its outcome. The result that the user sees for the plan is its verdict, which is decided in three steps:
// 1. Run the plan. The controller must reach the baseline's state within a recovery timeout, after which it may get extra time. If it
//    recovers in the extra time, the outcome is "late". If it does not recover even then, the failure is called persistent.
// 2. If the outcome is "failed", replay the plan. The verdict is "failed" if the failure is reproduced, "unconfirmed" if it is not, and
//    "race" if the same differences also occur without faults. Any other outcome becomes the verdict without a replay.
// 3. Mark the result as a duplicate if an earlier plan seems to have hit the same bug.
//
// Extra time and replays are slow, so both are skipped if an earlier plan has already shown what they would show.

const formatFieldValue = ({ object, path, actual }: Difference): string => `${object} ${path} ${actual}`;

/**
 * Identifies a persistent failure. The key includes `failedCall`, the request that the fault hit, because a controller that never recovers
 * from a failed create may still recover from a failed update that has the same symptoms.
 */
const toPersistenceKey = (plan: Plan, finding: Finding, failedCall: string | undefined): string =>
  `${describeFailedCall(plan, failedCall)}\n${toCauseKey(finding)}`;

/** Assigns verdicts to the plans of one search, using the results of earlier plans. */
export class PlanJudge {
  /** The search's configuration and baseline. */
  readonly #prepared: PreparedSearch;
  readonly #options: SearchOptions;
  /** For step 1: the persistent failures so far. A later plan that fails in the same way gets no extra time. */
  readonly #persistentFindings = new Set<string>();
  /** For step 2: whether a replay has reproduced a failure, by its likely cause. The promise is pending while such replays run. */
  readonly #confirmationsByCause = new Map<string, Promise<boolean>>();
  /** The unexpected field values that appeared before any fault was injected, and so come from a race in the controller. */
  readonly #racingValues = new Set<string>();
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
    // Step 1: run the plan.
    const { result: firstResult, clues } = await runFirstAttempt(this.#prepared, numbered, this.#options, {
      timeLimitSignal: this.#options.timeLimitSignal,
      isWorthWaiting: ({ failedCall }, finding) => this.#isWorthWaiting(plan, finding, failedCall),
    });
    const { outcome } = firstResult;
    // There is nothing to confirm if the plan found no failure, or one that the user has accepted as known.
    if (!("finding" in outcome) || firstResult.verdict === "accepted") return firstResult;

    if (outcome.kind === "race") for (const difference of outcome.finding.differences) this.#racingValues.add(formatFieldValue(difference));

    // Step 2: replay a failure.
    const result = outcome.kind === "failed" ? await this.#confirm(firstResult, outcome.finding) : firstResult;
    if (result.verdict === "failed" && clues.persistentFinding)
      this.#persistentFindings.add(toPersistenceKey(plan, clues.persistentFinding, clues.failedCall));
    this.#savePlan(result, outcome);

    // Step 3: look for a duplicate. Each grouping key is one sign of a shared bug, such as the error that the controller logged.
    // A failure that step 2 has revealed to be a race is grouped like other races.
    const groupingKeys = listGroupingKeys(plan, result.verdict === "race" ? { ...outcome, kind: "race" } : outcome, clues);
    return this.#markIfDuplicate(result, groupingKeys);
  }

  /** Decides whether a controller that has missed the recovery timeout gets extra time, to tell a slow recovery from none. */
  #isWorthWaiting(plan: Plan, finding: Finding, failedCall: string | undefined): boolean {
    const { hasDeadline: isExtraTimeDisabled, acceptedFindings } = this.#options;
    if (isExtraTimeDisabled || this.#persistentFindings.has(toPersistenceKey(plan, finding, failedCall))) return false;
    // Neither a race nor a known failure from the user's --accept file is worth the time.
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
    // A race cannot excuse a missing or unexpected object, or a value that breaks a built-in correctness rule.
    return mayBeRace(finding) && finding.differences.every(isRacing);
  }

  /** Decides the verdict of a failed run. One successful reproduction confirms all failures with the same likely cause. */
  async #confirm(result: PlanResult, finding: Finding): Promise<PlanResult> {
    // Failures are assumed to share a cause if they have the same symptoms and quote the same process output.
    const cause = toCauseKey(finding);
    // Wait for any earlier replays for this cause, and replay this plan only if they did not reproduce it.
    const confirmation = Promise.resolve(this.#confirmationsByCause.get(cause)).then(
      (isConfirmed) => isConfirmed || this.#failsAgain(result.plan, finding),
    );
    this.#confirmationsByCause.set(cause, confirmation);
    try {
      const isConfirmed = await confirmation;
      if (this.#isRace(finding)) return { ...result, verdict: "race" };
      return { ...result, verdict: isConfirmed ? "failed" : "unconfirmed" };
    } catch (error) {
      if (!this.#prepared.config.signal.aborted) throw error;
      return { ...result, verdict: "unconfirmed", isConfirmationInterrupted: true };
    }
  }

  async #failsAgain(plan: Plan, finding: Finding): Promise<boolean> {
    const isExtraTimeDisabled = this.#options.hasDeadline;
    // More runs without faults may show that these fields vary anyway.
    if (hasOnlyFieldDifferences(finding)) await this.#prepared.recordMoreBaselineRuns();
    for (let attempts = 0; attempts < CONFIRMATIONS_MAX && !this.#isRace(finding); attempts++) {
      // If the replay shows the same failure at the recovery timeout, that confirms it. If it shows a different failure, it gets extra
      // time, because that one may be temporary.
      const isWorthWaiting = (_: Testbed, replayFinding: Finding): boolean =>
        !isExtraTimeDisabled && !isSameFinding(finding, replayFinding);
      const replay = await runPlanOnce(this.#prepared, plan, { isWorthWaiting });
      if (replay.kind === "failed" && isSameFinding(finding, replay.finding)) return true;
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
    writeFileSync(files.plan, serializePlanFile({ scenario: config.scenario, plan, packedBaseline }));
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
 * Two findings are the same if they share a symptom, such as a wrong value in the same field of the same object. If the first finding
 * lists no differences, as after a crash, only their kinds are compared.
 */
function isSameFinding(first: Finding, second: Finding): boolean {
  if (first.differences.length === 0) return first.kind === second.kind;
  return listSymptoms(first).some((symptom) => listSymptoms(second).includes(symptom));
}
