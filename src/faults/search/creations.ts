import { type Baseline, firstRunOf, selectReconcileWrites, toSnapshotId } from "./baseline.ts";
import { idOf, type Snapshot } from "./types.ts";

/** Returns, for each step of the first run without faults, the IDs of the objects and keys that the controller itself created. */
export function listCreations(baseline: Baseline, initialState: Snapshot): readonly (readonly string[])[] {
  const existing = new Set(initialState.keys());
  return firstRunOf(baseline).map(({ events, changes }) => {
    const ownVersions = new Set(
      selectReconcileWrites(events, baseline.bookkeepingIds).flatMap((write) =>
        write.changed.map(({ name, revision }) => `${revision} ${toSnapshotId(write, name)}`),
      ),
    );
    const created = new Set<string>();
    for (const { item, revision, isGone } of changes) {
      const id = idOf(item);
      if (!isGone && !existing.has(id) && ownVersions.has(`${revision} ${id}`)) created.add(id);
      if (isGone) existing.delete(id);
      else existing.add(id);
    }
    return [...created];
  });
}
