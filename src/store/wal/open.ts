import { index, term } from "../../lib/base/index.ts";
import { type Disk, DiskError, type DiskFile } from "../../lib/host/index.ts";
import { eraseTornTail, removeDisposableFile, retireSegment, setAside } from "../disposal/index.ts";
import { batchBytes } from "./batch-encoder.ts";
import { isBlank, REWRITE_DIRECTORY, saltOf, segmentName, segmentSequence } from "./format.ts";
import { SECTOR_BYTES, SEGMENT_HEADER_BYTES, walLimits } from "./limits.ts";
import { type Recovered, recover } from "./recover.ts";
import type { CreateWal, OpenWal, WalContents, WalIdentity, WalOptions, WalPosition } from "./types.ts";
import { SegmentedWal, type WalParts } from "./wal.ts";

/** Creates an empty log that starts after `start`. Rejects with EEXIST when the directory contains one. */
export const createWal: CreateWal = async (options) => {
  const { disk, directory, identity, start, hardState } = options;
  const names = await disk.list(directory);
  if (names.some((name) => segmentSequence(name) !== undefined)) throw new DiskError("EEXIST", directory, "create log");
  await makeDurableDirectory(disk, directory);
  for (const name of names.filter(isBlank)) await removeDisposableFile(disk, `${directory}/${name}`);
  const awaited = { sequence: 1, previousCrc: 0 };
  const wal = new SegmentedWal(parts(options, identity), { start, hardState, last: start, awaited, sealed: [], segment: 0 });
  await wal.beginChain({ afterDamage: false });
  return wal;
};

/**
 * Replaces a damaged or missing log by one with these contents, in one rename. The next `openWal` sets the old segments aside. `after`: a
 * position that the old log never passed.
 */
export async function rewriteWal(
  options: WalOptions,
  { identity, start, hardState, entries }: Pick<WalContents, "identity" | "start" | "hardState" | "entries">,
  after: WalPosition,
): Promise<void> {
  const { disk, directory, log } = options;
  const scratch = `${directory}/${REWRITE_DIRECTORY}`;
  await makeDurableDirectory(disk, directory);
  await removeDisposableFile(disk, scratch);
  await disk.makeDirectory(scratch);
  const bytes = Math.max(walLimits(options.limits).firstSegmentBytes, SEGMENT_HEADER_BYTES + batchBytes(entries) + SECTOR_BYTES);
  const limits = { ...options.limits, firstSegmentBytes: bytes, segmentBytes: bytes };
  const state = {
    start,
    hardState,
    last: start,
    awaited: { sequence: after.batch + 1, previousCrc: 0 },
    sealed: [],
    segment: after.segment,
  };
  const wal = new SegmentedWal(parts({ disk, directory: scratch, log, limits }, identity), state);
  await wal.beginChain({ afterDamage: true });
  await wal.append({ entries, hardState, sync: true }).finally(() => wal.close());
  const name = segmentName(after.segment + 1);
  await disk.rename(`${scratch}/${name}`, `${directory}/${name}`);
  await disk.syncDirectory(directory);
  await removeDisposableFile(disk, scratch);
}

/** Reads the log back, repairs its torn tail, and continues writing after it. */
export const openWal: OpenWal = async (options) => {
  const recovered = await recover(options.disk, options.directory);
  if (recovered === "absent") return "absent";
  const { identity, start, entries, torn, active, hinted } = recovered;
  // The commit index on disk may lag behind; everything in a checkpoint was committed.
  const commit = index(Math.max(recovered.hardState.commit, start.index));
  const hardState = { ...recovered.hardState, commit };
  const newest = entries.at(-1);
  const last = newest === undefined ? start : { index: index(newest.index), term: term(newest.term) };
  const wal = new SegmentedWal(parts(options, identity), { ...recovered, hardState, last, segment: active.header.sequence });
  const at = { tail: recovered.tail, maxIndex: recovered.activeMaxIndex, hinted };
  wal.resumeLater(active, at, () => settle(options, recovered));
  if (options.deferRepair !== true) await wal.hint();
  const tornBytes = torn.to - torn.from;
  // If the old hint is still there, the batch's first sector was never written.
  return { wal, contents: { identity, start, hardState, entries, tornBytes, isTailInDoubt: tornBytes > 0 && !hinted } };
};

function parts(options: WalOptions, identity: WalIdentity): WalParts {
  const { disk, directory, log, onSegment } = options;
  return { disk, directory, log, onSegment, identity, limits: walLimits(options.limits), salt: (sequence) => saltOf(identity, sequence) };
}

/**
 * Makes durable what was read, before the caller relies on it. After a failed sync the page cache can hold a batch, marked clean, that
 * never reached the disk: writing it again puts it there. Torn bytes are zeroed, so that they cannot be mistaken for part of a later batch.
 */
async function settle({ disk, directory, log }: WalOptions, recovered: Recovered): Promise<DiskFile> {
  const { active, lastBatch, torn } = recovered;
  const file = await disk.open(active.path, "write");
  try {
    if (lastBatch !== undefined) await file.write(lastBatch.offset, await file.read(lastBatch.offset, lastBatch.bytes));
    if (torn.to > torn.from) {
      log.warn("cut an incomplete last batch off the log", { file: active.path, tornBytes: torn.to - torn.from });
      await eraseTornTail(file, torn, { wholeUpTo: recovered.tail });
    }
    await file.sync();
    // The name of the segment that begins the chain may not be durable yet, if the process that made it was killed.
    await disk.syncDirectory(directory);
    await clearLeftovers(disk, directory, recovered);
    return file;
  } catch (error) {
    await file.close();
    throw error;
  }
}

async function clearLeftovers(disk: Disk, directory: string, { leftovers, oldest }: Recovered): Promise<void> {
  for (const name of leftovers) {
    const path = `${directory}/${name}`;
    const sequence = segmentSequence(name);
    if (sequence === undefined) await removeDisposableFile(disk, path);
    else if (oldest.afterDamage) await setAside(disk, path);
    else await retireSegment(disk, { path, sequence, maxIndex: 0 }, { kind: "superseded", firstSequence: oldest.sequence });
  }
  if (leftovers.length > 0) await disk.syncDirectory(directory);
}

/** Syncs every level from the root down: if a crash loses a parent's entry for the directory, the log is lost with it. */
async function makeDurableDirectory(disk: Disk, directory: string): Promise<void> {
  await disk.makeDirectory(directory);
  const parts = directory.split("/").filter((part) => part !== "" && part !== ".");
  for (let depth = 0; depth < parts.length; depth++) {
    await disk.syncDirectory(depth === 0 ? "." : parts.slice(0, depth).join("/"));
  }
}
