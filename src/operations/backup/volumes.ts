import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { claimsFolder, type LocalVolume, localVolumes, masterDirectory, readClusterFile } from "../../cluster/directory/index.ts";
import { ProgramError } from "../../lib/host/programs/index.ts";
import { checksumOf, volumesBackupPath } from "../../master/backups/index.ts";
import { OperationError } from "../base/index.ts";

// The data of local PersistentVolumes is in the data directory and not in the store, so `trimast snapshot save`
// archives it separately.

/** The outcome for the volumes in the data directory, which are not part of the store. */
export type SavedVolumes =
  | { readonly kind: "none" }
  | { readonly kind: "leftOut"; readonly volumes: readonly LocalVolume[] }
  | {
      readonly kind: "saved";
      readonly volumes: readonly LocalVolume[];
      readonly file: string;
      readonly bytes: number;
      /** True if files changed while they were copied. */
      readonly isChanged: boolean;
    };

/** Archives the volumes next to the snapshot file if `shouldArchive` is set, and otherwise only lists them. */
export async function saveVolumes(snapshot: string, dataDir: string, shouldArchive: boolean): Promise<SavedVolumes> {
  const volumes = localVolumes(dataDir);
  if (volumes.length === 0) return { kind: "none" };
  if (!shouldArchive) return { kind: "leftOut", volumes };
  const file = volumesBackupPath(snapshot);
  const { archiveVolumes } = await import("../../node/containers/index.ts");
  // The archive records the snapshot's checksum, which identifies the snapshot that it belongs to.
  const { bytes, isChanged } = await archiveVolumes(file, pathsToArchive(dataDir, volumes), checksumOf(snapshot)).catch(throwVolumesError);
  return { kind: "saved", volumes, file, bytes, isChanged };
}

/** Returns a volume's path relative to the data directory: "node/NODE/claims/NAME". */
export const volumePath = ({ node, name }: LocalVolume): string => join(claimsFolder(node), name);

/** Lists the paths to archive: each volume, and the JSON file next to it that records its PVC. */
const pathsToArchive = (dataDir: string, volumes: readonly LocalVolume[]) => ({
  base: dataDir,
  paths: volumes.map(volumePath).flatMap((path) => (existsSync(join(dataDir, `${path}.json`)) ? [path, `${path}.json`] : [path])),
});

/** Returns whether images were pushed to the cluster's built-in registry. Backups do not include them. */
export function hasPushedImages(dataDir: string): boolean {
  const masters = readClusterFile(dataDir)?.spec.masters ?? [];
  return masters.some(({ name }) => {
    const blobs = join(masterDirectory(dataDir, name), "images/blobs/sha256");
    return existsSync(blobs) && readdirSync(blobs).length > 0;
  });
}

/** Rethrows a failure to read or archive the volumes as an OperationError, and any other error unchanged. */
export async function throwVolumesError(error: unknown): Promise<never> {
  const { VolumesUnreadable } = await import("../../node/containers/index.ts");
  if (error instanceof VolumesUnreadable || error instanceof ProgramError)
    throw new OperationError("volumesFailed", error.message, { cause: error });
  throw error;
}
