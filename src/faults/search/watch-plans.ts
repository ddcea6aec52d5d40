import { type FaultKind, formatShortDuration, getFaultDefinition, type ObjectVersion } from "../table/index.js";
import { type Baseline, isSameWatch } from "./baseline.js";
import type { Phase, Plan, PlannedFault, WatchTarget } from "./types.js";

// Generates the fault plans with which `trimast try` breaks, silences or delays the watches of a controller under test. In a
// plan's description, "its watch" is that controller's.
//
// The plans are derived from the baseline, which records several runs of the user's test steps without faults. Step 0 is the
// controller's startup. A run is an array with the record of each step (the type `Phase`), and `checkpoints[n]` is the state at the
// end of step n on which all runs agree. A watch's `side` is the server that it uses: the Kubernetes API ("api") or etcd.
//
// A plan is a list of actions. For example, `{ before: 2, do: "set", fault }` injects the fault before step 2.

/** This delay gives the controller time to act on events of other resources first. */
const WATCH_DELAY_MS = 1_500;

/** The faults that terminate a watch, each with the words that describe it in a plan. */
const ENDING_DESCRIPTIONS = {
  // The server closes the stream, and the client can resume the watch.
  "watch-end": "ends",
  // The stream is aborted with an error, and the client can resume the watch.
  "watch-reset": "is reset",
  // The watch, and any attempt to resume it, gets a 410 error event, or a compaction error from etcd.
  "watch-expire": "expires",
  // The server closes the stream, and answers an attempt to resume the watch with the HTTP status 410.
  "watch-gone": "ends, and cannot be resumed",
} as const satisfies Partial<Record<FaultKind, string>>;
type Ending = keyof typeof ENDING_DESCRIPTIONS;

/** Creates a fault for this watch. The resource "*" stands for all resources, and gives a fault without a target. */
export const createWatchFault = (kind: FaultKind, { side, resource }: WatchTarget): PlannedFault => ({
  kind,
  side,
  ...(resource !== "*" && { target: resource }),
});
/** Returns the object versions that this watch delivered during one step. They are the `shown` lists of its "sent" records. */
const findDeliveredObjects = (stepRecord: Phase | undefined, watch: WatchTarget): readonly ObjectVersion[] =>
  (stepRecord?.events ?? []).flatMap((event) => (event.kind === "sent" && isSameWatch(event, watch) ? event.shown : []));

/**
 * Returns plans that disconnect the watch before the step, either once or twice in a row (`times`). The second disconnection
 * tests a client that has just reconnected. For step 0, the watch is disconnected while the controller starts.
 */
function createDisconnectPlans(watch: WatchTarget, step: number): readonly Plan[] {
  const when = step === 0 ? "at its start" : `before step ${step}`;
  return (["watch-end", "watch-reset"] as const).flatMap((kind) =>
    [1, 2].map((times) => ({
      kind,
      text: `its watch of ${watch.resource} ${ENDING_DESCRIPTIONS[kind]} ${times === 2 ? "twice " : ""}${when}`,
      actions: [{ before: step, do: "set", fault: { ...createWatchFault(kind, watch), times } }],
    })),
  );
}

/**
 * Returns a plan in which the watch delivers nothing during steps `from` to `to`, and is then terminated. The "hold" action starts to
 * withhold the watch's events. The "release" action discards them, and terminates the watch with the fault `ending`.
 */
function createSilencePlan(watch: WatchTarget, [from, to]: readonly [number, number], ending: Ending): Plan {
  const steps = from === to ? `step ${from}` : `steps ${from} to ${to}`;
  // If the watch can be resumed, the plan mainly tests the silence, so its kind is "watch-silent".
  const isResumable = ending === "watch-end" || ending === "watch-reset";
  return {
    kind: isResumable ? "watch-silent" : ending,
    text: `its watch of ${watch.resource} is silent during ${steps}, then ${ENDING_DESCRIPTIONS[ending]}`,
    actions: [
      { before: from, do: "hold", watch },
      { after: to, do: "release", fault: createWatchFault(ending, watch) },
    ],
  };
}

/**
 * Returns the pairs of steps in which the first creates an object and the second deletes it, or the first deletes it and the
 * second recreates it. A client that misses the events of both steps cannot detect them by comparing the names in a new list with
 * those in its cache.
 */
export function findCreateDeletePairs(run: readonly Phase[], watch: WatchTarget): readonly (readonly [number, number])[] {
  // The step that last created or deleted each object, by name.
  const lastTransitions = new Map<string, { readonly step: number; readonly isDeleted: boolean }>();
  const pairs = new Map<string, readonly [number, number]>();
  for (const [step, stepRecord] of run.entries()) {
    for (const { name, isGone: isDeleted = false } of findDeliveredObjects(stepRecord, watch)) {
      const previous = lastTransitions.get(name);
      if (previous?.isDeleted === isDeleted) continue;
      if (previous !== undefined && previous.step > 0 && previous.step < step) pairs.set(`${previous.step} ${step}`, [previous.step, step]);
      lastTransitions.set(name, { step, isDeleted });
    }
  }
  return [...pairs.values()];
}

/** Returns the steps during which this watch delivered events, if it was already open at the end of the previous step. */
export const findStepsWithEvents = (watch: WatchTarget, { runs: [run = []], checkpoints }: Baseline): readonly number[] =>
  [...run.keys()].filter(
    (step) => checkpoints[step - 1]?.watches.some((open) => isSameWatch(open, watch)) && findDeliveredObjects(run[step], watch).length > 0,
  );

function createPlansForWatch(watch: WatchTarget, baseline: Baseline): readonly Plan[] {
  const { runs, checkpoints } = baseline;
  const firstRun = runs[0] ?? [];
  const steps = findStepsWithEvents(watch, baseline);
  const pairs = findCreateDeletePairs(firstRun, watch).filter(([from]) => steps.includes(from));
  const createDelayPlan = (step: number): Plan => ({
    kind: "watch-late",
    text: `its watch of ${watch.resource} is ${formatShortDuration(WATCH_DELAY_MS)} late during step ${step}`,
    // Events are delayed by `delayMs`, and the fault expires after `forMs`.
    actions: [
      { before: step, do: "set", fault: { ...createWatchFault("watch-late", watch), delayMs: WATCH_DELAY_MS, forMs: WATCH_DELAY_MS } },
    ],
  });
  // Only an API watch can be reset, so an etcd watch is closed instead.
  const endings: readonly Ending[] = ["watch-expire", "watch-gone", watch.side === "api" ? "watch-reset" : "watch-end"];
  // A delay reorders events only if the controller has another watch open.
  const stepsWithOtherWatches = steps.filter((step) => (checkpoints[step - 1]?.watches.length ?? 0) > 1);
  return [
    ...pairs.flatMap((pair) => [createSilencePlan(watch, pair, "watch-expire"), createSilencePlan(watch, pair, "watch-gone")]),
    // Test later steps first. A client that wrongly resumes from an old revision receives all events since then again, and the more
    // steps have run, the more such events there are.
    ...steps
      .toReversed()
      .flatMap((step) => [
        ...createDisconnectPlans(watch, step),
        ...endings.map((ending) => createSilencePlan(watch, [step, step], ending)),
      ]),
    ...createDisconnectPlans(watch, 0),
    ...stepsWithOtherWatches.map(createDelayPlan),
  ].filter(({ actions }) =>
    // Keep only the plans whose faults are all defined for this watch's server.
    actions.every((action) => !("fault" in action) || getFaultDefinition(action.fault.kind)[watch.side] !== undefined),
  );
}

/** Returns the distinct watches that every baseline run had open at the end of some step. */
export function listWatches({ checkpoints }: Baseline): readonly WatchTarget[] {
  const all = checkpoints.flatMap(({ watches }) => watches);
  return all.filter((watch, i) => all.findIndex((other) => isSameWatch(watch, other)) === i);
}

/** Returns the plans for all watches. Those for the watches that delivered the most events after startup come first. */
export function createWatchPlans(baseline: Baseline): readonly Plan[] {
  const countEvents = (watch: WatchTarget): number =>
    (baseline.runs[0] ?? []).slice(1).flatMap((stepRecord) => findDeliveredObjects(stepRecord, watch)).length;
  return listWatches(baseline)
    .toSorted((a, b) => countEvents(b) - countEvents(a))
    .flatMap((watch) => createPlansForWatch(watch, baseline));
}
