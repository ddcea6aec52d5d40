import { constants, gunzipSync, gzipSync } from "node:zlib";
import { asBuffer, type Bytes } from "../../lib/base/index.ts";
import { BLOCK_BYTES_MAX } from "./limits.ts";

/**
 * A block is a gzip member, so that `gunzip` reads the whole file. An extra field in its header (RFC 1952 2.3.1.1) has the member's length: the
 * reader takes whole blocks, whose checksum it can test before it believes a byte.
 */
const HEADER_BYTES = 10;
const EXTRA_BYTES = 2 + 4 + 4;
const FLAGS_AT = 3;
const HAS_EXTRA = 4;
const GZIP = Buffer.from([0x1f, 0x8b, 0x08, HAS_EXTRA]);
/** Length of the extra field, the subfield's name "TM", its length. */
const EXTRA = Buffer.from([8, 0, 0x54, 0x4d, 4, 0]);
export const BLOCK_HEAD_BYTES = HEADER_BYTES + EXTRA_BYTES;
/** Compressed: what cannot be compressed grows a little. */
const MEMBER_BYTES_MAX = BLOCK_BYTES_MAX + 64 * 1024;

export function writeBlock(content: Bytes): Bytes {
  const plain = gzipSync(content, { level: constants.Z_BEST_SPEED });
  const head = Buffer.concat([plain.subarray(0, HEADER_BYTES), EXTRA, Buffer.alloc(4)]);
  head[FLAGS_AT] = HAS_EXTRA;
  head.writeUInt32LE(plain.length + EXTRA_BYTES, BLOCK_HEAD_BYTES - 4);
  return Buffer.concat([head, plain.subarray(HEADER_BYTES)]);
}

/** The length of the block that begins so, its head included; undefined if none does. */
export function blockBytes(head: Bytes): number | undefined {
  const bytes = asBuffer(head);
  const isBlock =
    bytes.length >= BLOCK_HEAD_BYTES &&
    bytes.subarray(0, GZIP.length).equals(GZIP) &&
    bytes.subarray(HEADER_BYTES, HEADER_BYTES + EXTRA.length).equals(EXTRA);
  if (!isBlock) return undefined;
  const length = bytes.readUInt32LE(BLOCK_HEAD_BYTES - 4);
  return length > BLOCK_HEAD_BYTES && length <= MEMBER_BYTES_MAX ? length : undefined;
}

/** Undefined if its checksum does not fit, or it holds more than a block may. */
export function readBlock(block: Bytes): Bytes | undefined {
  try {
    return gunzipSync(block, { maxOutputLength: BLOCK_BYTES_MAX });
  } catch {
    return undefined;
  }
}
