import type { Action, Finding } from "../../../faults/search/index.ts";
import { formatShortDuration } from "../../../faults/table/index.ts";
import { DEADLINE_FACTOR, PROCESS_START_TIMEOUT_MS, TAKEOVER_MS_MAX } from "../limits.ts";
import type { Command } from "../process.ts";
import { resolveStepLimitMs } from "../steps.ts";
import { createFinding, endRun, RunEnded } from "./outcome.ts";
import type { RunState } from "./state.ts";

// The polling loop of a run of `trimast try`. That command tests a controller by running the user's test steps, first without faults
// (the baseline) and then once for each plan of faults.
//
// A run has a `replica`, which is the controller's process, an `executor`, which injects the plan's faults, and a `testbed`, which holds
// the cluster. A run that records the baseline has neither a `plan` nor a `baseline`. A finding is a failure of the controller, which
// its text calls "it".

/** Polls until `isDone`. Meanwhile it advances the faults and supervises the controller, and throws `RunEnded` on a failure. */
export async function waitUntil(run: RunState, isDone: () => boolean | Promise<boolean>): Promise<void> {
  const { testbed, replica, executor } = run;
  for (;;) {
    replica.poll();
    executor.poll();

    const finding = testbed.finding ?? executor.finding;
    if (finding !== undefined && !isIgnored(run, finding)) endRun(run, finding);
    const hasFailedToBecomeIdle = run.stepElapsedMs > computeMaxStepMs(run);
    if (hasFailedToBecomeIdle) endRun(run, createFinding("restless", `step ${run.step} and its rest do not end by the plan's deadline`));
    await superviseController(run);

    const isFinished = await isDone();
    if (executor.inconclusiveReason !== undefined) throw new RunEnded({ kind: "inconclusive", why: executor.inconclusiveReason });
    if (isFinished) return;
    await testbed.tick();
  }
}

/** A finding that the cluster's state differs from the baseline does not count if all the differing fields are ignored ones. */
function isIgnored({ baseline }: RunState, { kind, differences }: Finding): boolean {
  return kind === "state" && differences.length > 0 && differences.every((difference) => baseline?.isIgnored(difference));
}

/**
 * Returns the overall time limit for the step to finish and the controller to become idle. Most other timeouts count from the last
 * change, so a controller could postpone them forever.
 */
function computeMaxStepMs(run: RunState): number {
  if (run.plan === undefined) return Number.POSITIVE_INFINITY;
  const faultsMs = run.plan.actions.reduce((sum, action) => sum + getFaultDurationMs(action), 0);
  const baselineStepMs = run.baseline?.runs[0]?.[run.step]?.tookMs ?? 0;
  const stepAndRecoveryMs = baselineStepMs + run.recoveryTimeoutMs;
  const otherTimeoutsMs = resolveStepLimitMs(run.testbed.config.scenario) + PROCESS_START_TIMEOUT_MS + TAKEOVER_MS_MAX;
  // A controller that misses the recovery timeout may be given extra time, to see whether it recovers late.
  const { totalExtensionMs } = run.extendedWait;
  return otherTimeoutsMs + totalExtensionMs + DEADLINE_FACTOR * stepAndRecoveryMs + faultsMs;
}

/** Only an action that sets a fault can have a duration. Either the action or the fault specifies it. */
function getFaultDurationMs(action: Action): number {
  if (action.do !== "set") return 0;
  return action.lastsMs ?? action.fault.forMs ?? 0;
}

/** Detects that the controller has failed to start or has exited by itself. */
async function superviseController(run: RunState): Promise<void> {
  const { process, isRestarting, isDeliberatelyDown, isStartOverdue } = run.replica;
  if (isStartOverdue)
    endRun(run, createFinding("died", `it made no request within ${formatShortDuration(PROCESS_START_TIMEOUT_MS)} of its start`, process));

  // Once the plan has started a second replica to take over, only that one has to stay alive.
  const { secondReplica } = run.executor;
  if (secondReplica !== undefined) {
    if (secondReplica.hasFinishedStarting && secondReplica.process?.hasEnded)
      endRun(run, createFinding("died", `its second copy ${secondReplica.process.exitDescription}`, secondReplica.process));
    return;
  }

  if (process?.hasEnded && !isRestarting && !isDeliberatelyDown) return handleExit(run, process);
}

/** Unless the controller has completed its work, restarts it if that is allowed, and otherwise ends the run. */
function handleExit(run: RunState, process: Command): Promise<void> | undefined {
  const { replica, executor, testbed } = run;
  if (process.hasSucceeded && runsToCompletion(run)) return undefined;

  const isAllowed = isRestartAllowed(run);
  executor.onControllerExit();
  if (isAllowed && replica.hasRestartsLeft)
    return replica.restart(process.exitDescription, { delayMs: testbed.config.scenario.asPod ? replica.nextBackoffMs() : 0 });

  const afterRestarts = isAllowed && replica.restartCount > 0 ? `, after ${replica.restartCount} restarts` : "";
  return endRun(run, createFinding("died", `it ${process.exitDescription}${afterRestarts}`, process));
}

/** Returns whether the controller is treated like a Job, which exits when its work is done. */
function runsToCompletion({ testbed, baseline, replica }: RunState): boolean {
  // With `--as-pod`, it is treated like a Deployment's container, which is restarted after every exit.
  if (testbed.config.scenario.asPod) return false;
  // While the baseline is being recorded, any controller that has started may turn out to be a Job.
  if (baseline === undefined) return replica.hasFinishedStarting;
  return baseline.exitsWhenDone;
}

function isRestartAllowed(run: RunState): boolean {
  const { scenario } = run.testbed.config;
  const asPod = scenario.asPod === true;
  // Even without faults, a container may exit on purpose to be restarted, for example with a certificate that it has just made.
  if (run.baseline === undefined) return asPod && run.replica.hasEverStarted;
  const hasUserAllowedRestarts = scenario.restarts;
  return asPod || hasUserAllowedRestarts || runsToCompletion(run) || run.executor.allowsControllerExit;
}
