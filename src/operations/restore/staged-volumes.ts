import { existsSync, lstatSync, mkdirSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { type LocalVolume, listVolumes, localVolumes, type Restoration, STAGING_FOLDER } from "../../cluster/directory/index.js";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.js";
import { volumesBackupPath } from "../../master/backups/index.js";
import { CliError } from "../../cli/errors.js";
import { quoted } from "../../cli/hints.js";
import { ok, type Style } from "../../cli/style.js";
import { restoreVolumes } from "../backup/index.js";

const containers = () => import("../../node/containers/index.js");

/** The only paths that are ever moved or removed, whatever an archive's index or a mark says. */
const VOLUME_PATH = /^node\/(?!\.\.?\/)[^/]+\/claims\/pvc-[^/]+$/;

export interface StagedVolumes {
  /** Moves them into the data directory, durably. */
  publish(restoration: Restoration): Promise<void>;
  lines(style: Style): readonly string[];
}
export const NO_VOLUMES: StagedVolumes = { publish: async () => {}, lines: () => [] };

/** Unpacks the backup's volumes into the data directory's staging folder. */
export async function stageVolumes(snapshot: string, dataDir: string, known: readonly LocalVolume[]): Promise<StagedVolumes> {
  const archive = volumesBackupPath(snapshot);
  if (!existsSync(archive)) return { ...NO_VOLUMES, lines: await restoreVolumes(snapshot, dataDir, known) };
  // restoreVolumes reports an archive that cannot be read.
  const index = await (await containers()).readVolumeIndex(archive).catch(() => undefined);
  const paths = (index?.paths ?? []).filter((path) => VOLUME_PATH.test(path));
  const present = paths.find((path) => existsSync(join(dataDir, path)));
  if (present !== undefined)
    throw new CliError("TE0605", `${join(dataDir, present)} is there already`, {
      fix: `move ${quoted(join(dataDir, "node"))} away to take the backup's volumes, or ${quoted(archive)} to keep those that are there`,
    });
  await restoreVolumes(snapshot, join(dataDir, STAGING_FOLDER), known);
  return {
    publish: (restoration) => publish(dataDir, paths, restoration),
    lines: (style) => [ok(style, `restored ${listVolumes(localVolumes(dataDir))}`)],
  };
}

async function publish(dataDir: string, paths: readonly string[], restoration: Restoration): Promise<void> {
  const { moveVolumes, removeVolumes, syncVolumeFolders } = await containers();
  const staging = resolve(dataDir, STAGING_FOLDER);
  await syncVolumeFolders([staging]);
  restoration.noteVolumes(Object.fromEntries(paths.map((path) => [path, fingerprintOf(join(staging, path))])));
  const folders = [...new Set(paths.map((path) => dirname(path)))];
  for (const folder of folders) {
    mkdirSync(join(dataDir, folder), { recursive: true, mode: CLUSTER_LIMITS.DIRECTORY_MODE });
    const staged = paths.filter((path) => dirname(path) === folder).map((path) => join(staging, path));
    await moveVolumes(staged, resolve(dataDir, folder));
  }
  await removeVolumes([staging]);
  await syncVolumeFolders([resolve(dataDir), ...folders.map((folder) => resolve(dataDir, folder))]);
}

/** Survives a rename. A volume of the same name that a user put there has another one. */
function fingerprintOf(path: string): string {
  const stats = lstatSync(path, { bigint: true, throwIfNoEntry: false });
  return stats === undefined ? "" : `${stats.ino} ${stats.mtimeNs}`;
}

/** Removes the staging folder, and the volumes that an unfinished restore has moved out of it. */
export async function discardVolumes(dataDir: string, published: Restoration["volumes"]): Promise<void> {
  const staging = resolve(dataDir, STAGING_FOLDER);
  const isOurs = (path: string): boolean => VOLUME_PATH.test(path) && fingerprintOf(join(dataDir, path)) === published[path];
  const paths = Object.keys(published)
    .filter(isOurs)
    .map((path) => resolve(dataDir, path));
  if (paths.length === 0 && !existsSync(staging)) return;
  const { moveVolumes, removeVolumes } = await containers();
  // Moved back first: a volume that was half deleted in place would no longer match its fingerprint.
  for (const [i, path] of paths.entries()) {
    const discarded = join(staging, `discarded-${process.pid}-${i}`);
    mkdirSync(discarded, { recursive: true, mode: CLUSTER_LIMITS.DIRECTORY_MODE });
    await moveVolumes([path], discarded);
  }
  await removeVolumes([staging]);
}
