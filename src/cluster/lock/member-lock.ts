import { join } from "node:path";
import { classifyWriteFailure } from "../../lib/host/folders/index.ts";
import type { DiskLock, DiskLockHeld } from "../../lib/host/index.ts";
import { DirectoryLocked, findStoreFolder, RECORD_LOCK_FILE } from "../directory/index.ts";
import { createRecordLock, isRecordLocked, type RecordLock } from "./record-lock.ts";

// Most commands import this room without ever locking, so its dependencies are loaded on demand.
const loadHost = () => import("../../lib/host/node/index.ts");

/**
 * Takes the lock of a member's store folder, which is created if it is missing. Rejects with DirectoryLocked, and then has changed nothing.
 * It also rejects if no lock can be had that other containers see. Call this before reading the member's data.
 */
export const lockStoreFolder = (storeFolder: string): Promise<DiskLock> => takeLocks(storeFolder, () => false);

/** Runs `work` while it holds the locks of these members' directories. If one of them is in use, `work` does not run. */
export async function whileLocked<T>(directories: string | readonly string[], work: () => Promise<T> | T): Promise<T> {
  // A command that frees space must work on a full disk. If the lock's file cannot be created, no member holds it or can start.
  const isDiskFull = (error: unknown): boolean =>
    classifyWriteFailure(error) === "noRoom" && (error as NodeJS.ErrnoException).path?.endsWith(RECORD_LOCK_FILE) === true;
  const locks: DiskLock[] = [];
  try {
    for (const directory of [directories].flat()) locks.push(await takeLocks(findStoreFolder(directory), isDiskFull));
    return await work();
  } finally {
    for (const lock of locks) await lock.release();
  }
}

/** `isTolerated` decides whether the caller may go on if it gets neither `flock` nor the record lock, for the given reason. */
async function takeLocks(storeFolder: string, isTolerated: (error: unknown) => boolean): Promise<DiskLock> {
  const disk = await (await loadHost()).createNodeDisk(storeFolder);
  let recordLock: RecordLock | undefined;
  const releaseRecordLock = async (): Promise<void> => {
    const held = recordLock;
    recordLock = undefined;
    if (held?.kind === "locked") await held.release();
  };
  // The record lock is taken in this callback, because it runs after this process's other threads are excluded, and before the file LOCK
  // names a new owner.
  const hasOtherOwner = async (): Promise<boolean> => {
    if (await hasOpenBackend(storeFolder)) return true;
    recordLock = await createRecordLock(join(storeFolder, RECORD_LOCK_FILE));
    return recordLock.kind === "busy";
  };
  const lock = await disk.lock(".", hasOtherOwner).catch((error: unknown) => releaseRecordLock().then(() => Promise.reject(error)));
  if ("heldBy" in lock) {
    await releaseRecordLock();
    throw directoryLockedError(storeFolder, lock);
  }
  if (lock.weakness !== undefined && recordLock?.kind === "unavailable" && !isTolerated(recordLock.error)) {
    await lock.release();
    throw recordLock.error;
  }
  return { release: () => releaseRecordLock().finally(lock.release) };
}

/** Returns true if a process owns the member's directory. It writes nothing there. */
export async function isMemberInUse(directory: string): Promise<boolean> {
  const storeFolder = findStoreFolder(directory);
  const { isDirectoryLocked } = await loadHost();
  const hasOtherOwner = async () => (await isRecordLocked(join(storeFolder, RECORD_LOCK_FILE))) || hasOpenBackend(storeFolder);
  return isDirectoryLocked(storeFolder, process.platform, hasOtherOwner);
}

/** Release 0.9.0 without `flock` holds no lock that another container can see, except that of LevelDB. */
async function hasOpenBackend(storeFolder: string): Promise<boolean> {
  const { listLockFilesIfOpen } = await import("../../store/backend/index.ts");
  for (const lockFile of listLockFilesIfOpen(join(storeFolder, "backend"))) if (await isRecordLocked(lockFile)) return true;
  return false;
}

function directoryLockedError(directory: string, { heldBy, doubtful }: DiskLockHeld): DirectoryLocked {
  if (heldBy === 0) return new DirectoryLocked(`${directory} is in use by another process, which may run in another container`);
  if (doubtful === undefined) return new DirectoryLocked(`${directory} is in use by process ${heldBy}`);
  return new DirectoryLocked(`${directory} may be in use by process ${heldBy}: if that is not Trimast, delete ${join(directory, "LOCK")}`);
}
