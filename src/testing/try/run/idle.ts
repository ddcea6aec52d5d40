import { findExpectedFailures, isSameWatch } from "../../../faults/search/index.ts";
import { AFTER_FAULT_FACTOR, RECOVERY_WAIT_FACTOR } from "../limits.ts";
import { checkHistory, describeNeverIdle, describeWrongState, findStateDifferences } from "./compare.ts";
import { endRunOrKeepWaiting, getPassingOutcome, RunEnded, recordRecovery } from "./outcome.ts";
import type { RunState } from "./state.ts";
import { waitUntil } from "./wait.ts";

// `trimast try` tests a controller by running the user's test steps, first without faults (the baseline runs) and then with faults.
// After each step, this file waits until the controller is idle. In a run with faults, the cluster must also reach the expected state,
// which is the state that the baseline runs had after the same step.
//
// The controller is idle once it has shown no activity for the idle threshold, which is derived from the user's `--quiet` period.
//
// The wait is limited by the recovery timeout, which restarts at each disruption (a fault, or another intervention by the test).
// When the timeout expires, the run may grant one extended wait, to tell a controller that recovers late from one that never does.

/** Waits until the controller is idle and the cluster is in the expected state. Throws `RunEnded` if the run cannot continue. */
export async function waitUntilIdle(run: RunState): Promise<void> {
  const wait = new IdleWait(run);
  await waitUntil(run, () => wait.poll());
  recordRecovery(run);

  // Some faults damage a child (an object that the controller created), or edit an object as a competing client. Later steps could not
  // be compared with the baseline after that, so the run ends here as passed.
  const hasFaultModifiedObjects = run.executor.childDamage !== undefined || run.executor.hasInjectedCompetingWrite;
  if (hasFaultModifiedObjects) throw new RunEnded(getPassingOutcome(run));
  run.lastIdleState = new Map(run.testbed.history.currentState);
  // The state is right, but the controller may have done harm on the way, such as deleting and recreating an object.
  checkHistory(run);
}

/** The wait after one step. All times are on the clock of `run.testbed`, which holds the cluster and observes the controller. */
class IdleWait {
  readonly #run: RunState;
  /** The user's `--quiet` period. */
  readonly #quietMs: number;
  /** These writes fail even without faults, so their retries are not awaited. */
  readonly #writesFailingInBaseline: readonly string[];
  /** When the wait began. The wait restarts at every poll while the controller is starting or a fault is in progress. */
  #startMs: number;
  #lastIdleMs = 0;
  /** The time at which the controller was first idle with the expected state. */
  #stateReachedMs: number | undefined;
  #cachedComparison: { readonly revision: number; readonly isExpected: boolean } | undefined;

  constructor(run: RunState) {
    this.#run = run;
    this.#quietMs = run.testbed.config.scenario.quietMs;
    this.#startMs = run.testbed.nowMs;
    this.#writesFailingInBaseline = run.baseline === undefined ? [] : findExpectedFailures(run.baseline, run.step);
  }

  /** Returns true when the wait is over. */
  poll(): boolean {
    const run = this.#run;
    const { nowMs, lastDisruptionMs = 0 } = run.testbed;
    if (run.replica.isStarting || run.executor.hasFaultInProgress) this.#startMs = nowMs;
    const isTimedOut = nowMs - Math.max(this.#startMs, lastDisruptionMs) > run.recoveryTimeoutMs;

    const isIdle = this.#isIdle();
    if (isIdle) this.#lastIdleMs = nowMs;
    if (isIdle && this.#isStateExpected()) {
      this.#stateReachedMs ??= nowMs;
      const mayActAgain = this.#hasYetToExit() || this.#mayReopenWatch() || this.#mayRetryWrite(this.#stateReachedMs);
      if (!mayActAgain || isTimedOut) return true;
    }

    return isTimedOut && this.#handleTimeout();
  }

  #isIdle(): boolean {
    const run = this.#run;
    const hasWaitJustStarted = run.testbed.nowMs === this.#startMs;
    // Right after a disruption, a silent controller may just be waiting to retry a request.
    const retryWindowMs = AFTER_FAULT_FACTOR * this.#quietMs;
    const mayBeAboutToRetry = run.msSinceDisruption < retryWindowMs;
    return !hasWaitJustStarted && !mayBeAboutToRetry && run.isControllerQuietFor(run.idleThresholdMs);
  }

  #isStateExpected(): boolean {
    const { revision } = this.#run.testbed.history;
    if (this.#cachedComparison?.revision !== revision)
      this.#cachedComparison = { revision, isExpected: findStateDifferences(this.#run).length === 0 };
    return this.#cachedComparison.isExpected;
  }

  /** True if the controller exited in this step of the baseline runs, but is still running now. */
  #hasYetToExit(): boolean {
    const { expectedAfterStep, replica } = this.#run;
    return expectedAfterStep?.hasExited === true && !replica.process?.hasEnded;
  }

  /** True if a watch that the controller had in the baseline runs is missing, and is still worth waiting for. */
  #mayReopenWatch(): boolean {
    const { expectedAfterStep, testbed, msSinceDisruption, graceMs } = this.#run;
    const expectedWatches = expectedAfterStep?.watches ?? [];
    const openWatches = testbed.watches;
    if (expectedWatches.every((watch) => openWatches.some((open) => isSameWatch(watch, open)))) return false;

    // Some faults make even a correct client back off, so they come with a grace period.
    const mayBeBackingOff = msSinceDisruption < graceMs;
    // It is safe to give up after a long silence, because the next step will reveal a watch that is never reopened.
    const giveUpAfterMs = RECOVERY_WAIT_FACTOR * this.#quietMs;
    return mayBeBackingOff || !testbed.isQuietFor(giveUpAfterMs);
  }

  /** True if a write has failed so recently that the controller's retry may still come. */
  #mayRetryWrite(stateReachedMs: number): boolean {
    const { nowMs, failedWrites } = this.#run.testbed;
    // The controller may repeat a failing write forever, so the wait for retries is limited.
    const giveUpAfterMs = RECOVERY_WAIT_FACTOR * this.#quietMs;
    if (nowMs - stateReachedMs >= giveUpAfterMs) return false;

    const retryWindowMs = AFTER_FAULT_FACTOR * this.#quietMs;
    const recentlyFailed = failedWrites.since(nowMs - retryWindowMs);
    return recentlyFailed.some((write) => !this.#writesFailingInBaseline.includes(write));
  }

  /**
   * Runs at each poll after the recovery timeout has expired. Returns true if the wait has succeeded after all, and false if the
   * controller gets more time. Otherwise it throws `RunEnded`.
   */
  #handleTimeout(): boolean {
    const run = this.#run;
    // Only a baseline run can have an idle threshold above `--quiet`, which lets it measure long pauses in the controller's work.
    const isBaselineWithLongThreshold = run.defaultIdleThresholdMs > this.#quietMs;
    if (isBaselineWithLongThreshold) {
      // A controller that writes a heartbeat may never be silent for that long. Lower the threshold, and restart the wait.
      run.defaultIdleThresholdMs = this.#quietMs;
      run.writesPeriodically = true;
      this.#startMs = run.testbed.nowMs;
      return false;
    }

    // An earlier poll may have started the extended wait.
    if (run.extendedWait.isRunning) return false;

    // The time is up, including any extension. A heartbeat may have arrived just now, so it is enough that the controller was idle shortly
    // before the deadline.
    const allowedMs = run.recoveryTimeoutMs + run.extendedWait.currentExtensionMs;
    const deadlineMs = this.#startMs + allowedMs;
    const toleranceMs = run.recoveryTimeoutMs / 2;
    const wasRecentlyIdle = this.#lastIdleMs > deadlineMs - toleranceMs;
    if (wasRecentlyIdle && findStateDifferences(run).length === 0) return true;

    const failure = wasRecentlyIdle ? describeWrongState(run) : describeNeverIdle(run);
    // This throws unless the controller gets more time, such as the extended wait.
    endRunOrKeepWaiting(run, failure);
    return false;
  }
}
