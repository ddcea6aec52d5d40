import { existsSync, mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import {
  claimsFolder,
  type LocalVolume,
  listVolumes,
  localVolumes,
  masterDirectory,
  readClusterFile,
} from "../../cluster/directory/index.js";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.js";
import { ProgramError } from "../../lib/host/programs/index.js";
import { checksumOf, volumesBackupPath } from "../../master/backups/index.js";
import { CliError } from "../../cli/errors.js";
import { quoted } from "../../cli/hints.js";
import { ok, type Style, warn } from "../../cli/style.js";

/** What `snapshot save` says of everything that the store does not hold. */
export interface SavedVolumes {
  readonly json: { readonly volumesFile?: string; readonly missingVolumes?: readonly LocalVolume[] };
  lines(style: Style): readonly string[];
}

/** `isWanted`: into an archive beside the snapshot. Otherwise it only tells what is missing. */
export async function saveVolumes(snapshot: string, dataDir: string, isWanted: boolean): Promise<SavedVolumes> {
  const volumes = localVolumes(dataDir);
  const layers = hasPushedImages(dataDir) ? ["layers of images that were pushed to this cluster: push them again after a restore"] : [];
  const missing = (style: Style): readonly string[] => layers.map((what) => warn(style, `not in it: ${what}`));
  if (volumes.length === 0) return { json: {}, lines: missing };
  if (!isWanted) {
    const hint = "--volumes brings them along";
    return {
      json: { missingVolumes: volumes },
      lines: (style) => [warn(style, `not in it: ${listVolumes(volumes)}; ${hint}`), ...missing(style)],
    };
  }
  const file = volumesBackupPath(snapshot);
  const { archiveVolumes } = await import("../../node/containers/index.js");
  const { bytes, isChanged } = await archiveVolumes(file, foldersOf(dataDir, volumes), checksumOf(snapshot)).catch(failed);
  const changed = "files changed while they were copied: for a copy of one moment, scale their pods down first";
  return {
    json: { volumesFile: file },
    lines: (style) => [
      ok(style, `saved ${file}: ${listVolumes(volumes)} (${bytes} bytes)`),
      ...(isChanged ? [warn(style, changed)] : []),
      ...missing(style),
    ],
  };
}

const pathOf = ({ node, name }: LocalVolume): string => join(claimsFolder(node), name);
/** With the file beside each that says whose it is. */
const foldersOf = (dataDir: string, volumes: readonly LocalVolume[]) => ({
  base: dataDir,
  paths: volumes.map(pathOf).flatMap((path) => [path, ...[`${path}.json`].filter((file) => existsSync(join(dataDir, file)))]),
});

function hasPushedImages(dataDir: string): boolean {
  const masters = readClusterFile(dataDir)?.spec.masters ?? [];
  return masters.some(({ name }) => {
    const blobs = join(masterDirectory(dataDir, name), "images/blobs/sha256");
    return existsSync(blobs) && readdirSync(blobs).length > 0;
  });
}

/** Puts back what is beside the snapshot. Nothing that is there already is touched: it may be newer. */
export async function restoreVolumes(
  snapshot: string,
  dataDir: string,
  known: readonly LocalVolume[],
): Promise<(style: Style) => readonly string[]> {
  const file = volumesBackupPath(snapshot);
  if (!existsSync(file)) {
    const lost = known.filter((volume) => !existsSync(join(dataDir, pathOf(volume))));
    const line = (style: Style): string => warn(style, `not in the backup: the files of ${listVolumes(lost)}`);
    return (style) => (lost.length === 0 ? [] : [line(style)]);
  }
  const { readVolumeIndex, unpackVolumes } = await import("../../node/containers/index.js");
  const { paths, snapshot: checksum } = await readVolumeIndex(file).catch(failed);
  if (checksum !== checksumOf(snapshot)) throw new CliError("TE0605", `${file} was written with another snapshot than ${snapshot}`);
  const present = paths.find((path) => existsSync(join(dataDir, path)));
  if (present !== undefined)
    throw new CliError("TE0605", `${join(dataDir, present)} is there already`, {
      fix: `move ${quoted(join(dataDir, "node"))} away to take the backup's volumes, or ${quoted(file)} to keep those that are there`,
    });
  mkdirSync(dataDir, { recursive: true, mode: CLUSTER_LIMITS.DIRECTORY_MODE });
  await unpackVolumes(file, { base: dataDir, paths }).catch(failed);
  return (style) => [ok(style, `restored ${listVolumes(localVolumes(dataDir))}`)];
}

async function failed(error: unknown): Promise<never> {
  const { VolumesUnreadable } = await import("../../node/containers/index.js");
  if (error instanceof VolumesUnreadable || error instanceof ProgramError) throw new CliError("TE0605", error.message, { cause: error });
  throw error;
}
