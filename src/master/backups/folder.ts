import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync } from "node:fs";
import { mkdir, readdir, rename, rm, stat, statfs } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { BACKUP_FILE, backupsDirectory, replaceFile } from "../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import type { ClusterSpec } from "../../cluster/settings/index.ts";
import { clusterBackupPath } from "./cluster-backup.ts";
import type { Backup, BackupReason, Disk, SizedBackup } from "./plan.ts";
import { PART_SUFFIX } from "./write.ts";

// This module names, lists and deletes a master's backup files. A backup is a store snapshot (`.db`) and a `.cluster`
// file with settings and keys. A configured backup folder may be shared by several machines, so each master uses a
// subfolder with a random ID.

// A master's random ID is stored in the file NAME.id in the default backup folder.
const ID_SUFFIX = ".id";
const ID_BYTES = 4;
const FOLDER_OPTIONS = { recursive: true, mode: CLUSTER_LIMITS.DIRECTORY_MODE } as const;

const defaultFolder = (dataDir: string): string => resolve(backupsDirectory(dataDir));

/** Identifies the master that owns a backup folder. */
export interface BackupOwner {
  readonly dataDir: string;
  readonly name: string;
  readonly spec: Pick<ClusterSpec, "backups">;
}

function readId(dataDir: string, name: string): string | undefined {
  const file = join(defaultFolder(dataDir), `${name}${ID_SUFFIX}`);
  const id = existsSync(file) ? Buffer.from(readFileSync(file, "utf8").trim(), "hex") : undefined;
  return id?.length === ID_BYTES ? id.toString("hex") : undefined;
}
function createId(dataDir: string, name: string): string {
  const id = randomBytes(ID_BYTES).toString("hex");
  mkdirSync(defaultFolder(dataDir), FOLDER_OPTIONS);
  replaceFile(join(defaultFolder(dataDir), `${name}${ID_SUFFIX}`), `${id}\n`);
  return id;
}

/** Returns the folder that this master writes into. It may not exist yet. */
export function resolveBackupFolder({ dataDir, name, spec }: BackupOwner): string {
  const configured = spec.backups?.folder;
  if (configured === undefined) return defaultFolder(dataDir);
  const id = readId(dataDir, name) ?? createId(dataDir, name);
  return join(configured, `${name}-${id}`);
}

export async function createFolder(folder: string): Promise<void> {
  await mkdir(folder, FOLDER_OPTIONS);
}

/**
 * Returns a name such as "m1_2025-01-31T120000.000Z_scheduled_0.5.0.db". `release` is the Trimast version that saved the backup.
 * Colons are removed from the time, because Windows does not allow them in file names.
 */
export const backupFileName = ({ name, time, reason, release }: Omit<Backup, "path">): string =>
  `${name}_${time.toISOString().replaceAll(":", "")}_${reason}_${release}.db`;

function parseBackup(folder: string, file: string): Backup | undefined {
  const [, name, day, hours, minutes, seconds, reason, release = "", suffix] = BACKUP_FILE.exec(file) ?? [];
  const time = new Date(`${day}T${hours}:${minutes}:${seconds}Z`);
  // `suffix` is whatever follows ".db", such as ".cluster" or ".part". Only the finished snapshot has none.
  if (name === undefined || suffix !== "" || Number.isNaN(time.getTime())) return undefined;
  return { path: join(folder, file), name, time, reason: reason as BackupReason, release };
}

/** Returns the reason for a backup according to its file name, or undefined if Trimast did not choose that name. */
export const readBackupReason = (path: string): BackupReason | undefined => parseBackup(dirname(path), basename(path))?.reason;
const parseBackups = (folder: string, files: readonly string[]): Backup[] => files.flatMap((file) => parseBackup(folder, file) ?? []);
const newestFirst = (a: Backup, b: Backup): number => b.time.getTime() - a.time.getTime();

/** Returns the file names that end in `suffix`, without that suffix. */
const stemsOf = (files: readonly string[], suffix: string): readonly string[] =>
  files.filter((file) => file.endsWith(suffix)).map((file) => file.slice(0, -suffix.length));

/** Lists the backups of this data directory's masters, newest first, from both the configured folder and the default one. */
export function listBackups(dataDir: string, spec: Pick<ClusterSpec, "backups">): readonly Backup[] {
  const filesIn = (folder: string): readonly string[] => (existsSync(folder) ? readdirSync(folder) : []);
  const masterNames = stemsOf(filesIn(defaultFolder(dataDir)), ID_SUFFIX).filter((name) => readId(dataDir, name) !== undefined);
  const masterFolders = masterNames.map((name) => resolveBackupFolder({ dataDir, name, spec }));
  const folders = new Set([defaultFolder(dataDir), ...masterFolders]);
  return [...folders].flatMap((folder) => parseBackups(folder, filesIn(folder))).sort(newestFirst);
}

async function listFiles(folder: string): Promise<readonly string[]> {
  return readdir(folder).catch((error: NodeJS.ErrnoException) => (error.code === "ENOENT" ? [] : Promise.reject(error)));
}

/** Unlike `listBackups`, this covers only one master and one folder, and also reads each backup's size. The newest comes first. */
export async function readBackups(folder: string, name: string): Promise<readonly SizedBackup[]> {
  const masterBackups = parseBackups(folder, await listFiles(folder)).filter((backup) => backup.name === name);
  return Promise.all(masterBackups.sort(newestFirst).map(async (backup) => ({ ...backup, bytes: (await stat(backup.path)).size })));
}

export async function readDiskSpace(folder: string): Promise<Disk> {
  const { blocks, bavail, bsize } = await statfs(folder);
  // Some network and FUSE file systems report no size.
  if (blocks === 0) return { totalBytes: Number.POSITIVE_INFINITY, freeBytes: Number.POSITIVE_INFINITY };
  return { totalBytes: blocks * bsize, freeBytes: bavail * bsize };
}

/**
 * Deletes a backup. The snapshot is first renamed to a partial file, so that `removeUnfinished` completes an
 * interrupted deletion.
 */
export async function removeBackup(path: string): Promise<void> {
  await rename(path, `${path}${PART_SUFFIX}`);
  await removePartialFiles(path);
}
async function removePartialFiles(path: string): Promise<void> {
  const cluster = clusterBackupPath(path);
  for (const file of [cluster, `${cluster}${PART_SUFFIX}`, `${path}${PART_SUFFIX}`]) await rm(file, { force: true });
}

/**
 * Removes partial files left by a killed process. A `.cluster` file without a partial snapshot is kept, because the
 * user may have compressed or moved its snapshot.
 */
export async function removeUnfinished(folder: string, name: string): Promise<void> {
  const files = await listFiles(folder);
  const unfinished = stemsOf(files, PART_SUFFIX).filter((finalName) => !files.includes(finalName));
  for (const backup of parseBackups(folder, unfinished)) if (backup.name === name) await removePartialFiles(backup.path);
}
