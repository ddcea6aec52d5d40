import { BATCH_HEADER_BYTES } from "./format.ts";
import { SECTOR_BYTES } from "./limits.ts";
import type { ExpectedBatch, SegmentReader } from "./segment-reader.ts";

/** Bytes [from, to) of the last segment belong to a batch that was never acknowledged. Empty when the tail is clean. */
export interface Torn {
  readonly from: number;
  readonly to: number;
}

/**
 * Decides what the end of the last segment means: the expected batch is missing at the reader's offset, or (`brokenBytes` > 0) incomplete.
 *
 * A batch is written only after the one before it was acknowledged. So a crash interrupts at most one batch, and each of its sectors is old
 * or new. Anything else is corruption. FORMAT.md, "Torn or corrupt", has the argument and names the cases that cannot be decided.
 */
export async function judgeTail(reader: SegmentReader, awaited: ExpectedBatch, brokenBytes: number): Promise<Torn> {
  const { offset } = reader;
  if (offset >= reader.sizeBytes) return { from: offset, to: offset };
  if (brokenBytes === 0 && (await isUntouched(reader, offset))) return { from: offset, to: offset };
  const later = await reader.laterBatch(offset + Math.max(brokenBytes, SECTOR_BYTES), awaited.sequence);
  if (later !== undefined) {
    throw reader.corrupt(`batch ${awaited.sequence} is damaged, and a later one at byte ${later} proves it was acknowledged`);
  }
  return brokenBytes > 0 ? judgeBroken(reader, brokenBytes) : judgeMissing(reader, awaited);
}

/** Checks the bytes after a hint: the hint replaced the first sector of the interrupted batch, whose other sectors may be on disk. */
export async function judgeBehindHint(reader: SegmentReader, sequence: number): Promise<Torn> {
  const from = reader.offset + SECTOR_BYTES;
  if (await isUntouched(reader, from)) return { from, to: from };
  const later = await reader.laterBatch(from, sequence);
  if (later !== undefined) throw reader.corrupt(`an old hint stands where batch ${sequence} was, before byte ${later}`);
  return { from, to: reader.segment.header.fresh ? await reader.endOfWritten(from) : from };
}

/** The usual case, decided in one pass: a fresh segment with only zeroes up to its end. */
async function isUntouched(reader: SegmentReader, from: number): Promise<boolean> {
  return reader.segment.header.fresh && (await reader.endOfWritten(from)) === from;
}

async function judgeBroken(reader: SegmentReader, bytes: number): Promise<Torn> {
  const { offset } = reader;
  const { fresh } = reader.segment.header;
  const untouched = bytes > SECTOR_BYTES && (!fresh || (await reader.hasZeroSector(offset + SECTOR_BYTES, offset + bytes)));
  if (!untouched) throw reader.corrupt("batch was written whole and its checksum does not match");
  return { from: offset, to: fresh ? await reader.endOfWritten(offset) : offset + bytes };
}

async function judgeMissing(reader: SegmentReader, awaited: ExpectedBatch): Promise<Torn> {
  const { offset } = reader;
  if (await reader.resembles(awaited)) throw reader.corrupt(`header of batch ${awaited.sequence} is damaged`);
  if (!reader.segment.header.fresh) return { from: offset, to: offset };
  if (!(await reader.hasZeroSector(offset, offset + BATCH_HEADER_BYTES))) {
    throw reader.corrupt("neither a batch nor the zeroes that were there before");
  }
  return { from: offset, to: await reader.endOfWritten(offset) };
}
