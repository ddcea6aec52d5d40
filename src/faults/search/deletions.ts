import type { ClientEvent } from "../table/index.js";
import { type Baseline, selectReconcileWrites, toSnapshotId } from "./baseline.js";
import type { Change, Difference, Finding } from "./types.js";

// Detects data loss in `trimast try`, which tests a controller by injecting faults. A controller may delete an object by
// mistake and recreate it, so that the end state looks correct. This check therefore compares its deletions with those
// of the baseline runs, which had no faults.

/** Recreating these resources has no side effects. Any other object or key may trigger work, which would then be done twice. */
const TEMPORARY_RESOURCES = ["configmaps", "secrets"];

/** Counts the controller's deletions of each object or key, except for the leader locks in `locks`. */
function countDeletions(events: readonly ClientEvent[], locks: ReadonlySet<string>): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const write of selectReconcileWrites(events, locks)) {
    const isDeletion = write.side === "api" ? write.verb.startsWith("delete") : write.changed.some(({ isGone }) => isGone);
    for (const id of isDeletion ? new Set(write.changed.map(({ name }) => toSnapshotId(write, name))) : [])
      counts.set(id, (counts.get(id) ?? 0) + 1);
  }
  return counts;
}

function formatDeletionCount(count: number): string {
  if (count === 0) return "never deleted";
  return count === 1 ? "deleted once" : `deleted ${count} times`;
}

/**
 * A key is the controller's own lock if, at each deletion, it had a lease and the controller had written it last. It
 * would have expired anyway.
 */
function isOwnLock(id: string, events: readonly ClientEvent[], changes: readonly Change[]): boolean {
  const ownRevisions = new Set(
    selectReconcileWrites(events, new Set()).flatMap(({ side, changed }) =>
      side === "store" ? changed.map(({ revision }) => revision) : [],
    ),
  );
  // An item without a resource is a plain etcd key.
  const keyChanges = changes.filter(({ item }) => item.resource === "" && item.name === id);
  const putsBeforeDeletions = keyChanges.flatMap(({ isGone, revision }, i) =>
    isGone && ownRevisions.has(revision) ? [keyChanges[i - 1]] : [],
  );
  return putsBeforeDeletions.length > 0 && putsBeforeDeletions.every((put) => put?.item.isLeased && ownRevisions.has(put.revision));
}

/** An object is temporary if, without faults, it is always deleted within the test step that created it. */
const isTemporaryObject = (id: string, { runs }: Baseline): boolean =>
  TEMPORARY_RESOURCES.some((resource) => id.startsWith(`${resource}/`)) && runs.flat().every(({ snapshot }) => !snapshot.has(id));

/**
 * Finds deletions that the controller made more often than in the baseline runs. Harmful ones are returned in `alarm`
 * and fail the test. Harmless ones, where a retry released its lock or removed a temporary object again, are returned in
 * `trace`. Fewer deletions are fine, because a controller that missed an intermediate state has less to clean up.
 */
export function findExtraDeletions(
  baseline: Baseline,
  events: readonly ClientEvent[],
  changes: readonly Change[],
): { readonly alarm: Finding | undefined; readonly trace: readonly Difference[] } {
  const { runs, rules, locks, isIgnored } = baseline;
  const allowed = runs.map((run) =>
    countDeletions(
      run.flatMap((phase) => phase.events),
      locks,
    ),
  );
  const extraDeletions = [...countDeletions(events, locks)].flatMap(([object, count]): readonly Difference[] => {
    const allowedCount = Math.max(...allowed.map((counts) => counts.get(object) ?? 0));
    const difference = { object, path: "", expected: formatDeletionCount(allowedCount), actual: formatDeletionCount(count) };
    // Only an object whose name is the same in every run can be compared with the baseline.
    return rules.isStableId(object) && count > allowedCount && !isIgnored(difference) ? [difference] : [];
  });
  const trace = extraDeletions.filter(({ object }) => isOwnLock(object, events, changes) || isTemporaryObject(object, baseline));
  const differences = extraDeletions.filter((one) => !trace.includes(one));
  const text = "it deleted what it does not delete without faults";
  return { alarm: differences.length === 0 ? undefined : { kind: "deleted", text, differences }, trace };
}
