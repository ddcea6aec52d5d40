import type { Baseline } from "./baseline.ts";
import { downtimePlan, type FirstWrite, firstWritesPerStep } from "./lifecycle-plans.ts";
import { injectBeforeStep, type Plan, type WatchTarget } from "./types.ts";
import { createWatchFault, findStepsWithEvents, listWatches } from "./watch-plans.ts";

/**
 * Returns the plans with which `trimast try` injects a second fault while the controller under test recovers from the first. They are
 * derived from the baseline, a recording of the user's test steps without faults.
 */
export function recoveryPlans(baseline: Baseline): readonly Plan[] {
  const watchPlans = listWatches(baseline).flatMap((watch) => {
    const lastStep = findStepsWithEvents(watch, baseline).at(-1);
    if (lastStep === undefined) return [];
    return [breakWatchTwice(watch, lastStep, "watch-end"), breakWatchTwice(watch, lastStep, "watch-expire")];
  });
  // The remaining plans are only for a long-running controller, and not for a program that exits like a Job.
  if (baseline.exitsWhenDone) return watchPlans;

  const writePlans = firstWritesPerStep(baseline).flatMap((write) => [
    disruptWriteAfterDowntime(write, "write-error"),
    disruptWriteAfterDowntime(write, "kill"),
  ]);
  return [...watchPlans, ...writePlans];
}

/** Holds back the watch's events during the step, and then ends the watch without them. The reopened watch is ended again. */
function breakWatchTwice(watch: WatchTarget, step: number, firstFault: "watch-end" | "watch-expire"): Plan {
  const ending = firstFault === "watch-end" ? "ends" : "expires";
  const firstFaultText = `its watch of ${watch.resource} misses step ${step} and ${ending}`;
  return {
    kind: "second-fault",
    text: `${firstFaultText}; the next one ends before its first event`,
    firstFaultText,
    actions: [
      { before: step, do: "hold", watch },
      { after: step, do: "release", fault: createWatchFault(firstFault, watch), again: createWatchFault("watch-end", watch) },
    ],
  };
}

/** Stops the controller for one step, and injects a fault at the first write with which it catches up. */
function disruptWriteAfterDowntime({ step, filter, label }: FirstWrite, kind: "write-error" | "kill"): Plan {
  const downtime = downtimePlan(step, step);
  // The fault is set before the step, but can hit only after it, when the controller runs again.
  const secondFaultText = kind === "kill" ? `it is killed after its ${label}` : `its ${label}, fails`;
  return {
    kind: "second-fault",
    text: `${downtime.text}; then ${secondFaultText}`,
    firstFaultText: downtime.text,
    actions: [...downtime.actions, injectBeforeStep(step, { kind, ...filter, skip: 0, times: 1 })],
  };
}
