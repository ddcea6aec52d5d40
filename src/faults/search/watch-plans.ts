import { type FaultKind, formatShortDuration, isSupportedOn, type ObjectVersion } from "../table/index.ts";
import { type Baseline, firstRunOf, isSameWatch } from "./baseline.ts";
import { injectBeforeStep, type Plan, type PlannedFault, STARTUP_STEP, type StepRecord, type WatchTarget } from "./types.ts";

// Generates the fault plans with which `trimast try` breaks, silences or delays the watches of the controller under test. The watches
// are taken from the baseline, which records several runs of the user's test steps without faults.
//
// A plan has a text for the report, in which "its" refers to the controller, and actions that are carried out before or after a step.
// A watch belongs to one of two sides: the Kubernetes API ("api") or etcd ("store").

/** This delay gives the controller time to act on events of other resources first. */
const WATCH_DELAY_MS = 1_500;

/** The faults that terminate a watch, each with the words that describe it in a plan. */
const ENDING_DESCRIPTIONS = {
  // The server closes the stream, and the client can resume the watch.
  "watch-end": "ends",
  // The stream is aborted with an error, and the client can resume the watch.
  "watch-reset": "is reset",
  // The client must list again. It learns that inside the stream, from a 410 error event or from etcd's compaction error.
  "watch-expire": "expires",
  // The client must list again too. It learns that only when it tries to resume, from a response with the HTTP status 410.
  "watch-gone": "ends, and cannot be resumed",
} as const satisfies Partial<Record<FaultKind, string>>;
type Ending = keyof typeof ENDING_DESCRIPTIONS;

/** Returns the plans for all watches. Those for the watches that delivered the most events after startup come first. */
export function createWatchPlans(baseline: Baseline): readonly Plan[] {
  const stepsAfterStartup = firstRunOf(baseline).slice(1);
  const countEvents = (watch: WatchTarget): number => stepsAfterStartup.flatMap((record) => findDeliveredObjects(record, watch)).length;
  return listWatches(baseline)
    .toSorted((a, b) => countEvents(b) - countEvents(a))
    .flatMap((watch) => createPlansForWatch(watch, baseline));
}

function createPlansForWatch(watch: WatchTarget, baseline: Baseline): readonly Plan[] {
  const steps = findStepsWithEvents(watch, baseline);
  const createDeletePairs = findCreateDeletePairs(firstRunOf(baseline), watch).filter(([from]) => steps.includes(from));
  // A delay reorders events only if the controller has another watch open.
  const stepsWithOtherWatches = steps.filter((step) => watchesOpenBefore(step, baseline).length > 1);

  const plans = [
    ...createDeletePairs.flatMap((pair) => [createSilencePlan(watch, pair, "watch-expire"), createSilencePlan(watch, pair, "watch-gone")]),
    // Test later steps first. The longer the history, the more events a client gets twice if it wrongly resumes from an old revision.
    ...steps.toReversed().flatMap((step) => createPlansForStep(watch, step)),
    ...createDisconnectPlans(watch, STARTUP_STEP),
    ...stepsWithOtherWatches.map((step) => createDelayPlan(watch, step)),
  ];
  // The plans above ignore that some faults exist on only one side, so those that do not apply are dropped here.
  return plans.filter((plan) => faultsOf(plan).every(({ kind }) => isSupportedOn(kind, watch.side)));
}

const faultsOf = ({ actions }: Plan): readonly PlannedFault[] => actions.flatMap((action) => ("fault" in action ? [action.fault] : []));

function createPlansForStep(watch: WatchTarget, step: number): readonly Plan[] {
  // A silence plan holds back the watch's events, and then terminates the watch. Testing one of the two resumable endings is enough.
  const resumableEnding = watch.side === "api" ? "watch-reset" : "watch-end";
  const endings: readonly Ending[] = ["watch-expire", "watch-gone", resumableEnding];
  return [...createDisconnectPlans(watch, step), ...endings.map((ending) => createSilencePlan(watch, [step, step], ending))];
}

/** Creates a fault for this watch. The resource "*" stands for all resources, and gives a fault without a target. */
export const createWatchFault = (kind: FaultKind, { side, resource }: WatchTarget): PlannedFault => ({
  kind,
  side,
  ...(resource !== "*" && { target: resource }),
});

const createDelayPlan = (watch: WatchTarget, step: number): Plan => ({
  kind: "watch-late",
  text: `its watch of ${watch.resource} is ${formatShortDuration(WATCH_DELAY_MS)} late during step ${step}`,
  actions: [injectBeforeStep(step, { ...createWatchFault("watch-late", watch), delayMs: WATCH_DELAY_MS, forMs: WATCH_DELAY_MS })],
});

/** Returns plans that disconnect the watch once or twice in a row. The second disconnection tests a client that has just reconnected. */
function createDisconnectPlans(watch: WatchTarget, step: number): readonly Plan[] {
  const when = step === STARTUP_STEP ? "at its start" : `before step ${step}`;
  return (["watch-end", "watch-reset"] as const).flatMap((kind) =>
    [1, 2].map((times) => ({
      kind,
      text: `its watch of ${watch.resource} ${ENDING_DESCRIPTIONS[kind]} ${times === 2 ? "twice " : ""}${when}`,
      actions: [injectBeforeStep(step, { ...createWatchFault(kind, watch), times })],
    })),
  );
}

/** Returns a plan that holds back the watch's events during steps `from` to `to`, and then terminates the watch without them. */
function createSilencePlan(watch: WatchTarget, [from, to]: readonly [number, number], ending: Ending): Plan {
  const steps = from === to ? `step ${from}` : `steps ${from} to ${to}`;
  // If the watch can be resumed, the plan mainly tests the silence, so its kind is "watch-silent".
  const isResumable = ending === "watch-end" || ending === "watch-reset";
  return {
    kind: isResumable ? "watch-silent" : ending,
    text: `its watch of ${watch.resource} is silent during ${steps}, then ${ENDING_DESCRIPTIONS[ending]}`,
    actions: [
      { before: from, do: "hold", watch },
      // This ends the silence with the fault, and discards the events that were held back.
      { after: to, do: "release", fault: createWatchFault(ending, watch) },
    ],
  };
}

/**
 * Returns the pairs of steps in which the first creates an object and the second deletes it, or the first deletes it and the
 * second recreates it. A client that misses the events of both steps cannot detect them by comparing the names in a new list with
 * those in its cache.
 */
export function findCreateDeletePairs(run: readonly StepRecord[], watch: WatchTarget): readonly (readonly [number, number])[] {
  // The step that last created or deleted each object, by name.
  const lastTransitions = new Map<string, { readonly step: number; readonly isDeleted: boolean }>();
  const pairs = new Map<string, readonly [number, number]>();
  for (const [step, stepRecord] of run.entries()) {
    for (const { name, isGone: isDeleted = false } of findDeliveredObjects(stepRecord, watch)) {
      const previous = lastTransitions.get(name);
      const isMereUpdate = previous?.isDeleted === isDeleted;
      if (isMereUpdate) continue;
      const followsEarlierTestStep = previous !== undefined && previous.step > STARTUP_STEP && previous.step < step;
      if (followsEarlierTestStep) pairs.set(`${previous.step} ${step}`, [previous.step, step]);
      lastTransitions.set(name, { step, isDeleted });
    }
  }
  return [...pairs.values()];
}

/** Returns the steps that began with this watch already open, and in which it delivered events. */
export function findStepsWithEvents(watch: WatchTarget, baseline: Baseline): readonly number[] {
  return firstRunOf(baseline).flatMap((record, step) => {
    const wasOpen = watchesOpenBefore(step, baseline).some((open) => isSameWatch(open, watch));
    return wasOpen && findDeliveredObjects(record, watch).length > 0 ? [step] : [];
  });
}

/** Returns the watches that every baseline run had open at the end of the previous step. */
const watchesOpenBefore = (step: number, baseline: Baseline): readonly WatchTarget[] => baseline.expectedAfterStep[step - 1]?.watches ?? [];

/** Returns the object versions that the watch sent to the controller during the step. */
const findDeliveredObjects = ({ events }: StepRecord, watch: WatchTarget): readonly ObjectVersion[] =>
  events.flatMap((event) => (event.kind === "sent" && isSameWatch(event, watch) ? event.shown : []));

/** Returns the distinct watches that every baseline run had open at the end of some step. */
export function listWatches({ expectedAfterStep }: Baseline): readonly WatchTarget[] {
  const all = expectedAfterStep.flatMap(({ watches }) => watches);
  return all.filter((watch, i) => all.findIndex((other) => isSameWatch(watch, other)) === i);
}
