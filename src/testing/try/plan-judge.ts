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

// `trimast try` tests a controller once for each plan of faults, and compares the result with a baseline of runs without faults. This
// file runs a plan and decides its verdict. A failure (a `Finding`) counts only if a replay reproduces it, and if it is not a race that
// also occurs without faults. Failures with the same likely cause are reported only once.
//
// After a fault, the controller must reach the baseline's state within a recovery timeout. If it does not, it may get extra time. The
// verdict is "late" if it recovers in that time, and otherwise the failure is called persistent.

const toValueKey = ({ object, path, actual }: Difference): string => `${object} ${path} ${actual}`;

/**
 * Identifies a persistent failure. The key includes `failedCall`, the request that the fault hit, because a controller that never recovers
 * from a failed create may still recover from a failed update that has the same symptoms.
 */
const toPersistenceKey = (plan: Plan, finding: Finding, failedCall: string | undefined): string =>
  `${describeFailedCall(plan, failedCall)}\n${toCauseKey(finding)}`;

/** Assigns verdicts to the plans of one search, using the results of earlier plans. */
export class PlanJudge {
  readonly #prepared: PreparedSearch;
  readonly #options: SearchOptions;
  /**
   * Maps the likely cause of a failure (`toCauseKey`) to whether a replay reproduced it. The promise settles when all replays for that
   * cause have ended.
   */
  readonly #confirmationsByCause = new Map<string, Promise<boolean>>();
  /** Holds the keys of the persistent failures. A later plan that fails in the same way gets no extra time. */
  readonly #persistentFindings = new Set<string>();
  /** Holds the unexpected field values that appeared before any fault was injected, and so come from a race in the controller. */
  readonly #racingValues = new Set<string>();
  /** Maps a verdict and a grouping key, such as the likely cause, to the number of the plan under which such results are reported. */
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
    const { result: firstResult, clues } = await runFirstAttempt(this.#prepared, numbered, this.#options, {
      timeLimitSignal: this.#options.timeLimitSignal,
      isWorthWaiting: ({ failedCall }, finding) => this.#isWorthWaiting(plan, finding, failedCall),
    });
    const { outcome } = firstResult;
    // There is nothing to confirm if the plan found no failure, or one that the user has accepted as known.
    if (!("finding" in outcome) || firstResult.verdict === "accepted") return firstResult;

    if (outcome.kind === "race") for (const difference of outcome.finding.differences) this.#racingValues.add(toValueKey(difference));
    const result = outcome.kind === "failed" ? await this.#confirm(firstResult, outcome.finding) : firstResult;
    if (result.verdict === "failed" && clues.persistentFinding)
      this.#persistentFindings.add(toPersistenceKey(plan, clues.persistentFinding, clues.failedCall));

    this.#savePlan(result, outcome);
    // The confirmation may have revealed that the failure is a race, and races are grouped differently.
    const groupingKeys = listGroupingKeys(plan, result.verdict === "race" ? { ...outcome, kind: "race" } : outcome, clues);
    return this.#markIfDuplicate(result, groupingKeys);
  }

  /** Decides whether a controller that has missed the recovery timeout gets extra time, to tell a slow recovery from none. */
  #isWorthWaiting(plan: Plan, finding: Finding, failedCall: string | undefined): boolean {
    const { hasDeadline: isExtraTimeDisabled, acceptedFindings } = this.#options;
    if (isExtraTimeDisabled || this.#persistentFindings.has(toPersistenceKey(plan, finding, failedCall))) return false;
    return !this.#isRace(finding) && !acceptedFindings.accept(plan, finding);
  }

  /**
   * Returns whether every differing value also occurs without faults: either it varied between the baseline runs (`isMasked`), or it
   * appeared in an earlier plan before any fault was injected.
   */
  #isRace(finding: Finding): boolean {
    const { rules } = this.#prepared.baseline;
    const isRacing = (difference: Difference): boolean =>
      rules.isMasked(difference.object, difference.path, difference.actual) || this.#racingValues.has(toValueKey(difference));
    return mayBeRace(finding) && finding.differences.every(isRacing);
  }

  /** A failure is reported only if this plan, or another one, fails again in the same way. */
  async #confirm(result: PlanResult, finding: Finding): Promise<PlanResult> {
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
    // More runs without faults may show that these fields vary anyway.
    if (hasOnlyFieldDifferences(finding)) await this.#prepared.recordMoreBaselineRuns();
    for (let attempts = 0; attempts < CONFIRMATIONS_MAX && !this.#isRace(finding); attempts++) {
      // If the replay shows the same failure at the recovery timeout, that confirms it. If it shows a different failure, it gets extra
      // time, because that one may be temporary.
      const isWorthWaiting = (_: Testbed, otherFinding: Finding): boolean =>
        !this.#options.hasDeadline && !isSameFinding(finding, otherFinding);
      const replay = await runPlanOnce(this.#prepared, plan, { isWorthWaiting });
      if (replay.kind === "failed" && isSameFinding(finding, replay.finding)) return true;
    }
    return false;
  }

  /**
   * Writes the plan file, from which the user can replay the failure. For a failed or late plan, the file also caches the baseline and
   * a fingerprint of the failure.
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
