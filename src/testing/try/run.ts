import { isSameWatch, requiredWatches, STARTUP_STEP, type StepRecord, type WatchTarget } from "../../faults/search/index.ts";
import { runBeforeEach, runCheck } from "./hooks.ts";
import { waitUntilIdle } from "./run/idle.ts";
import { createFinding, endRunOrKeepWaiting, getPassingOutcome, RunEnded, recordRecovery } from "./run/outcome.ts";
import { type FinalWait, type RunMode, RunState } from "./run/state.ts";
import { runStep } from "./run/step.ts";
import { waitUntil } from "./run/wait.ts";
import type { Testbed } from "./testbed.ts";
import type { Outcome } from "./types.ts";

/**
 * Performs one run of `trimast try`, which tests a controller by injecting faults. A run starts the controller and executes the user's
 * test steps, waiting after each until the controller is idle.
 *
 * A baseline run has no faults, and records the cluster's state after each step. Every other run follows a plan, which is a list of
 * actions that start or end faults before or after given steps. Such a run must reach the same states as the baseline runs.
 *
 * The run's state has three collaborators:
 * - `testbed` has the test cluster, and records what happens in it.
 * - `replica` is the instance of the controller under test.
 * - `executor` performs the plan's actions.
 *
 * A problem that a run detects is a finding. If one outlasts its timeout, `endRunOrKeepWaiting` either grants the controller extra time,
 * or ends the run by throwing `RunEnded`. If the controller recovers from a fault in that time, `recordRecovery` marks the run as late.
 */
export class Run {
  /** A baseline run adds one record for the controller's startup, and one for each step. */
  readonly stepRecords: StepRecord[] = [];
  readonly #state: RunState;
  readonly #finalWait: FinalWait | undefined;

  constructor(testbed: Testbed, mode: RunMode) {
    this.#state = new RunState(testbed, mode);
    this.#finalWait = "plan" in mode ? undefined : mode.finalWait;
  }

  get hasControllerStarted(): boolean {
    return this.#state.replica.hasEverStarted;
  }

  /** True if the controller has turned out to write at regular intervals, for example a heartbeat. */
  get writesPeriodically(): boolean {
    return this.#state.writesPeriodically;
  }

  async execute(): Promise<Outcome> {
    const outcome = await this.#runToEnd();
    const { testbed } = this.#state;
    // Every run adds its Secrets, because its values can appear in the report of a later run, as the expected ones.
    testbed.collectSecrets();
    if (outcome.kind === "inconclusive") return { ...outcome, why: testbed.redact(outcome.why) };
    return "finding" in outcome ? { ...outcome, finding: { ...outcome.finding, text: testbed.redact(outcome.finding.text) } } : outcome;
  }

  async #runToEnd(): Promise<Outcome> {
    const state = this.#state;
    const { testbed, executor, plan } = state;
    try {
      await runBeforeEach(testbed);
      await this.#runSteps();
      // Run the user's --check command, which verifies the final result.
      await runCheck(
        testbed,
        (isDone) => waitUntil(state, isDone),
        (finding) => endRunOrKeepWaiting(state, finding),
      );
      recordRecovery(state);
      const wasFaultNeverReached = plan !== undefined && !executor.hasInjectedFault;
      return wasFaultNeverReached ? { kind: "not reached" } : getPassingOutcome(state);
    } catch (error) {
      if (error instanceof RunEnded) return error.outcome;
      throw error;
    } finally {
      // Stop the controller first. Ending the faults releases the events that they held back, and it would react to them.
      await testbed.processes.killAll();
      await executor.finish();
    }
  }

  async #runSteps(): Promise<void> {
    const state = this.#state;
    const { testbed, executor, replica } = state;
    const { steps } = testbed.config.scenario;

    state.beginStep(STARTUP_STEP);
    await executor.runActionsAt({ before: STARTUP_STEP });
    await replica.start();
    await this.#finishStep();

    for (const [i, script] of steps.entries()) {
      const step = i + 1;
      await this.#injectBeforeStep(step);
      state.beginStep(step);
      await runStep(state, script);
      // An open-ended fault, such as a watch that delivers no events, lasts until an action of the plan ends it. The controller cannot
      // reach the right state before then, so the step's result is checked only if no such fault remains after the step's actions.
      if (executor.hasOpenEndedFault) await this.#waitUntilQuietDuringFault();
      await executor.runActionsAt({ after: step });
      if (!executor.hasOpenEndedFault) await this.#finishStep();
    }

    // The plan's final actions are scheduled before an imaginary step that follows the last one.
    const hadFinalActions = await executor.runActionsAt({ before: steps.length + 1 });
    if (hadFinalActions) await waitUntilIdle(state);
    await this.#waitForReopenedWatches();
  }

  /** Injects the faults that are due before the step, and waits for the controller to recover unless they are meant to overlap it. */
  async #injectBeforeStep(step: number): Promise<void> {
    const { executor } = this.#state;
    const hadActions = await executor.runActionsAt({ before: step });
    // A fault overlaps the step if it is still active, or if it has cut the controller's connections, which may take a while to notice.
    const overlapsStep = executor.hasOpenEndedFault || executor.hasTimedFault || executor.isDisconnectedAt(step);
    if (hadActions && !overlapsStep) await waitUntilIdle(this.#state);
  }

  /**
   * Gives the controller time to act on its outdated view. The wait has a deadline, because the controller may never become quiet: if
   * it has missed the deletion of an owner, it keeps recreating the children that the garbage collector removes.
   */
  async #waitUntilQuietDuringFault(): Promise<void> {
    const state = this.#state;
    const deadlineMs = state.testbed.nowMs + state.typicalStepMs + state.idleThresholdMs;
    await waitUntil(state, () => state.isControllerQuietFor(state.idleThresholdMs) || state.testbed.nowMs > deadlineMs);
  }

  async #finishStep(): Promise<void> {
    await waitUntilIdle(this.#state);
    if (this.#finalWait?.step === this.#state.step) await this.#waitAndEnd(this.#finalWait);
    const isBaselineRun = this.#state.plan === undefined;
    if (isBaselineRun) this.stepRecords.push(createStepRecord(this.#state));
  }

  async #waitAndEnd({ waitMs }: FinalWait): Promise<never> {
    const { testbed } = this.#state;
    const endMs = testbed.nowMs + waitMs;
    await waitUntil(this.#state, () => testbed.nowMs >= endMs);
    this.stepRecords.push(createStepRecord(this.#state));
    throw new RunEnded({ kind: "passed" });
  }

  /**
   * Fails the run if the controller is deaf, which means that it has not reopened a watch that a fault ended. Normally the next step
   * reveals that, because the controller does not react. After the last step, the watches have to be checked directly.
   */
  async #waitForReopenedWatches(): Promise<void> {
    const state = this.#state;
    const { testbed } = state;
    const startMs = testbed.nowMs;
    await waitUntil(state, () => {
      const missing = findMissingWatch(state);
      if (missing === undefined) return true;
      const deadlineMs = Math.max(startMs, testbed.lastDisruptionMs ?? 0) + state.recoveryTimeoutMs;
      if (testbed.nowMs > deadlineMs)
        endRunOrKeepWaiting(state, createFinding("deaf", `it is deaf: its watch of ${missing.resource} stays away after the last step`));
      return false;
    });
    recordRecovery(state);
  }
}

function createStepRecord({ testbed, replica, stepStart, stepElapsedMs }: RunState): StepRecord {
  const { history, events, watches, longestPauseMs } = testbed;
  return {
    events: events.slice(stepStart.eventCount),
    changes: history.changes.slice(stepStart.changeCount),
    snapshot: new Map(history.currentState),
    watches,
    longestPauseMs,
    tookMs: stepElapsedMs,
    hasExited: replica.process?.hasSucceeded === true,
  };
}

/** Returns a watch that the controller should have according to the baseline, but that is not open. */
function findMissingWatch({ testbed, baseline, executor, replica }: RunState): WatchTarget | undefined {
  if (baseline === undefined) return undefined;
  // Some plans start a second replica of the controller.
  const activeReplica = executor.secondReplica ?? replica;
  const required = requiredWatches(baseline, activeReplica.currentProcessEvents);
  return required.find((watch) => !testbed.watches.some((open) => isSameWatch(watch, open)));
}
