import type { Bytes } from "../../lib/base/index.ts";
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
} from "./format.ts";
import { SECTOR_BYTES, SEGMENT_HEADER_BYTES, wholeSectors } from "./limits.ts";
import { isEndMarker, RunCollector } from "./salvage-runs.ts";
import type { ExpectedBatch, ReadBatch } from "./segment-reader.ts";
import type { SalvagedWal, WalIdentity, WalOptions } from "./types.ts";

// Recovers the readable entries of a corrupt write-ahead log (see FORMAT.md). The log consists of numbered segment files, which hold
// numbered, checksummed batches of Raft entries. Each batch starts at a sector boundary, so trying every sector finds the intact batches
// after a damaged one. They are returned as runs, which are sequences of batches without a gap.
//
// The result also says whether entries may be missing at the end of the log. `isEndKnown` is true only if nothing was written after the
// last intact batch. The file's length cannot show that, because a segment has its full size from the start. Its unused part holds
// zeros if the file was newly created, or old data if the file was recycled from an obsolete segment.

interface Segment {
  /** The number in the file's name. */
  readonly segmentNumber: number;
  readonly bytes: Bytes;
  /** Undefined if the header is damaged or belongs to another log. */
  readonly header: SegmentHeader | undefined;
}

/**
 * Reads whatever is still intact in a log that `openWal` has rejected as corrupt. It writes nothing. The result's `position` has the
 * number of the newest segment, and the number that the next batch would get.
 */
export async function salvageWal(options: Pick<WalOptions, "disk" | "directory">, identity: WalIdentity): Promise<SalvagedWal> {
  const { disk, directory } = options;
  const numbersNewestFirst = (await disk.list(directory)).flatMap((name) => segmentSequence(name) ?? []).sort((a, b) => b - a);
  const segments: Segment[] = [];
  for (const segmentNumber of numbersNewestFirst) {
    const bytes = (await disk.readFile(`${directory}/${segmentName(segmentNumber)}`)) ?? new Uint8Array(0);
    const header = readValidHeader(bytes, segmentNumber, identity);
    segments.unshift({ segmentNumber, bytes, header });
    // If this segment starts a new log, all older segments are obsolete.
    if (header?.chainStart) break;
  }

  const runs = new RunCollector();
  // Only the newest segment, which is scanned last, determines whether the end of the log is known.
  let isEndKnown = false;
  for (const segment of segments) isEndKnown = scanSegment(segment, identity, runs).isEndKnown;
  return { ...runs.finish(), isEndKnown, position: { segment: numbersNewestFirst[0] ?? 0, batch: runs.nextBatchNumber } };
}

function readValidHeader(bytes: Bytes, segmentNumber: number, identity: WalIdentity): SegmentHeader | undefined {
  const outcome = decodeSegmentHeader(bytes.subarray(0, SECTOR_BYTES));
  if (outcome.kind !== "ok") return undefined;
  const { header } = outcome;
  const hasSameIdentity = header.identity.clusterId === identity.clusterId && header.identity.memberId === identity.memberId;
  return hasSameIdentity && header.sequence === segmentNumber ? header : undefined;
}

/** Adds the segment's intact batches to `runs`, and determines whether the last of them is the last one that was written. */
function scanSegment({ segmentNumber, bytes, header }: Segment, identity: WalIdentity, runs: RunCollector): { isEndKnown: boolean } {
  // Each segment seeds its checksums with its own salt, so that old batches in a recycled file fail them. The salt is in the header, but
  // can be computed again if the header is damaged.
  const seed = saltSeed(header?.salt ?? saltOf(identity, segmentNumber));
  runs.beginSegment(header);

  let lastBatchEnd = SEGMENT_HEADER_BYTES;
  let hasEndMarker = false;
  for (let offset = lastBatchEnd; offset + SECTOR_BYTES <= bytes.length;) {
    const batch = readCompleteBatch(bytes, offset, seed, header);
    if (batch === undefined) {
      offset += SECTOR_BYTES;
      continue;
    }
    runs.add(batch);
    hasEndMarker = isEndMarker(batch);
    const sizeOnDisk = batch.bytes;
    offset += sizeOnDisk;
    lastBatchEnd = offset;
  }

  const trailingBytes = bytes.subarray(lastBatchEnd);
  const hasWrongSize = header !== undefined && bytes.length !== header.sizeBytes;
  // A truncated file may have lost later batches. A valid batch header in the trailing bytes proves that a later batch was written.
  if (hasWrongSize || hasBatchHeader(trailingBytes, seed, runs.nextBatchNumber)) return { isEndKnown: false };
  // An idle writer appends an empty batch as an end marker, and overwrites it with the next batch. So an intact marker proves the end.
  if (hasEndMarker) return { isEndKnown: true };
  return { isEndKnown: header !== undefined && isUnwritten(trailingBytes, header, runs.expectedBatch) };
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
    const header = decodeBatchHeader(bytes.subarray(offset, offset + SECTOR_BYTES), seed);
    if (header !== undefined && header.sequence >= minBatchNumber) return true;
  }
  return false;
}

/** Returns whether the rest of a segment is unused. In a recycled file, the old data must not look like a damaged `nextBatch`. */
function isUnwritten(trailingBytes: Bytes, { fresh: isNewFile }: SegmentHeader, nextBatch: ExpectedBatch | undefined): boolean {
  if (nextBatch === undefined || trailingBytes.length < SECTOR_BYTES) return false;
  return isNewFile ? isZero(trailingBytes) : !resemblesBatch(trailingBytes, nextBatch);
}
