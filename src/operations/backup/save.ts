import { readClusterFile } from "../../cluster/directory/index.ts";
import { isSpecialFile } from "../../lib/host/folders/index.ts";
import { buildClusterBackup, clusterBackupPath, SnapshotDamaged, writeBackup } from "../../master/backups/index.ts";
import { type EtcdApi, isUnavailable } from "../../store/etcd/api/index.ts";
import { OperationError } from "../base/index.ts";
import { hasPushedImages, type SavedVolumes, saveVolumes } from "./volumes.ts";

export interface SaveOptions {
  readonly store: Pick<EtcdApi, "snapshot">;
  readonly file: string;
  /** The data directory of the store's cluster. Without it, only the snapshot is saved. */
  readonly dataDir: string | undefined;
  readonly withVolumes: boolean;
}

export interface SavedBackup {
  readonly bytes: number;
  /** The time taken to save the snapshot, excluding the volumes. */
  readonly tookMs: number;
  /** The file with the cluster's settings, nodes and keys. */
  readonly clusterFile: string | undefined;
  readonly volumes: SavedVolumes;
  /** True if images were pushed to the cluster's built-in registry. Backups do not include them. */
  readonly hasPushedImages: boolean;
}

/**
 * Implements `trimast snapshot save`. Besides the store's snapshot, it saves a file with the cluster's settings and
 * keys and, on request, an archive of the local volumes.
 */
export async function saveBackup({ store, file, dataDir, withVolumes }: SaveOptions): Promise<SavedBackup> {
  const specialFile = [file, clusterBackupPath(file)].find(isSpecialFile);
  if (specialFile !== undefined)
    throw new OperationError("wrongValue", `${specialFile} is not a regular file`, {
      fix: "specify a regular file: the snapshot is verified and then renamed into place",
    });
  if (withVolumes && dataDir === undefined)
    throw new OperationError(
      "volumesFailed",
      "volumes are stored in the cluster's data directory, and these endpoints belong to another cluster",
      {
        fix: "--data-dir DIR, on the machine that has the volumes",
      },
    );
  const startMs = performance.now();
  const storedCluster = dataDir === undefined ? undefined : readClusterFile(dataDir);
  const clusterBackup = dataDir === undefined || storedCluster === undefined ? undefined : buildClusterBackup(dataDir, storedCluster);
  const bytes = await download(store, { path: file, cluster: clusterBackup });
  const saved = { bytes, tookMs: performance.now() - startMs, clusterFile: clusterBackup && clusterBackupPath(file) };
  if (dataDir === undefined) return { ...saved, volumes: { kind: "none" }, hasPushedImages: false };
  return { ...saved, volumes: await saveVolumes(file, dataDir, withVolumes), hasPushedImages: hasPushedImages(dataDir) };
}

/** A cluster of five serves on after the loss of two members. */
const TRANSFERS_MAX = 3;

/** Starts again if a transfer breaks off, because the client then finds another member. Resolves with the snapshot's size. */
async function download(store: SaveOptions["store"], target: Omit<Parameters<typeof writeBackup>[0], "chunks">): Promise<number> {
  let hasBegun = false;
  async function* receive() {
    for await (const chunk of store.snapshot(/* context */ {})) {
      hasBegun = true;
      yield chunk;
    }
  }
  for (let transfers = 1; ; transfers++) {
    try {
      return await writeBackup({ ...target, chunks: receive() });
    } catch (error) {
      if (error instanceof SnapshotDamaged) throw new OperationError("snapshotUnreadable", error.message);
      if (!hasBegun || !isUnavailable(error)) throw error;
      if (transfers === TRANSFERS_MAX)
        throw new OperationError("noEndpoint", `the snapshot's transfer broke off, and nothing was saved: ${error.message}`, {
          cause: error,
        });
    }
  }
}
