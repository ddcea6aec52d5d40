import type { ClientEvent } from "../table/index.js";
import { type Baseline, firstRunOf, isSameWatch, keyPrefixOf } from "./baseline.js";
import { type Difference, isPlainKey, type Plan, type WatchTarget } from "./types.js";

// `trimast try` compares a controller's run with faults against a baseline of runs without faults. After a fault, even a correct
// controller may lack some of the baseline's objects and watches. This file decides which.

/**
 * Returns a function that checks whether a difference is a missing object that the controller had no reason to create.
 *
 * A fault plan can hide test steps from the controller. For example, if the controller is down while one step scales a workload
 * up and the next scales it down, it never creates the extra replica's PVC, although it did so in the baseline.
 */
export function createOmissionCheck(baseline: Baseline, plan: Plan): (difference: Difference) => boolean {
  const run = firstRunOf(baseline);
  const hiddenSteps = findHiddenSteps(plan);
  const snapshotBefore = run[hiddenSteps.first - 1]?.snapshot;

  // The last hidden step is excluded, because the controller does see the state after that step.
  const createdWhileHidden = run
    .slice(hiddenSteps.first, hiddenSteps.last)
    .flatMap(({ snapshot }) => [...snapshot].filter(([id]) => !snapshotBefore?.has(id)));

  // Names may be generated, so tolerate any missing object of the same resource, or any missing etcd key with the same prefix.
  const idPrefixes = [...new Set(createdWhileHidden.map(([, item]) => (isPlainKey(item) ? keyPrefixOf(item.name) : `${item.resource}/`)))];
  return ({ object, isMissing }) => isMissing === true && idPrefixes.some((prefix) => object.startsWith(prefix));
}

/** Returns the steps during which the plan holds back watch events or stops the controller. Both bounds are 0 if there are none. */
function findHiddenSteps({ actions }: Plan): { readonly first: number; readonly last: number } {
  const [first = 0] = actions.flatMap((action) =>
    (action.do === "hold" || action.do === "stop") && "before" in action ? [action.before] : [],
  );
  const [last = 0] = actions.flatMap((action) =>
    (action.do === "release" || action.do === "start") && "after" in action ? [action.after] : [],
  );
  return { first, last };
}

/** Returns those of the baseline's final watches that the controller must have open after the last step. */
export function requiredWatches({ expectedAfterStep }: Baseline, eventsSinceProcessStart: readonly ClientEvent[]): readonly WatchTarget[] {
  const finalState = expectedAfterStep.at(-1);
  if (finalState === undefined) return [];

  // A controller must open its startup watches, and reopen those that the server ended. It may open the others only on demand.
  const startupWatches = expectedAfterStep[0]?.watches ?? [];
  const endedByServer = eventsSinceProcessStart.filter((event) => event.kind === "watch ended" && event.how !== "by the client");
  const mustBeOpened = (watch: WatchTarget): boolean => [...startupWatches, ...endedByServer].some((other) => isSameWatch(watch, other));

  // A key with an etcd lease is typically a lock, which a client watches only while it waits for it. After a fault, the client that
  // waited in the baseline may hold the lock instead, so such a watch is not required.
  const leasedKeys = [...finalState.snapshot.values()].filter(({ isLeased }) => isLeased);
  const watchesLock = (watch: WatchTarget): boolean => leasedKeys.some(({ name }) => isSameWatch(watch, { side: "store", resource: name }));

  return finalState.watches.filter((watch) => mustBeOpened(watch) && !watchesLock(watch));
}
