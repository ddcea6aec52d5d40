import {
  type Baseline,
  createOmissionCheck,
  type Difference,
  type ExpectedState,
  type Finding,
  type FindingKind,
  findAllDifferences,
  findBrokenRelations,
  findDifferences,
  findExpectedFailures,
  findExtraDeletions,
  isExtraLeasedKey,
  isSameWatch,
  isUnrepaired,
  mayBeRace,
  type Plan,
  requiredWatches,
  type Snapshot,
  type StepRecord,
  selectReconcileWrites,
} from "../../faults/search/index.js";
import { formatShortDuration } from "../../faults/table/index.js";
import { withoutDamagedObject } from "./damage.js";
import { ExtendedWait } from "./extended-wait.js";
import { runBeforeEach, runCheck } from "./hooks.js";
import {
  AFTER_FAULT_FACTOR,
  BLOCKED_STEP_FACTOR,
  DEADLINE_FACTOR,
  IDLE_THRESHOLD_MS_MIN,
  PROCESS_START_TIMEOUT_MS,
  RECOVERY_WAIT_FACTOR,
  TAKEOVER_MS_MAX,
} from "./limits.js";
import { PlanExecutor } from "./plan-executor.js";
import type { Command } from "./process.js";
import { ControllerReplica } from "./replica.js";
import { formatStepTitle, resolveStepLimitMs } from "./steps.js";
import { FIRST_REPLICA_USER, type Testbed } from "./testbed.js";
import type { Outcome } from "./types.js";

// Performs one run of `trimast try`, which tests a controller with the user's shell commands (the steps). A baseline run has no
// faults, and records the cluster's state once the controller is idle after each step. Every other run injects the faults of one
// plan, and must reach the same states within the recovery timeout. If it does not, the run may wait once more, for much longer (the
// extended wait), to distinguish a slow controller from a broken one.
//
// The `Testbed` is the run's cluster, together with a record of what the controller did in it. The `PlanExecutor` injects the faults.
// A `ControllerReplica` starts and restarts one process of the controller. A phase is either the controller's startup or one step,
// together with the following wait until the controller is idle.
// A fault "hits" when it affects a request. A plan "holds" while it withholds the controller's watch events, or keeps the controller
// or its pods from running, past the end of a step.
//
// The controller is idle once it has changed nothing for a certain time. The user's setting for that time is `quietMs`, and
// `#idleThresholdMs` adapts it to the current run and step.
//
// A `Finding` is a detected failure, and its text refers to the controller as "it". Users list known failures by their text in
// `--accept` files, so the texts must not be reworded. In those texts and in a finding's `kind`, a controller is "deaf" if it no longer
// reacts to changes, and "restless" if it never becomes idle ("does not come to rest"). A watch "stays away" if it is never reopened.

/** This is thrown to end a run from inside any wait. */
class RunEnded extends Error {
  override readonly name = "RunEnded";
  readonly outcome: Outcome;
  constructor(outcome: Outcome) {
    super(outcome.kind);
    this.outcome = outcome;
  }
}

/** Creates a finding that quotes the last output lines of `process`. */
const createFinding = (kind: FindingKind, text: string, process: Command | undefined): Finding => ({
  kind,
  text: [text, ...(process?.lastLines ?? []).map((line) => `| ${line}`)].join("\n"),
  differences: [],
});

/** A run either executes a fault plan, or records the baseline and waits for the given time before it considers the controller idle. */
export type RunMode = PlanRun | { readonly idleThresholdMs: number };
interface PlanRun {
  readonly plan: Plan;
  readonly baseline: Baseline;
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
  /** A baseline run records one phase for the controller's start, and one for each step. */
  readonly phases: StepRecord[] = [];
  /**
   * True if the controller writes periodically (a heartbeat, for example), so that the longer idle threshold of a
   * baseline run was never reached.
   */
  isPeriodic = false;
  readonly #testbed: Testbed;
  readonly #baseline: Baseline | undefined;
  readonly #replica: ControllerReplica;
  readonly #executor: PlanExecutor;
  /**
   * Recognizes objects that are allowed to be missing. If the plan hides a step from the controller, such as a scale-up that a later
   * step reverts, the controller has no reason to create that step's objects.
   */
  readonly #isExpectedOmission: (difference: Difference) => boolean;
  readonly #extendedWait: ExtendedWait;
  /** This is set the first time that the controller reaches the right state in a different way than in the baseline runs. */
  #historyOnlyOutcome: Outcome | undefined;
  /** The idle threshold that applies when no baseline says how long the controller pauses in its work. */
  #defaultIdleThresholdMs: number;
  /** The number of the current step, counted from 1. It is 0 while the controller starts for the first time. */
  #step = 0;
  /** The numbers of events and changes, the testbed's time and the real time at the start of the current phase. */
  #phaseStart = { events: 0, changes: 0, ms: 0, realMs: 0 };
  /** The cluster's state when the controller was last idle. */
  #lastIdleState: Snapshot | undefined;
  readonly #plan: Plan | undefined;

  constructor(testbed: Testbed, mode: RunMode) {
    const planRun = "plan" in mode ? mode : undefined;
    this.#testbed = testbed;
    this.#plan = planRun?.plan;
    this.#baseline = planRun?.baseline;
    this.#defaultIdleThresholdMs = "plan" in mode ? testbed.config.scenario.quietMs : mode.idleThresholdMs;
    this.#isExpectedOmission = planRun === undefined ? () => false : createOmissionCheck(planRun.baseline, planRun.plan);
    this.#extendedWait = new ExtendedWait(testbed, (finding) => planRun?.isWorthWaiting?.(finding) === true);
    this.#replica = new ControllerReplica(
      testbed,
      FIRST_REPLICA_USER,
      planRun?.baseline.runs.flat().flatMap(({ events }) => events),
    );
    this.#executor = new PlanExecutor(testbed, this.#replica, planRun?.plan);
  }

  /** Returns whether the controller made a request before the run ended. */
  get hasStarted(): boolean {
    return this.#replica.hasFinishedStarting || this.#replica.restarts > 0;
  }

  async execute(): Promise<Outcome> {
    try {
      await runBeforeEach(this.#testbed);
      await this.#runSteps();
      await runCheck(
        this.#testbed,
        (isDone) => this.#waitUntil(isDone),
        (finding) => this.#reportOrKeepWaiting(finding),
      );
      this.#recordRecovery();
      // "not reached" means that the plan's fault never took effect.
      return this.#baseline === undefined || this.#executor.hasInjectedFault ? this.#passingOutcome : { kind: "not reached" };
    } catch (error) {
      if (error instanceof RunEnded) return error.outcome;
      throw error;
    } finally {
      // Stop the controller first, or it would react to whatever is released when the faults end.
      await this.#testbed.stopProcesses();
      await this.#executor.finish();
    }
  }

  get #passingOutcome(): Outcome {
    // `late` holds the outcome to report if the controller recovered only during an extended wait, and is otherwise undefined.
    return this.#extendedWait.late ?? this.#historyOnlyOutcome ?? { kind: "passed" };
  }

  async #runSteps(): Promise<void> {
    const { steps } = this.#testbed.config.scenario;
    this.#beginPhase(0);
    await this.#executor.runActionsAt({ before: 0 });
    await this.#replica.start();
    await this.#endPhase();
    for (const [i, step] of steps.entries()) {
      await this.#injectBeforeStep(i + 1);
      this.#beginPhase(i + 1);
      await this.#runStep(step);
      if (this.#executor.hasOpenEndedFault) await this.#settleWhileHeld();
      await this.#executor.runActionsAt({ after: i + 1 });
      if (!this.#executor.hasOpenEndedFault) await this.#endPhase();
    }
    if (await this.#executor.runActionsAt({ before: steps.length + 1 })) await this.#waitUntilIdle();
    await this.#expectWatches();
  }

  /**
   * Waits for the controller to become idle while the plan holds. The wait is bounded, because a controller that has not seen a
   * deletion may keep recreating what the garbage collector removes.
   */
  async #settleWhileHeld(): Promise<void> {
    const deadlineMs = this.#testbed.nowMs + this.#baselineDurationMs + this.#idleThresholdMs;
    await this.#waitUntil(() => this.#isQuietFor(this.#idleThresholdMs) || this.#testbed.nowMs > deadlineMs);
  }
  /** Returns how long this step took to settle in the last baseline run. The first one is not typical, because it waits longer. */
  get #baselineDurationMs(): number {
    return this.#baseline?.runs.at(-1)?.[this.#step]?.tookMs ?? 0;
  }

  /** Injects the faults that are due before the step, and waits for the controller to recover unless they are meant to overlap it. */
  async #injectBeforeStep(step: number): Promise<void> {
    const executor = this.#executor;
    const hasActed = await executor.runActionsAt({ before: step });
    const overlapsStep = executor.hasOpenEndedFault || executor.hasTimedFault || executor.isDisconnectedAt(step);
    if (hasActed && !overlapsStep) await this.#waitUntilIdle();
  }

  #beginPhase(step: number): void {
    const testbed = this.#testbed;
    this.#step = step;
    this.#phaseStart = {
      events: testbed.events.length,
      changes: testbed.history.changes.length,
      ms: testbed.nowMs,
      realMs: performance.now(),
    };
    testbed.resetIdleTracking();
  }
  async #endPhase(): Promise<void> {
    await this.#waitUntilIdle();
    if (this.#baseline !== undefined) return;
    const { history, events, watches, longestPauseMs } = this.#testbed;
    const phaseRecord = { events: events.slice(this.#phaseStart.events), changes: history.changes.slice(this.#phaseStart.changes) };
    this.phases.push({
      ...phaseRecord,
      snapshot: new Map(history.currentState),
      watches,
      longestPauseMs,
      tookMs: this.#testbed.nowMs - this.#phaseStart.ms,
      hasExited: this.#replica.process?.hasSucceeded === true,
    });
  }

  /**
   * A step may need the controller, for example as a webhook. If it fails while the plan has the controller down, it is
   * retried afterwards.
   */
  async #runStep(step: string): Promise<void> {
    const executor = this.#executor;
    const [wasHolding, restartsBefore] = [executor.hasOpenEndedFault, this.#replica.restarts];
    const { failedReadCount: failedReadsBefore, leaderKillProgress: leaderKillBefore } = executor;
    const firstAttempt = await this.#runCommand(step);
    if (firstAttempt.hasSucceeded) return;
    const text = `step ${this.#step} ${firstAttempt.exitDescription}: ${formatStepTitle(step)}`;
    // `leaderKillProgress` is the progress of a fault that kills the store's leader: "none", "under way" or "over". If that fault overlapped
    // the step, the step may have lost its connection to the master (the control-plane process) that was killed.
    const hasLostMaster = leaderKillBefore !== "over" && executor.leaderKillProgress !== "none";
    const hasFailedReads = executor.failedReadCount > failedReadsBefore;
    let mayBeCausedByPlan = wasHolding || hasLostMaster || hasFailedReads || executor.isPaused || executor.isDisconnectedAt(this.#step);
    if (this.#replica.isDown || this.#replica.restarts > restartsBefore || executor.isPaused) {
      await executor.releaseEarly();
      const waitMs = RECOVERY_WAIT_FACTOR * this.#testbed.config.scenario.quietMs;
      // The executor is busy while a fault is in progress that will end by itself.
      await this.#waitUntil(() => !this.#replica.isStarting && !(executor.isPaused && executor.isBusy));
      const deadlineMs = this.#testbed.nowMs + this.#recoveryTimeoutMs;
      await this.#waitUntil(() => this.#isQuietFor(waitMs) || this.#testbed.nowMs > deadlineMs);
      const retry = await this.#runCommand(step);
      if (retry.hasSucceeded) return;
      // A different error may be caused by the partial effects of the first attempt.
      if (retry.lastLines.join() !== firstAttempt.lastLines.join()) mayBeCausedByPlan = true;
    }
    if (mayBeCausedByPlan) throw new RunEnded({ kind: "inconclusive", why: text });
    this.#fail("step", text, firstAttempt);
  }
  async #runCommand(step: string): ReturnType<Testbed["startStep"]> {
    const testbed = this.#testbed;
    const limitMs = resolveStepLimitMs(testbed.config.scenario);
    testbed.stepFirstRequestMs = undefined;
    const command = await testbed.startStep(step, `step ${this.#step}`);
    await this.#waitUntil(async () => {
      // A step may also wait for the controller without sending any request, for example by polling the controller's port. Such a
      // step is recognized only by being overdue.
      const isOverdue = this.#isQuietFor(limitMs / 2) || testbed.nowMs - this.#phaseStart.ms > this.#baselineDurationMs + limitMs / 2;
      if (command.hasEnded || isOverdue || testbed.stepFirstRequestMs !== undefined) this.#executor.onStepBegun();
      if (command.hasEnded) return true;
      if (this.#executor.hasOpenEndedFault && (isOverdue || this.#isStepWaiting)) await this.#executor.releaseEarly();
      if (!this.#isQuietFor(limitMs + (this.#plan?.graceMs ?? 0)) || this.#executor.isBusy) return false;
      const finding = createFinding("step", `step ${this.#step} does not end: ${formatStepTitle(step)}`, command);
      // A step limit that the user has set is a hard deadline, like an explicit recovery timeout.
      if (testbed.config.scenario.stepLimitMs === undefined) this.#reportOrKeepWaiting(finding);
      else this.#endWithFinding(finding);
      return false;
    });
    if (command.hasSucceeded) this.#recordRecovery();
    testbed.resetIdleTracking();
    return command;
  }
  /**
   * Returns whether the test step appears to be blocked on the controller. A step that has sent no request yet does not
   * count: ending the fault before the step changes anything would let the plan pass untested.
   */
  get #isStepWaiting(): boolean {
    const { nowMs, stepFirstRequestMs = nowMs, config } = this.#testbed;
    const waitMs = BLOCKED_STEP_FACTOR * config.scenario.quietMs;
    return nowMs - stepFirstRequestMs >= waitMs && this.#isQuietFor(waitMs);
  }

  // ---------------------------------------------------------------- Waiting until idle

  /**
   * Returns how long a wrong state may last. `patienceMs` is the user's setting (--patience). A plan adds `graceMs` if even a correct
   * client needs extra time after its fault, for example to back off.
   */
  get #recoveryTimeoutMs(): number {
    return this.#testbed.config.scenario.patienceMs + (this.#plan?.graceMs ?? 0);
  }
  /**
   * Returns the fixed deadline for a step to finish and settle. Most other waits count from the last change, so a
   * controller can extend them forever.
   */
  get #phaseMsMax(): number {
    if (this.#plan === undefined) return Number.POSITIVE_INFINITY;
    // A "set" action injects a fault. Its duration, if it has one, is given either by the action or by the fault itself.
    const faultDurationsMs = this.#plan.actions.map((action) => (action.do === "set" ? (action.lastsMs ?? action.fault.forMs ?? 0) : 0));
    const baselineMs = this.#baseline?.runs[0]?.[this.#step]?.tookMs ?? 0;
    const waitsMs = resolveStepLimitMs(this.#testbed.config.scenario) + PROCESS_START_TIMEOUT_MS + TAKEOVER_MS_MAX;
    return (
      waitsMs +
      this.#extendedWait.totalExtensionMs +
      DEADLINE_FACTOR * (baselineMs + this.#recoveryTimeoutMs) +
      faultDurationsMs.reduce((sum, ms) => sum + ms, 0)
    );
  }
  /** Returns what the baseline runs recorded at the end of the current step. */
  get #checkpoint(): ExpectedState | undefined {
    return this.#baseline?.expectedAfterStep[this.#step];
  }
  /**
   * Returns how long the controller must be quiet to count as idle. That is a little longer than its longest pause in
   * the baseline runs.
   */
  get #idleThresholdMs(): number {
    const { quietMs } = this.#testbed.config.scenario;
    // Those pauses were measured with a single replica. With two, the faster one reaches the state before the other has
    // acted.
    if (this.#executor.secondReplica !== undefined && this.#replica.process?.hasEnded === false) return quietMs;
    // `keptUnavailable` names what the plan is currently taking away. Withholding "nodes" means that the plan has cordoned them.
    const areNodesCordoned = this.#executor.keptUnavailable === "nodes";
    if (areNodesCordoned) return quietMs;
    const pauseMs = this.#checkpoint?.longestPauseMs;
    return pauseMs === undefined ? this.#defaultIdleThresholdMs : Math.min(quietMs, IDLE_THRESHOLD_MS_MIN + 2 * pauseMs);
  }
  #isQuietFor(ms: number): boolean {
    return !this.#replica.isStarting && this.#testbed.isQuietFor(ms);
  }

  /** Waits until the controller is idle and, with a plan, for the state that the baseline runs had at this step. */
  async #waitUntilIdle(): Promise<void> {
    const testbed = this.#testbed;
    const { quietMs } = testbed.config.scenario;
    const recoveryTimeoutMs = this.#recoveryTimeoutMs;
    // The start of the wait is moved forward for as long as the controller is starting or a fault is in progress.
    let waitStartMs = testbed.nowMs;
    let lastIdleMs = 0;
    // The time at which the controller was first idle with the expected state.
    let stateReachedMs: number | undefined;
    // These requests also fail in the baseline runs, so no retry is awaited for them.
    const expectedFailures = this.#baseline === undefined ? [] : findExpectedFailures(this.#baseline, this.#step);
    // The comparison with the baseline is repeated only when the store's revision has changed.
    let lastComparison: { readonly revision: number; readonly isSame: boolean } | undefined;
    await this.#waitUntil(() => {
      const { nowMs } = testbed;
      if (this.#replica.isStarting || this.#executor.isBusy) waitStartMs = nowMs;
      // A disruption is a fault that hits, or a restart of the controller. It resets the recovery timeout.
      const isTimedOut = nowMs - Math.max(waitStartMs, testbed.lastDisruptionMs ?? 0) > recoveryTimeoutMs;
      const isJustAfterFault = nowMs - (testbed.lastDisruptionMs ?? Number.NEGATIVE_INFINITY) < quietMs * AFTER_FAULT_FACTOR;
      const isIdle = waitStartMs !== nowMs && !isJustAfterFault && this.#isQuietFor(this.#idleThresholdMs);
      if (isIdle && lastComparison?.revision !== testbed.history.revision)
        lastComparison = { revision: testbed.history.revision, isSame: this.#findStateDifferences().length === 0 };
      if (isIdle && lastComparison?.isSame) {
        stateReachedMs ??= nowMs;
        if (isTimedOut || (this.#hasRecovered && !this.#mayRetry(stateReachedMs, expectedFailures))) return true;
      }
      if (isIdle) lastIdleMs = nowMs;
      // The controller was recently idle if it was idle during the last half of a recovery timeout before the deadline.
      const wasRecentlyIdle = lastIdleMs > waitStartMs + recoveryTimeoutMs / 2 + this.#extendedWait.currentExtensionMs;
      if (isTimedOut && this.#defaultIdleThresholdMs > quietMs) {
        // The controller writes periodically, for example a heartbeat. The gaps between those writes are not pauses in
        // its work.
        this.#defaultIdleThresholdMs = quietMs;
        waitStartMs = nowMs;
        this.isPeriodic = true;
        return false;
      }
      if (!isTimedOut || this.#extendedWait.isRunning) return false;
      // A heartbeat may arrive at this very moment. That is not a failure if the controller was recently idle and the
      // state is right.
      if (wasRecentlyIdle && this.#findStateDifferences().length === 0) return true;
      this.#reportOrKeepWaiting(this.#describeTimeout(wasRecentlyIdle));
      return false;
    });
    this.#recordRecovery();
    // End the run if the plan has deleted or modified an object that the controller created (`damage`), or has injected a competing
    // write (`lostUpdateCheck`). Both leave side effects, so the states after later steps would differ from the baseline.
    if (this.#executor.damage !== undefined || this.#executor.lostUpdateCheck !== undefined) throw new RunEnded(this.#passingOutcome);
    this.#lastIdleState = new Map(testbed.history.currentState);
    this.#checkHistory();
  }
  /**
   * Checks how the controller reached the right state. Unexpected deletions fail the run, and harmless differences,
   * such as rollout counters, are only reported.
   */
  #checkHistory(): void {
    const [baseline, { events, history }] = [this.#baseline, this.#testbed];
    if (baseline === undefined) return;
    const { harmful: harmfulDeletions, harmless: harmlessDeletions } = findExtraDeletions(baseline, events, history.changes);
    if (harmfulDeletions !== undefined) this.#endWithFinding(harmfulDeletions);
    const expected = this.#checkpoint?.snapshot ?? history.currentState;
    const stateDifferences = [
      ...harmlessDeletions,
      ...findAllDifferences(expected, history.currentState, baseline.rules).filter((difference) => this.#isRelevant(difference)),
    ];
    // Without a fault, such a difference says nothing about the plan.
    if (stateDifferences.length === 0 || this.#isBeforeFirstFault) return;
    const finding: Finding = {
      kind: "state",
      text: `${this.#stepDescription}, the state is right, and only its history differs`,
      differences: stateDifferences,
    };
    // "another trace" is the outcome of a run that reached the right states by a different sequence of changes.
    this.#historyOnlyOutcome ??= { kind: "another trace", finding, step: this.#step };
  }
  /** A controller whose write has just failed is not idle. The wait is bounded, because it may repeat such a write forever. */
  #mayRetry(stateReachedMs: number, expectedFailures: readonly string[]): boolean {
    const { nowMs, failures, config } = this.#testbed;
    const { quietMs } = config.scenario;
    if (nowMs - stateReachedMs >= RECOVERY_WAIT_FACTOR * quietMs) return false;
    return failures.since(nowMs - AFTER_FAULT_FACTOR * quietMs).some((request) => !expectedFailures.includes(request));
  }
  /**
   * Returns whether the controller has reopened its usual watches, or has exited as in the baseline. It also returns true after
   * a long quiet period, because the next step will reveal a watch that is still missing.
   */
  get #hasRecovered(): boolean {
    const { watches = [], hasExited = false } = this.#checkpoint ?? {};
    const open = this.#testbed.watches;
    if (hasExited && this.#replica.process?.hasEnded !== true) return false;
    const isWatching = watches.every((watch) => open.some((other) => isSameWatch(watch, other)));
    const { nowMs, lastDisruptionMs = Number.NEGATIVE_INFINITY, config } = this.#testbed;
    const mayBackOff = nowMs - lastDisruptionMs < (this.#plan?.graceMs ?? 0);
    return isWatching || (!mayBackOff && this.#testbed.isQuietFor(RECOVERY_WAIT_FACTOR * config.scenario.quietMs));
  }
  #findStateDifferences(): Finding["differences"] {
    const expected = this.#checkpoint?.snapshot;
    if (expected === undefined || this.#baseline === undefined || this.#executor.lostUpdateCheck !== undefined) return [];
    // `rules` say how fields are compared. `relations` say which random values, such as passwords, must be equal or stay unchanged.
    const { rules, relations, isIgnored } = this.#baseline;
    const { currentState } = this.#testbed.history;
    const { damage } = this.#executor;
    // If the plan has deleted or modified one of the controller's objects, check only that the controller has repaired it.
    if (damage !== undefined)
      return findDifferences(expected, withoutDamagedObject(currentState, damage), rules).filter(
        (difference) => isUnrepaired(damage.action, difference) && !isIgnored(difference),
      );
    const stateDifferences = [
      ...findDifferences(expected, currentState, rules),
      ...findBrokenRelations(relations, this.#step, currentState, this.#lastIdleState),
    ];
    return stateDifferences.filter((difference) => this.#isRelevant(difference));
  }
  #isRelevant(difference: Difference): boolean {
    return !this.#isExpectedOmission(difference) && !this.#baseline?.isIgnored(difference);
  }
  /**
   * Checks the watches after the last step, because no later step would reveal a watch that was never reopened. A controller with
   * such a watch no longer sees changes, and is reported as "deaf".
   */
  async #expectWatches(): Promise<void> {
    const testbed = this.#testbed;
    const sinceMs = testbed.nowMs;
    await this.#waitUntil(() => {
      const required =
        this.#baseline === undefined ? [] : requiredWatches(this.#baseline, (this.#executor.secondReplica ?? this.#replica).events);
      const missing = required.find((watch) => !testbed.watches.some((open) => isSameWatch(watch, open)));
      if (missing !== undefined && testbed.nowMs > Math.max(sinceMs, testbed.lastDisruptionMs ?? 0) + this.#recoveryTimeoutMs)
        this.#reportOrKeepWaiting(
          createFinding("deaf", `it is deaf: its watch of ${missing.resource} stays away after the last step`, undefined),
        );
      return missing === undefined;
    });
    this.#recordRecovery();
  }

  get #stepDescription(): string {
    return this.#step === 0 ? "after its start" : `after step ${this.#step}`;
  }
  /**
   * Builds the finding for an expired recovery timeout: "restless" (never idle), "deaf" (no reaction) or "state" (wrong
   * state). `wasRecentlyIdle` is true if the controller was idle at some point shortly before the timeout expired.
   */
  #describeTimeout(wasRecentlyIdle: boolean): Finding {
    const { history, events } = this.#testbed;
    const [stateDifferences, after] = [this.#findStateDifferences(), this.#stepDescription];
    const waited = formatShortDuration(this.#recoveryTimeoutMs + this.#extendedWait.currentExtensionMs);
    if (!wasRecentlyIdle) {
      const { resource = "", name = "" } = history.changes.at(-1)?.item ?? {};
      const text = `it does not come to rest within ${waited} ${after}; the last change was to ${[resource, name].filter(Boolean).join("/")}`;
      return { kind: "restless", text, differences: stateDifferences };
    }
    // The controller wrote during this step in every baseline run, but not now. Writes to leader election locks do not count.
    const hasNoReaction =
      this.#checkpoint?.hasWritten &&
      this.#step > 0 &&
      selectReconcileWrites(events.slice(this.#phaseStart.events), this.#baseline?.bookkeepingIds ?? new Set()).length === 0;
    const hasAttemptedWrites = events
      .slice(this.#phaseStart.events)
      .some((event) => event.kind === "write" && event.outcome !== "unchanged");
    if (hasNoReaction && !hasAttemptedWrites)
      return { kind: "deaf", text: `it is deaf: step ${this.#step} gets no reaction within ${waited}`, differences: stateDifferences };
    return { kind: "state", text: `${after}, the state still differs ${waited} later`, differences: stateDifferences };
  }

  // ---------------------------------------------------------------- Checks during every wait

  async #waitUntil(isDone: () => boolean | Promise<boolean>): Promise<void> {
    for (; ; await this.#testbed.tick()) {
      this.#replica.poll();
      this.#executor.poll();
      const { finding = this.#executor.finding, nowMs } = this.#testbed;
      if (finding !== undefined && !this.#isIgnored(finding)) this.#endWithFinding(finding);
      // The deadline covers both the step and the wait until the controller is idle, which the message calls "its rest".
      if (nowMs - this.#phaseStart.ms > this.#phaseMsMax)
        this.#fail("restless", `step ${this.#step} and its rest do not end by the plan's deadline`, undefined);
      await this.#superviseController();
      const isReached = await isDone();
      if (this.#executor.inconclusiveReason !== undefined)
        throw new RunEnded({ kind: "inconclusive", why: this.#executor.inconclusiveReason });
      if (isReached) return;
    }
  }

  #isIgnored({ kind, differences }: Finding): boolean {
    return kind === "state" && differences.length > 0 && differences.every((difference) => this.#baseline?.isIgnored(difference));
  }

  /** Restarts the controller if it has exited and that is allowed, and otherwise fails the run. */
  async #superviseController(): Promise<void> {
    const replica = this.#replica;
    const { process, isRestarting } = replica;
    if (replica.isStartOverdue)
      this.#fail("died", `it made no request within ${formatShortDuration(PROCESS_START_TIMEOUT_MS)} of its start`, process);
    // Some plans start a second replica to take over. Others remove something that the controller needs, and set
    // `excusesExit` so that its exit does not count as a failure.
    const { secondReplica, excusesExit: planAllowsExit } = this.#executor;
    if (secondReplica?.hasFinishedStarting && secondReplica.process?.hasEnded)
      this.#fail("died", `its second copy ${secondReplica.process.exitDescription}`, secondReplica.process);
    if (process === undefined || isRestarting || replica.isDown || !process.hasEnded || secondReplica !== undefined) return;
    // The scenario holds the user's settings. Its `restarts` is a boolean that allows restarts, while `replica.restarts` counts them.
    const { asPod = false, restarts: isRestartEnabled } = this.#testbed.config.scenario;
    // A controller that exits when its work is done is treated like a Job. `--as-pod` restarts it after every exit instead.
    const isJob = !asPod && (this.#baseline?.exitsWhenDone ?? replica.hasFinishedStarting);
    if (process.hasSucceeded && isJob) return;
    // A controller may exit on purpose to be restarted, for example with the certificate that it has just made.
    const shouldRestart =
      this.#baseline === undefined
        ? asPod && (replica.hasFinishedStarting || replica.restarts > 0)
        : isJob || planAllowsExit || isRestartEnabled || asPod;
    this.#executor.onControllerExit();
    if (shouldRestart && replica.mayRestart)
      return replica.restart(process.exitDescription, { delayMs: asPod ? replica.nextBackoffMs() : 0 });
    this.#fail(
      "died",
      `it ${process.exitDescription}${replica.restarts > 0 && shouldRestart ? `, after ${replica.restarts} restarts` : ""}`,
      process,
    );
  }

  /** Ends the run with this finding, unless the controller is given more time to recover. */
  #reportOrKeepWaiting(finding: Finding): void {
    // The only problem may be a lock that a dead process holds. Revoking the lock's lease resets the recovery timeout.
    if (this.#replica.expireOrphanedLeases() !== undefined) return;
    const { unrenewedKeyGroups: unrenewedKeys } = this.#replica;
    const differences = finding.differences.filter(({ object, isMissing }) => !isMissing || !unrenewedKeys.includes(object));
    // All differences are missing keys whose leases this run has revoked. The controller never renewed such leases, so it may have
    // meant the keys to expire anyway.
    if (differences.length === 0 && finding.differences.length > 0)
      throw new RunEnded({
        kind: "inconclusive",
        why: `the only missing keys had leases that the controller was never seen to renew: ${unrenewedKeys[0]}`,
      });
    const reportedFinding = { ...finding, differences };
    // An extra leased key suggests that a lock has two holders, so it gets no extended wait.
    if (differences.some(isExtraLeasedKey) || !this.#extendedWait.startOrContinue(reportedFinding)) this.#endWithFinding(reportedFinding);
  }
  /** Ends any extended wait, because the controller has reached the expected state. */
  #recordRecovery(): void {
    // Before the fault has hit, a slow run says nothing about the plan.
    const sinceMs = Math.max(this.#phaseStart.realMs, this.#testbed.lastDisruptionRealMs);
    this.#extendedWait.recordRecovery(this.#isBeforeFirstFault ? undefined : { step: this.#step, sinceMs });
  }
  #fail(kind: FindingKind, text: string, process: Command | undefined): never {
    return this.#endWithFinding(createFinding(kind, text, process));
  }
  #endWithFinding(finding: Finding): never {
    const { deniedRequests, closedPorts } = this.#testbed;
    const text = [
      finding.text,
      ...[...deniedRequests].map((request) => `RBAC denied it: ${request}`),
      ...(finding.kind === "step" ? [...closedPorts] : []).map((port) => `a webhook was called, but the program did not open port ${port}`),
    ].join("\n");
    // Until its fault hits, a plan is just another run without faults, so a different value points to a race in the controller.
    if (this.#isBeforeFirstFault && finding.kind === "state" && mayBeRace(finding))
      throw new RunEnded({ kind: "race", finding, step: this.#step });
    // API misuse ("conduct") and violated invariants need no comparison, and count with or without a fault.
    if (this.#isBeforeFirstFault && finding.kind !== "conduct" && finding.kind !== "invariant")
      throw new RunEnded({ kind: "inconclusive", why: `before the fault hit, ${text}` });
    throw new RunEnded({ kind: "failed", finding: { ...finding, text }, step: this.#step });
  }
  get #isBeforeFirstFault(): boolean {
    return (this.#plan?.actions.length ?? 0) > 0 && !this.#executor.hasInjectedFault && this.#testbed.lastDisruptionMs === undefined;
  }
}
