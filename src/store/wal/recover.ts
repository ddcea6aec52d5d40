import type { Disk, DiskFile } from "../../lib/host/index.ts";
import {
  decodeSegmentHeader,
  FORMAT_VERSION,
  isBlank,
  REWRITE_DIRECTORY,
  type SegmentHeader,
  segmentName,
  segmentSequence,
} from "./format.ts";
import { SECTOR_BYTES } from "./limits.ts";
import { Replay } from "./replay.ts";
import { type ExpectedBatch, type ReadBatch, type SegmentFile, SegmentReader } from "./segment-reader.ts";
import { judgeBehindHint, judgeTail, type Torn } from "./tail.ts";
import { WalCorrupt, type WalEntry, type WalHardState, type WalIdentity, type WalStart, WalTooNew } from "./types.ts";

/** What stays in memory about a sealed segment. */
export interface Sealed {
  readonly sequence: number;
  readonly path: string;
  readonly sizeBytes: number;
  /** Highest index of its entries; 0 when it has none. */
  readonly maxIndex: number;
}

export interface Recovered {
  readonly identity: WalIdentity;
  readonly start: WalStart;
  readonly hardState: WalHardState;
  readonly entries: readonly WalEntry[];
  readonly sealed: readonly Sealed[];
  readonly oldest: SegmentHeader;
  readonly active: Omit<SegmentFile, "file">;
  readonly activeMaxIndex: number;
  /** Offset of the next batch, and the sequence number and checksum that it must carry. */
  readonly tail: number;
  readonly awaited: ExpectedBatch;
  readonly torn: Torn;
  readonly hinted: boolean;
  /** The newest batch of the active segment, which is written again. */
  readonly lastBatch: { readonly offset: number; readonly bytes: number } | undefined;
  /** Names of files that no longer belong to the log. */
  readonly leftovers: readonly string[];
}

interface SegmentEnd {
  readonly awaited: ExpectedBatch;
  readonly tail: number;
  readonly brokenBytes: number;
  readonly hint: ReadBatch | undefined;
  readonly lastBatch: ReadBatch | undefined;
  readonly maxIndex: number;
}

/** Reads the whole log, and changes nothing. */
export async function recover(disk: Disk, directory: string): Promise<Recovered | "absent"> {
  const names = await disk.list(directory);
  const newestFirst = names.flatMap((name) => segmentSequence(name) ?? []).sort((a, b) => b - a);
  if (newestFirst.length === 0) return "absent";
  const chain: SegmentFile[] = [];
  try {
    for (const sequence of newestFirst) {
      // Anything below a chain's start or a gap is a removed segment that reappeared after a crash, or a damaged one that was replaced.
      const oldest = chain[0]?.header;
      if (oldest !== undefined && (oldest.chainStart || oldest.sequence !== sequence + 1)) break;
      chain.unshift(await openSegment(disk, directory, sequence));
    }
    const used = new Set(chain.map((segment) => segmentName(segment.header.sequence)));
    const leftovers = names.filter(
      (name) => (segmentSequence(name) !== undefined || isBlank(name) || name === REWRITE_DIRECTORY) && !used.has(name),
    );
    return { ...(await readChain(chain)), leftovers };
  } finally {
    for (const segment of chain) await segment.file.close();
  }
}

async function openSegment(disk: Disk, directory: string, sequence: number): Promise<SegmentFile> {
  const path = `${directory}/${segmentName(sequence)}`;
  const file = await disk.open(path, "read");
  try {
    return { path, file, header: await readHeader(file, path, sequence) };
  } catch (error) {
    await file.close();
    throw error;
  }
}

async function readHeader(file: DiskFile, path: string, sequence: number): Promise<SegmentFile["header"]> {
  const outcome = decodeSegmentHeader(await file.read(0, SECTOR_BYTES));
  switch (outcome.kind) {
    case "tooNew":
      throw new WalTooNew(
        `${path} has log format ${outcome.version}, this program reads up to ${FORMAT_VERSION}: use the version that wrote it`,
      );
    case "corrupt":
      throw new WalCorrupt(path, 0, outcome.what);
    case "ok": {
      const { header } = outcome;
      const sizeBytes = await file.size();
      if (header.sequence !== sequence) throw new WalCorrupt(path, 24, `holds segment ${header.sequence}`);
      // Segments have their full length before they get their name, so no crash makes one short.
      if (sizeBytes !== header.sizeBytes) {
        const at = Math.min(sizeBytes, header.sizeBytes);
        throw new WalCorrupt(path, at, `file of ${sizeBytes} bytes, its header says ${header.sizeBytes}`);
      }
      return header;
    }
  }
}

async function readChain(chain: readonly SegmentFile[]): Promise<Omit<Recovered, "leftovers">> {
  const [oldest, active] = [chain[0], chain.at(-1)];
  if (oldest === undefined || active === undefined) throw new RangeError("an empty chain");
  const replay = new Replay(oldest.header);
  const sealed: Sealed[] = [];
  for (const [at, segment] of chain.entries()) {
    const next = chain[at + 1];
    if (next === undefined) break;
    sealed.push(await readSealed(segment, next, replay));
  }
  const reader = new SegmentReader(active);
  const end = await readBatches(reader, replay);
  const torn = end.hint ? await judgeBehindHint(reader, end.hint.header.sequence) : await judgeTail(reader, end.awaited, end.brokenBytes);
  const entries = replay.entries();
  if (entries === undefined) throw new WalCorrupt(oldest.path, 0, `entries right behind ${replay.start.index} are missing`);
  return {
    identity: oldest.header.identity,
    start: replay.start,
    hardState: replay.hardState,
    entries,
    sealed,
    oldest: oldest.header,
    active,
    activeMaxIndex: end.maxIndex,
    tail: end.tail,
    awaited: end.awaited,
    torn,
    hinted: end.hint !== undefined,
    lastBatch: end.lastBatch && { offset: end.lastBatch.offset, bytes: end.lastBatch.bytes },
  };
}

/** A segment with a successor was complete when the successor was created, whose header names its last batch. */
async function readSealed(segment: SegmentFile, next: SegmentFile, replay: Replay): Promise<Sealed> {
  const reader = new SegmentReader(segment);
  const { awaited, maxIndex } = await readBatches(reader, replay);
  const { firstBatch, previousCrc, identity } = next.header;
  if (awaited.sequence !== firstBatch || awaited.previousCrc !== previousCrc) {
    throw reader.corrupt(`batch ${awaited.sequence} is damaged; the next segment begins with batch ${firstBatch}`);
  }
  if (identity.memberId !== segment.header.identity.memberId || identity.clusterId !== segment.header.identity.clusterId) {
    throw new WalCorrupt(next.path, 8, "belongs to another member or cluster than the segment before");
  }
  return { sequence: segment.header.sequence, path: segment.path, sizeBytes: segment.header.sizeBytes, maxIndex };
}

async function readBatches(reader: SegmentReader, replay: Replay): Promise<SegmentEnd> {
  const { header } = reader.segment;
  let awaited: ExpectedBatch = { sequence: header.firstBatch, previousCrc: header.previousCrc };
  let lastBatch: ReadBatch | undefined;
  let maxIndex = 0;
  for (;;) {
    const step = reader.next(awaited);
    if (step.kind === "unread") {
      await reader.load(step.bytes);
      continue;
    }
    const end = { awaited, tail: reader.offset, lastBatch, maxIndex };
    if (step.kind === "none") return { ...end, brokenBytes: 0, hint: undefined };
    if (step.kind === "broken") return { ...end, brokenBytes: step.bytes, hint: undefined };
    const { batch } = step;
    const wrong = replay.add(batch);
    if (wrong !== undefined) throw reader.corrupt(wrong);
    if (batch.header.hint) return { ...end, brokenBytes: 0, hint: batch };
    if (batch.header.records > 0) maxIndex = Math.max(maxIndex, replay.lastIndex());
    awaited = { sequence: awaited.sequence + 1, previousCrc: batch.header.headerCrc };
    lastBatch = batch;
    reader.offset += batch.bytes;
  }
}
