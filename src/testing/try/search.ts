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

// Runs the fault plans of `trimast try` against the controller under test, and decides each plan's verdict. A failure (a
// `Finding`) is reported only if running the plan again confirms it, and failures with the same cause are reported once.
// A controller that misses the recovery timeout normally gets one extended wait, and is "late" if it recovers then.

export interface SearchOptions {
  /** This many plans run in parallel. */
  readonly jobs: number;
  /** No further plan starts after this many have failed. */
  readonly failuresMax: number;
  /** If true, the recovery timeout is a hard deadline, and there is no extended wait. */
  readonly hasDeadline: boolean;
  /** Signals the time limit. It stops the plans in progress, except those that have already detected a failure. */
  readonly stop: AbortSignal;
  /** Returns the path of a plan's files, without an extension. */
  readonly basePathFor: (number: number) => string;
  /** The user's list of known failures, which do not fail the test. */
  readonly accepted: AcceptedFindings;
  readonly onStopped: (plan: StoppedPlan) => void;
  readonly onFinished: (result: PlanResult) => void;
}

/** Runs the plans in order, within the limits. An interruption also stops the plans in progress, and the results so far are returned. */
export async function runPlans(prepared: PreparedSearch, plans: readonly Plan[], options: SearchOptions): Promise<readonly PlanResult[]> {
  const { signal } = prepared.config;
  const results: PlanResult[] = [];
  const judge = new PlanJudge(prepared, options);
  const queue = [...plans.entries()];
  const mayContinue = (): boolean =>
    !signal.aborted && !options.stop.aborted && results.filter(({ verdict }) => verdict === "failed").length < options.failuresMax;
  const runWorker = async (): Promise<void> => {
    for (let next = queue.shift(); next !== undefined && mayContinue(); next = queue.shift()) {
      const result = await judge.judge({ number: next[0] + 1, plan: next[1] });
      results.push(result);
      options.onFinished(result);
      await judge.waitForConfirmations();
    }
  };
  // After an error in one job, the others finish their plans, so that no cluster or process is leaked.
  const onWorkerError = (error: unknown): void => {
    queue.length = 0;
    if (error !== options.stop.reason) throw error;
  };
  const jobs = await Promise.allSettled(Array.from({ length: options.jobs }, () => runWorker().catch(onWorkerError)));
  const failed = jobs.find((job) => job.status === "rejected");
  if (failed !== undefined && !signal.aborted) throw failed.reason;
  return results.sort((a, b) => a.number - b.number);
}

type NumberedPlan = Pick<PlanResult, "number" | "plan">;
type Failure = { readonly finding: Finding; readonly step: number };
interface FirstAttemptOptions extends Pick<PlanRunOptions, "isWorthWaiting" | "stop"> {
  /** If this returns false, the failure is left unconfirmed. */
  readonly isReportable?: (testbed: Testbed, failure: Failure) => boolean;
}

/** Runs a plan for the first time, and keeps its log and recording if it fails or is late. */
async function runFirstAttempt(
  inputs: PlanRunInputs,
  { number, plan }: NumberedPlan,
  { basePathFor, onStopped, accepted }: SearchOptions,
  { isReportable = () => true, ...runOptions }: FirstAttemptOptions,
): Promise<{ readonly result: PlanResult; readonly evidence: CauseClues }> {
  const basePath = basePathFor(number);
  const startMs = performance.now();
  let judged: Pick<PlanResult, "verdict" | "files"> | undefined;
  let evidence: CauseClues = { failedCall: undefined, log: "" };
  const outcome = await runPlanOnce(inputs, plan, {
    ...runOptions,
    onEnded: async (testbed, end) => {
      evidence = { failedCall: testbed.failedCall, log: testbed.log.text, persistentFinding: testbed.persistentFinding };
      if (end.kind !== "failed" && end.kind !== "late") return;
      if (!isReportable(testbed, end)) judged = { verdict: "unconfirmed" };
      else if (accepted.accept(plan, end.finding)) judged = { verdict: "accepted" };
      else {
        await saveEvidence(testbed, basePath, end.kind === "late" ? `late: ${end.finding.text}` : end.finding.text);
        judged = { verdict: end.kind, files: evidenceFilePaths(basePath) };
      }
    },
    onStopped: (testbed) => {
      saveLog(testbed, basePath, "none: the plan was stopped");
      onStopped({ number, plan, log: evidenceFilePaths(basePath).log });
    },
  });
  return { result: { number, plan, outcome, verdict: outcome.kind, tookMs: Math.round(performance.now() - startMs), ...judged }, evidence };
}

const toValueKey = ({ object, path, actual }: Difference): string => `${object} ${path} ${actual}`;

/** Assigns verdicts to the plans of one search, using the results of earlier plans. */
class PlanJudge {
  readonly #prepared: PreparedSearch;
  readonly #options: SearchOptions;
  /** Maps each cause to whether a replay reproduced it. The promise settles when all such replays have ended. */
  readonly #confirmed = new Map<string, Promise<boolean>>();
  /**
   * Holds the failures that persisted through an extended wait, so that later plans skip that wait. The key includes
   * the failed request, because the same symptom after a different request may still heal.
   */
  readonly #persistentFindings = new Set<string>();
  /** Holds the unexpected field values that appeared before any fault was injected, and so come from a race in the controller. */
  readonly #racingValues = new Set<string>();
  /** Maps each verdict and grouping key to the number of the plan whose report covers it. */
  readonly #reported = new Map<string, number>();

  constructor(prepared: PreparedSearch, options: SearchOptions) {
    this.#prepared = prepared;
    this.#options = options;
  }

  /** Resolves when the running confirmations have ended. A job awaits this before its next plan, so that they get the CPU. */
  async waitForConfirmations(): Promise<void> {
    await Promise.allSettled(this.#confirmed.values());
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
    const { result: first, evidence } = await runFirstAttempt(this.#prepared, numbered, this.#options, { stop, isWorthWaiting });
    const { outcome } = first;
    if (!("finding" in outcome) || first.verdict === "accepted") return first;
    if (outcome.kind === "race") for (const difference of outcome.finding.differences) this.#racingValues.add(toValueKey(difference));
    const result = outcome.kind === "failed" ? await this.#confirm(first, outcome.finding) : first;
    if (result.verdict === "failed" && evidence.persistentFinding)
      this.#persistentFindings.add(toFindingKey(evidence.persistentFinding, evidence.failedCall));
    this.#savePlan(result, outcome);
    return this.#withEarlierReport(
      result,
      listGroupingKeys(plan, result.verdict === "race" ? { ...outcome, kind: "race" } : outcome, evidence),
    );
  }

  /** Returns whether every differing value is one that also varies without faults. The comparison rules "mask" such fields. */
  #isRace(finding: Finding): boolean {
    const { rules } = this.#prepared.baseline;
    const isRacing = (difference: Difference): boolean =>
      rules.isMasked(difference.object, difference.path, difference.actual) || this.#racingValues.has(toValueKey(difference));
    return mayBeRace(finding) && finding.differences.every(isRacing);
  }

  /** A failure is reported only if this plan, or another one, fails again in the same way. */
  async #confirm(result: PlanResult, finding: Finding): Promise<PlanResult> {
    const cause = toCauseKey(finding);
    const confirmation = Promise.resolve(this.#confirmed.get(cause)).then(
      (isConfirmed) => isConfirmed || this.#failsAgain(result.plan, finding),
    );
    this.#confirmed.set(cause, confirmation);
    try {
      const isConfirmed = await confirmation;
      if (this.#isRace(finding)) return { ...result, verdict: "race" };
      return { ...result, verdict: isConfirmed ? "failed" : "unconfirmed" };
    } catch (error) {
      if (!this.#prepared.config.signal.aborted) throw error;
      return { ...result, verdict: "unconfirmed", isCutShort: true };
    }
  }
  async #failsAgain(plan: Plan, finding: Finding): Promise<boolean> {
    if (hasOnlyFieldDifferences(finding)) await this.#prepared.recordMoreBaselineRuns();
    for (let attempts = 0; attempts < CONFIRMATIONS_MAX && !this.#isRace(finding); attempts++) {
      // Wait only for other failures, which may be temporary. The failure that is being confirmed needs no extended
      // wait.
      const isWorthWaiting = (_: Testbed, otherFinding: Finding): boolean =>
        !this.#options.hasDeadline && !isSameFinding(finding, otherFinding);
      const replay = await runPlanOnce(this.#prepared, plan, { isWorthWaiting });
      if (replay.kind === "failed" && isSameFinding(finding, replay.finding)) return true;
    }
    return false;
  }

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
    const sameAs = keys.map((key) => this.#reported.get(key)).find((number) => number !== undefined);
    for (const key of keys) if (!this.#reported.has(key)) this.#reported.set(key, sameAs ?? result.number);
    return sameAs === undefined ? result : { ...result, sameAs };
  }
}

/**
 * Runs a plan once against the baseline in its file. The controller may have changed since, and may correctly reach
 * another state. So only a pass counts, or the exact failure that the file was written for. Returns undefined if the
 * baseline has to be recorded again.
 */
export async function runWithCachedBaseline(
  { config, setupState }: PreparedSearch,
  file: PlanFile,
  options: SearchOptions,
): Promise<{ readonly reference: Baseline; readonly results: readonly PlanResult[] } | undefined> {
  // `reference` is the name of the baseline in the plan file and in the result.
  const cached = file.reference === undefined ? undefined : unpackBaseline(file.reference, setupState);
  if (cached === undefined) return undefined;
  const { baseline, resources, alarm: fingerprint } = cached;
  const invariants = config.scenario.invariants.length === 0 ? undefined : compileInvariants(config.scenario.invariants, resources);
  if (typeof invariants === "string") return undefined;
  const isRecordedFinding = (testbed: Testbed, { finding, step }: Failure): boolean =>
    testbed.lastDisruptionMs !== undefined && fingerprintFinding(finding, step) === fingerprint;
  try {
    const { result } = await runFirstAttempt({ config, baseline, invariants }, { number: 1, plan: file.plan }, options, {
      isReportable: isRecordedFinding,
    });
    // "another trace" is a pass in which the controller reached the right states in a different way.
    if (!["passed", "another trace", "failed", "accepted"].includes(result.verdict)) return undefined;
    if (result.files !== undefined) writeFileSync(result.files.plan, serializePlanFile({ ...file, scenario: config.scenario }));
    return { reference: baseline, results: [result] };
  } catch (error) {
    if (!config.signal.aborted) throw error;
    return { reference: baseline, results: [] };
  }
}

function isSameFinding(first: Finding, second: Finding): boolean {
  if (first.differences.length === 0) return first.kind === second.kind;
  return listSymptoms(first).some((symptom) => listSymptoms(second).includes(symptom));
}
