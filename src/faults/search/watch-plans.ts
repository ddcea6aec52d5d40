import { type FaultKind, formatShortDuration, getFaultDefinition, type ObjectVersion } from "../table/index.js";
import { type Baseline, isSameWatch } from "./baseline.js";
import type { Phase, Plan, PlannedFault, WatchTarget } from "./types.js";

// Generates the fault plans with which `trimast try` breaks, silences or delays watches. Plans are derived from the
// baseline, which records the user's test steps without faults. Step 0 is the controller's startup, and "it" in a plan's
// description is the controller under test.

/** This delay gives the controller time to act on events of other resources first. */
const WATCH_DELAY_MS = 1_500;

const ENDING_DESCRIPTIONS = {
  "watch-end": "ends",
  "watch-reset": "is reset",
  "watch-expire": "expires",
  "watch-gone": "ends, and cannot be resumed",
} as const satisfies Partial<Record<FaultKind, string>>;
type Ending = keyof typeof ENDING_DESCRIPTIONS;

export const createWatchFault = (kind: FaultKind, { side, resource }: WatchTarget): PlannedFault => ({
  kind,
  side,
  ...(resource !== "*" && { target: resource }),
});
/** Returns the object versions that this watch delivered during a phase, which is one step of a run. */
const findSentEvents = (phase: Phase | undefined, watch: WatchTarget): readonly ObjectVersion[] =>
  (phase?.events ?? []).flatMap((event) => (event.kind === "sent" && isSameWatch(event, watch) ? event.shown : []));

/** Breaks the watch once, and twice in a row: the second break hits a client that has just reconnected. */
function breakPlans(watch: WatchTarget, step: number): readonly Plan[] {
  const when = step === 0 ? "at its start" : `before step ${step}`;
  return (["watch-end", "watch-reset"] as const).flatMap((kind) =>
    [1, 2].map((times) => ({
      kind,
      text: `its watch of ${watch.resource} ${ENDING_DESCRIPTIONS[kind]} ${times === 2 ? "twice " : ""}${when}`,
      actions: [{ before: step, do: "set", fault: { ...createWatchFault(kind, watch), times } }],
    })),
  );
}

/** Withholds the watch's events during these steps, and then ends the watch without delivering them. */
function withholdEventsPlan(watch: WatchTarget, [from, to]: readonly [number, number], ending: Ending): Plan {
  const steps = from === to ? `step ${from}` : `steps ${from} to ${to}`;
  return {
    kind: ending === "watch-end" || ending === "watch-reset" ? "watch-silent" : ending,
    text: `its watch of ${watch.resource} is silent during ${steps}, then ${ENDING_DESCRIPTIONS[ending]}`,
    actions: [
      { before: from, do: "hold", watch },
      { after: to, do: "release", fault: createWatchFault(ending, watch) },
    ],
  };
}

/** Returns the pairs of steps that create and delete an object, or delete and recreate it. A client that misses both sees the same names. */
export function findCreateDeletePairs(run: readonly Phase[], watch: WatchTarget): readonly (readonly [number, number])[] {
  const last = new Map<string, { readonly step: number; readonly isGone: boolean }>();
  const pairs = new Map<string, readonly [number, number]>();
  for (const [step, phase] of run.entries()) {
    for (const { name, isGone = false } of findSentEvents(phase, watch)) {
      const before = last.get(name);
      if (before?.isGone === isGone) continue;
      if (before !== undefined && before.step > 0 && before.step < step) pairs.set(`${before.step} ${step}`, [before.step, step]);
      last.set(name, { step, isGone });
    }
  }
  return [...pairs.values()];
}

/** Returns the steps during which this watch was already open and delivered events. */
export const stepsWithEvents = (watch: WatchTarget, { runs: [run = []], checkpoints }: Baseline): readonly number[] =>
  [...run.keys()].filter(
    (step) => checkpoints[step - 1]?.watches.some((open) => isSameWatch(open, watch)) && findSentEvents(run[step], watch).length > 0,
  );

function plansForWatch(watch: WatchTarget, baseline: Baseline): readonly Plan[] {
  const {
    runs: [run = []],
    checkpoints,
  } = baseline;
  const steps = stepsWithEvents(watch, baseline);
  const pairs = findCreateDeletePairs(run, watch).filter(([from]) => steps.includes(from));
  const delayPlan = (step: number): Plan => ({
    kind: "watch-late",
    text: `its watch of ${watch.resource} is ${formatShortDuration(WATCH_DELAY_MS)} late during step ${step}`,
    actions: [
      { before: step, do: "set", fault: { ...createWatchFault("watch-late", watch), delayMs: WATCH_DELAY_MS, forMs: WATCH_DELAY_MS } },
    ],
  });
  const endings: readonly Ending[] = ["watch-expire", "watch-gone", watch.side === "api" ? "watch-reset" : "watch-end"];
  return [
    ...pairs.flatMap((pair) => [withholdEventsPlan(watch, pair, "watch-expire"), withholdEventsPlan(watch, pair, "watch-gone")]),
    // Test later steps first: resuming from a wrong revision replays more events there.
    ...steps
      .toReversed()
      .flatMap((step) => [...breakPlans(watch, step), ...endings.map((ending) => withholdEventsPlan(watch, [step, step], ending))]),
    ...breakPlans(watch, 0),
    ...steps.filter((step) => (checkpoints[step - 1]?.watches.length ?? 0) > 1).map(delayPlan),
  ].filter(({ actions }) =>
    // Keep only the faults that exist for this watch's server (`side`), which is the Kubernetes API or the etcd store.
    actions.every((action) => !("fault" in action) || getFaultDefinition(action.fault.kind)[watch.side] !== undefined),
  );
}

/** Returns the distinct watches that every baseline run had open at the end of some step (a checkpoint). */
export function listWatches({ checkpoints }: Baseline): readonly WatchTarget[] {
  const all = checkpoints.flatMap(({ watches }) => watches);
  return all.filter((watch, i) => all.findIndex((other) => isSameWatch(watch, other)) === i);
}

/** Watches that carry more events come first. */
export function watchPlans(baseline: Baseline): readonly Plan[] {
  const countEvents = (watch: WatchTarget): number =>
    (baseline.runs[0] ?? []).slice(1).flatMap((phase) => findSentEvents(phase, watch)).length;
  return listWatches(baseline)
    .toSorted((a, b) => countEvents(b) - countEvents(a))
    .flatMap((watch) => plansForWatch(watch, baseline));
}
