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

// Opens the LevelDB backend, to which a member writes checkpoints of its applied state. The backend's directory contains:
//
//   gen-1, gen-2, ...   Generations of the LevelDB database. Installing a snapshot creates a new one.
//   CURRENT             The number and format of the active generation, and whether it has ever been used for a checkpoint.
//   RUNNING             A marker that tells the next startup how this process ended.

/**
 * Opens the backend in `directory`, creating it when there is none. The files are inspected before anything is written.
 * If it throws (BackendDamaged, BackendTooNew or DiskError), it leaves nothing open.
 */
export async function openLevelBackend(backendOptions: BackendOptions): Promise<LevelBackend> {
  const options = { ...backendOptions, cacheBytes: backendOptions.cacheBytes ?? CACHE_BYTES };
  const { disk, directory, nativeDirectory, log } = options;
  const current = (await readCurrent(options)) ?? (await createCurrent(options));
  const marker = new RunningMarker(disk, directory);
  const lastShutdown = await marker.read();
  if (lastShutdown !== "clean") log.warn("backend was not closed cleanly, verifying all records", {});

  const location = join(nativeDirectory, generationName(current.generation));
  const inspection = chooseInspection(current, lastShutdown);
  await inspectDatabase(location, inspection);

  // If this process dies while it opens the database, the next startup must suspect corruption and verify every block.
  // This write also syncs the directory, which makes CURRENT durable before the other generations are deleted.
  await marker.write("suspect");

  // The oldest format does not yet pack several records into each LevelDB value. An unused backend has no records to migrate.
  const needsMigration = current.format < FORMAT.packs && current.used;
  let closeOnFailure: { close(): Promise<void> } | undefined;
  try {
    const generation = await Generation.open(location, {
      ...options,
      mayCreate: inspection.mustContain === "nothing",
      unpacked: needsMigration,
    });
    closeOnFailure = generation;
    const hasCheckpoint = generation.meta !== undefined;
    if (current.used && !hasCheckpoint) throw new BackendDamaged(`${location} has lost its checkpoint`);

    const backend = new LevelBackend(options, { marker, current, generation });
    closeOnFailure = backend;
    await removeStaleGenerations(disk, directory, current);
    if (needsMigration) await migrateToPacks(backend, log);
    return backend;
  } catch (error) {
    try {
      await closeOnFailure?.close();
      // Only corruption calls for a full verification at the next startup. After any other error, restore the previous marker.
      await marker.write(error instanceof BackendDamaged ? "suspect" : lastShutdown);
    } catch (closeError) {
      log.warn("cannot close the backend after a failed open", { why: String(closeError) });
    }
    throw error;
  }
}

/** Decides how thoroughly the files are checked. */
export function chooseInspection(current: Current, lastShutdown: ShutdownKind): InspectOptions {
  return {
    mustContain: requiredContents(current),
    wasClosedCleanly: lastShutdown === "clean",
    verifyAllBlocks: lastShutdown === "suspect",
  };
}

function requiredContents(current: Current): InspectOptions["mustContain"] {
  if (current.used) return "checkpoint";
  // A new backend starts with `FORMAT.packs`, and may have crashed before it created its database. The later format is recorded only while
  // the database is open, so it proves that a database existed.
  if (current.format >= FORMAT.locksOutOlderReleases) return "database";
  return "nothing";
}

/** CURRENT is created before the first database. A directory with a database but no CURRENT is not Trimast's, or has lost the file. */
export function assertNoOrphanedDatabase(names: readonly string[], nativeDirectory: string): void {
  if (names.some((name) => generationOf(name) !== undefined)) {
    throw new BackendDamaged(`${nativeDirectory} holds a database, but the file ${CURRENT}, which names the active one, is missing`);
  }
}

function readCurrent({ disk, directory, nativeDirectory }: BackendOptions): Promise<Current | undefined> {
  return retryOnceIfDamaged(async () => parseCurrent(await disk.readFile(`${directory}/${CURRENT}`), nativeDirectory));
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
