import { join } from "node:path";
import { check } from "../../lib/base/index.js";
import type { Disk } from "../../lib/host/index.js";
import { removeGeneration } from "../disposal/index.js";
import { retryOnceIfDamaged } from "./failures.js";
import { CURRENT, type Current, FORMAT, generationName, generationOf, parseCurrent, writeCurrent } from "./files.js";
import { EVERYTHING, Generation } from "./generation.js";
import { type InspectOptions, inspectDatabase } from "./inspect/database.js";
import { LevelBackend } from "./level.js";
import { CACHE_BYTES } from "./limits.js";
import { RunningMarker, type ShutdownKind } from "./marker.js";
import { BackendDamaged, type BackendOptions } from "./types.js";

// Opens a member's LevelDB backend. Its directory holds numbered LevelDB databases ("generations"), and a CURRENT file
// that points to the active one. Installing a snapshot creates a new generation. A backend in an older format is
// migrated to the packed format, which stores several records in each LevelDB value (a "pack").
//
// A checkpoint is the member's applied state, as it was last written to the database. The `used` flag in CURRENT is set once the active
// generation has held a checkpoint.
//
// `directory` is the backend's path within the `Disk` abstraction, and `nativeDirectory` is the same directory as a path for the native
// LevelDB library.

/**
 * Opens the backend in `directory`, creating it when there is none. The files are inspected before anything is written.
 * If it throws (BackendDamaged, BackendTooNew or DiskError), it leaves nothing open.
 */
export async function openLevelBackend(backendOptions: BackendOptions): Promise<LevelBackend> {
  const options = { ...backendOptions, cacheBytes: backendOptions.cacheBytes ?? CACHE_BYTES };
  const { disk, directory, nativeDirectory, log } = options;
  const stored = await retryOnceIfDamaged(async () => parseCurrent(await disk.readFile(`${directory}/${CURRENT}`), nativeDirectory));
  const current = stored ?? (await createCurrent(options));
  const marker = new RunningMarker(disk, directory);
  const lastShutdown = await marker.read();
  if (lastShutdown !== "clean") log.warn("backend was not closed cleanly, verifying all records", {});
  const location = join(nativeDirectory, generationName(current.generation));
  const inspection = chooseInspection(current, lastShutdown);
  await inspectDatabase(location, inspection);
  // The marker file tells the next startup how this process ended. The value "suspect" makes it verify every block, in case this
  // process dies while it opens the database. Writing the marker also syncs the directory, which makes CURRENT durable before the
  // other generations are deleted.
  await marker.write("suspect");
  // A backend that has never held a checkpoint is empty, so it needs no migration.
  const needsMigration = current.format < FORMAT.packs && current.used;
  let opened: { close(): Promise<void> } | undefined;
  try {
    const generation = await Generation.open(location, {
      ...options,
      mayCreate: inspection.expects === "nothing",
      unpacked: needsMigration,
    });
    opened = generation;
    // `generation.meta` is the metadata of the checkpoint that was found in the database, such as its applied index.
    if (current.used && generation.meta === undefined) throw new BackendDamaged(`${location} has lost its checkpoint`);
    const backend = new LevelBackend(options, { marker, current, generation });
    opened = backend;
    await removeStaleGenerations(disk, directory, current);
    if (needsMigration) await migrateToPacks(backend, log);
    return backend;
  } catch (error) {
    try {
      await opened?.close();
      // Only corruption calls for a full verification at the next startup. After any other error, restore the previous marker.
      await marker.write(error instanceof BackendDamaged ? "suspect" : lastShutdown);
    } catch (closeError) {
      log.warn("cannot close the backend after a failed open", { why: String(closeError) });
    }
    throw error;
  }
}

/** Decides how thoroughly the files are checked, and what must exist on disk: "nothing" yet, a "database", or also a "checkpoint" in it. */
export function chooseInspection(current: Current, lastShutdown: ShutdownKind): InspectOptions {
  // FORMAT.barring has the same layout as FORMAT.packs, but its higher number bars older Trimast releases, which would misread the
  // member's state, from opening the backend. That number is only written to CURRENT while a database is open, so the database must
  // then exist even if it has no checkpoint yet.
  const expectedIfUnused = current.format >= FORMAT.barring ? "database" : "nothing";
  return {
    expects: current.used ? "checkpoint" : expectedIfUnused,
    wasClosedCleanly: lastShutdown === "clean",
    verifyAllBlocks: lastShutdown === "suspect",
  };
}

/** CURRENT is created before the first database. A directory with a database but no CURRENT is not Trimast's, or has lost the file. */
export function assertNoOrphanedDatabase(names: readonly string[], nativeDirectory: string): void {
  if (names.some((name) => generationOf(name) !== undefined)) {
    throw new BackendDamaged(`${nativeDirectory} holds a database, but the file ${CURRENT}, which names the active one, is missing`);
  }
}

async function createCurrent({ disk, directory, nativeDirectory }: BackendOptions): Promise<Current> {
  assertNoOrphanedDatabase(await disk.list(directory), nativeDirectory);
  await makeDurableDirectory(disk, directory);
  const current = { generation: 1, used: false, format: FORMAT.packs };
  await writeCurrent(disk, directory, current);
  return current;
}

/** Syncs every level from the root down: if a crash loses a parent's entry for the directory, the database is lost with it. */
async function makeDurableDirectory(disk: Disk, directory: string): Promise<void> {
  await disk.makeDirectory(directory);
  const parts = directory.split("/").filter((part) => part !== "" && part !== ".");
  for (let depth = 0; depth < parts.length; depth++) {
    await disk.syncDirectory(depth === 0 ? "." : parts.slice(0, depth).join("/"));
  }
}

/** Removes every generation except the active one: incomplete snapshot installations, and generations that have been replaced. */
async function removeStaleGenerations(disk: Disk, directory: string, current: Current): Promise<void> {
  for (const name of await disk.list(directory)) {
    const number = generationOf(name);
    if (number === undefined || number === current.generation) continue;
    await removeGeneration(disk, { path: `${directory}/${name}`, number }, { current: current.generation });
  }
}

/** Converts the backend to packs by replacing it with a copy of itself, so that a crash leaves the old one intact. */
async function migrateToPacks(backend: LevelBackend, log: BackendOptions["log"]): Promise<void> {
  // The copy is committed with the metadata of the latest durable checkpoint.
  const meta = backend.checkpointed;
  check(meta !== undefined, "a used backend has a checkpoint");
  log.info("migrating the backend to this version's format", {});
  const replacement = await backend.beginReplace();
  for await (const pairs of backend.scan(EVERYTHING)) await replacement.put(pairs);
  await replacement.commit(meta);
}
