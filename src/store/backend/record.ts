import { type Bytes, crc32c, crc32cOfLatin1, fromLatin1, index, latin1, term } from "../../lib/base/index.ts";
import type { BucketDigest, Digests } from "./digest.ts";
import { BackendDamaged, type CheckpointMeta, keyText, type SpaceKey } from "./types.ts";

/** Format of metas, and of all pairs in format 1: CRC-32C over key and value, little-endian, then the value. */
export const CRC_BYTES = 4;

export function encodeStored(key: SpaceKey, value: Bytes): Buffer {
  const stored = Buffer.allocUnsafe(CRC_BYTES + value.length);
  stored.set(value, CRC_BYTES);
  stored.writeUInt32LE(crc32c(stored, crc32cOfLatin1(key), CRC_BYTES), 0);
  return stored;
}

/** Throws BackendDamaged unless the checksum fits both key and value. */
export function verifyStored(key: SpaceKey, stored: Buffer): void {
  if (stored.length < CRC_BYTES) throw new BackendDamaged(`value of ${keyText(key)} has no checksum`);
  if (crc32c(stored, crc32cOfLatin1(key), CRC_BYTES) !== stored.readUInt32LE(0)) {
    throw new BackendDamaged(`checksum of ${keyText(key)} does not match`);
  }
}

export interface StoredMeta {
  readonly meta: CheckpointMeta;
  readonly digests: Digests;
}

const FIXED_BYTES = 8 + 8 + 2;
const DIGEST_BYTES = 2 + 8 + 4 + 4 + 2;

/** Index, term, number of buckets; each bucket's digest with its top key; then the caller's state. */
export function encodeMeta({ meta, digests }: StoredMeta): Bytes {
  const tops = [...digests.values()].reduce((sum, digest) => sum + digest.topKey.length, 0);
  const bytes = Buffer.alloc(FIXED_BYTES + digests.size * DIGEST_BYTES + tops + meta.state.length);
  let at = bytes.writeBigUInt64LE(BigInt(meta.appliedIndex), 0);
  at = bytes.writeBigUInt64LE(BigInt(meta.appliedTerm), at);
  at = bytes.writeUInt16LE(digests.size, at);
  for (const [bucket, digest] of digests) at = putDigest(bytes, at, bucket, digest);
  bytes.set(meta.state, at);
  return bytes;
}

function putDigest(bytes: Buffer, from: number, bucket: number, digest: BucketDigest): number {
  let at = bytes.writeUInt16LE(bucket, from);
  at = bytes.writeBigUInt64LE(BigInt(digest.count), at);
  at = bytes.writeUInt32LE(digest.low, at);
  at = bytes.writeUInt32LE(digest.high, at);
  at = bytes.writeUInt16LE(digest.topKey.length, at);
  bytes.set(fromLatin1(digest.topKey), at);
  return at + digest.topKey.length;
}

/** The checksum of `bytes` must have been verified. */
export function decodeMeta(bytes: Buffer): StoredMeta {
  const buckets = bytes.readUInt16LE(16);
  const digests: Digests = new Map();
  let at = FIXED_BYTES;
  for (let n = 0; n < buckets; n++) {
    const top = at + DIGEST_BYTES;
    const end = top + bytes.readUInt16LE(at + 18);
    digests.set(bytes.readUInt16LE(at), {
      count: Number(bytes.readBigUInt64LE(at + 2)),
      low: bytes.readUInt32LE(at + 10),
      high: bytes.readUInt32LE(at + 14),
      topKey: latin1(bytes.subarray(top, end)),
    });
    at = end;
  }
  const appliedIndex = index(Number(bytes.readBigUInt64LE(0)));
  const appliedTerm = term(Number(bytes.readBigUInt64LE(8)));
  return { meta: { appliedIndex, appliedTerm, state: Buffer.from(bytes.subarray(at)) }, digests };
}
