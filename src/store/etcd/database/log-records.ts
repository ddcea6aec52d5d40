import { type Bytes, crc32c, NO_BYTES } from "../../../lib/base/index.ts";
import { Reader, readBytes, readCounter } from "../../../lib/wire/index.ts";

/** Segments of etcd's log: frames of a length (8, little endian) and a walpb.Record, up to the zeros of room made ahead. The length's highest
 *  byte is 0x80 and the count of padding bytes where there is padding. */

export const RECORD_TYPE = { metadata: 1, entry: 2, state: 3, crc: 4, snapshot: 5 } as const;

export interface LogRecord {
  readonly type: number;
  readonly data: Bytes;
}

/** Before its end the log is not what etcd wrote. */
export class LogDamaged extends Error {
  override readonly name = "LogDamaged";
}

const HEAD_BYTES = 8;
const SECTOR_BYTES = 512;

/** Reads segment after segment; checksums are chained through all of them. */
export class LogRecords {
  #crc = 0;
  #isFirst = true;

  /** `isLast`: a record that was being written at a crash ends it; anywhere else that is damage. */
  *read(segment: Buffer, isLast: boolean): Generator<LogRecord> {
    for (let at = 0; at + HEAD_BYTES <= segment.length;) {
      const length = segment.readUIntLE(at, 6) + segment.readUInt8(at + 6) * 2 ** 48;
      const flags = segment.readUInt8(at + 7);
      if (length === 0) return;
      const from = at + HEAD_BYTES;
      const end = from + length + (flags & 0x80 ? flags & 0x07 : 0);
      const record = end <= segment.length ? this.#take(segment.subarray(from, from + length)) : undefined;
      if (record === undefined) {
        if (isLast && (end > segment.length || isTorn(segment, from, end))) return;
        throw new LogDamaged(`a record at byte ${at} does not match its checksum`);
      }
      if (record.type !== RECORD_TYPE.crc) yield record;
      at = end;
    }
  }

  /** undefined for what was not written so. */
  #take(bytes: Buffer): LogRecord | undefined {
    const record = parseRecord(bytes);
    if (record === undefined) return undefined;
    if (record.type !== RECORD_TYPE.crc) {
      this.#crc = crc32c(record.data, this.#crc);
      return record.crc === this.#crc ? record : undefined;
    }
    // Each segment begins with the checksum of those before it, which may have been left out here.
    if (!this.#isFirst && record.crc !== this.#crc) return undefined;
    this.#isFirst = false;
    this.#crc = record.crc;
    return record;
  }
}

function parseRecord(bytes: Buffer): (LogRecord & { readonly crc: number }) | undefined {
  const r = Reader.create(bytes);
  let [type, crc, data] = [0, 0, NO_BYTES];
  try {
    while (r.pos < r.len) {
      const tag = r.uint32();
      if (tag === 0x08) type = readCounter(r);
      else if (tag === 0x10) crc = r.uint32();
      else if (tag === 0x1a) data = readBytes(r);
      else r.skipType(tag & 7);
    }
  } catch {
    // Bytes that are no record: whether they are damage depends on where they lie.
    return undefined;
  }
  return { type, crc, data };
}

/** Files grow by sectors: one that still is all zeros was never written. */
function isTorn(segment: Buffer, from: number, end: number): boolean {
  for (let at = from; at < end;) {
    const next = Math.min(end, (Math.floor(at / SECTOR_BYTES) + 1) * SECTOR_BYTES);
    if (segment.subarray(at, next).every((byte) => byte === 0)) return true;
    at = next;
  }
  return false;
}
