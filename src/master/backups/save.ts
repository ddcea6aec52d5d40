import { join } from "node:path";
import type { ClusterFile } from "../../cluster/directory/index.ts";
import { DEFAULT_BACKUPS, VERSION } from "../../cluster/settings/index.ts";
import { omitUndefined } from "../../lib/base/index.ts";
import { buildClusterBackup } from "./cluster-backup.ts";
import { toBackupFailed } from "./failure.ts";
import { backupFileName, createFolder, readBackups, readDiskSpace, removeBackup, removeUnfinished, resolveBackupFolder } from "./folder.ts";
import { type BackupReason, checkDiskSpace, selectExpired } from "./plan.ts";
import { type SnapshotChunks, type WriteBackupOptions, writeBackup } from "./write.ts";

export interface SaveBackupOptions {
  /** The data directory that contains cluster.json, not the store member's subdirectory. */
  readonly dataDir: string;
  /** The name of the master (control-plane process) that saves the backup. Calls with the same name must not overlap. */
  readonly name: string;
  readonly reason: BackupReason;
  readonly chunks: SnapshotChunks;
  /** The parts of cluster.json that are saved next to the snapshot. */
  readonly clusterFile: Pick<ClusterFile, "spec" | "addedNodes" | "removedNodes">;
  /**
   * The last revision that is known to be committed. `trimast recover` sets it, because its snapshot of a stopped member also includes
   * the uncommitted entries of that member's log.
   */
  readonly committedRevision?: number;
  /** Default: now. */
  readonly time?: Date;
}

/** Saves and verifies one backup, then deletes expired ones. It ignores `spec.backups.enabled`. Rejects with BackupFailed. */
export async function saveBackup(options: SaveBackupOptions): Promise<{ readonly path: string }> {
  return saveAndPrune(options).catch((error: unknown) => Promise.reject(toBackupFailed(error)));
}

async function saveAndPrune({
  dataDir,
  name,
  reason,
  chunks,
  clusterFile,
  committedRevision,
  time = new Date(),
}: SaveBackupOptions): Promise<{ readonly path: string }> {
  const { keep, diskPercent } = clusterFile.spec.backups ?? DEFAULT_BACKUPS;
  const folder = resolveBackupFolder({ dataDir, name, spec: clusterFile.spec });
  await createFolder(folder);
  await removeUnfinished(folder, name);
  const metadata = { name, time, reason, release: VERSION };
  const path = join(folder, backupFileName(metadata));
  // `writeBackup` calls this before the first byte and then at intervals, and aborts the backup if it rejects.
  const ensureDiskSpace: NonNullable<WriteBackupOptions["ensureDiskSpace"]> = async (size) => {
    const spaceError = checkDiskSpace({ ...size, folder, reason, diskPercent, disk: await readDiskSpace(folder) });
    if (spaceError !== undefined) throw spaceError;
  };
  const cluster = { ...buildClusterBackup(dataDir, clusterFile), ...omitUndefined({ committedRevision }) };
  await writeBackup({ path, chunks, ensureDiskSpace, cluster });
  const [backups, disk] = [await readBackups(folder, name), await readDiskSpace(folder)];
  for (const expired of selectExpired({ backups, disk, keep, diskPercent, saved: { ...metadata, path } })) await removeBackup(expired.path);
  return { path };
}
