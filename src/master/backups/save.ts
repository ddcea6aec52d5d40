import { join } from "node:path";
import type { ClusterFile } from "../../cluster/directory/index.js";
import { DEFAULT_BACKUPS, VERSION } from "../../cluster/settings/index.js";
import { clusterBackupOf } from "./cluster-backup.js";
import { toBackupFailed } from "./failure.js";
import { createFolder, fileNameOf, findFolder, readBackups, readDisk, removeBackup, removeUnfinished } from "./folder.js";
import { type BackupReason, checkDiskSpace, selectExpired } from "./plan.js";
import { type Chunks, type WriteBackup, writeBackup } from "./write.js";

export interface SaveBackup {
  /** The cluster's directory, not the member's. */
  readonly dataDir: string;
  /** The master's name. Only one backup at a time may be saved under a name. */
  readonly name: string;
  readonly reason: BackupReason;
  readonly chunks: Chunks;
  readonly file: Pick<ClusterFile, "spec" | "addedNodes">;
  /** Default: now. */
  readonly time?: Date;
}

/** Saves and verifies one backup, then deletes those that it replaces. It does so even if `spec.backups.enabled` is false. Rejects with
 *  BackupFailed. */
export async function saveBackup(request: SaveBackup): Promise<{ readonly path: string }> {
  return saveAndPrune(request).catch((error: unknown) => Promise.reject(toBackupFailed(error)));
}

async function saveAndPrune({ dataDir, name, reason, chunks, file, time = new Date() }: SaveBackup): Promise<{ readonly path: string }> {
  const { keep, diskPercent } = file.spec.backups ?? DEFAULT_BACKUPS;
  const folder = findFolder({ dataDir, name, spec: file.spec });
  await createFolder(folder);
  await removeUnfinished(folder, name);
  const named = { name, time, reason, release: VERSION };
  const path = join(folder, fileNameOf(named));
  const checkRoom: NonNullable<WriteBackup["checkRoom"]> = async (size) => {
    const refusal = checkDiskSpace({ ...size, folder, reason, diskPercent, disk: await readDisk(folder) });
    if (refusal !== undefined) throw refusal;
  };
  await writeBackup({ path, chunks, checkRoom, cluster: clusterBackupOf(dataDir, file) });
  const [backups, disk] = [await readBackups(folder, name), await readDisk(folder)];
  for (const expired of selectExpired({ backups, disk, keep, diskPercent, saved: { ...named, path } })) await removeBackup(expired.path);
  return { path };
}
