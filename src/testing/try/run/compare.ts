import {
  type Difference,
  type Finding,
  findAllDifferences,
  findBrokenRelations,
  findDifferences,
  findExtraDeletions,
  isUnrepaired,
  STARTUP_STEP,
  selectReconcileWrites,
} from "../../../faults/search/index.ts";
import { formatShortDuration } from "../../../faults/table/index.ts";
import { withoutDamagedObject } from "../damage.ts";
import { endRun } from "./outcome.ts";
import type { RunState } from "./state.ts";

// `trimast try` tests a controller by running the user's test steps many times. The first runs have no faults, and record the expected
// state of the cluster after each step (the baseline). In each later run, `run.executor` injects faults into the test cluster
// (`run.testbed`). This file compares such a run with the baseline after each step:
//
// 1. `findStateDifferences` checks whether the cluster has reached the expected state. The controller has until the recovery timeout.
// 2. If the state is right, `checkHistory` checks what the controller did on the way there.
// 3. If the timeout expires, `describeNeverIdle` or `describeWrongState` describes the failure as a `Finding` for the report.
//
// While the baseline is still being recorded, `run.baseline` is undefined and there is nothing to compare.

/**
 * Returns false for an ignored difference, and for an object that is allowed to be missing. For example, if a fault keeps the controller
 * from seeing a scale-up that a later step reverts, the controller has no reason to create the additional objects.
 */
const isRelevant = (run: RunState, difference: Difference): boolean =>
  !run.isExpectedOmission(difference) && !run.baseline?.isIgnored(difference);

const formatAfterStep = (step: number): string => (step === STARTUP_STEP ? "after its start" : `after step ${step}`);

/** Returns how the cluster's current state differs from the state that is expected after the current step. */
export function findStateDifferences(run: RunState): readonly Difference[] {
  const { baseline, executor } = run;
  const expected = run.expectedAfterStep?.snapshot;
  if (expected === undefined || baseline === undefined) return [];
  // One kind of fault acts as a competing client, and annotates an object. The controller may copy or hash that annotation, so the state
  // can then no longer be compared with the baseline.
  if (executor.hasInjectedCompetingWrite) return [];

  const { currentState } = run.testbed.history;
  const { childDamage } = executor;
  // Another kind of fault deletes or modifies a child, which is an object that the controller manages. Only the repair is then checked.
  if (childDamage !== undefined) {
    // A failed or terminating child may linger, and must not be mistaken for its replacement.
    const stateWithoutOldChild = withoutDamagedObject(currentState, childDamage);
    return findDifferences(expected, stateWithoutOldChild, baseline.rules).filter(
      (difference) => isUnrepaired(childDamage.action, difference) && !baseline.isIgnored(difference),
    );
  }

  return [
    ...findDifferences(expected, currentState, baseline.rules),
    // A random value, such as a password, differs in every run, so only its relations are checked: if in the baseline it equals another
    // field, or stays the same between steps, it must do so here too.
    ...findBrokenRelations(baseline.relations, run.step, currentState, run.lastIdleState),
  ].filter((difference) => isRelevant(run, difference));
}

/**
 * Checks how the controller reached the right state. The run fails if the controller deleted an object more often than in the baseline,
 * unless the object is temporary or is the controller's own lock. Those harmless deletions are only reported, as is a different
 * rollout history.
 */
export function checkHistory(run: RunState): void {
  const { baseline, step } = run;
  if (baseline === undefined) return;
  const { events, history } = run.testbed;
  const extraDeletions = findExtraDeletions(baseline, events, history.changes);
  if (extraDeletions.harmful !== undefined) endRun(run, extraDeletions.harmful);

  // If the baseline has no state for this step, the fallback yields no differences.
  const expected = run.expectedAfterStep?.snapshot ?? history.currentState;
  // Unlike `findDifferences`, this also compares the rollout history, such as old ReplicaSets and revision annotations.
  const rolloutDifferences = findAllDifferences(expected, history.currentState, baseline.rules);
  const differences = [...extraDeletions.harmless, ...rolloutDifferences.filter((difference) => isRelevant(run, difference))];

  // Harmless differences are of interest only if a fault may have caused them.
  if (differences.length === 0 || run.isBeforeFirstFault) return;
  const text = `${formatAfterStep(step)}, the state is right, and only its history differs`;
  // The run continues. If it passes, its outcome names the first step that took another trace (sequence of changes) than the baseline.
  run.differentHistoryOutcome ??= { kind: "another trace", finding: { kind: "state", text, differences }, step };
}

/** Formats the recovery timeout plus any extra time that the controller was given after it. */
const formatTimeWaited = (run: RunState): string => formatShortDuration(run.recoveryTimeoutMs + run.extendedWait.currentExtensionMs);

/** Describes a controller that was still making changes when the recovery timeout expired. */
export function describeNeverIdle(run: RunState): Finding {
  const { resource = "", name = "" } = run.testbed.history.changes.at(-1)?.item ?? {};
  const lastChanged = [resource, name].filter(Boolean).join("/");
  const waited = formatTimeWaited(run);
  const text = `it does not come to rest within ${waited} ${formatAfterStep(run.step)}; the last change was to ${lastChanged}`;
  return { kind: "restless", text, differences: findStateDifferences(run) };
}

/**
 * Describes a controller that became idle, but had left the cluster in a wrong state when the recovery timeout expired. The report
 * distinguishes a controller that did not react to the step at all ("deaf") from one that reacted wrongly.
 */
export function describeWrongState(run: RunState): Finding {
  const differences = findStateDifferences(run);
  const waited = formatTimeWaited(run);
  if (hasIgnoredStep(run)) return { kind: "deaf", text: `it is deaf: step ${run.step} gets no reaction within ${waited}`, differences };
  return { kind: "state", text: `${formatAfterStep(run.step)}, the state still differs ${waited} later`, differences };
}

/** Returns whether the controller wrote during this step in every baseline run, but has not even tried to in this run. */
function hasIgnoredStep(run: RunState): boolean {
  if (run.step === STARTUP_STEP || !run.expectedAfterStep?.hasWritten) return false;
  const stepEvents = run.testbed.events.slice(run.stepStart.eventCount);
  // A reconcile write is a successful change to anything but bookkeeping objects, such as Events and leader election Leases.
  const hasReconciled = selectReconcileWrites(stepEvents, run.baseline?.bookkeepingIds ?? new Set()).length > 0;
  // Any other write counts as a reaction too, even a failed or a bookkeeping one, unless it is a no-op.
  const hasAttemptedChange = stepEvents.some((event) => event.kind === "write" && event.outcome !== "unchanged");
  return !hasReconciled && !hasAttemptedChange;
}
