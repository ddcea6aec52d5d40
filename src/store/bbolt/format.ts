import { type Bytes, check } from "../../lib/base/index.ts";

/** Pages, as FORMAT.md draws them. All numbers are little endian. */

/** What we write; etcd's own on all common machines. Files of others say theirs. */
export const PAGE_BYTES = 4_096;
/** bbolt takes the page size of its machine: between 1 KiB and 64 KiB everywhere it runs. */
export const PAGE_BYTES_MIN = 1_024;
export const PAGE_BYTES_MAX = 65_536;

export const MAGIC = 0xed0cdaed;
export const VERSION = 2;

export const PAGE_HEAD_BYTES = 16;
/** Size of an element, in a branch or a leaf. */
export const ELEMENT_BYTES = 16;
/** Root page and sequence; in front of an inline page too. */
export const BUCKET_HEAD_BYTES = 16;
/** Meta behind the page's head: 56 bytes and their checksum. */
export const META_BYTES = 64;
const META_CHECKED_BYTES = META_BYTES - 8;

export const PAGE_FLAG = { branch: 0x01, leaf: 0x02, meta: 0x04, freelist: 0x10 } as const;
/** A leaf's element whose value is a bucket. */
export const BUCKET_FLAG = 0x01;

/** Largest key and value that bbolt takes. */
export const KEY_BYTES_MAX = 32_768;
export const VALUE_BYTES_MAX = 2 ** 31 - 2;
/** A page counts its elements in 16 bits. */
export const ELEMENTS_MAX = 0xffff;

check(PAGE_HEAD_BYTES + META_BYTES < PAGE_BYTES_MIN, "a meta page fits in the smallest page");

export interface Meta {
  readonly pageBytes: number;
  /** Page of the root bucket. */
  readonly root: number;
  readonly freelist: number;
  /** Pages in the file; the first that was never used. */
  readonly pages: number;
  readonly transaction: bigint;
}

const FNV_OFFSET = 0xcbf29ce484222325n;
const FNV_PRIME = 0x100000001b3n;

/** FNV-1a, 64 bits. */
export function fnv1a(bytes: Bytes): bigint {
  let hash = FNV_OFFSET;
  for (const byte of bytes) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * FNV_PRIME);
  return hash;
}

export interface PageHead {
  readonly id: number;
  readonly flags: number;
  readonly count: number;
  /** Pages behind this one that belong to it. */
  readonly overflow: number;
}

export function writePageHead(out: Buffer, { id, flags, count, overflow }: PageHead): void {
  out.writeBigUInt64LE(BigInt(id), 0);
  out.writeUInt16LE(flags, 8);
  out.writeUInt16LE(count, 10);
  out.writeUInt32LE(overflow, 12);
}

export const readPageHead = (page: Buffer): PageHead => ({
  id: Number(page.readBigUInt64LE(0)),
  flags: page.readUInt16LE(8),
  count: page.readUInt16LE(10),
  overflow: page.readUInt32LE(12),
});

/** Page 0 or 1: bbolt takes the one with the newer transaction whose checksum holds. */
export function metaPage(id: 0 | 1, meta: Meta): Buffer {
  const out = Buffer.alloc(meta.pageBytes);
  writePageHead(out, { id, flags: PAGE_FLAG.meta, count: 0, overflow: 0 });
  const body = out.subarray(PAGE_HEAD_BYTES, PAGE_HEAD_BYTES + META_BYTES);
  body.writeUInt32LE(MAGIC, 0);
  body.writeUInt32LE(VERSION, 4);
  body.writeUInt32LE(meta.pageBytes, 8);
  body.writeBigUInt64LE(BigInt(meta.root), 16);
  body.writeBigUInt64LE(BigInt(meta.freelist), 32);
  body.writeBigUInt64LE(BigInt(meta.pages), 40);
  body.writeBigUInt64LE(meta.transaction, 48);
  body.writeBigUInt64LE(fnv1a(body.subarray(0, META_CHECKED_BYTES)), META_CHECKED_BYTES);
  return out;
}

/** undefined: not a meta page that was written whole. */
export function readMeta(page: Buffer): Meta | undefined {
  if (page.length < PAGE_HEAD_BYTES + META_BYTES) return undefined;
  const body = page.subarray(PAGE_HEAD_BYTES, PAGE_HEAD_BYTES + META_BYTES);
  if (body.readUInt32LE(0) !== MAGIC || body.readUInt32LE(4) !== VERSION) return undefined;
  if (body.readBigUInt64LE(META_CHECKED_BYTES) !== fnv1a(body.subarray(0, META_CHECKED_BYTES))) return undefined;
  return {
    pageBytes: body.readUInt32LE(8),
    root: Number(body.readBigUInt64LE(16)),
    freelist: Number(body.readBigUInt64LE(32)),
    pages: Number(body.readBigUInt64LE(40)),
    transaction: body.readBigUInt64LE(48),
  };
}
