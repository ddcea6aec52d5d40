import { type Bytes, NO_BYTES } from "../../lib/base/index.ts";
import type { DiskFile } from "../../lib/host/index.ts";
import {
  BATCH_HEADER_BYTES,
  BATCH_MAGIC,
  type BatchHeader,
  decodeBatchHeader,
  isZero,
  payloadChecksum,
  resemblesBatch,
  type SegmentHeader,
  saltSeed,
  viewOf,
} from "./format.ts";
import { READ_CHUNK_BYTES, SECTOR_BYTES, SEGMENT_HEADER_BYTES, wholeSectors } from "./limits.ts";
import { WalCorrupt } from "./types.ts";

export interface SegmentFile {
  /** For messages and for `disk`. */
  readonly path: string;
  readonly file: DiskFile;
  readonly header: SegmentHeader;
}

/** Sequence number and checksum that identify the next batch. */
export interface ExpectedBatch {
  readonly sequence: number;
  readonly previousCrc: number;
}

export interface ReadBatch {
  readonly header: BatchHeader;
  readonly payload: Bytes;
  readonly offset: number;
  readonly bytes: number;
}

export type Step =
  | { readonly kind: "batch"; readonly batch: ReadBatch }
  /** The header is complete, but the batch's contents are not. */
  | { readonly kind: "broken"; readonly bytes: number }
  | { readonly kind: "none" }
  /** Call `load` with this many bytes from the present offset, then `next` again. */
  | { readonly kind: "unread"; readonly bytes: number };

/** Reads one segment front to back. It does not interpret gaps; tail.ts does. */
export class SegmentReader {
  readonly segment: SegmentFile;
  readonly seed: number;
  offset = SEGMENT_HEADER_BYTES;
  #chunk: Bytes = NO_BYTES;
  #chunkAt = 0;

  constructor(segment: SegmentFile) {
    this.segment = segment;
    this.seed = saltSeed(segment.header.salt);
  }

  get sizeBytes(): number {
    return this.segment.header.sizeBytes;
  }

  /** Returns a view that stays valid. It is shorter than `length` only at the end of the file. */
  async at(offset: number, length: number): Promise<Bytes> {
    return this.#loaded(offset, length) ?? this.#load(offset, length);
  }

  /** Makes the bytes at the present offset available to `next`. */
  async load(bytes: number): Promise<void> {
    await this.#load(this.offset, bytes);
  }

  /** Returns the expected batch at the present offset, without moving on. Synchronous, because a log has thousands of small batches. */
  next(awaited: ExpectedBatch): Step {
    const { offset } = this;
    if (offset + SECTOR_BYTES > this.sizeBytes) return { kind: "none" };
    const sector = this.#loaded(offset, SECTOR_BYTES);
    if (sector === undefined) return { kind: "unread", bytes: SECTOR_BYTES };
    const header = decodeBatchHeader(sector, this.seed);
    if (header === undefined) return { kind: "none" };
    if (header.sequence !== awaited.sequence) throw this.corrupt(`batch ${header.sequence} where ${awaited.sequence} belongs`);
    if (header.previousCrc !== awaited.previousCrc) throw this.corrupt("batch does not follow the one before it");
    const bytes = wholeSectors(BATCH_HEADER_BYTES + header.payloadBytes);
    if (offset + bytes > this.sizeBytes) throw this.corrupt("batch is longer than its segment");
    const whole = this.#loaded(offset, bytes);
    if (whole === undefined) return { kind: "unread", bytes };
    const payload = whole.subarray(BATCH_HEADER_BYTES, BATCH_HEADER_BYTES + header.payloadBytes);
    if (payloadChecksum(this.segment.header.version, this.seed, payload) !== header.payloadCrc) return { kind: "broken", bytes };
    return { kind: "batch", batch: { header, payload, offset, bytes } };
  }

  #loaded(offset: number, length: number): Bytes | undefined {
    const from = offset - this.#chunkAt;
    if (from < 0 || from + length > this.#chunk.length) return undefined;
    return this.#chunk.subarray(from, from + length);
  }

  async #load(offset: number, length: number): Promise<Bytes> {
    const wanted = Math.min(Math.max(length, READ_CHUNK_BYTES), this.sizeBytes - offset);
    this.#chunk = await this.segment.file.read(offset, wanted);
    this.#chunkAt = offset;
    // The file's length was checked, so only a disk that loses bytes meanwhile returns fewer.
    if (this.#chunk.length < wanted) throw new WalCorrupt(this.segment.path, offset + this.#chunk.length, "file became shorter");
    return this.#chunk.subarray(0, length);
  }

  corrupt(what: string): WalCorrupt {
    return new WalCorrupt(this.segment.path, this.offset, what);
  }

  /**
   * Looks after `from` for the first batch of this segment that is newer than `sequence`: it proves that all earlier batches were
   * acknowledged.
   */
  async laterBatch(from: number, sequence: number): Promise<number | undefined> {
    for (let at = from; at < this.sizeBytes; at += READ_CHUNK_BYTES) {
      const chunk = await this.at(at, Math.min(READ_CHUNK_BYTES, this.sizeBytes - at));
      const view = viewOf(chunk);
      for (let offset = 0; offset + SECTOR_BYTES <= chunk.length; offset += SECTOR_BYTES) {
        if (view.getUint32(offset, true) !== BATCH_MAGIC) continue;
        const header = decodeBatchHeader(chunk.subarray(offset, offset + SECTOR_BYTES), this.seed);
        if (header !== undefined && header.sequence > sequence) return at + offset;
      }
    }
    return undefined;
  }

  /** End of the last sector after `from` that is not all zero; `from` if there is none. */
  async endOfWritten(from: number): Promise<number> {
    let end = from;
    for (let at = from; at < this.sizeBytes; at += READ_CHUNK_BYTES) {
      const chunk = await this.at(at, Math.min(READ_CHUNK_BYTES, this.sizeBytes - at));
      if (isZero(chunk)) continue;
      for (let offset = 0; offset < chunk.length; offset += SECTOR_BYTES) {
        if (!isZero(chunk.subarray(offset, offset + SECTOR_BYTES))) end = at + offset + SECTOR_BYTES;
      }
    }
    return end;
  }

  /** True if a sector of [from, to) was never written. Only a fresh segment can show that. */
  async hasZeroSector(from: number, to: number): Promise<boolean> {
    for (let at = from; at < to; at += SECTOR_BYTES) {
      if (isZero(await this.at(at, Math.min(SECTOR_BYTES, to - at)))) return true;
    }
    return false;
  }

  async resembles(awaited: ExpectedBatch): Promise<boolean> {
    if (this.offset + SECTOR_BYTES > this.sizeBytes) return false;
    return resemblesBatch(await this.at(this.offset, SECTOR_BYTES), awaited);
  }
}
