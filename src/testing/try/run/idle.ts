import { findExpectedFailures, isSameWatch } from "../../../faults/search/index.js";
import { AFTER_FAULT_FACTOR, RECOVERY_WAIT_FACTOR } from "../limits.js";
import { checkHistory, describeNeverIdle, describeWrongState, findStateDifferences } from "./compare.js";
import { endRunOrKeepWaiting, getPassingOutcome, RunEnded, recordRecovery } from "./outcome.js";
import type { RunState } from "./state.js";
import { waitUntil } from "./wait.js";

// `trimast try` tests a controller by running the user's test steps, first without faults (the baseline runs) and then with faults.
// After each step, the controller must become idle within the recovery timeout. In a run with faults, the cluster must then be in the
// same state as in the baseline runs.
//
// "Idle" means that the controller has been quiet for the run's idle threshold. That is the user's `--quiet` period, which baseline runs
// lengthen to measure the pauses in the controller's work, and which later runs may shorten if those pauses were short.

/** Waits until the controller is idle and the cluster is in the expected state. Throws `RunEnded` if the run cannot continue. */
export async function waitUntilIdle(run: RunState): Promise<void> {
  const wait = new IdleWait(run);
  await waitUntil(run, () => wait.poll());
  recordRecovery(run);

  // Some faults edit or delete the controller's objects. Later steps could not be compared with the baseline, so the run passes here.
  const hasFaultModifiedObjects = run.executor.childDamage !== undefined || run.executor.hasInjectedCompetingWrite;
  if (hasFaultModifiedObjects) throw new RunEnded(getPassingOutcome(run));
  run.lastIdleState = new Map(run.testbed.history.currentState);
  checkHistory(run);
}

class IdleWait {
  readonly #run: RunState;
  /** The user's `--quiet` period. */
  readonly #quietMs: number;
  readonly #writesFailingInBaseline: readonly string[];
  /** The start of the wait moves forward for as long as the controller is starting or a fault is in progress. */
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
    // `poll` keeps `#startMs` at the current time while the controller is starting or a fault is in progress.
    const hasWaitBegun = run.testbed.nowMs !== this.#startMs;
    const isJustAfterFault = run.msSinceDisruption < this.#quietMs * AFTER_FAULT_FACTOR;
    return hasWaitBegun && !isJustAfterFault && run.isControllerQuietFor(run.idleThresholdMs);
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

  /** A missing watch is awaited only for a while, because the next step will reveal it if it is never reopened. */
  #mayReopenWatch(): boolean {
    const { expectedAfterStep, testbed, msSinceDisruption, graceMs } = this.#run;
    const expectedWatches = expectedAfterStep?.watches ?? [];
    const openWatches = testbed.watches;
    if (expectedWatches.every((watch) => openWatches.some((open) => isSameWatch(watch, open)))) return false;
    const mayBeBackingOff = msSinceDisruption < graceMs;
    return mayBeBackingOff || !testbed.isQuietFor(RECOVERY_WAIT_FACTOR * this.#quietMs);
  }

  /** Retries are awaited only for a while, because the controller may repeat a failing write forever. */
  #mayRetryWrite(stateReachedMs: number): boolean {
    const { nowMs, failedWrites } = this.#run.testbed;
    if (nowMs - stateReachedMs >= RECOVERY_WAIT_FACTOR * this.#quietMs) return false;
    const recentlyFailed = failedWrites.since(nowMs - AFTER_FAULT_FACTOR * this.#quietMs);
    return recentlyFailed.some((write) => !this.#writesFailingInBaseline.includes(write));
  }

  /** Returns true if the wait has succeeded after all, and false if the controller gets more time. Otherwise it ends the run. */
  #handleTimeout(): boolean {
    const run = this.#run;
    // A controller that writes a heartbeat may never be quiet for the lengthened threshold of a baseline run. Start the wait again with
    // the plain `--quiet` period.
    const isThresholdLengthened = run.defaultIdleThresholdMs > this.#quietMs;
    if (isThresholdLengthened) {
      run.defaultIdleThresholdMs = this.#quietMs;
      run.writesPeriodically = true;
      this.#startMs = run.testbed.nowMs;
      return false;
    }
    // An earlier call of `endRunOrKeepWaiting` may have granted extra time, to tell a slow recovery from none.
    if (run.extendedWait.isRunning) return false;

    // A heartbeat may arrive just as the time runs out, so it is enough that the controller was idle towards the end of the wait.
    // With a recovery timeout of 10 s, that means in the last 5 s, whether or not the wait was extended.
    const finalPeriodStartMs = this.#startMs + run.recoveryTimeoutMs / 2 + run.extendedWait.currentExtensionMs;
    const wasRecentlyIdle = this.#lastIdleMs > finalPeriodStartMs;
    if (wasRecentlyIdle && findStateDifferences(run).length === 0) return true;

    endRunOrKeepWaiting(run, wasRecentlyIdle ? describeWrongState(run) : describeNeverIdle(run));
    return false;
  }
}
