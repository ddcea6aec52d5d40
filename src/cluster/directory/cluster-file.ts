import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { errnoName } from "../../lib/host/folders/index.ts";
import { formatRef, getProcessRef, parseRef, stateOf, withPrefetchedStates } from "../../lib/host/process/index.ts";
import { DIRECTORY_MODE, FILE_LOCK_HELD_MS_MAX, FILE_LOCK_RETRY_MS, FILE_LOCK_WAIT_MS, FILE_MODE } from "../limits/index.ts";
import { withDirectory, withoutOriginalProcesses } from "./copied-directory.ts";
import { replaceFile } from "./durable-file.ts";
import { type ClusterFile, type ComponentProcess, type MasterProcess, NEWEST_FORMAT, refuseLaterFormat } from "./formats.ts";
import { hasTrimastWal } from "./member-layout.ts";
import type { NodeRange } from "./node-groups.ts";
import { clusterFilePath, controlSocketPath, masterDirectory } from "./paths.ts";
import { isAlive } from "./process-state.ts";
import { rebuildClusterFile } from "./rebuild.ts";

/** cluster.json is there and cannot be read, and its contents cannot be restored from the rest of the directory. */
export class ClusterFileBroken extends Error {
  override readonly name = "ClusterFileBroken";
}

/** A later release wrote it, with something that this one would have to ignore. */
export class ClusterFileTooNew extends ClusterFileBroken {}

/** undefined: no cluster was started in this directory, whatever else is there. A file that is damaged or gone is made again from what its
 *  processes were started with; the next change writes it. */
export function readClusterFile(dataDir: string): ClusterFile | undefined {
  const path = clusterFilePath(dataDir);
  let text: string;
  try {
    text = readFileSync(path, "utf8");
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ENOTDIR") return rebuildClusterFile(dataDir);
    // The file is not damaged. It probably belongs to root, after a start with sudo.
    if (code === "EACCES" || code === "EPERM") throw error;
    throw new ClusterFileBroken(`${path} cannot be read: ${message}`);
  }
  const value = parse(path, text);
  if (!(value instanceof ClusterFileBroken)) return value && withoutOriginalProcesses(value, dataDir);
  const rebuilt = rebuildClusterFile(dataDir);
  if (rebuilt === undefined) throw value;
  return rebuilt;
}

/** cluster.json is a common name: JSON without our format's version is another program's, and no cluster of ours is there. */
function parse(path: string, text: string): ClusterFile | ClusterFileBroken | undefined {
  let value: Partial<ClusterFile> | null;
  try {
    value = JSON.parse(text) as Partial<ClusterFile> | null;
  } catch (error) {
    return new ClusterFileBroken(`${path} is not JSON: ${(error as Error).message}`);
  }
  if (value === null || typeof value !== "object" || value.formatVersion === undefined) return undefined;
  const refusal = refuseLaterFormat(value as object);
  if (refusal !== undefined) throw new ClusterFileTooNew(`${path} ${refusal}`);
  if (!Array.isArray(value.masters) || !Array.isArray(value.spec?.masters))
    return new ClusterFileBroken(`${path} does not name its masters`);
  return value as ClusterFile;
}

/** There is a cluster.json that another program wrote. */
export function isForeignClusterFile(dataDir: string): boolean {
  try {
    return parse("", readFileSync(clusterFilePath(dataDir), "utf8")) === undefined;
  } catch {
    return false;
  }
}

/** Reads, changes and replaces the file whole, one writer at a time; `change` gets undefined when there is none. */
export function updateClusterFile(
  dataDir: string,
  change: (file: ClusterFile | undefined) => ClusterFile | undefined,
): ClusterFile | undefined {
  const path = clusterFilePath(dataDir);
  mkdirSync(dataDir, { recursive: true, mode: DIRECTORY_MODE });
  const unlock = lockFile(`${path}.lock`);
  try {
    const next = change(readClusterFile(dataDir));
    if (next === undefined) return undefined;
    const written = { ...withDirectory(next, dataDir), formatVersion: NEWEST_FORMAT };
    replaceFile(path, `${JSON.stringify(written, undefined, 2)}\n`);
    return written;
  } finally {
    unlock();
  }
}

/**
 * As `updateClusterFile`, for processes that end: a full disk, or one that became read-only, must not keep them from it. `change` is called nevertheless,
 * and the file goes on naming processes that are gone, which readers can tell.
 */
export function updateClusterFileUnlessDiskFull(dataDir: string, change: (file: ClusterFile | undefined) => ClusterFile | undefined): void {
  try {
    updateClusterFile(dataDir, change);
  } catch (error) {
    if (!["EDQUOT", "ENOSPC", "EROFS"].includes(errnoName(error as NodeJS.ErrnoException))) throw error;
    change(readClusterFile(dataDir));
  }
}

/** Creating the file is the lock. It is held for two syncs of the disk, which take seconds on a busy one. So a lock is stale only if its
 *  owner has ended, or after a long time. */
export function lockFile(path: string): () => void {
  mkdirSync(dirname(path), { recursive: true });
  for (;;) {
    const unlock = tryLockFile(path, FILE_LOCK_HELD_MS_MAX);
    if (unlock !== undefined) return unlock;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, FILE_LOCK_RETRY_MS);
  }
}

/** Returns the function that releases the lock, or undefined if it is taken. A stale lock is removed for the next attempt. */
export function tryLockFile(path: string, heldMsMax = Number.POSITIVE_INFINITY): (() => void) | undefined {
  const unlock = (): void => rmSync(path, { force: true });
  try {
    writeOwner(openSync(path, "wx", FILE_MODE), unlock);
    return unlock;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
  }
  if (isLeftBehind(path, heldMsMax)) unlock();
  return undefined;
}

/** On a full disk the file can be made, and not written: it must not lock out the next one. */
function writeOwner(fd: number, unlock: () => void): void {
  try {
    writeFileSync(fd, formatRef(getProcessRef(process.pid)));
  } catch (error) {
    unlock();
    throw error;
  } finally {
    closeSync(fd);
  }
}

/** By a crash. For a moment the file is there without its owner's number. */
function isLeftBehind(path: string, heldMsMax: number): boolean {
  try {
    // After a power cut the clock may be far behind the file's time.
    const ageMs = Math.abs(Date.now() - statSync(path).mtimeMs);
    const owner = parseRef(readFileSync(path, "utf8"));
    if (owner === undefined) return ageMs > FILE_LOCK_WAIT_MS;
    return ageMs > heldMsMax || stateOf(owner) === "gone";
  } catch {
    return false;
  }
}

/** With one master's process replaced by what is known of it now. */
export function withMaster(file: ClusterFile, master: MasterProcess): ClusterFile {
  return { ...file, masters: [...file.masters.filter((m) => m.name !== master.name), master].sort((a, b) => (a.name < b.name ? -1 : 1)) };
}

export function withoutSupervisor(file: ClusterFile): ClusterFile {
  const { supervisor: _attached, detachedSupervisor: _detached, ...rest } = file;
  return rest;
}

/** Runs `work` with the states of the cluster's processes read in advance, because on macOS each single check blocks the thread. */
export const withProcessStates = <T>(file: ClusterFile, work: () => Promise<T>): Promise<T> =>
  withPrefetchedStates(
    [...file.masters, ...(file.nodes ?? []), ...[file.supervisor, file.detachedSupervisor].flatMap((ref) => ref ?? [])],
    work,
  );

export const listLiveMasters = (file: ClusterFile): readonly MasterProcess[] => file.masters.filter((m) => isAlive(m));
/**
 * True if all masters have their data here and none runs. A socket counts too, because the processes of a container and of its host
 * cannot see each other.
 */
export function isStopped(dataDir: string, file: ClusterFile): boolean {
  const hasSocket = ({ name, socket }: MasterProcess): boolean => existsSync(socket) || existsSync(controlSocketPath(dataDir, name));
  const isWhole = file.spec.masters.every(({ name }) => hasTrimastWal(masterDirectory(dataDir, name)));
  return isWhole && !file.masters.some((master) => isAlive(master) || hasSocket(master));
}
export const findLiveSupervisor = (file: ClusterFile): ClusterFile["supervisor"] =>
  file.supervisor !== undefined && isAlive(file.supervisor) ? file.supervisor : undefined;
export const listLiveProcesses = (file: ClusterFile): readonly ComponentProcess[] => (file.nodes ?? []).filter((n) => isAlive(n));
/** The hollow nodes that running processes carry. */
export const livingNodes = (file: ClusterFile): readonly NodeRange[] =>
  listLiveProcesses(file).flatMap(({ first, count }) => (first === undefined || count === undefined ? [] : [{ first, count }]));
