import type { ClientEvent } from "../table/index.ts";
import { type Baseline, firstRunOf, isSameWatch, keyPrefixOf } from "./baseline.ts";
import { type Difference, isPlainKey, type Plan, type WatchTarget } from "./types.ts";

// `trimast try` tests a controller by running the user's test steps, first without faults (the baseline), and then with a plan of faults.
// After each step it takes a snapshot of all API objects and etcd keys, and notes the controller's open watches.
//
// A run with faults should match the baseline. But after a fault, even a correct controller may lack some of the baseline's objects and
// watches. This file decides which of them may be missing.

/**
 * Returns a function that checks whether a difference is a missing object that the controller had no reason to create.
 *
 * A step is hidden from the controller if the plan stops the controller, or withholds its watch events, during that step. For example,
 * suppose that one hidden step scales a workload up, and the next scales it down. The controller never creates the extra replica's PVC,
 * although it did so in the baseline.
 */
export function createOmissionCheck(baseline: Baseline, plan: Plan): (difference: Difference) => boolean {
  const baselineSteps = firstRunOf(baseline);
  const hiddenSteps = findHiddenSteps(plan);
  const snapshotBefore = baselineSteps[hiddenSteps.first - 1]?.snapshot;

  // Find what the baseline created in those steps. The last one is excluded, because the controller does see the state after it.
  const createdWhileHidden = baselineSteps
    .slice(hiddenSteps.first, hiddenSteps.last)
    .flatMap(({ snapshot }) => [...snapshot].filter(([id]) => !snapshotBefore?.has(id)));

  // Names may be generated, so only the start of an ID is compared: the prefix of a plain etcd key, or the resource of an API object.
  const idPrefixes = [...new Set(createdWhileHidden.map(([, item]) => (isPlainKey(item) ? keyPrefixOf(item.name) : `${item.resource}/`)))];
  return ({ object: id, isMissing }) => isMissing === true && idPrefixes.some((prefix) => id.startsWith(prefix));
}

/**
 * Returns the numbers of the first and last hidden step, or 0 for both if there is none. Each action of a plan runs `before` or `after`
 * a numbered step. "hold" withholds watch events until "release", and "stop" keeps the controller down until "start".
 */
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

  // A controller must open the watches that it had right after startup (step 0), and reopen those that the server ended.
  // Other watches are optional, because the controller may open them only on demand.
  const startupWatches = expectedAfterStep[0]?.watches ?? [];
  const endedByServer = eventsSinceProcessStart.filter((event) => event.kind === "watch ended" && event.how !== "by the client");
  const mustBeOpened = (watch: WatchTarget): boolean => [...startupWatches, ...endedByServer].some((other) => isSameWatch(watch, other));

  // A key with an etcd lease is typically a lock, which a client watches only while it waits for it. After a fault, the client that
  // waited in the baseline may hold the lock instead, so such a watch is not required.
  const leasedKeys = [...finalState.snapshot.values()].filter(({ isLeased }) => isLeased);
  const watchesLock = (watch: WatchTarget): boolean => leasedKeys.some(({ name }) => isSameWatch(watch, { side: "store", resource: name }));

  return finalState.watches.filter((watch) => mustBeOpened(watch) && !watchesLock(watch));
}
