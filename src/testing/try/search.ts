import { writeFileSync } from "node:fs";
import {
  type Baseline,
  compileInvariants,
  type Difference,
  type Finding,
  hasOnlyFieldDifferences,
  mayBeRace,
  type Plan,
} from "../../faults/search/index.js";
import { type CachedBaseline, fingerprintFinding, packBaseline, unpackBaseline } from "./ci/cached-baseline.js";
import { type CauseClues, describeFailedCall, listGroupingKeys } from "./ci/causes.js";
import { type AcceptedFindings, listSymptoms, toCauseKey } from "./ci/symptoms.js";
import { evidenceFilePaths, saveEvidence, saveLog } from "./evidence.js";
import { CONFIRMATIONS_MAX } from "./limits.js";
import { type PlanFile, serializePlanFile } from "./plan-file.js";
import { type PlanRunInputs, type PlanRunOptions, runPlanOnce } from "./play.js";
import type { PreparedSearch } from "./prepare.js";
import type { Testbed } from "./testbed.js";
import type { PlanResult, StoppedPlan } from "./types.js";

// `trimast try` tests a Kubernetes controller by injecting faults. A plan describes the faults of one run, and the result of that run
// is compared with the baseline, which is a set of recorded runs without faults. This file runs the plans, and decides the verdict of
// each:
//
// - A failure (a `Finding`) gets the verdict "failed" only if a replay reproduces it, and "unconfirmed" otherwise.
// - If the controller misses the recovery timeout, the run normally waits longer. The verdict is "late" if it recovers then.
// - The verdict is "race" if the only differences are values that the controller also produces without faults.
// - The verdict is "accepted" if the user has listed the failure as known.
// - A run without a failure gets the verdict "passed", or "another trace" if the controller reached the right states in a different way.
//
// Failures with the same likely cause are reported only once.
//
// Two fields of the plan file have names that are fixed by its format: `reference` is the baseline, and `alarm` is the fingerprint of
// the failure.

export interface SearchOptions {
  /** This many plans run in parallel. */
  readonly jobs: number;
  /** No further plan starts after this many have failed. */
  readonly failuresMax: number;
  /** If true, the recovery timeout is a hard deadline, and a run never waits longer for the controller. */
  readonly hasDeadline: boolean;
  /** This is aborted at the search's time limit. It stops the plans in progress, except those that have already detected a failure. */
  readonly stop: AbortSignal;
  /** Returns the path of a plan's files, without an extension. */
  readonly basePathFor: (number: number) => string;
  /** The user's list of known failures, which do not fail the test. Its method `accept` returns whether a failure is listed. */
  readonly accepted: AcceptedFindings;
  readonly onStopped: (plan: StoppedPlan) => void;
  readonly onFinished: (result: PlanResult) => void;
}

/**
 * Runs the plans in order, within the limits of `options`. If the user interrupts the search (`config.signal`), all plans in progress
 * are stopped, and the results so far are returned.
 */
export async function runPlans(prepared: PreparedSearch, plans: readonly Plan[], options: SearchOptions): Promise<readonly PlanResult[]> {
  const { signal: interruptSignal } = prepared.config;
  const results: PlanResult[] = [];
  const judge = new PlanJudge(prepared, options);
  const queue = [...plans.entries()];
  const mayContinue = (): boolean =>
    !interruptSignal.aborted && !options.stop.aborted && results.filter(({ verdict }) => verdict === "failed").length < options.failuresMax;
  const runWorker = async (): Promise<void> => {
    for (let next = queue.shift(); next !== undefined && mayContinue(); next = queue.shift()) {
      const result = await judge.judge({ number: next[0] + 1, plan: next[1] });
      results.push(result);
      options.onFinished(result);
      await judge.waitForConfirmations();
    }
  };
  // After an error in one worker, the others finish their plans, so that no cluster or process is leaked.
  const onWorkerError = (error: unknown): void => {
    queue.length = 0;
    if (error !== options.stop.reason) throw error;
  };
  const workers = await Promise.allSettled(Array.from({ length: options.jobs }, () => runWorker().catch(onWorkerError)));
  const failed = workers.find((worker) => worker.status === "rejected");
  if (failed !== undefined && !interruptSignal.aborted) throw failed.reason;
  return results.sort((a, b) => a.number - b.number);
}

type NumberedPlan = Pick<PlanResult, "number" | "plan">;
type Failure = { readonly finding: Finding; readonly step: number };
interface FirstAttemptOptions extends Pick<PlanRunOptions, "isWorthWaiting" | "stop"> {
  /** If this returns false, the verdict is "unconfirmed" and no files are saved. The testbed is the run's cluster and controller. */
  readonly isReportable?: (testbed: Testbed, failure: Failure) => boolean;
}

/**
 * Runs a plan for the first time. If it fails or is late, saves its log and a recording of the cluster's history. Also returns clues
 * about the cause, such as the request that the fault hit, which are used to group failures.
 */
async function runFirstAttempt(
  inputs: PlanRunInputs,
  { number, plan }: NumberedPlan,
  { basePathFor, onStopped, accepted }: SearchOptions,
  { isReportable = () => true, ...runOptions }: FirstAttemptOptions,
): Promise<{ readonly result: PlanResult; readonly clues: CauseClues }> {
  const basePath = basePathFor(number);
  const startMs = performance.now();
  let verdictOverride: Pick<PlanResult, "verdict" | "files"> | undefined;
  let clues: CauseClues = { failedCall: undefined, log: "" };
  const outcome = await runPlanOnce(inputs, plan, {
    ...runOptions,
    onEnded: async (testbed, end) => {
      clues = { failedCall: testbed.failedCall, log: testbed.log.text, persistentFinding: testbed.persistentFinding };
      if (end.kind !== "failed" && end.kind !== "late") return;
      if (!isReportable(testbed, end)) verdictOverride = { verdict: "unconfirmed" };
      else if (accepted.accept(plan, end.finding)) verdictOverride = { verdict: "accepted" };
      else {
        await saveEvidence(testbed, basePath, end.kind === "late" ? `late: ${end.finding.text}` : end.finding.text);
        verdictOverride = { verdict: end.kind, files: evidenceFilePaths(basePath) };
      }
    },
    onStopped: (testbed) => {
      const verdictText = "no verdict, because the plan was stopped";
      saveLog(testbed, basePath, verdictText);
      onStopped({ number, plan, log: evidenceFilePaths(basePath).log });
    },
  });
  return {
    result: { number, plan, outcome, verdict: outcome.kind, tookMs: Math.round(performance.now() - startMs), ...verdictOverride },
    clues,
  };
}

const toValueKey = ({ object, path, actual }: Difference): string => `${object} ${path} ${actual}`;

/** Assigns verdicts to the plans of one search, using the results of earlier plans. */
class PlanJudge {
  readonly #prepared: PreparedSearch;
  readonly #options: SearchOptions;
  /**
   * Maps the likely cause of a failure (`toCauseKey`) to whether a replay reproduced it. The promise settles when all replays for that
   * cause have ended.
   */
  readonly #confirmationsByCause = new Map<string, Promise<boolean>>();
  /**
   * Holds the failures that remained even though the run waited beyond the recovery timeout, so that later plans skip that wait. Each
   * entry combines the failure with the request that the fault hit. If a later plan causes the same failure through a different
   * request, the controller might recover, so that plan still waits.
   */
  readonly #persistentFindings = new Set<string>();
  /** Holds the unexpected field values that appeared before any fault was injected, and so come from a race in the controller. */
  readonly #racingValues = new Set<string>();
  /**
   * Maps a verdict and a grouping key to the number of the plan under which such results are reported. Each result has several grouping
   * keys, such as its likely cause and the request that the fault hit. Results that share any key are reported together.
   */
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
    const { hasDeadline, accepted, stop } = this.#options;
    const toFindingKey = (finding: Finding, failedCall: string | undefined): string =>
      `${describeFailedCall(plan, failedCall)}\n${toCauseKey(finding)}`;
    const isWorthWaiting = ({ failedCall }: Testbed, finding: Finding): boolean =>
      !hasDeadline &&
      !this.#persistentFindings.has(toFindingKey(finding, failedCall)) &&
      !this.#isRace(finding) &&
      !accepted.accept(plan, finding);
    const { result: first, clues } = await runFirstAttempt(this.#prepared, numbered, this.#options, { stop, isWorthWaiting });
    const { outcome } = first;
    if (!("finding" in outcome) || first.verdict === "accepted") return first;
    if (outcome.kind === "race") for (const difference of outcome.finding.differences) this.#racingValues.add(toValueKey(difference));
    const result = outcome.kind === "failed" ? await this.#confirm(first, outcome.finding) : first;
    if (result.verdict === "failed" && clues.persistentFinding)
      this.#persistentFindings.add(toFindingKey(clues.persistentFinding, clues.failedCall));
    this.#savePlan(result, outcome);
    // The confirmation may have revealed that the failure is a race, and races are grouped differently.
    const groupingKeys = listGroupingKeys(plan, result.verdict === "race" ? { ...outcome, kind: "race" } : outcome, clues);
    return this.#withEarlierReport(result, groupingKeys);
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
      // The user interrupted the search before the replays had finished. `isCutShort` records that this is why the failure is
      // unconfirmed.
      return { ...result, verdict: "unconfirmed", isCutShort: true };
    }
  }
  async #failsAgain(plan: Plan, finding: Finding): Promise<boolean> {
    // More runs without faults may show that these fields vary anyway.
    if (hasOnlyFieldDifferences(finding)) await this.#prepared.recordMoreBaselineRuns();
    for (let attempts = 0; attempts < CONFIRMATIONS_MAX && !this.#isRace(finding); attempts++) {
      // Wait beyond the recovery timeout only for a different failure, which may be temporary. If the same failure appears again, it is
      // confirmed without that wait.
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
    const { config, baseline: recordedBaseline, resources, setupState, containerEnvs } = this.#prepared;
    const cached: CachedBaseline = { baseline: recordedBaseline, resources, alarm: fingerprintFinding(finding, step) };
    const packedBaseline = verdict === "failed" || verdict === "late" ? packBaseline(cached, setupState, containerEnvs) : undefined;
    writeFileSync(files.plan, serializePlanFile({ scenario: config.scenario, plan, reference: packedBaseline }));
  }
  /** Sets `sameAs` to the number of an earlier plan whose report already covers this result, if there is one. */
  #withEarlierReport(result: PlanResult, groupingKeys: readonly string[]): PlanResult {
    const keys = groupingKeys.map((groupingKey) => `${result.verdict} ${groupingKey}`);
    const sameAs = keys.map((key) => this.#reportedPlanByKey.get(key)).find((number) => number !== undefined);
    for (const key of keys) if (!this.#reportedPlanByKey.has(key)) this.#reportedPlanByKey.set(key, sameAs ?? result.number);
    return sameAs === undefined ? result : { ...result, sameAs };
  }
}

/**
 * Replays a plan file once, using the baseline that is cached in it. The controller may have been changed since the file was written,
 * and may now correctly reach a different state. The result is therefore trusted only if the plan passes, or fails exactly as recorded
 * in the file. Otherwise this returns undefined, and the caller must record a new baseline. The returned `reference` is the
 * cached baseline.
 */
export async function runWithCachedBaseline(
  { config, setupState }: PreparedSearch,
  file: PlanFile,
  options: SearchOptions,
): Promise<{ readonly reference: Baseline; readonly results: readonly PlanResult[] } | undefined> {
  const cached = file.reference === undefined ? undefined : unpackBaseline(file.reference, setupState);
  if (cached === undefined) return undefined;
  const { baseline, resources, alarm: fingerprint } = cached;
  const invariants = config.scenario.invariants.length === 0 ? undefined : compileInvariants(config.scenario.invariants, resources);
  // A string is the message of a compilation error.
  if (typeof invariants === "string") return undefined;
  const isRecordedFinding = (testbed: Testbed, { finding, step }: Failure): boolean => {
    const wasFaultInjected = testbed.lastDisruptionMs !== undefined;
    return wasFaultInjected && fingerprintFinding(finding, step) === fingerprint;
  };
  try {
    const { result } = await runFirstAttempt({ config, baseline, invariants }, { number: 1, plan: file.plan }, options, {
      isReportable: isRecordedFinding,
    });
    if (!["passed", "another trace", "failed", "accepted"].includes(result.verdict)) return undefined;
    if (result.files !== undefined) writeFileSync(result.files.plan, serializePlanFile({ ...file, scenario: config.scenario }));
    return { reference: baseline, results: [result] };
  } catch (error) {
    if (!config.signal.aborted) throw error;
    return { reference: baseline, results: [] };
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
