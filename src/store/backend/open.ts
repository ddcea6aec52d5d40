import { join } from "node:path";
import { check } from "../../lib/base/index.ts";
import type { Disk } from "../../lib/host/index.ts";
import { removeGeneration } from "../disposal/index.ts";
import { retryOnceIfDamaged } from "./failures.ts";
import { CURRENT, type Current, FORMAT, generationName, generationOf, parseCurrent, writeCurrent } from "./files.ts";
import { EVERYTHING, Generation } from "./generation.ts";
import { type InspectOptions, inspectDatabase } from "./inspect/database.ts";
import { LevelBackend } from "./level.ts";
import { CACHE_BYTES } from "./limits.ts";
import { RunningMarker, type ShutdownKind } from "./marker.ts";
import { BackendDamaged, type BackendOptions } from "./types.ts";

// Opens the LevelDB backend, to which a store member writes checkpoints of its applied state. The backend's directory contains:
//
//   gen-1, gen-2, ...   Generations of the LevelDB database, of which one is active. Installing a snapshot creates a new one.
//   CURRENT             The active generation's number and format. Its flag `used` is set after a checkpoint has been written.
//   RUNNING             A marker that tells the next startup how this process ended:
//                       - "clean": the process closed the backend, and removed the marker.
//                       - "killed": it exited without closing the backend, so its last write may be torn.
//                       - "suspect": it found corruption, or exited before it had read the database successfully.
//
// There are three formats:
//
//   1                                 Each LevelDB value holds one record. Such a database is migrated when it is opened.
//   2 (FORMAT.packs)                  Each LevelDB value holds a pack of several records. A new backend starts with this format.
//   3 (FORMAT.locksOutOlderReleases)  The layout is that of 2. It is set before writing a checkpoint that older releases would misread.
//
// The options give two paths for the same directory: `directory` is relative to `disk`, and `nativeDirectory` is for LevelDB itself.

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

  // A corrupt block can abort the process inside LevelDB, so "suspect" is recorded in advance. After the first successful scan or
  // checkpoint, a crash no longer suggests corruption, and the backend records "killed" in advance instead.
  // Writing the marker also syncs the directory, so CURRENT is durable before the inactive generations are deleted below.
  await marker.write("suspect");

  // A backend without a checkpoint has no records to migrate.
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
      // An error other than corruption is no reason to suspect the database, so the previous marker is restored.
      await marker.write(error instanceof BackendDamaged ? "suspect" : lastShutdown);
    } catch (closeError) {
      log.warn("cannot close the backend after a failed open", { why: String(closeError) });
    }
    throw error;
  }
}

/** Decides how thoroughly LevelDB's files are checked before they are opened. */
export function chooseInspection(current: Current, lastShutdown: ShutdownKind): InspectOptions {
  return {
    mustContain: requiredContents(current),
    wasClosedCleanly: lastShutdown === "clean",
    // If this is false, the inspection verifies data blocks only up to a size limit.
    verifyAllBlocks: lastShutdown === "suspect",
  };
}

/** Returns what must exist according to CURRENT. If less is found, the backend is damaged. */
function requiredContents(current: Current): InspectOptions["mustContain"] {
  if (current.used) return "checkpoint";
  // Only an open backend switches to this format, so a database has existed.
  if (current.format >= FORMAT.locksOutOlderReleases) return "database";
  // The backend is new, and may not have created its database yet.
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
