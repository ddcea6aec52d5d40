import { BLOCKED_STEP_FACTOR, RECOVERY_WAIT_FACTOR } from "../limits.ts";
import type { Command } from "../process.ts";
import { formatStepTitle, resolveStepLimitMs } from "../steps.ts";
import { createFinding, endRun, endRunOrKeepWaiting, RunEnded, recordRecovery } from "./outcome.ts";
import type { RunState } from "./state.ts";
import { waitUntil } from "./wait.ts";

// Runs one test step (a shell command) of `trimast try`, which tests a controller by injecting faults. A fault can affect the step too,
// for example if the step needs the controller's webhook or waits for its work. That must not be blamed on the controller.
//
// A run has a `replica`, which is the controller's process, an `executor`, which injects the planned faults, and a `testbed`, which holds
// the cluster. The controller is "quiet" while it has finished starting and nothing changes in the cluster.
//
// An open-ended fault, such as a stopped controller, has no duration. It normally lasts until the test ends it after the step.

/** Runs the step, and retries it once if it failed while the controller was unavailable. Throws `RunEnded` if it does not succeed. */
export async function runStep(run: RunState, script: string): Promise<void> {
  const { executor, replica } = run;
  const before = {
    hasOpenEndedFault: executor.hasOpenEndedFault,
    restartCount: replica.restartCount,
    failedReadCount: executor.failedReadCount,
    leaderKillProgress: executor.leaderKillProgress,
  };
  const firstAttempt = await attemptStep(run, script);
  if (firstAttempt.hasSucceeded) return;

  const text = `step ${run.step} ${firstAttempt.exitDescription}: ${formatStepTitle(script)}`;
  // Killing the Raft leader also breaks the step's own connection to that server.
  const wasLeaderKillOverBefore = before.leaderKillProgress === "over";
  const hasLeaderKillBegun = executor.leaderKillProgress !== "none";
  const overlappedLeaderKill = hasLeaderKillBegun && !wasLeaderKillOverBefore;
  // If the controller's reads fail, its webhook may correctly reject the step's request.
  const hadFailedReads = executor.failedReadCount > before.failedReadCount;
  const wasControllerDisconnected = executor.isDisconnectedAt(run.step);
  let mayBeCausedByFault =
    before.hasOpenEndedFault || overlappedLeaderKill || hadFailedReads || executor.isControllerPaused || wasControllerDisconnected;

  const wasControllerUnavailable = replica.isDeliberatelyDown || replica.restartCount > before.restartCount || executor.isControllerPaused;
  if (wasControllerUnavailable) {
    await bringControllerBack(run);
    const retry = await attemptStep(run, script);
    if (retry.hasSucceeded) return;
    // A different error may be caused by the partial effects of the first attempt.
    if (retry.lastLines.join() !== firstAttempt.lastLines.join()) mayBeCausedByFault = true;
  }

  if (mayBeCausedByFault) throw new RunEnded({ kind: "inconclusive", why: text });
  endRun(run, createFinding("step", text, firstAttempt));
}

async function bringControllerBack(run: RunState): Promise<void> {
  const { testbed, executor, replica } = run;
  await executor.endOpenEndedFault();
  // A paused controller is not resumed. Its fault stays in progress until a second replica has taken over, so wait for that.
  const isTakeoverPending = (): boolean => executor.isControllerPaused && executor.hasFaultInProgress;
  await waitUntil(run, () => !replica.isStarting && !isTakeoverPending());

  const quietMs = RECOVERY_WAIT_FACTOR * testbed.config.scenario.quietMs;
  const deadlineMs = testbed.nowMs + run.recoveryTimeoutMs;
  await waitUntil(run, () => run.isControllerQuietFor(quietMs) || testbed.nowMs > deadlineMs);
}

async function attemptStep(run: RunState, script: string): Promise<Command> {
  const { testbed } = run;
  testbed.stepFirstRequestMs = undefined;
  const command = await testbed.startStep(script, `step ${run.step}`);
  await waitUntil(run, () => pollStep(run, command, script));
  if (command.hasSucceeded) recordRecovery(run);
  testbed.resetIdleTracking();
  return command;
}

/**
 * Returns whether the step's command has ended. While the command runs, this also ends a fault that blocks it, and detects that it hangs.
 * A step may take any time while the cluster keeps changing. Its limit applies only to the time for which the controller is quiet.
 */
async function pollStep(run: RunState, command: Command, script: string): Promise<boolean> {
  const { testbed, executor } = run;
  const limitMs = resolveStepLimitMs(testbed.config.scenario);
  // A step that sends no request to the cluster may still be waiting for the controller, for example by polling the controller's port.
  // After half of the limit, the step is presumed to be waiting. That leaves it the other half to finish once the fault is gone.
  const halfLimitMs = limitMs / 2;
  const isPresumedWaiting = run.isControllerQuietFor(halfLimitMs) || run.stepElapsedMs > run.typicalStepMs + halfLimitMs;

  // A fault with a duration starts its timer only when the step has begun, so that it cannot expire while the command is still starting.
  const hasBegun = testbed.stepFirstRequestMs !== undefined || command.hasEnded || isPresumedWaiting;
  if (hasBegun) executor.onStepBegun();
  if (command.hasEnded) return true;

  // Break the deadlock in which the step waits for the controller, while the fault that blocks the controller waits for the step's end.
  if (executor.hasOpenEndedFault && (isPresumedWaiting || isBlockedOnController(run))) await executor.endOpenEndedFault();

  const isTimedOut = run.isControllerQuietFor(limitMs + run.graceMs) && !executor.hasFaultInProgress;
  if (isTimedOut) {
    const finding = createFinding("step", `step ${run.step} does not end: ${formatStepTitle(script)}`, command);
    const isLimitSetByUser = testbed.config.scenario.stepLimitMs !== undefined;
    // The user's own limit is final. After the default limit, the controller may get extra time to recover.
    if (isLimitSetByUser) endRun(run, finding);
    else endRunOrKeepWaiting(run, finding);
  }
  return false;
}

/**
 * Returns true if the step has sent a request and the controller has then stayed quiet. Before that request the step is merely starting,
 * and ending the fault so early would test nothing.
 */
function isBlockedOnController(run: RunState): boolean {
  const { nowMs, stepFirstRequestMs, config } = run.testbed;
  const sinceFirstRequestMs = stepFirstRequestMs === undefined ? 0 : nowMs - stepFirstRequestMs;
  const thresholdMs = BLOCKED_STEP_FACTOR * config.scenario.quietMs;
  return sinceFirstRequestMs >= thresholdMs && run.isControllerQuietFor(thresholdMs);
}
