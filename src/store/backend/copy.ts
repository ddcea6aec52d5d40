import { copyFile, mkdir, mkdtemp, readdir, readFile, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { SILENT } from "../../lib/host/index.ts";
import { createNodeDisk } from "../../lib/host/node/index.ts";
import { removeDisposableFile } from "../disposal/index.ts";
import { ignoreMissingFile, retryOnceIfDamaged, withDiskErrors } from "./failures.ts";
import { CURRENT, generationName, parseCurrent } from "./files.ts";
import { inspectDatabase } from "./inspect/database.ts";
import type { LevelBackend } from "./level.ts";
import { MARKER_FILE, MARKER_TEXT, parseMarker } from "./marker.ts";
import { assertNoOrphanedDatabase, chooseInspection, openLevelBackend } from "./open.ts";

// Lets offline tools read the LevelDB backend of a stopped member. Opening LevelDB writes to its files, so the tools
// work on a copy.

/**
 * Opens a stopped member's backend without changing it. It verifies every block, and then calls `run` with a writable
 * temporary copy, which is removed afterwards. Throws the same errors as opening the backend at startup. If there is no
 * backend, `run` gets an empty one.
 */
export async function withBackendCopy<T>(backendDirectory: string, run: (backend: LevelBackend) => Promise<T>): Promise<T> {
  const disk = await createNodeDisk(tmpdir());
  const scratch = await withDiskErrors(tmpdir(), "mkdir", () => mkdtemp(join(tmpdir(), "trimast-copy-")));
  try {
    await copyBackend({ from: resolve(backendDirectory), to: scratch });
    // `directory` is relative to `disk`. `nativeDirectory` is the same directory as a path for the native LevelDB library.
    const backend = await openLevelBackend({ disk, directory: basename(scratch), nativeDirectory: scratch, log: SILENT });
    try {
      return await run(backend);
    } finally {
      await backend.close();
    }
  } finally {
    await removeDisposableFile(disk, basename(scratch));
  }
}

interface CopyPaths {
  readonly from: string;
  readonly to: string;
}

const joinBoth = ({ from, to }: CopyPaths, name: string): CopyPaths => ({ from: join(from, name), to: join(to, name) });
const readIfPresent = (path: string): Promise<Buffer | undefined> => ignoreMissingFile(path, "read", () => readFile(path));
const copy = ({ from, to }: CopyPaths): Promise<void> => withDiskErrors(to, "copy to", () => copyFile(from, to));
const link = ({ from, to }: CopyPaths): Promise<void> => withDiskErrors(to, "link", () => symlink(from, to));
/** Windows allows symbolic links only to administrators. */
const linkOrCopy = process.platform === "win32" ? copy : link;

async function copyBackend(backend: CopyPaths): Promise<void> {
  const { from } = backend;
  // The backend's directory holds numbered LevelDB databases (generations), and its CURRENT file names the active one.
  const current = await retryOnceIfDamaged(async () => parseCurrent(await readIfPresent(join(from, CURRENT)), from));
  if (current === undefined) {
    const names = await ignoreMissingFile(from, "list", () => readdir(from));
    return assertNoOrphanedDatabase(names ?? [], from);
  }

  const shutdownMarker = joinBoth(backend, MARKER_FILE);
  const lastShutdown = parseMarker(await readIfPresent(shutdownMarker.from));
  const database = joinBoth(backend, generationName(current.generation));
  const files = await inspectDatabase(database.from, { ...chooseInspection(current, lastShutdown), verifyAllBlocks: true });

  await copy(joinBoth(backend, CURRENT));
  // After an unclean shutdown the copy may end in a torn record. Mark it as "killed", which tolerates that without
  // verifying all blocks again.
  if (lastShutdown !== "clean") await withDiskErrors(shutdownMarker.to, "write", () => writeFile(shutdownMarker.to, MARKER_TEXT.killed));

  await withDiskErrors(database.to, "mkdir", () => mkdir(database.to));
  for (const name of files.mutableFiles) await copy(joinBoth(database, name));
  // Links are safe for tables: LevelDB never writes to a finished table, and deleting one only deletes the link.
  for (const name of files.tables) await linkOrCopy(joinBoth(database, name));
}
