import { join } from "node:path";
import type { DiskLock, DiskLockHeld } from "../../lib/host/index.js";
import { DirectoryLocked, findStoreFolder } from "../directory/index.js";

// Most commands import this room without ever locking, so its dependencies are loaded on demand.
const loadHost = () => import("../../lib/host/node/index.js");

/**
 * Takes the lock of a member's store folder, which is created if it is missing. Rejects with DirectoryLocked, and then has changed nothing.
 * Call this before reading the member's data.
 */
export async function lockStoreFolder(storeFolder: string): Promise<DiskLock> {
  const disk = await (await loadHost()).createNodeDisk(storeFolder);
  const lock = await disk.lock(".", () => hasOpenBackend(storeFolder));
  if ("heldBy" in lock) throw directoryLockedError(storeFolder, lock);
  return lock;
}

/** Runs `work` while it holds the locks of these members' directories. If one of them is in use, `work` does not run. */
export async function whileLocked<T>(directories: string | readonly string[], work: () => Promise<T> | T): Promise<T> {
  const locks: DiskLock[] = [];
  try {
    for (const directory of [directories].flat()) locks.push(await lockStoreFolder(findStoreFolder(directory)));
    return await work();
  } finally {
    for (const lock of locks) await lock.release();
  }
}

/** Returns true if a process owns the member's directory. It writes nothing there. */
export async function isMemberInUse(directory: string): Promise<boolean> {
  const storeFolder = findStoreFolder(directory);
  const { isDirectoryLocked } = await loadHost();
  return isDirectoryLocked(storeFolder, process.platform, () => hasOpenBackend(storeFolder));
}

/** Releases up to 0.8.0 hold no lock that another container can see, except that of LevelDB. */
async function hasOpenBackend(storeFolder: string): Promise<boolean> {
  const { isBackendInUse } = await import("./leveldb-probe.js");
  return isBackendInUse(join(storeFolder, "backend"));
}

function directoryLockedError(directory: string, { heldBy, doubtful }: DiskLockHeld): DirectoryLocked {
  if (heldBy === 0) return new DirectoryLocked(`${directory} is in use by another process, which may run in another container`);
  if (doubtful === undefined) return new DirectoryLocked(`${directory} is in use by process ${heldBy}`);
  return new DirectoryLocked(`${directory} may be in use by process ${heldBy}: if that is not Trimast, delete ${join(directory, "LOCK")}`);
}
