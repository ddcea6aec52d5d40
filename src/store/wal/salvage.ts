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

// Recovers the readable entries of a corrupt write-ahead log (see FORMAT.md). The log consists of numbered segment files,
// which hold numbered, checksummed batches of Raft entries. Each batch starts at a sector boundary, and includes the
// checksum of its predecessor. Damage breaks this chain into pieces. The result lists each unbroken piece as a "run".
//
// When the writer has no entries to append, it may write an end marker, which is an empty batch whose header has the `hint` flag. The next
// batch overwrites the marker, so an intact marker shows that nothing was written after it.

/** The index and term of a log entry. */
type EntryId = WalStart;

interface Segment {
  /** The number in the file's name. */
  readonly segmentNumber: number;
  readonly bytes: Bytes;
  /** Undefined if the header is damaged or belongs to another log. */
  readonly header: SegmentHeader | undefined;
}

/**
 * Reads whatever is still intact in a log that `openWal` has rejected as corrupt. It writes nothing. In the result,
 * `position` tells how far the files reach: it has the numbers of the newest segment and of the next batch.
 */
export async function salvageWal(options: Pick<WalOptions, "disk" | "directory">, identity: WalIdentity): Promise<SalvagedWal> {
  const { disk, directory } = options;
  const numbersNewestFirst = (await disk.list(directory)).flatMap((name) => segmentSequence(name) ?? []).sort((a, b) => b - a);
  const segments: Segment[] = [];
  for (const segmentNumber of numbersNewestFirst) {
    const bytes = (await disk.readFile(`${directory}/${segmentName(segmentNumber)}`)) ?? new Uint8Array(0);
    const header = readValidHeader(bytes, segmentNumber, identity);
    segments.unshift({ segmentNumber, bytes, header });
    // `chainStart` marks a segment that begins a new log, so all older segments are obsolete.
    if (header?.chainStart) break;
  }
  const runs = new RunCollector();
  for (const segment of segments) scanSegment(segment, identity, runs);
  return { ...runs.finish(), position: { segment: numbersNewestFirst[0] ?? 0, batch: runs.nextBatchNumber } };
}

function readValidHeader(bytes: Bytes, segmentNumber: number, identity: WalIdentity): SegmentHeader | undefined {
  const outcome = decodeSegmentHeader(bytes.subarray(0, SECTOR_BYTES));
  if (outcome.kind !== "ok") return undefined;
  const { header } = outcome;
  const hasSameIdentity = header.identity.clusterId === identity.clusterId && header.identity.memberId === identity.memberId;
  return hasSameIdentity && header.sequence === segmentNumber ? header : undefined;
}

/**
 * Looks for batches at every sector of the segment, and adds them to `runs`. The checksums are salted, but the salt can be
 * derived from the log's identity and the segment's number, so batches can be found even without the segment's header.
 */
function scanSegment({ segmentNumber, bytes, header }: Segment, identity: WalIdentity, runs: RunCollector): void {
  const seed = saltSeed(header?.salt ?? saltOf(identity, segmentNumber));
  runs.beginSegment(header);
  let lastBatchEnd = SEGMENT_HEADER_BYTES;
  let hasEndMarker = false;
  for (let offset = lastBatchEnd; offset + SECTOR_BYTES <= bytes.length; ) {
    const batch = readCompleteBatch(bytes, offset, seed, header);
    const batchSizeOnDisk = batch?.bytes;
    offset += batchSizeOnDisk ?? SECTOR_BYTES;
    if (batch === undefined) continue;
    runs.add(batch);
    hasEndMarker = batch.header.hint;
    lastBatchEnd = offset;
  }
  // Decide whether a batch may have been lost after the last readable one. The newest segment is scanned last, so its result is kept.
  const trailingBytes = bytes.subarray(lastBatchEnd);
  const hasExpectedSize = header === undefined || bytes.length === header.sizeBytes;
  runs.isEndKnown =
    hasExpectedSize &&
    !hasBatchHeader(trailingBytes, seed, runs.nextBatchNumber) &&
    (hasEndMarker || (header !== undefined && isUnwritten(trailingBytes, header, runs.expectedBatch)));
}

/** Returns the batch at `offset`, or undefined if its header or its payload fails the checksum. */
function readCompleteBatch(bytes: Bytes, offset: number, seed: number, segment: SegmentHeader | undefined): ReadBatch | undefined {
  const header = decodeBatchHeader(bytes.subarray(offset, offset + SECTOR_BYTES), seed);
  if (header === undefined) return undefined;
  const payload = bytes.subarray(offset + BATCH_HEADER_BYTES, offset + BATCH_HEADER_BYTES + header.payloadBytes);
  if (payloadChecksum(segment?.version ?? FORMAT_VERSION, seed, payload) !== header.payloadCrc) return undefined;
  const sizeOnDisk = wholeSectors(BATCH_HEADER_BYTES + header.payloadBytes);
  return { header, payload, offset, bytes: sizeOnDisk };
}

/** True if these bytes contain the header of an incomplete batch whose number is at least `minBatchNumber`. */
function hasBatchHeader(bytes: Bytes, seed: number, minBatchNumber: number): boolean {
  for (let offset = 0; offset < bytes.length; offset += SECTOR_BYTES) {
    if ((decodeBatchHeader(bytes.subarray(offset, offset + SECTOR_BYTES), seed)?.sequence ?? -1) >= minBatchNumber) return true;
  }
  return false;
}

/**
 * Whether the rest of a segment holds no further batch. A newly created (`fresh`) file must be all zeros there. A reused
 * file still contains old data, which must not look like a damaged copy of the expected batch.
 */
function isUnwritten(trailingBytes: Bytes, { fresh }: SegmentHeader, expected: ExpectedBatch | undefined): boolean {
  if (expected === undefined || trailingBytes.length < SECTOR_BYTES) return false;
  return fresh ? isZero(trailingBytes) : !resemblesBatch(trailingBytes, expected);
}

/** Sorts batches into runs: a run ends where the next readable batch is not the successor of the last one. */
class RunCollector {
  readonly #finished: WalRun[] = [];
  /** The run that is being collected. `replay` decodes its batches into entries. `precedingEntry` is undefined if it is unknown. */
  #current: { readonly replay: Replay; readonly precedingEntry: EntryId | undefined } | undefined;
  /**
   * The last entry that was compacted away, after which the log starts. Every segment header and batch header records it as
   * `start`, and this is the newest such value.
   */
  #logStart: EntryId | undefined;
  /** The number (`sequence`) and the predecessor's checksum that the next batch must have to continue the current run. */
  expectedBatch: ExpectedBatch | undefined;
  /** The number that the writer would give to its next batch, judging by the batches and segment headers that were read. */
  nextBatchNumber = 0;
  /** True if nothing was written after the last readable batch. */
  isEndKnown = false;

  beginSegment(header: SegmentHeader | undefined): void {
    // A damaged header may have begun a new chain, so nothing continues across it.
    if (header === undefined) return this.#finishRun();
    const first = { sequence: header.firstBatch, previousCrc: header.previousCrc };
    if (!this.#isExpected(first)) {
      this.#finishRun();
      // `header.last` was the log's last entry when this segment was created.
      this.#current = { replay: new Replay(header), precedingEntry: header.last };
    }
    this.#logStart = header.start;
    this.#expectNext(first);
  }

  add(batch: ReadBatch): void {
    const { header } = batch;
    if (!this.#tryContinueRun(batch)) {
      this.#finishRun();
      // A batch header does not record the preceding entry. `Replay` requires one as `last`, so pass the log's start instead.
      this.#current = { replay: new Replay({ ...header, last: header.start }), precedingEntry: undefined };
      this.#current.replay.add(batch);
    }
    this.#logStart = header.start;
    // An end marker does not advance the chain: the next batch has the same number and predecessor.
    this.#expectNext(header.hint ? header : { sequence: header.sequence + 1, previousCrc: header.headerCrc });
  }

  finish(): Omit<SalvagedWal, "position"> {
    this.#finishRun();
    return { start: this.#logStart, runs: this.#finished, isEndKnown: this.isEndKnown };
  }

  /** Adds the batch to the current run. Returns false if it is not the expected batch, or if its entries do not fit the run. */
  #tryContinueRun(batch: ReadBatch): boolean {
    if (!this.#isExpected(batch.header)) return false;
    const problem = this.#current?.replay.add(batch);
    return problem === undefined;
  }

  #isExpected({ sequence, previousCrc }: ExpectedBatch): boolean {
    return this.expectedBatch?.sequence === sequence && this.expectedBatch.previousCrc === previousCrc;
  }

  #expectNext({ sequence, previousCrc }: ExpectedBatch): void {
    this.expectedBatch = { sequence, previousCrc };
    this.nextBatchNumber = Math.max(this.nextBatchNumber, sequence);
  }

  #finishRun(): void {
    this.expectedBatch = undefined;
    if (this.#current === undefined) return;
    const { replay, precedingEntry } = this.#current;
    const entries = replay.all();
    // A later batch may have overwritten the entry that the segment header records as the preceding one.
    const [firstEntry] = entries;
    const stillPrecedesRun = precedingEntry !== undefined && (firstEntry === undefined || firstEntry.index === precedingEntry.index + 1);
    this.#finished.push({ before: stillPrecedesRun ? precedingEntry : undefined, entries, hardState: replay.hardState });
    this.#current = undefined;
  }
}
