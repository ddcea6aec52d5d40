import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { classifyWriteFailure } from "../../lib/host/folders/index.ts";
import type { DiskLock, DiskLockHeld } from "../../lib/host/index.ts";
import { LOCK_RETRY_MS, LOCK_TRIES } from "../../lib/host/process/index.ts";
import { DirectoryLocked, findStoreFolder, RECORD_LOCK_FILE } from "../directory/index.ts";
import { excludeEarlierOwners, hasEarlierOwner } from "./earlier-releases.ts";
import { createRecordLock, isRecordLocked } from "./record-lock.ts";

// Most commands import this room without ever locking, so its dependencies are loaded on demand.
const loadHost = () => import("../../lib/host/node/index.ts");

/**
 * Takes the lock of a member's store folder, which is created if it is missing. Rejects with DirectoryLocked, and then has changed nothing.
 * It also rejects if the record lock cannot be tried. Call this before reading the member's data.
 */
export const lockStoreFolder = (storeFolder: string): Promise<DiskLock> => takeLock(storeFolder, () => false);

/** Runs `work` while it holds the locks of these members' directories. If one of them is in use, `work` does not run. */
export async function whileLocked<T>(directories: string | readonly string[], work: () => Promise<T> | T): Promise<T> {
  // A command that frees space must work on a full disk. If the lock's file cannot be created, no member holds it or can start.
  // A full temporary folder proves no such thing, because a member in another container has its own.
  const isDiskFull = (error: unknown): boolean =>
    classifyWriteFailure(error) === "noRoom" && (error as NodeJS.ErrnoException).path?.endsWith(RECORD_LOCK_FILE) === true;
  const locks: DiskLock[] = [];
  try {
    for (const directory of [directories].flat()) locks.push(await takeLock(findStoreFolder(directory), isDiskFull));
    return await work();
  } finally {
    for (const lock of locks) await lock.release();
  }
}

/** `isTolerated` decides whether the caller may go on if the record lock cannot be tried, for the given reason. */
async function takeLock(storeFolder: string, isTolerated: (error: unknown) => boolean): Promise<DiskLock> {
  const disk = await (await loadHost()).createNodeDisk(storeFolder);
  const lock = await disk.lock(".", async () => {
    for (let tries = 1; ; tries++) {
      const recordLock = await tryRecordLock(storeFolder, isTolerated);
      if (recordLock !== "busy" || tries === LOCK_TRIES) return recordLock;
      await sleep(LOCK_RETRY_MS);
    }
  });
  if ("heldBy" in lock) throw directoryLockedError(storeFolder, lock);
  return lock;
}

async function tryRecordLock(storeFolder: string, isTolerated: (error: unknown) => boolean): Promise<DiskLock | "busy"> {
  const admitEarlierOwners = await excludeEarlierOwners(storeFolder);
  if (admitEarlierOwners === "busy") return "busy";
  try {
    const lock = await createRecordLock(join(storeFolder, RECORD_LOCK_FILE));
    if (lock.kind === "locked") return { release: () => lock.release().finally(admitEarlierOwners) };
    if (lock.kind === "unavailable" && isTolerated(lock.error)) return { release: async () => admitEarlierOwners() };
    if (lock.kind === "unavailable") throw lock.error;
  } catch (error) {
    admitEarlierOwners();
    throw error;
  }
  admitEarlierOwners();
  return "busy";
}

/** Returns true if a process owns the member's directory. It writes nothing there. */
export async function isMemberInUse(directory: string): Promise<boolean> {
  const storeFolder = findStoreFolder(directory);
  const { isDirectoryLocked } = await loadHost();
  const hasOtherOwner = async () => (await isRecordLocked(join(storeFolder, RECORD_LOCK_FILE))) || hasEarlierOwner(storeFolder);
  return isDirectoryLocked(storeFolder, process.platform, hasOtherOwner);
}

function directoryLockedError(directory: string, { heldBy, doubtful }: DiskLockHeld): DirectoryLocked {
  if (heldBy === 0) return new DirectoryLocked(`${directory} is in use by another process, which may run in another container`);
  if (doubtful === undefined) return new DirectoryLocked(`${directory} is in use by process ${heldBy}`);
  return new DirectoryLocked(`${directory} may be in use by process ${heldBy}: if that is not Trimast, delete ${join(directory, "LOCK")}`);
}
