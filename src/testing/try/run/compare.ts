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
} from "../../../faults/search/index.js";
import { formatShortDuration } from "../../../faults/table/index.js";
import { withoutDamagedObject } from "../damage.js";
import { endRun } from "./outcome.js";
import type { RunState } from "./state.js";

// `trimast try` tests a controller by injecting faults. After each test step, this file compares the run with the baseline, which was
// recorded without faults.

/** An expected omission is an object that the controller had no reason to create, because the fault hid a test step from it. */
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
  // If the fault deleted or modified one of the controller's objects, check only that the controller has repaired it.
  if (childDamage !== undefined)
    return findDifferences(expected, withoutDamagedObject(currentState, childDamage), baseline.rules).filter(
      (difference) => isUnrepaired(childDamage.action, difference) && !baseline.isIgnored(difference),
    );

  return [
    ...findDifferences(expected, currentState, baseline.rules),
    // A random value, such as a password, differs in every run, so only its relations are checked: if in the baseline it equals another
    // field, or stays the same between steps, it must do so here too.
    ...findBrokenRelations(baseline.relations, run.step, currentState, run.lastIdleState),
  ].filter((difference) => isRelevant(run, difference));
}

/**
 * Checks how the controller reached the right state. Harmful deletions fail the run, and harmless differences, such as rollout
 * counters, are only reported.
 */
export function checkHistory(run: RunState): void {
  const { baseline, step } = run;
  if (baseline === undefined) return;
  const { events, history } = run.testbed;
  const extraDeletions = findExtraDeletions(baseline, events, history.changes);
  if (extraDeletions.harmful !== undefined) endRun(run, extraDeletions.harmful);

  const expected = run.expectedAfterStep?.snapshot ?? history.currentState;
  const differences = [
    ...extraDeletions.harmless,
    ...findAllDifferences(expected, history.currentState, baseline.rules).filter((difference) => isRelevant(run, difference)),
  ];
  // Harmless differences are of interest only if a fault may have caused them.
  if (differences.length === 0 || run.isBeforeFirstFault) return;
  const text = `${formatAfterStep(step)}, the state is right, and only its history differs`;
  // "another trace" is the outcome of a run that has reached the right state by a different sequence of changes.
  run.differentHistoryOutcome ??= { kind: "another trace", finding: { kind: "state", text, differences }, step };
}

const formatTimeWaited = (run: RunState): string => formatShortDuration(run.recoveryTimeoutMs + run.extendedWait.currentExtensionMs);

/** Describes a controller that was still making changes when the recovery timeout expired. */
export function describeNeverIdle(run: RunState): Finding {
  const { resource = "", name = "" } = run.testbed.history.changes.at(-1)?.item ?? {};
  const lastChanged = [resource, name].filter(Boolean).join("/");
  const waited = formatTimeWaited(run);
  const text = `it does not come to rest within ${waited} ${formatAfterStep(run.step)}; the last change was to ${lastChanged}`;
  return { kind: "restless", text, differences: findStateDifferences(run) };
}

/** Describes a controller that became idle, but had left the cluster in a wrong state when the recovery timeout expired. */
export function describeWrongState(run: RunState): Finding {
  const differences = findStateDifferences(run);
  const waited = formatTimeWaited(run);
  if (hasIgnoredStep(run)) return { kind: "deaf", text: `it is deaf: step ${run.step} gets no reaction within ${waited}`, differences };
  return { kind: "state", text: `${formatAfterStep(run.step)}, the state still differs ${waited} later`, differences };
}

/** Returns whether the controller wrote during this step in every baseline run, but has not even tried to in this run. */
function hasIgnoredStep(run: RunState): boolean {
  if (run.step === STARTUP_STEP || !run.expectedAfterStep?.hasWritten) return false;
  const events = run.testbed.events.slice(run.stepStart.eventCount);
  const hasReconciled = selectReconcileWrites(events, run.baseline?.bookkeepingIds ?? new Set()).length > 0;
  const hasAttemptedChange = events.some((event) => event.kind === "write" && event.outcome !== "unchanged");
  return !hasReconciled && !hasAttemptedChange;
}
