import { existsSync, lstatSync, mkdirSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { type LocalVolume, localVolumes, type RestoreTransaction, STAGING_FOLDER } from "../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import { shellQuote } from "../../cluster/settings/index.ts";
import { checksumOf, volumesBackupPath } from "../../master/backups/index.ts";
import { throwVolumesError, volumePath } from "../backup/index.ts";
import { OperationError } from "../base/index.ts";

// A backup consists of a snapshot of the store and, optionally, an archive of local PersistentVolumes. This module restores the volumes:
// 1. `stageVolumes` unpacks the archive into a staging folder.
// 2. `publish` records each volume's fingerprint (inode and modification time), and then moves the volumes into place. The
//    `RestoreTransaction` keeps the fingerprints in a marker file, which exists until the restore has finished.
// 3. If the restore is interrupted, `discardVolumes` uses the fingerprints to remove exactly the volumes that the restore created.

const importContainersModule = () => import("../../node/containers/index.ts");

/** Only paths of this form are ever moved or removed, regardless of what an archive's index or a marker file contains. */
const VOLUME_PATH = /^node\/(?!\.\.?\/)[^/]+\/claims\/pvc-[^/]+$/;

/** `missing` lists volumes that the cluster had, but whose files are neither in the backup nor in the directory. */
export type RestoredVolumes =
  { readonly kind: "none" } | { readonly kind: "restored" | "missing"; readonly volumes: readonly LocalVolume[] };

export interface StagedVolumes {
  /** Moves the volumes into the data directory, durably. */
  publish(transaction: RestoreTransaction): Promise<RestoredVolumes>;
}
export const NO_VOLUMES: StagedVolumes = { publish: async () => ({ kind: "none" }) };

/**
 * Unpacks the backup's volumes into the staging folder. It throws rather than overwrite an existing volume, which may
 * be newer. `recordedVolumes` are those that the cluster had. If the backup has no archive, they show which ones are missing.
 */
export async function stageVolumes(snapshotPath: string, dataDir: string, recordedVolumes: readonly LocalVolume[]): Promise<StagedVolumes> {
  const archive = volumesBackupPath(snapshotPath);
  if (!existsSync(archive)) {
    const volumes = recordedVolumes.filter((volume) => !existsSync(join(dataDir, volumePath(volume))));
    return volumes.length === 0 ? NO_VOLUMES : { publish: async () => ({ kind: "missing", volumes }) };
  }

  const { unpackVolumes } = await importContainersModule();
  const { index, paths } = await readArchivedVolumes(snapshotPath, dataDir);
  const staging = join(dataDir, STAGING_FOLDER);
  const alreadyStagedPath = index.paths.find((path) => existsSync(join(staging, path)));
  if (alreadyStagedPath !== undefined) throw new OperationError("volumesFailed", `${join(staging, alreadyStagedPath)} already exists`);
  mkdirSync(staging, { recursive: true, mode: CLUSTER_LIMITS.DIRECTORY_MODE });
  // `unpackVolumes` gets the unfiltered paths. It validates them itself, and rejects an index that lists anything but volumes.
  await unpackVolumes(archive, { base: staging, paths: index.paths }).catch(throwVolumesError);
  return { publish: (transaction) => publish(dataDir, paths, transaction) };
}

/** Throws if the backup has an archive of volumes that cannot be restored into the directory, whose cluster may be running. */
export async function checkArchivedVolumes(snapshotPath: string, dataDir: string): Promise<void> {
  if (existsSync(volumesBackupPath(snapshotPath))) await readArchivedVolumes(snapshotPath, dataDir, { mayBeRunning: true });
}

async function readArchivedVolumes(snapshotPath: string, dataDir: string, { mayBeRunning = false } = {}) {
  const archive = volumesBackupPath(snapshotPath);
  const { readVolumeIndex } = await importContainersModule();
  const index = await readVolumeIndex(archive).catch(throwVolumesError);
  const paths = index.paths.filter((path) => VOLUME_PATH.test(path));
  const conflictingPath = paths.find((path) => existsSync(join(dataDir, path)));
  const firstStep = mayBeRunning ? `trimast down --data-dir ${shellQuote(dataDir)}; then ` : "";
  if (conflictingPath !== undefined)
    throw new OperationError("volumesFailed", `${join(dataDir, conflictingPath)} already exists`, {
      fix: `${firstStep}move ${shellQuote(join(dataDir, "node"))} away to take the backup's volumes, or ${shellQuote(archive)} to keep those that are there`,
    });
  if (index.snapshot !== checksumOf(snapshotPath))
    throw new OperationError("volumesFailed", `${archive} was written with another snapshot than ${snapshotPath}`);
  return { index, paths };
}

async function publish(dataDir: string, paths: readonly string[], transaction: RestoreTransaction): Promise<RestoredVolumes> {
  const { moveVolumes, removeVolumes, syncVolumeFolders } = await importContainersModule();
  const staging = resolve(dataDir, STAGING_FOLDER);
  await syncVolumeFolders([staging]);
  transaction.recordVolumes(Object.fromEntries(paths.map((path) => [path, volumeFingerprint(join(staging, path))])));

  const folders = [...new Set(paths.map((path) => dirname(path)))];
  for (const folder of folders) {
    mkdirSync(join(dataDir, folder), { recursive: true, mode: CLUSTER_LIMITS.DIRECTORY_MODE });
    const staged = paths.filter((path) => dirname(path) === folder).map((path) => join(staging, path));
    await moveVolumes(staged, resolve(dataDir, folder));
  }

  await removeVolumes([staging]);
  await syncVolumeFolders([resolve(dataDir), ...folders.map((folder) => resolve(dataDir, folder))]);
  return { kind: "restored", volumes: localVolumes(dataDir) };
}

/** The fingerprint survives a rename, and differs for a volume of the same name that a user put there. */
function volumeFingerprint(path: string): string {
  const stats = lstatSync(path, { bigint: true, throwIfNoEntry: false });
  return stats === undefined ? "" : `${stats.ino} ${stats.mtimeNs}`;
}

/** Removes the staging folder, and the volumes that an unfinished restore has published. `published` maps their paths to fingerprints. */
export async function discardVolumes(dataDir: string, published: RestoreTransaction["volumes"]): Promise<void> {
  const staging = resolve(dataDir, STAGING_FOLDER);
  const wasPublishedByRestore = (path: string): boolean =>
    VOLUME_PATH.test(path) && volumeFingerprint(join(dataDir, path)) === published[path];
  const paths = Object.keys(published)
    .filter(wasPublishedByRestore)
    .map((path) => resolve(dataDir, path));
  if (paths.length === 0 && !existsSync(staging)) return;
  const { moveVolumes, removeVolumes } = await importContainersModule();
  // Move each volume back to the staging folder before deleting it, because a partly deleted volume would no longer
  // match its fingerprint.
  for (const [i, path] of paths.entries()) {
    const discarded = join(staging, `discarded-${process.pid}-${i}`);
    mkdirSync(discarded, { recursive: true, mode: CLUSTER_LIMITS.DIRECTORY_MODE });
    await moveVolumes([path], discarded);
  }
  await removeVolumes([staging]);
}
