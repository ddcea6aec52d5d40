import { type Bytes, type LeaseId, leaseId } from "../../../lib/base/index.ts";
import { Reader, readInt64, readSigned, Writer, writeCounter, writeId } from "../../../lib/wire/index.ts";

/** leasepb.Lease. */
export interface LeaseRecord {
  readonly id: LeaseId;
  readonly ttl: number;
  /** At the last checkpoint; 0: there was none. */
  readonly remainingTtl: number;
}

const TAG = { id: 8, ttl: 16, remainingTtl: 24 } as const;

export function encodeLease({ id, ttl, remainingTtl }: LeaseRecord): Bytes {
  const w = Writer.create();
  writeId(w.uint32(TAG.id), id);
  writeCounter(w.uint32(TAG.ttl), ttl);
  if (remainingTtl !== 0) writeCounter(w.uint32(TAG.remainingTtl), remainingTtl);
  return w.finish();
}

/** Throws RangeError for bytes that are no lease. */
export function decodeLease(bytes: Bytes): LeaseRecord {
  const r = Reader.create(bytes);
  let [id, ttl, remainingTtl] = [leaseId(0n), 0, 0];
  while (r.pos < r.len) {
    const tag = r.uint32();
    if (tag === TAG.id) id = leaseId(readInt64(r));
    else if (tag === TAG.ttl) ttl = readSigned(r);
    else if (tag === TAG.remainingTtl) remainingTtl = readSigned(r);
    else r.skipType(tag & 7);
  }
  return { id, ttl, remainingTtl };
}
