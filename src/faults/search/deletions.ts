import type { ClientEvent } from "../table/index.js";
import { type Baseline, selectReconcileWrites, toSnapshotId } from "./baseline.js";
import type { Change, Difference, Finding } from "./types.js";

// Detects data loss in `trimast try`, which tests a controller by injecting faults. A controller may delete an object by mistake and
// recreate it, so that the end state looks correct. This check therefore compares its deletions with those of the baseline runs, which had
// no faults.
//
// A run consists of phases: the controller's startup, and then one phase for each of the user's test steps. Each phase records the
// controller's requests, and a snapshot of all data at its end. An ID is either a Kubernetes object's path, such as
// "configmaps/default/app", or a plain etcd key.

/** Recreating a ConfigMap or Secret has no side effects. Any other object or key may trigger work, which would then be done twice. */
const SAFE_TO_RECREATE_RESOURCES = ["configmaps", "secrets"];

/** Counts the controller's deletions by ID. Bookkeeping objects, such as Events and leader election Leases, are not counted. */
function countDeletions(events: readonly ClientEvent[], bookkeepingIds: ReadonlySet<string>): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const write of selectReconcileWrites(events, bookkeepingIds)) {
    // A write goes either to the Kubernetes API ("api") or directly to etcd ("store"). An etcd transaction can mix puts and deletes, so
    // each changed key has a flag, `isGone`, which is true if the key was deleted.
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
 * Returns whether an etcd key is the controller's own lock. That is the case if, each time the controller deleted the key, the key had a
 * lease and was last written by the controller. Deleting such a key is harmless, because it would have expired anyway.
 */
function isOwnLock(id: string, events: readonly ClientEvent[], changes: readonly Change[]): boolean {
  const ownRevisions = new Set(
    selectReconcileWrites(events, /* bookkeepingIds */ new Set()).flatMap(({ side, changed }) =>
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

/** A ConfigMap or Secret is temporary if it does not exist at the end of any phase of the baseline runs. */
const isTemporaryObject = (id: string, { runs }: Baseline): boolean =>
  SAFE_TO_RECREATE_RESOURCES.some((resource) => id.startsWith(`${resource}/`)) && runs.flat().every(({ snapshot }) => !snapshot.has(id));

interface ExtraDeletions {
  /** The finding that fails the test, or undefined if no extra deletion was harmful. */
  readonly harmful: Finding | undefined;
  /** The extra deletions that lose no data, because they affect only the controller's own etcd lock or a temporary object. */
  readonly harmless: readonly Difference[];
}

/**
 * Finds the objects and keys that the controller deleted more often than in any baseline run. Fewer deletions are fine, because a
 * controller that missed an intermediate state has less to clean up. `events` are the controller's requests in the run under test, and
 * `changes` are all changes to the store in that run.
 */
export function findExtraDeletions(baseline: Baseline, events: readonly ClientEvent[], changes: readonly Change[]): ExtraDeletions {
  const { runs, rules, bookkeepingIds: locks, isIgnored } = baseline;
  const countsPerBaselineRun = runs.map((run) =>
    countDeletions(
      run.flatMap((phase) => phase.events),
      locks,
    ),
  );
  const extraDeletions = [...countDeletions(events, locks)].flatMap(([object, count]): readonly Difference[] => {
    const allowedCount = Math.max(...countsPerBaselineRun.map((counts) => counts.get(object) ?? 0));
    // The field `path` is empty because the difference concerns the whole object.
    const difference = { object, path: "", expected: formatDeletionCount(allowedCount), actual: formatDeletionCount(count) };
    // Only an object whose name is the same in every run can be compared with the baseline.
    return rules.isStableId(object) && count > allowedCount && !isIgnored(difference) ? [difference] : [];
  });
  const harmless = extraDeletions.filter(({ object }) => isOwnLock(object, events, changes) || isTemporaryObject(object, baseline));
  const differences = extraDeletions.filter((deletion) => !harmless.includes(deletion));
  // The report shows this text, in which "it" is the controller: it deleted an object more often than in any run without faults.
  const text = "it deleted what it does not delete without faults";
  return { harmful: differences.length === 0 ? undefined : { kind: "deleted", text, differences }, harmless };
}
