import { assertDefined, type Bytes } from "../../../../lib/base/index.ts";
import { keyValuesIn, RangeOvertaken } from "../../../mvcc/index.ts";
import type { RangeRequest, RangeResult, RecordStream, WithHeader } from "../../api/index.ts";
import { type CallContext, EtcdError, hasEnded } from "../../api/index.ts";

/** As in etcd, the first response of a RangeStream call has at most this many keys. */
export const FIRST_CHUNK_KEYS = 10;

export type RangeChunk = WithHeader<RangeResult> | RangeResult;

/** Returns the request for the first chunk alone. If that has all keys, the stream needs no long read. */
export const firstChunkOf = (request: RangeRequest): RangeRequest =>
  request.limit > 0 && request.limit <= FIRST_CHUNK_KEYS ? request : { ...request, limit: FIRST_CHUNK_KEYS };

/** Makes a chunk of each piece of a range. Only the last one has the header, `more` and `count`. */
export async function* rangeChunks(context: CallContext, range: WithHeader<RangeResult>): AsyncGenerator<RangeChunk> {
  const { records, header, more, count } = range;
  if (records === undefined) return yield range;
  const staysEncoded = context.largeRead !== undefined && !context.needsKeyValues;
  for (let bytesLeft = records.bytes; bytesLeft > 0;) {
    if (hasEnded(context)) throw new EtcdError("requestCanceled");
    const piece = await nextPiece(records);
    bytesLeft -= piece.length;
    const keys = staysEncoded ? { kvs: [], encodedKvs: piece } : { kvs: keyValuesIn(piece) };
    yield bytesLeft > 0 ? { kind: "range", ...keys, more: false, count: 0 } : { kind: "range", ...keys, more, count, header };
  }
}

async function nextPiece(records: RecordStream): Promise<Bytes> {
  try {
    return assertDefined(await records.next(), "a range has the bytes that it has announced");
  } catch (error) {
    // A stream can end with a status between two chunks, and etcd's has this one.
    throw error instanceof RangeOvertaken ? new EtcdError("compacted") : error;
  }
}
