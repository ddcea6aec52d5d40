import type { Bytes } from "../../lib/base/index.js";
import {
  BATCH_HEADER_BYTES,
  decodeBatchHeader,
  decodeSegmentHeader,
  FORMAT_VERSION,
  isZero,
  payloadChecksum,
  resemblesBatch,
  type SegmentHeader,
  saltOf,
  saltSeed,
  segmentName,
  segmentSequence,
} from "./format.js";
import { SECTOR_BYTES, SEGMENT_HEADER_BYTES, wholeSectors } from "./limits.js";
import { Replay } from "./replay.js";
import type { ExpectedBatch, ReadBatch } from "./segment-reader.js";
import type { SalvagedWal, WalIdentity, WalOptions, WalRun, WalStart } from "./types.js";

// Recovers the readable entries of a corrupt write-ahead log (see FORMAT.md). The log consists of segment files, which
// hold checksummed batches. Each batch includes the checksum of its predecessor, and a run is an unbroken chain of
// batches.

interface Segment {
  readonly sequence: number;
  readonly bytes: Bytes;
  /** Undefined if the header is damaged or belongs to another log. */
  readonly header: SegmentHeader | undefined;
}

/** Reads whatever is still intact in a log that `openWal` has rejected as corrupt. Writes nothing. */
export async function salvageWal(options: Pick<WalOptions, "disk" | "directory">, identity: WalIdentity): Promise<SalvagedWal> {
  const { disk, directory } = options;
  const sequences = (await disk.list(directory)).flatMap((name) => segmentSequence(name) ?? []).sort((a, b) => b - a);
  const segments: Segment[] = [];
  for (const sequence of sequences) {
    const bytes = (await disk.readFile(`${directory}/${segmentName(sequence)}`)) ?? new Uint8Array(0);
    const header = readValidHeader(bytes, sequence, identity);
    segments.unshift({ sequence, bytes, header });
    // `chainStart` marks a segment that begins a new log, so all older segments are obsolete.
    if (header?.chainStart) break;
  }
  const runs = new RunCollector();
  for (const segment of segments) scanSegment(segment, identity, runs);
  return { ...runs.finish(), position: { segment: sequences[0] ?? 0, batch: runs.nextBatch } };
}

function readValidHeader(bytes: Bytes, sequence: number, identity: WalIdentity): SegmentHeader | undefined {
  const outcome = decodeSegmentHeader(bytes.subarray(0, SECTOR_BYTES));
  if (outcome.kind !== "ok") return undefined;
  const { header } = outcome;
  const hasSameIdentity = header.identity.clusterId === identity.clusterId && header.identity.memberId === identity.memberId;
  return hasSameIdentity && header.sequence === sequence ? header : undefined;
}

/**
 * Scans every sector. The salt of the checksums can be derived from the log's identity and the file name, so batches can
 * be found even without the segment's header.
 */
function scanSegment({ sequence, bytes, header }: Segment, identity: WalIdentity, runs: RunCollector): void {
  const seed = saltSeed(header?.salt ?? saltOf(identity, sequence));
  runs.beginSegment(header);
  let lastBatchEnd = SEGMENT_HEADER_BYTES;
  // A hint is an empty batch that marks the end of the log.
  let endsWithHint = false;
  for (let offset = lastBatchEnd; offset + SECTOR_BYTES <= bytes.length; ) {
    const batch = readCompleteBatch(bytes, offset, seed, header);
    offset += batch?.bytes ?? SECTOR_BYTES;
    if (batch === undefined) continue;
    runs.add(batch);
    endsWithHint = batch.header.hint;
    lastBatchEnd = offset;
  }
  const trailingBytes = bytes.subarray(lastBatchEnd);
  runs.isEndKnown = bytes.length === (header?.sizeBytes ?? bytes.length) && !hasBatchHeader(trailingBytes, seed, runs.nextBatch);
  if (!endsWithHint) runs.isEndKnown &&= header !== undefined && isUnwritten(trailingBytes, header, runs.expectedBatch);
}

function readCompleteBatch(bytes: Bytes, offset: number, seed: number, segment: SegmentHeader | undefined): ReadBatch | undefined {
  const header = decodeBatchHeader(bytes.subarray(offset, offset + SECTOR_BYTES), seed);
  if (header === undefined) return undefined;
  const payload = bytes.subarray(offset + BATCH_HEADER_BYTES, offset + BATCH_HEADER_BYTES + header.payloadBytes);
  if (payloadChecksum(segment?.version ?? FORMAT_VERSION, seed, payload) !== header.payloadCrc) return undefined;
  return { header, payload, offset, bytes: wholeSectors(BATCH_HEADER_BYTES + header.payloadBytes) };
}

/** True if these bytes contain the header of an incomplete batch whose number is at least `sequence`. */
function hasBatchHeader(bytes: Bytes, seed: number, sequence: number): boolean {
  for (let offset = 0; offset < bytes.length; offset += SECTOR_BYTES) {
    if ((decodeBatchHeader(bytes.subarray(offset, offset + SECTOR_BYTES), seed)?.sequence ?? -1) >= sequence) return true;
  }
  return false;
}

/**
 * Whether the rest of a segment holds no further batch. A fresh segment must be all zeros there, whereas a recycled one
 * contains old data.
 */
function isUnwritten(trailingBytes: Bytes, { fresh }: SegmentHeader, expected: ExpectedBatch | undefined): boolean {
  if (expected === undefined || trailingBytes.length < SECTOR_BYTES) return false;
  return fresh ? isZero(trailingBytes) : !resemblesBatch(trailingBytes, expected);
}

/** Sorts batches into runs: a run ends where the next readable batch is not the successor of the last one. */
class RunCollector {
  readonly #finished: WalRun[] = [];
  /** The open run. `replay` collects its entries, and `before` is the entry that precedes them, if that is known. */
  #current: { readonly replay: Replay; readonly before: WalStart | undefined } | undefined;
  /** The newest record of where the log starts. Every segment and batch header has one. */
  #start: WalStart | undefined;
  expectedBatch: ExpectedBatch | undefined;
  /** One more than the highest number of a complete batch. */
  nextBatch = 0;
  /** True if nothing was written after the last readable batch. */
  isEndKnown = false;

  beginSegment(header: SegmentHeader | undefined): void {
    // A damaged header may have begun a new chain, so nothing continues across it.
    if (header === undefined) return this.#finishRun();
    const first = { sequence: header.firstBatch, previousCrc: header.previousCrc };
    if (!this.#isExpected(first)) {
      this.#finishRun();
      this.#current = { replay: new Replay(header), before: header.last };
    }
    this.#start = header.start;
    this.#expectNext(first);
  }

  add(batch: ReadBatch): void {
    const { header } = batch;
    // `replay.add` returns a description of the problem if the batch does not fit the run.
    if (!this.#isExpected(header) || this.#current?.replay.add(batch) !== undefined) {
      this.#finishRun();
      this.#current = { replay: new Replay({ ...header, last: header.start }), before: undefined };
      this.#current.replay.add(batch);
    }
    this.#start = header.start;
    // A hint does not advance the chain: the next batch has the same number and predecessor.
    this.#expectNext(header.hint ? header : { sequence: header.sequence + 1, previousCrc: header.headerCrc });
  }

  finish(): Omit<SalvagedWal, "position"> {
    this.#finishRun();
    return { start: this.#start, runs: this.#finished, isEndKnown: this.isEndKnown };
  }

  #isExpected({ sequence, previousCrc }: ExpectedBatch): boolean {
    return this.expectedBatch?.sequence === sequence && this.expectedBatch.previousCrc === previousCrc;
  }

  #expectNext({ sequence, previousCrc }: ExpectedBatch): void {
    this.expectedBatch = { sequence, previousCrc };
    this.nextBatch = Math.max(this.nextBatch, sequence);
  }

  #finishRun(): void {
    this.expectedBatch = undefined;
    if (this.#current === undefined) return;
    const { replay, before } = this.#current;
    const entries = replay.all();
    // A later batch may have overwritten the entry that the segment header records as the preceding one.
    const precedesEntries = before !== undefined && (entries[0]?.index ?? before.index + 1) === before.index + 1;
    this.#finished.push({ before: precedesEntries ? before : undefined, entries, hardState: replay.hardState });
    this.#current = undefined;
  }
}
