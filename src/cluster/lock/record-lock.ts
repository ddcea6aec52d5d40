import { closeSync, constants, existsSync, fstatSync, mkdtempSync, openSync, rmSync, statSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { DiskError } from "../../lib/host/index.ts";
import { FILE_MODE } from "../limits/index.ts";

// LevelDB locks its file LOCK with fcntl(2), which Node.js cannot call. An empty database in a scratch folder, whose LOCK is a link,
// therefore locks any file. Such a record lock is seen from every namespace and needs no helper program. It belongs to the whole process,
// and ends when the process closes any descriptor of the file. Never call these functions for a file that this process has locked.

export type RecordLock =
  | { readonly kind: "locked"; release(): Promise<void> }
  | { readonly kind: "busy" }
  /** No lock could be tried, or the file system has none. */
  | { readonly kind: "unavailable"; readonly error: unknown };

/** A container with a read-only root usually still has /dev/shm. */
const listScratchParents = (): readonly string[] => ["/dev/shm", tmpdir()];
/** LevelDB gives one code to every failure of fcntl, so only the system's message identifies a file system without locks. */
const NO_LOCKS = /No locks available|not supported|not implemented/i;
const NO_ROOM = /No space left|quota exceeded/i;

/** Creates the file and locks it, without waiting. Releasing the lock deletes the file. */
export async function createRecordLock(path: string): Promise<RecordLock> {
  let fd: number;
  try {
    fd = openSync(path, constants.O_RDWR | constants.O_CREAT, FILE_MODE);
  } catch (error) {
    // A file that exists may be locked, so only the failure to create one allows the caller to go on.
    if (existsSync(path)) throw error;
    return { kind: "unavailable", error };
  }
  const isStillAtPath = (): boolean => statSync(path, { throwIfNoEntry: false, bigint: true })?.ino === fstatSync(fd, { bigint: true }).ino;
  const lock = await lockThroughLevelDb(path);
  if (lock.kind !== "locked") {
    closeSync(fd);
    return lock;
  }
  const close = (): Promise<void> => lock.release().finally(() => closeSync(fd));
  // The previous owner may have deleted the file after it was opened here. A lock on that file would exclude no one.
  if (!isStillAtPath()) return close().then(() => ({ kind: "busy" }));
  const release = async (): Promise<void> => {
    try {
      if (isStillAtPath()) rmSync(path, { force: true });
    } catch {
      // The file system may have become read-only. A file that stays behind does not hold up the next owner.
    }
    await close();
  };
  return { kind: "locked", release };
}

/** Returns true if another process has locked the file, in whatever namespace it runs. The probe holds the lock for a moment. */
export async function isRecordLocked(path: string): Promise<boolean> {
  if (!existsSync(path)) return false;
  const lock = await lockThroughLevelDb(path);
  if (lock.kind === "locked") await lock.release();
  return lock.kind === "busy";
}

async function lockThroughLevelDb(path: string): Promise<RecordLock> {
  let error: unknown;
  for (const parent of listScratchParents()) {
    try {
      return await openScratchDatabase(parent, resolve(path));
    } catch (failure) {
      error = failure;
    }
  }
  return { kind: "unavailable", error: explainScratchFailure(path, error) };
}

/** The result has the code and the path of a failed write, so that the user gets the advice for a full or an unwritable folder. */
function explainScratchFailure(lockFile: string, error: unknown): unknown {
  const { code, syscall, cause } = error as NodeJS.ErrnoException;
  const isFull = code === "ENOSPC" || code === "EDQUOT" || (cause instanceof Error && NO_ROOM.test(cause.message));
  if (!isFull && syscall !== "mkdtemp") return error;
  const problem = `${tmpdir()} is ${isFull ? "full" : `not writable (${code})`}`;
  const message = `cannot lock ${lockFile}: that needs a writable /dev/shm or temporary folder, and ${problem}. Mount one, or set TMPDIR`;
  return Object.assign(new Error(message, { cause: error }), { code: isFull ? "ENOSPC" : "EACCES", path: tmpdir() });
}

/** The scratch folder is deleted immediately, so that a crash leaves nothing behind. The database keeps its files open. */
async function openScratchDatabase(parent: string, lockFile: string): Promise<RecordLock> {
  const { loadLevel } = await import("../../store/backend/index.ts");
  const { Level } = await loadLevel();
  const scratch = mkdtempSync(join(parent, "trimast-lock-"));
  try {
    symlinkSync(lockFile, join(scratch, "LOCK"));
    const database = new Level(scratch);
    await database.open();
    return { kind: "locked", release: () => database.close() };
  } catch (error) {
    const { cause } = error as { readonly cause?: { readonly code?: string; readonly message?: string } };
    if (cause?.code !== "LEVEL_LOCKED") throw error;
    if (!NO_LOCKS.test(cause.message ?? "")) return { kind: "busy" };
    return { kind: "unavailable", error: new DiskError("ENOLCK", lockFile, "lock", { cause }) };
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}
