import { stat } from "node:fs/promises";
import { join } from "node:path";
import type { PersistentVolume } from "../../../kube/api/index.ts";
import { isFolderVolume } from "../claims/index.ts";
import { ConfigError } from "../config/index.ts";

/**
 * Where a local volume is. `claims`: the folder in which volumes are made on this machine. Those are found by name, since the data directory may
 * have been moved, copied or restored: the path in the object is then another cluster's. Volumes that people made are where they say.
 */
export function localPath(volume: PersistentVolume, claims: string | undefined): string {
  return claims !== undefined && isFolderVolume(volume) ? join(claims, volume.metadata.name) : (volume.spec.local?.path ?? "");
}

export const isDevice = async (path: string): Promise<boolean> => (await stat(path)).isBlockDevice();

/** Before a mount is tried. */
export class MissingPath extends ConfigError {}

/** A runtime makes folders that are missing. Where data is expected, the pod has to wait for it instead. */
export async function checkThere(path: string): Promise<void> {
  const found = await stat(path).catch((error: NodeJS.ErrnoException) => error);
  if (!(found instanceof Error)) return;
  throw new MissingPath(found.code === "ENOENT" ? `path "${path}" does not exist` : found.message);
}
