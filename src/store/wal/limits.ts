import { check } from "../../lib/base/index.ts";

/** The unit a disk writes whole: after a crash each sector holds its old bytes or its new ones. */
export const SECTOR_BYTES = 512;
/** The segment header has its own page, so that no batch is ever written into that page. */
export const SEGMENT_HEADER_BYTES = 4096;
/** First segment of a log: small, so that filling it with zeroes does not delay the start (4 MiB take about 10 ms). */
export const FIRST_SEGMENT_BYTES = 4 * 1024 * 1024;
/**
 * Largest segment size; each segment is twice as large as the one before until it reaches this. It is a quarter of etcd's. Until old
 * segments can be reused, new ones are filled with zeroes first, which took a sixth of the CPU time in the first minutes of load. Changing
 * to the next segment costs a millisecond per 16 MiB.
 */
export const SEGMENT_BYTES = 16 * 1024 * 1024;
/** Old segments kept for reuse, which saves filling them with zeroes again. */
export const RECYCLED_SEGMENTS_MAX = 2;
/** One entry. etcd's default request limit is 1.5 MiB; --max-request-bytes may raise it. */
export const RECORD_BYTES_MAX = 64 * 1024 * 1024;
/**
 * Zeroes are written in small pieces, for two reasons. While filling keeps pace, a sync of the log waits for one piece at most. And where the page cache's pages are
 * as large as the writes that created them, each synced write of a sector processes a whole page (measured: 210 us after pieces of 1 MiB,
 * 150 us after these).
 */
export const FILL_CHUNK_BYTES = 16 * 1024;
/** The next segment is prepared once this part of the current one is used. */
export const PREPARE_AT_FRACTION = 0.25;
/** Filling keeps pace with the log, so that it is complete when this part of the current segment is used. */
export const FILLED_AT_FRACTION = 0.75;
/**
 * Each write completes in a later turn of the event loop, and turns can be long. Filling that has fallen behind therefore writes up to
 * this many pieces in one turn.
 */
export const FILL_PIECES_MAX = 256;
/** An encoding buffer larger than this is not kept after the batch that needed it. */
export const BUFFER_KEEP_BYTES = 4 * 1024 * 1024;
/** Read ahead while opening. Entries keep views into these pieces. */
export const READ_CHUNK_BYTES = 1024 * 1024;

check(SEGMENT_HEADER_BYTES % SECTOR_BYTES === 0, "batches start at a sector: an acknowledged sector is never rewritten");
check(FIRST_SEGMENT_BYTES % SECTOR_BYTES === 0, "a segment ends at a sector");
check(SEGMENT_BYTES % SECTOR_BYTES === 0, "a segment ends at a sector");
check(READ_CHUNK_BYTES % SECTOR_BYTES === 0, "the scan for later evidence steps by sectors");

export interface WalLimits {
  readonly firstSegmentBytes: number;
  readonly segmentBytes: number;
  readonly recycledSegmentsMax: number;
  readonly recordBytesMax: number;
}

export function walLimits(overrides: Partial<WalLimits> = {}): WalLimits {
  const limits = {
    firstSegmentBytes: overrides.firstSegmentBytes ?? FIRST_SEGMENT_BYTES,
    segmentBytes: overrides.segmentBytes ?? SEGMENT_BYTES,
    recycledSegmentsMax: overrides.recycledSegmentsMax ?? RECYCLED_SEGMENTS_MAX,
    recordBytesMax: overrides.recordBytesMax ?? RECORD_BYTES_MAX,
  };
  check(limits.firstSegmentBytes >= SEGMENT_HEADER_BYTES + 2 * SECTOR_BYTES, "first segment too small for its header");
  check(limits.segmentBytes >= limits.firstSegmentBytes, "later segments are not smaller than the first");
  check(limits.firstSegmentBytes % SECTOR_BYTES === 0, "first segment ends at a sector");
  check(limits.segmentBytes % SECTOR_BYTES === 0, "segments end at a sector");
  return limits;
}

/** `bytes` rounded up to whole sectors. */
export const wholeSectors = (bytes: number): number => Math.ceil(bytes / SECTOR_BYTES) * SECTOR_BYTES;
