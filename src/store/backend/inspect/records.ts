import { crc32c } from "../../../lib/base/index.ts";
import { BackendDamaged } from "../types.ts";
import { maskCrc } from "./encoding.ts";

/**
 * LevelDB's `.log` and MANIFEST files consist of blocks of 32 KiB. A record is split into fragments that never cross a block. Each has a
 * header: u32 masked CRC-32C over type and payload, u16 length of the payload, u8 type. Leftover bytes in a block are padding.
 */
const BLOCK_BYTES = 32 * 1024;
const HEADER_BYTES = 7;
const LENGTH_OFFSET = 4;
const TYPE_OFFSET = 6;
const [FULL, FIRST, MIDDLE, LAST] = [1, 2, 3, 4];

/**
 * Describes the bytes after the last complete record. A record is truncated if the process is killed or the disk fills up during a
 * write. A power failure may also leave zeros or garbage.
 */
export type Tail = "none" | "truncated" | "zeroed" | "garbled";

export interface RecordFile {
  /** Each record is a list of its fragments. */
  readonly records: readonly (readonly Buffer[])[];
  readonly tail: Tail;
}

/**
 * Parses a `.log` or MANIFEST file. Every record is synced before the next one is written, so only the last one can be
 * torn. Throws BackendDamaged if any other is invalid.
 */
export function readRecords(file: Buffer, path: string): RecordFile {
  const records: Buffer[][] = [];
  let fragments: Buffer[] = [];
  for (let offset = 0; offset < file.length;) {
    if (blockEnd(offset) - offset < HEADER_BYTES) {
      offset = blockEnd(offset);
      continue;
    }
    const payload = readPayload(file, offset);
    if (payload === undefined) return { records, tail: classifyTail(file, offset, path) };
    const type = file[offset + TYPE_OFFSET];
    const expectsNewRecord = fragments.length === 0;
    if (startsRecord(type) !== expectsNewRecord) throw new BackendDamaged(`${path} at byte ${offset}: part of a record is missing`);
    fragments.push(payload);
    if (type === FULL || type === LAST) {
      records.push(fragments);
      fragments = [];
    }
    offset += HEADER_BYTES + payload.length;
  }
  return { records, tail: fragments.length > 0 ? "truncated" : "none" };
}

const blockEnd = (offset: number): number => offset - (offset % BLOCK_BYTES) + BLOCK_BYTES;
const startsRecord = (type: number | undefined): boolean => type === FULL || type === FIRST;
const fragmentEnd = (file: Buffer, offset: number): number => offset + HEADER_BYTES + file.readUInt16LE(offset + LENGTH_OFFSET);

/** Returns undefined unless a complete fragment with the right checksum starts at `offset`. */
function readPayload(file: Buffer, offset: number): Buffer | undefined {
  const type = file[offset + TYPE_OFFSET];
  if (!startsRecord(type) && type !== MIDDLE && type !== LAST) return undefined;
  const end = fragmentEnd(file, offset);
  if (end > file.length || end > blockEnd(offset)) return undefined;
  return maskCrc(crc32c(file, 0, offset + TYPE_OFFSET, end)) === file.readUInt32LE(offset)
    ? file.subarray(offset + HEADER_BYTES, end)
    : undefined;
}

/** Classifies the bytes from the first invalid fragment on. */
function classifyTail(file: Buffer, offset: number, path: string): Tail {
  if (offset + HEADER_BYTES > file.length) return "truncated";
  const end = fragmentEnd(file, offset);
  const looksTruncated = end > file.length && end <= blockEnd(offset);
  if (looksTruncated) {
    if (hasWrongLength(file, offset)) throw new BackendDamaged(`${path} at byte ${offset}: the length of a record is wrong`);
    // The rest of the file is this fragment's payload. It is not searched for records, because a client's value may look like one.
    return "truncated";
  }
  // If a valid record follows, the invalid fragment is corruption in the middle of the file and not a torn last write.
  for (let next = offset + 1; next + HEADER_BYTES <= file.length; next++) {
    if (!startsRecord(file[next + TYPE_OFFSET]) || readPayload(file, next) === undefined) continue;
    throw new BackendDamaged(`${path} at byte ${offset}: record checksum does not match`);
  }
  return file.subarray(offset).every((byte) => byte === 0) ? "zeroed" : "garbled";
}

/**
 * Distinguishes a corrupt length field from truncation, since both point past the end of the file. The length is
 * corrupt if the checksum matches a shorter payload that is followed by a valid fragment or by the end of the file.
 */
function hasWrongLength(file: Buffer, offset: number): boolean {
  const stored = file.readUInt32LE(offset);
  let crc = 0;
  // Try every payload length from 0 on. Each round extends the checksum by one byte, starting with the type, which ends the header.
  for (let end = offset + HEADER_BYTES; end <= file.length; end++) {
    crc = crc32c(file, crc, end - 1, end);
    if (maskCrc(crc) === stored && (end === file.length || readPayload(file, end) !== undefined)) return true;
  }
  return false;
}
