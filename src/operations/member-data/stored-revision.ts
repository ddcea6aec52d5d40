import { join } from "node:path";
import { listFolder } from "../../cluster/directory/index.ts";
import { whileLocked } from "../../cluster/lock/index.ts";
import { SILENT } from "../../lib/host/index.ts";
import { createNodeDisk } from "../../lib/host/node/index.ts";
import { openLevelBackend } from "../../store/backend/index.ts";
import { decodeNumber, META_COMPACT } from "../../store/mvcc/index.ts";

/**
 * Returns an upper bound of the revision in the last checkpoint of the first stopped member that can be read, or undefined if none can.
 * A restore raises the revision together with the compaction mark, and each later log entry adds at most one.
 */
export async function estimateRevision(memberDirectories: readonly string[]): Promise<number | undefined> {
  for (const directory of memberDirectories) {
    // Opening a backend that is missing would create one.
    if (!listFolder(directory, "backend").includes("CURRENT")) continue;
    // Damaged data is a common reason for a restore, and must not prevent it.
    const revision = await whileLocked(directory, () => readUpperBound(directory).catch(() => undefined));
    if (revision !== undefined) return revision;
  }
  return undefined;
}

async function readUpperBound(directory: string): Promise<number> {
  const disk = await createNodeDisk(directory);
  const backend = await openLevelBackend({ log: SILENT, disk, directory: "backend", nativeDirectory: join(directory, "backend") });
  try {
    const mark = backend.get(META_COMPACT);
    return (mark === undefined ? 1 : decodeNumber(mark, 0)) + (backend.checkpointed?.appliedIndex ?? 0);
  } finally {
    await backend.close();
  }
}
