import {
  type Checkpoint,
  createOmissionCheck,
  type Difference,
  type Finding,
  type FindingKind,
  findAcceptedFailures,
  findAllDifferences,
  findBrokenRelations,
  findDifferences,
  findExtraDeletions,
  isAboutValues,
  isSameWatch,
  isSecondHolder,
  isUnrepaired,
  type Phase,
  type Plan,
  type Reference,
  requiredWatches,
  type Snapshot,
  selectWorkWrites,
} from "../../faults/search/index.js";
import { formatShortDuration } from "../../faults/table/index.js";
import { ProgramCopy } from "./copies.js";
import { withoutVictim } from "./damage.js";
import { runBeforeEach, runCheck } from "./hooks.js";
import {
  AFTER_FAULT_FACTOR,
  DEADLINE_FACTOR,
  RECOVERY_WAIT_FACTOR,
  SETTLE_MS_MIN,
  START_MS_MAX,
  STEP_WAITS_FACTOR,
  TAKEOVER_MS_MAX,
} from "./limits.js";
import { LongWait } from "./long-wait.js";
import { PlanExecutor } from "./plan-executor.js";
import type { Command } from "./process.js";
import { PROGRAM, type Stage } from "./stage.js";
import { formatStepTitle, resolveStepLimitMs } from "./steps.js";
import type { Outcome } from "./types.js";

// Performs one run of `trimast try`, which tests a controller with the user's shell steps. A baseline run has no faults,
// and records the state once the controller is idle after each step. Every other run injects the faults of one plan, and
// must reach the same states within the recovery timeout (`patienceMs`). The controller is idle when it has changed
// nothing for `quietMs`. Failure messages refer to the controller as "it".

/** This is thrown to end a run from inside any wait. */
class Ended extends Error {
  override readonly name = "RunEnded";
  readonly outcome: Outcome;
  constructor(outcome: Outcome) {
    super(outcome.kind);
    this.outcome = outcome;
  }
}

const createFinding = (kind: FindingKind, text: string, process: Command | undefined): Finding => ({
  kind,
  text: [text, ...(process?.lastLines ?? []).map((line) => `| ${line}`)].join("\n"),
  differences: [],
});

/** A run either executes a fault plan, or records the baseline and waits for the given time before it considers the controller idle. */
export type RunMode = PlanRun | { readonly restMs: number };
interface PlanRun {
  readonly plan: Plan;
  readonly reference: Reference;
  /**
   * Decides whether a failure that may still be corrected gets an extended wait. If this is absent, the recovery timeout
   * is a hard deadline.
   */
  readonly isWorthWaiting?: ((finding: Finding) => boolean) | undefined;
}

/**
 * Starts the controller and runs the steps, waiting after each until the controller is idle. Without a plan, it only
 * records what happens.
 */
export class Run {
  readonly phases: Phase[] = [];
  /** This is set if the controller was never quiet for longer than the usual quiet period. */
  isPeriodic = false;
  readonly #stage: Stage;
  readonly #reference: Reference | undefined;
  readonly #copy: ProgramCopy;
  readonly #executor: PlanExecutor;
  readonly #isOmission: (difference: Difference) => boolean;
  readonly #longWait: LongWait;
  /** Holds the first differences that affected only the history, not the state. */
  #traceOutcome: Outcome | undefined;
  #restMs: number;
  #step = 0;
  /** Marks the start of the current phase. */
  #phaseStart = { events: 0, changes: 0, ms: 0, realMs: 0 };
  /** The cluster's state when the controller was last idle. */
  #lastRestState: Snapshot | undefined;
  readonly #plan: Plan | undefined;

  constructor(stage: Stage, mode: RunMode) {
    const planRun = "plan" in mode ? mode : undefined;
    this.#stage = stage;
    this.#plan = planRun?.plan;
    this.#reference = planRun?.reference;
    this.#restMs = "plan" in mode ? stage.base.scenario.quietMs : mode.restMs;
    this.#isOmission = planRun === undefined ? () => false : createOmissionCheck(planRun.reference, planRun.plan);
    this.#longWait = new LongWait(stage, (finding) => planRun?.isWorthWaiting?.(finding) === true);
    this.#copy = new ProgramCopy(
      stage,
      PROGRAM,
      planRun?.reference.runs.flat().flatMap(({ events }) => events),
    );
    this.#executor = new PlanExecutor(stage, this.#copy, planRun?.plan);
  }

  /** Returns whether the controller made a request before the run ended. */
  get hasStarted(): boolean {
    return this.#copy.hasMadeRequest || this.#copy.restarts > 0;
  }

  async play(): Promise<Outcome> {
    try {
      await runBeforeEach(this.#stage);
      await this.#playSteps();
      await runCheck(
        this.#stage,
        (isDone) => this.#waitUntil(isDone),
        (finding) => this.#raiseAlarm(finding),
      );
      this.#recordHealed();
      return this.#reference === undefined || this.#executor.hasHit ? this.#passingOutcome : { kind: "not reached" };
    } catch (error) {
      if (error instanceof Ended) return error.outcome;
      throw error;
    } finally {
      // Stop the controller first, or it would react to whatever is released when the faults end.
      await this.#stage.stopProcesses();
      await this.#executor.finish();
    }
  }

  get #passingOutcome(): Outcome {
    return this.#longWait.late ?? this.#traceOutcome ?? { kind: "passed" };
  }

  async #playSteps(): Promise<void> {
    const { steps } = this.#stage.base.scenario;
    this.#beginPhase(0);
    await this.#executor.runActionsAt({ before: 0 });
    await this.#copy.start();
    await this.#endPhase();
    for (const [i, step] of steps.entries()) {
      await this.#injectBeforeStep(i + 1);
      this.#beginPhase(i + 1);
      await this.#runStep(step);
      if (this.#executor.isHolding) await this.#settleWhileHeld();
      await this.#executor.runActionsAt({ after: i + 1 });
      if (!this.#executor.isHolding) await this.#endPhase();
    }
    if (await this.#executor.runActionsAt({ before: steps.length + 1 })) await this.#waitForRest();
    await this.#expectWatches();
  }

  /**
   * This wait is bounded, because a controller that has not seen a deletion is right to keep recreating what the garbage
   * collector removes.
   */
  async #settleWhileHeld(): Promise<void> {
    const deadlineMs = this.#stage.nowMs + this.#referenceDurationMs + this.#settleMs;
    await this.#waitUntil(() => this.#isQuietFor(this.#settleMs) || this.#stage.nowMs > deadlineMs);
  }
  /** Returns how long this step took to settle in the last baseline run. The first run waits longer than the others. */
  get #referenceDurationMs(): number {
    return this.#reference?.runs.at(-1)?.[this.#step]?.tookMs ?? 0;
  }

  /** Delays the step until the controller is back or has a successor, except for lasting faults, which are meant to overlap the step. */
  async #injectBeforeStep(step: number): Promise<void> {
    const executor = this.#executor;
    const hasActed = await executor.runActionsAt({ before: step });
    const overlapsStep = executor.isHolding || executor.hasTimedFault || executor.isCutOffAt(step);
    if (hasActed && !overlapsStep) await this.#waitForRest();
  }

  #beginPhase(step: number): void {
    const stage = this.#stage;
    this.#step = step;
    this.#phaseStart = { events: stage.events.length, changes: stage.history.changes.length, ms: stage.nowMs, realMs: performance.now() };
    stage.resetPauseTracking();
  }
  async #endPhase(): Promise<void> {
    await this.#waitForRest();
    if (this.#reference !== undefined) return;
    const { history, events, watches, longestPauseMs } = this.#stage;
    const phaseRecord = { events: events.slice(this.#phaseStart.events), changes: history.changes.slice(this.#phaseStart.changes) };
    this.phases.push({
      ...phaseRecord,
      snapshot: new Map(history.currentState),
      watches,
      longestPauseMs,
      tookMs: this.#stage.nowMs - this.#phaseStart.ms,
      hasExited: this.#copy.process?.hasSucceeded === true,
    });
  }

  /**
   * A step may need the controller, for example as a webhook. If it fails while the plan has the controller down, it is
   * retried afterwards.
   */
  async #runStep(step: string): Promise<void> {
    const executor = this.#executor;
    const [wasHolding, restarts] = [executor.isHolding, this.#copy.restarts];
    const { failedReads, leaderKill } = executor;
    const first = await this.#runCommand(step);
    if (first.hasSucceeded) return;
    const text = `step ${this.#step} ${first.exitDescription}: ${formatStepTitle(step)}`;
    const hasLostMaster = leaderKill !== "over" && executor.leaderKill !== "none";
    const hasFailedReads = executor.failedReads > failedReads;
    let mayBeCausedByPlan = wasHolding || hasLostMaster || hasFailedReads || executor.isPaused || executor.isCutOffAt(this.#step);
    if (this.#copy.isDown || this.#copy.restarts > restarts || executor.isPaused) {
      await executor.releaseEarly();
      const waitMs = RECOVERY_WAIT_FACTOR * this.#stage.base.scenario.quietMs;
      await this.#waitUntil(() => !this.#copy.isStarting && !(executor.isPaused && executor.isBusy));
      const deadlineMs = this.#stage.nowMs + this.#patienceMs;
      await this.#waitUntil(() => this.#isQuietFor(waitMs) || this.#stage.nowMs > deadlineMs);
      const secondCopy = await this.#runCommand(step);
      if (secondCopy.hasSucceeded) return;
      // A different error may be caused by the partial effects of the first attempt.
      if (secondCopy.lastLines.join() !== first.lastLines.join()) mayBeCausedByPlan = true;
    }
    if (mayBeCausedByPlan) throw new Ended({ kind: "inconclusive", why: text });
    this.#fail("step", text, first);
  }
  async #runCommand(step: string): ReturnType<Stage["startStep"]> {
    const stage = this.#stage;
    const limitMs = resolveStepLimitMs(stage.base.scenario);
    stage.stepFirstRequestMs = undefined;
    const command = await stage.startStep(step, `step ${this.#step}`);
    await this.#waitUntil(async () => {
      // A step may also wait for the controller without any request, such as by polling its port.
      const isOverdue = this.#isQuietFor(limitMs / 2) || stage.nowMs - this.#phaseStart.ms > this.#referenceDurationMs + limitMs / 2;
      if (command.hasEnded || isOverdue || stage.stepFirstRequestMs !== undefined) this.#executor.onStepBegun();
      if (command.hasEnded) return true;
      if (this.#executor.isHolding && (isOverdue || this.#isStepWaiting)) await this.#executor.releaseEarly();
      if (!this.#isQuietFor(limitMs + (this.#plan?.graceMs ?? 0)) || this.#executor.isBusy) return false;
      const finding = createFinding("step", `step ${this.#step} does not end: ${formatStepTitle(step)}`, command);
      // A step limit that the user has set is a hard deadline, like an explicit recovery timeout.
      if (stage.base.scenario.stepLimitMs === undefined) this.#raiseAlarm(finding);
      else this.#endWithFinding(finding);
      return false;
    });
    if (command.hasSucceeded) this.#recordHealed();
    stage.resetPauseTracking();
    return command;
  }
  /** A step that is only slow to start does not count as waiting: releasing before its change would let the plan pass untested. */
  get #isStepWaiting(): boolean {
    const { nowMs, stepFirstRequestMs = nowMs, base } = this.#stage;
    const waitMs = STEP_WAITS_FACTOR * base.scenario.quietMs;
    return nowMs - stepFirstRequestMs >= waitMs && this.#isQuietFor(waitMs);
  }

  // ---------------------------------------------------------------- Waiting until idle

  get #patienceMs(): number {
    return this.#stage.base.scenario.patienceMs + (this.#plan?.graceMs ?? 0);
  }
  /**
   * Returns the fixed deadline for a step to finish and settle. Most other waits count from the last change, so a
   * controller can extend them forever.
   */
  get #phaseMsMax(): number {
    if (this.#plan === undefined) return Number.POSITIVE_INFINITY;
    const faults = this.#plan.actions.map((action) => (action.do === "set" ? (action.lastsMs ?? action.fault.forMs ?? 0) : 0));
    const usualMs = this.#reference?.runs[0]?.[this.#step]?.tookMs ?? 0;
    const waitsMs = resolveStepLimitMs(this.#stage.base.scenario) + START_MS_MAX + TAKEOVER_MS_MAX;
    return waitsMs + this.#longWait.grantedMs + DEADLINE_FACTOR * (usualMs + this.#patienceMs) + faults.reduce((sum, ms) => sum + ms, 0);
  }
  get #checkpoint(): Checkpoint | undefined {
    return this.#reference?.checkpoints[this.#step];
  }
  /** If the state is right, it is enough to wait a little longer than the controller ever paused without faults. */
  get #settleMs(): number {
    const { quietMs } = this.#stage.base.scenario;
    // Those pauses were measured with a single replica. With two, the faster one reaches the state before the other has
    // acted.
    if (this.#executor.secondCopy !== undefined && this.#copy.process?.hasEnded === false) return quietMs;
    if (this.#executor.withheld === "nodes") return quietMs;
    const pauseMs = this.#checkpoint?.longestPauseMs;
    return pauseMs === undefined ? this.#restMs : Math.min(quietMs, SETTLE_MS_MIN + 2 * pauseMs);
  }
  #isQuietFor(ms: number): boolean {
    return !this.#copy.isStarting && this.#stage.isQuietFor(ms);
  }

  /** Waits until the controller is idle and, with a plan, for the state that the baseline runs had at this step. */
  async #waitForRest(): Promise<void> {
    const stage = this.#stage;
    const { quietMs } = stage.base.scenario;
    const patienceMs = this.#patienceMs;
    let sinceMs = stage.nowMs;
    let restedMs = 0;
    let reachedMs: number | undefined;
    const accepted = this.#reference === undefined ? [] : findAcceptedFailures(this.#reference, this.#step);
    let compared: { readonly revision: number; readonly isSame: boolean } | undefined;
    await this.#waitUntil(() => {
      const { nowMs } = stage;
      if (this.#copy.isStarting || this.#executor.isBusy) sinceMs = nowMs;
      const isPastPatience = nowMs - Math.max(sinceMs, stage.disturbedMs ?? 0) > patienceMs;
      const isRecovering = nowMs - (stage.disturbedMs ?? Number.NEGATIVE_INFINITY) < quietMs * AFTER_FAULT_FACTOR;
      const isAtRest = sinceMs !== nowMs && !isRecovering && this.#isQuietFor(this.#settleMs);
      if (isAtRest && compared?.revision !== stage.history.revision)
        compared = { revision: stage.history.revision, isSame: this.#findStateDifferences().length === 0 };
      if (isAtRest && compared?.isSame) {
        reachedMs ??= nowMs;
        if (isPastPatience || (this.#hasRecovered && !this.#mayRetry(reachedMs, accepted))) return true;
      }
      if (isAtRest) restedMs = nowMs;
      const hasRested = restedMs > sinceMs + patienceMs / 2 + this.#longWait.spentMs;
      if (isPastPatience && this.#restMs > quietMs) {
        // The controller writes periodically, for example a heartbeat. The gaps between those writes are not pauses in
        // its work.
        this.#restMs = quietMs;
        sinceMs = nowMs;
        this.isPeriodic = true;
        return false;
      }
      if (!isPastPatience || this.#longWait.isRunning) return false;
      // A heartbeat may arrive at this very moment. That is not a failure if the controller was recently idle and the
      // state is right.
      if (hasRested && this.#findStateDifferences().length === 0) return true;
      this.#raiseAlarm(this.#findingAtRest(hasRested));
      return false;
    });
    this.#recordHealed();
    // Later steps would show the traces of the repair, which may also need deletions.
    if (this.#executor.damage !== undefined || this.#executor.rival !== undefined) throw new Ended(this.#passingOutcome);
    this.#lastRestState = new Map(stage.history.currentState);
    this.#judgeHistory();
  }
  /** Checks the history, because the controller may have lost data or left traces on its way to the right state. */
  #judgeHistory(): void {
    const [reference, { events, history }] = [this.#reference, this.#stage];
    if (reference === undefined) return;
    const { alarm, trace } = findExtraDeletions(reference, events, history.changes);
    if (alarm !== undefined) this.#endWithFinding(alarm);
    const expected = this.#checkpoint?.snapshot ?? history.currentState;
    const stateDifferences = [
      ...trace,
      ...findAllDifferences(expected, history.currentState, reference.rules).filter((difference) => this.#isRelevant(difference)),
    ];
    // Without a fault, such a difference says nothing about the plan.
    if (stateDifferences.length === 0 || this.#isBeforeFirstHit) return;
    const finding: Finding = {
      kind: "state",
      text: `${this.#stepDescription}, the state is right, and only its history differs`,
      differences: stateDifferences,
    };
    this.#traceOutcome ??= { kind: "another trace", finding, step: this.#step };
  }
  /** A controller whose write has just failed is not idle. The wait is bounded, because it may repeat such a write forever. */
  #mayRetry(reachedMs: number, accepted: readonly string[]): boolean {
    const { nowMs, failures, base } = this.#stage;
    const { quietMs } = base.scenario;
    if (nowMs - reachedMs >= RECOVERY_WAIT_FACTOR * quietMs) return false;
    return failures.since(nowMs - AFTER_FAULT_FACTOR * quietMs).some((request) => !accepted.includes(request));
  }
  /**
   * Returns whether the controller has reopened its usual watches, or has exited as in the baseline. A missing watch
   * shows at the next step.
   */
  get #hasRecovered(): boolean {
    const { watches = [], hasExited = false } = this.#checkpoint ?? {};
    const open = this.#stage.watches;
    if (hasExited && this.#copy.process?.hasEnded !== true) return false;
    const isWatching = watches.every((watch) => open.some((other) => isSameWatch(watch, other)));
    const { nowMs, disturbedMs = Number.NEGATIVE_INFINITY, base } = this.#stage;
    const mayBackOff = nowMs - disturbedMs < (this.#plan?.graceMs ?? 0);
    return isWatching || (!mayBackOff && this.#stage.isQuietFor(RECOVERY_WAIT_FACTOR * base.scenario.quietMs));
  }
  #findStateDifferences(): Finding["differences"] {
    const expected = this.#checkpoint?.snapshot;
    if (expected === undefined || this.#reference === undefined || this.#executor.rival !== undefined) return [];
    const { rules, relations, isIgnored } = this.#reference;
    const { currentState } = this.#stage.history;
    const { damage } = this.#executor;
    if (damage !== undefined)
      return findDifferences(expected, withoutVictim(currentState, damage), rules).filter(
        (difference) => isUnrepaired(damage.action, difference) && !isIgnored(difference),
      );
    const stateDifferences = [
      ...findDifferences(expected, currentState, rules),
      ...findBrokenRelations(relations, this.#step, currentState, this.#lastRestState),
    ];
    return stateDifferences.filter((difference) => this.#isRelevant(difference));
  }
  #isRelevant(difference: Difference): boolean {
    return !this.#isOmission(difference) && !this.#reference?.isIgnored(difference);
  }
  /** Checks the watches after the last step, because no later step would reveal one that was never reopened. */
  async #expectWatches(): Promise<void> {
    const stage = this.#stage;
    const sinceMs = stage.nowMs;
    await this.#waitUntil(() => {
      const required =
        this.#reference === undefined ? [] : requiredWatches(this.#reference, (this.#executor.secondCopy ?? this.#copy).events);
      const missing = required.find((watch) => !stage.watches.some((open) => isSameWatch(watch, open)));
      if (missing !== undefined && stage.nowMs > Math.max(sinceMs, stage.disturbedMs ?? 0) + this.#patienceMs)
        this.#raiseAlarm(createFinding("deaf", `it is deaf: its watch of ${missing.resource} stays away after the last step`, undefined));
      return missing === undefined;
    });
    this.#recordHealed();
  }

  get #stepDescription(): string {
    return this.#step === 0 ? "after its start" : `after step ${this.#step}`;
  }
  /**
   * Builds the finding for an expired recovery timeout: "restless" (never idle), "deaf" (no reaction) or "state" (wrong
   * state). `wasRecentlyIdle` covers the second half of the timeout, or an equally long period at the end of the
   * extended wait.
   */
  #findingAtRest(hasRested: boolean): Finding {
    const { history, events } = this.#stage;
    const [stateDifferences, after] = [this.#findStateDifferences(), this.#stepDescription];
    const waited = formatShortDuration(this.#patienceMs + this.#longWait.spentMs);
    if (!hasRested) {
      const { resource = "", name = "" } = history.changes.at(-1)?.item ?? {};
      const text = `it does not come to rest within ${waited} ${after}; the last change was to ${[resource, name].filter(Boolean).join("/")}`;
      return { kind: "restless", text, differences: stateDifferences };
    }
    const isDeaf =
      this.#checkpoint?.hasReacted &&
      this.#step > 0 &&
      selectWorkWrites(events.slice(this.#phaseStart.events), this.#reference?.locks ?? new Set()).length === 0;
    const hasFailed = events.slice(this.#phaseStart.events).some((event) => event.kind === "write" && event.outcome !== "unchanged");
    if (isDeaf && !hasFailed)
      return { kind: "deaf", text: `it is deaf: step ${this.#step} gets no reaction within ${waited}`, differences: stateDifferences };
    return { kind: "state", text: `${after}, the state still differs ${waited} later`, differences: stateDifferences };
  }

  // ---------------------------------------------------------------- Checks during every wait

  async #waitUntil(isDone: () => boolean | Promise<boolean>): Promise<void> {
    for (; ; await this.#stage.tick()) {
      this.#copy.poll();
      this.#executor.poll();
      const { finding = this.#executor.finding, nowMs } = this.#stage;
      if (finding !== undefined && !this.#isIgnored(finding)) this.#endWithFinding(finding);
      if (nowMs - this.#phaseStart.ms > this.#phaseMsMax)
        this.#fail("restless", `step ${this.#step} and its rest do not end by the plan's deadline`, undefined);
      await this.#superviseProgram();
      const isReached = await isDone();
      if (this.#executor.inconclusiveReason !== undefined)
        throw new Ended({ kind: "inconclusive", why: this.#executor.inconclusiveReason });
      if (isReached) return;
    }
  }

  #isIgnored({ kind, differences }: Finding): boolean {
    return kind === "state" && differences.length > 0 && differences.every((difference) => this.#reference?.isIgnored(difference));
  }

  async #superviseProgram(): Promise<void> {
    const copy = this.#copy;
    const { process, isRestarting } = copy;
    if (copy.isStartOverdue) this.#fail("died", `it made no request within ${formatShortDuration(START_MS_MAX)} of its start`, process);
    const { secondCopy, excusesExit } = this.#executor;
    if (secondCopy?.hasMadeRequest && secondCopy.process?.hasEnded)
      this.#fail("died", `its second copy ${secondCopy.process.exitDescription}`, secondCopy.process);
    if (process === undefined || isRestarting || copy.isDown || !process.hasEnded || secondCopy !== undefined) return;
    const { asPod = false, restarts } = this.#stage.base.scenario;
    const isJob = !asPod && (this.#reference?.isJob ?? copy.hasMadeRequest);
    if (process.hasSucceeded && isJob) return;
    // A controller may exit on purpose to be restarted, for example with the certificate that it has just made.
    const isRestarted =
      this.#reference === undefined ? asPod && (copy.hasMadeRequest || copy.restarts > 0) : isJob || excusesExit || restarts || asPod;
    this.#executor.onProgramExit();
    if (isRestarted && copy.mayRestart) return copy.restart(process.exitDescription, { delayMs: asPod ? copy.nextBackoffMs() : 0 });
    this.#fail(
      "died",
      `it ${process.exitDescription}${copy.restarts > 0 && isRestarted ? `, after ${copy.restarts} restarts` : ""}`,
      process,
    );
  }

  /** Ends the run with this finding, unless the controller is given more time to recover. */
  #raiseAlarm(finding: Finding): void {
    // The only problem may be a lock that a dead process holds. Revoking it resets the recovery timeout.
    if (this.#copy.expireLingeringLeases() !== undefined) return;
    const { unrenewedKeys } = this.#copy;
    const differences = finding.differences.filter(({ object, isMissing }) => !isMissing || !unrenewedKeys.includes(object));
    if (differences.length === 0 && finding.differences.length > 0)
      throw new Ended({ kind: "inconclusive", why: `only keys are missing whose lease it was never seen to renew: ${unrenewedKeys[0]}` });
    const alarm = { ...finding, differences };
    if (differences.some(isSecondHolder) || !this.#longWait.startOrContinue(alarm)) this.#endWithFinding(alarm);
  }
  #recordHealed(): void {
    // Before the fault has hit, a slow run says nothing about the plan.
    const sinceMs = Math.max(this.#phaseStart.realMs, this.#stage.disturbedRealMs);
    this.#longWait.recordHealed(this.#isBeforeFirstHit ? undefined : { step: this.#step, sinceMs });
  }
  #fail(kind: FindingKind, text: string, process: Command | undefined): never {
    return this.#endWithFinding(createFinding(kind, text, process));
  }
  #endWithFinding(finding: Finding): never {
    const { denied, closedPorts } = this.#stage;
    const text = [
      finding.text,
      ...[...denied].map((request) => `RBAC denied it: ${request}`),
      ...(finding.kind === "step" ? [...closedPorts] : []).map((port) => `a webhook was called, but the program did not open port ${port}`),
    ].join("\n");
    // Until its fault hits, a plan is just another run without faults.
    if (this.#isBeforeFirstHit && finding.kind === "state" && isAboutValues(finding))
      throw new Ended({ kind: "race", finding, step: this.#step });
    // API misuse ("conduct") and violated invariants need no comparison, and count with or without a fault.
    if (this.#isBeforeFirstHit && finding.kind !== "conduct" && finding.kind !== "invariant")
      throw new Ended({ kind: "inconclusive", why: `before the fault hit, ${text}` });
    throw new Ended({ kind: "failed", finding: { ...finding, text }, step: this.#step });
  }
  get #isBeforeFirstHit(): boolean {
    return (this.#plan?.actions.length ?? 0) > 0 && !this.#executor.hasHit && this.#stage.disturbedMs === undefined;
  }
}
