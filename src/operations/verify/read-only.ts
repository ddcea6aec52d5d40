import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { type Disk, DiskError } from "../../lib/host/index.ts";
import { type Backend, withBackendCopy } from "../../store/backend/index.ts";

// `trimast verify` reads a stopped member's directory with the normal startup code, but must not change it. These
// helpers guarantee that, and detect a concurrent writer.

/** Wraps a disk so that all writes fail, because the startup code may try to repair what it reads. */
export function readOnlyDisk(disk: Disk): Disk {
  // The error message has the form "EROFS: verify does not write to PATH".
  const rejectWrite = (path: string): Promise<never> => Promise.reject(new DiskError("EROFS", path, "verify does not write to"));
  return {
    open: (path, mode) => (mode === "read" ? disk.open(path, mode) : rejectWrite(path)),
    readFile: (path) => disk.readFile(path),
    list: (directory) => disk.list(directory),
    freeBytes: () => disk.freeBytes(),
    replaceFile: rejectWrite,
    makeDirectory: rejectWrite,
    remove: rejectWrite,
    rename: rejectWrite,
    syncDirectory: rejectWrite,
    lock: rejectWrite,
  };
}

/**
 * Opens temporary copies of backends, because LevelDB writes even when it is only read. They stay open until `close`,
 * so that members can be compared with each other.
 */
export class BackendCopies {
  readonly #releaseCallbacks: (() => void)[] = [];
  readonly #pendingCleanups: Promise<void>[] = [];

  open(directory: string): Promise<Backend> {
    return new Promise((resolve, reject) => {
      // `withBackendCopy` deletes the copy when its callback finishes, so the callback stays pending until `close` releases it.
      const copyDeleted = withBackendCopy(directory, (backend) => {
        resolve(backend);
        return new Promise<void>((release) => this.#releaseCallbacks.push(release));
      });
      this.#pendingCleanups.push(copyDeleted.catch(reject));
    });
  }

  async close(): Promise<void> {
    for (const release of this.#releaseCallbacks) release();
    await Promise.all(this.#pendingCleanups);
  }
}

/**
 * Returns a value that changes whenever a member writes to the directory. Checking the lock is not enough: it would
 * miss a member in another network namespace, or one that starts during the check.
 */
export async function modificationStamp(directory: string): Promise<string> {
  // If stat fails, use the error text as the value. The code that reads the file reports the error.
  const fileStamp = (path: string): Promise<string> => stat(path).then(({ size, mtimeMs }) => `${path} ${size} ${mtimeMs}`, String);
  const listRecursively = async (path: string): Promise<readonly string[]> =>
    (await readdir(path, { recursive: true }).catch(() => [])).map((name) => join(path, name));
  const paths = [
    join(directory, "LOCK"),
    ...(await listRecursively(join(directory, "wal"))),
    ...(await listRecursively(join(directory, "backend"))),
  ];
  return (await Promise.all(paths.sort().map(fileStamp))).join("\n");
}
