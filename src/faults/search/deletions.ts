import type { ClientEvent } from "../table/index.ts";
import { type Baseline, selectReconcileWrites, toSnapshotId } from "./baseline.ts";
import { type Change, type Difference, type Finding, isPlainKey, WHOLE_OBJECT } from "./types.ts";

// Detects data loss in `trimast try`, which tests a controller by injecting faults. A controller may delete an object by mistake and
// recreate it, so that the end state looks correct. This check therefore compares its deletions with those of the baseline runs, which had
// no faults.

/** Recreating a ConfigMap or Secret has no side effects. Any other object or key may trigger work, which would then be done twice. */
const SAFE_TO_RECREATE_RESOURCES = ["configmaps", "secrets"];

/** Counts the controller's deletions by ID. Bookkeeping objects, such as Events and leader election Leases, are not counted. */
function countDeletions(events: readonly ClientEvent[], bookkeepingIds: ReadonlySet<string>): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const write of selectReconcileWrites(events, bookkeepingIds)) {
    const isKubernetesWrite = write.side === "api";
    const isDeletion = isKubernetesWrite ? write.verb.startsWith("delete") : write.changed.some(({ isGone }) => isGone);
    if (!isDeletion) continue;
    const ids = new Set(write.changed.map(({ name }) => toSnapshotId(write, name)));
    for (const id of ids) counts.set(id, (counts.get(id) ?? 0) + 1);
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
  const etcdWrites = selectReconcileWrites(events).filter(({ side }) => side === "store");
  const ownRevisions = new Set(etcdWrites.flatMap(({ changed }) => changed.map(({ revision }) => revision)));

  const keyChanges = changes.filter(({ item }) => isPlainKey(item) && item.name === id);
  const putsBeforeDeletions = keyChanges.flatMap(({ isGone, revision }, i) =>
    isGone && ownRevisions.has(revision) ? [keyChanges[i - 1]] : [],
  );
  return putsBeforeDeletions.length > 0 && putsBeforeDeletions.every((put) => put?.item.isLeased && ownRevisions.has(put.revision));
}

/** A ConfigMap or Secret is temporary if it does not exist at the end of any step of the baseline runs. */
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
  const { runs, rules, bookkeepingIds, isIgnored } = baseline;
  const eventsPerBaselineRun = runs.map((run) => run.flatMap((step) => step.events));
  const countsPerBaselineRun = eventsPerBaselineRun.map((runEvents) => countDeletions(runEvents, bookkeepingIds));

  const extraDeletions = [...countDeletions(events, bookkeepingIds)].flatMap(([id, count]): readonly Difference[] => {
    // An object with a random name has no counterpart in the baseline.
    if (!rules.occursInEveryRun(id)) return [];
    const allowedCount = Math.max(...countsPerBaselineRun.map((counts) => counts.get(id) ?? 0));
    const difference = { object: id, path: WHOLE_OBJECT, expected: formatDeletionCount(allowedCount), actual: formatDeletionCount(count) };
    return count > allowedCount && !isIgnored(difference) ? [difference] : [];
  });

  const harmless = extraDeletions.filter(({ object }) => isOwnLock(object, events, changes) || isTemporaryObject(object, baseline));
  const differences = extraDeletions.filter((deletion) => !harmless.includes(deletion));
  const text = "it deleted what it does not delete without faults";
  return { harmful: differences.length === 0 ? undefined : { kind: "deleted", text, differences }, harmless };
}
