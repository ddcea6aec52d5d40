import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { listLockFilesIfOpen } from "../../store/backend/index.js";

/**
 * Returns true if another process has the backend open, in whatever namespace it runs. It changes none of the backend's files.
 * Never call this in a process that has the backend open: closing any descriptor of LevelDB's lock file releases that process's lock.
 */
export async function isBackendInUse(directory: string): Promise<boolean> {
  for (const lockFile of listLockFilesIfOpen(directory)) if (await isLockFileHeld(lockFile)) return true;
  return false;
}

/** LevelDB takes its lock before it looks for a database. Opening the real one would rotate its log, so a scratch folder links to its lock. */
async function isLockFileHeld(lockFile: string): Promise<boolean> {
  const scratch = createScratchFolder();
  // Without any writable place, the backend's own lock refuses the caller later.
  if (scratch === undefined) return false;
  try {
    symlinkSync(lockFile, join(scratch, "LOCK"));
    const { Level } = await import("level");
    const database = new Level(scratch, { createIfMissing: false });
    return await database.open().then(
      () => database.close().then(() => false),
      (error: { readonly cause?: { readonly code?: string; readonly message?: string } }) =>
        // LevelDB gives this code to every failure of the call, so the system's message identifies a file system without locks.
        error.cause?.code === "LEVEL_LOCKED" && !/No locks available|not supported|not implemented/i.test(error.cause.message ?? ""),
    );
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** A container with a read-only root usually still has /dev/shm. */
function createScratchFolder(): string | undefined {
  for (const parent of ["/dev/shm", tmpdir()]) {
    try {
      return mkdtempSync(join(parent, "trimast-probe-"));
    } catch {
      // The next place may be writable.
    }
  }
  return undefined;
}
