import { type Bytes, borrowExactly, NO_BYTES, type Steps, WorkMeter } from "../../../lib/base/index.ts";
import { KeyValue as PbKeyValue } from "../../../lib/wire/gen/etcd-kv.ts";
import * as pb from "../../../lib/wire/gen/etcd-rpc.ts";
import { bytesFieldSize, putBytesField, putVarint, varintSize } from "../../../lib/wire/index.ts";
import type { KeyValue, OpResult, RangeResult, RecordStream, SnapshotChunk, TxnResult, WithHeader } from "../api/index.ts";
import { fromRangeResult, resultHasWrites } from "./responses.ts";

// Encodes large KV responses as protobuf in steps, so that one response does not block the event loop. A first pass computes the sizes, and
// a second copies the bytes. Both are generators that yield after each step. The output is identical to that of the generated codecs.

/** Results up to this size are encoded in one piece. */
const SINGLE_STEP_BYTES_MAX = 4 * 1024 * 1024;

/** The encoder yields after about this many bytes. */
const STEP_BYTES = 1024 * 1024;

/** The fixed cost that is counted for each key, in addition to its size. */
const KEY_OVERHEAD_BYTES = 1_024;

/** The protobuf tags (field number and wire type) of the fields that are written by hand. */
const TAG = { kvs: 0x12, prevKv: 0x12, prevKvs: 0x1a, responses: 0x1a, rangeResponse: 0x0a, blob: 0x1a } as const;
const OP_TAG = { range: 0x0a, put: 0x12, deleteRange: 0x1a, txn: 0x22 } as const;

/** True if a result is too large to encode in one piece. */
export const isLargeResult = (result: OpResult): boolean => estimateResultBytes(result) > SINGLE_STEP_BYTES_MAX;

/** Estimates the encoded size of a result. It stops counting above SINGLE_STEP_BYTES_MAX. */
function estimateResultBytes(result: OpResult): number {
  if (result.kind !== "txn" && result.records !== undefined) return Number.POSITIVE_INFINITY;
  if (result.kind === "put") return result.prevKv?.encoded?.length ?? 0;
  let bytes = 0;
  if (result.kind === "txn") {
    for (const op of result.responses) bytes += estimateResultBytes(op);
    return bytes;
  }
  const kvs = result.kind === "range" ? result.kvs : result.prevKvs;
  for (let i = 0; i < kvs.length && bytes <= SINGLE_STEP_BYTES_MAX; i++) bytes += KEY_OVERHEAD_BYTES + (kvs[i]?.encoded?.length ?? 0);
  return bytes;
}

/** A message whose size is known, but whose keys are not copied yet. */
interface Layout {
  readonly parts: readonly (Bytes | KeyValueField | RecordStream)[];
  readonly size: number;
}

/** A protobuf field with key-value pairs that are still to be encoded. */
interface KeyValueField {
  readonly tag: number;
  readonly kvs: readonly KeyValue[];
}

interface EncodingState {
  readonly meter: WorkMeter;
  /** The revision for the next operation's header. Until the first write, it is the revision before the transaction. */
  revision: number;
  readonly finalRevision: number;
}

const encodeKeyValue = (kv: KeyValue): Bytes => kv.encoded ?? PbKeyValue.bytes(kv);

/** These records belong at this offset of the encoded bytes. */
export interface Gap {
  readonly offset: number;
  readonly records: RecordStream;
}

/** Encodes a result for which `isLargeResult` is true. Streamed records are left out, and their places are appended to `gaps`. */
export function* encodeLargeResult(result: WithHeader<OpResult>, gaps: Gap[] = []): Steps<Bytes> {
  const meter = new WorkMeter(STEP_BYTES);
  const { header } = result;
  const revisionBefore = resultHasWrites(result) ? header.revision - 1 : header.revision;
  const state = { meter, revision: revisionBefore, finalRevision: header.revision };
  const { parts, size } = yield* layOutResult(result, header, state);

  const out = borrowExactly(parts.reduce((rest, part) => ("next" in part ? rest - part.bytes : rest), size));
  let offset = 0;
  for (const part of parts) {
    if (part instanceof Uint8Array) {
      out.set(part, offset);
      offset += part.length;
      continue;
    }
    if ("next" in part) {
      gaps.push({ offset, records: part });
      continue;
    }
    for (const kv of part.kvs) {
      const bytes = encodeKeyValue(kv);
      offset = putBytesField(out, offset, part.tag, bytes);
      if (meter.spend(KEY_OVERHEAD_BYTES + bytes.length)) yield;
    }
  }
  return out;
}

/** `head` and `tail` are the message's encoded fields before and after the keys. */
function* layOutKeys(head: Bytes, keys: KeyValueField | RecordStream, tail: Bytes, meter: WorkMeter): Steps<Layout> {
  let size = head.length + tail.length;
  if ("next" in keys) return { parts: [head, keys, tail], size: size + keys.bytes };
  for (const kv of keys.kvs) {
    size += bytesFieldSize(encodeKeyValue(kv).length);
    if (meter.spend(KEY_OVERHEAD_BYTES)) yield;
  }
  return { parts: [head, keys, tail], size };
}

function layOutResult(result: OpResult, header: pb.ResponseHeaderInit, state: EncodingState): Steps<Layout> {
  switch (result.kind) {
    case "range": {
      const { kvs, more, count, records = { tag: TAG.kvs, kvs } } = result;
      return layOutKeys(pb.RangeResponse.bytes({ header }), records, pb.RangeResponse.bytes({ more, count }), state.meter);
    }
    case "deleteRange": {
      const head = pb.DeleteRangeResponse.bytes({ header, deleted: result.deleted });
      return layOutKeys(head, result.records ?? { tag: TAG.prevKvs, kvs: result.prevKvs }, NO_BYTES, state.meter);
    }
    case "put": {
      const kvs = result.prevKv === undefined ? [] : [result.prevKv];
      return layOutKeys(pb.PutResponse.bytes({ header }), result.records ?? { tag: TAG.prevKv, kvs }, NO_BYTES, state.meter);
    }
    case "txn":
      return layOutTxn(result, header, state);
  }
}

/** As in etcd, an operation's header has only the revision, and a nested transaction's header is empty. */
function* layOutTxn(txn: TxnResult, header: pb.ResponseHeaderInit, state: EncodingState): Steps<Layout> {
  const head = pb.TxnResponse.bytes({ header, succeeded: txn.succeeded });
  const parts: Layout["parts"][number][] = [head];
  let size = head.length;
  for (const op of txn.responses) {
    if (op.kind !== "txn" && resultHasWrites(op)) state.revision = state.finalRevision;
    const inner = yield* layOutResult(op, op.kind === "txn" ? {} : { revision: state.revision }, state);
    const response = wrapInField(TAG.responses, wrapInField(OP_TAG[op.kind], inner));
    for (const part of response.parts) parts.push(part);
    size += response.size;
  }
  return { parts, size };
}

/** Encodes a RangeStreamResponse, as parts that form one message. The chunk's own buffer is one of them, and is not copied. */
export function encodeRangeChunk(chunk: RangeResult | WithHeader<RangeResult>): Bytes[] {
  const { encodedKvs, more, count } = chunk;
  const header = "header" in chunk ? chunk.header : undefined;
  if (encodedKvs === undefined) return [pb.RangeStreamResponse.bytes({ rangeResponse: { ...fromRangeResult(chunk), header } })];
  const parts = [pb.RangeResponse.bytes({ header }), encodedKvs, pb.RangeResponse.bytes({ more, count })];
  const size = parts.reduce((sum, part) => sum + part.length, 0);
  return [fieldHead(TAG.rangeResponse, size), ...parts.filter((part) => part.length > 0)];
}

/** Encodes a SnapshotResponse into a borrowed buffer. */
export function encodeSnapshotChunk({ remainingBytes, blob, version }: SnapshotChunk): Bytes {
  const [head, tail] = [pb.SnapshotResponse.bytes({ remainingBytes }), pb.SnapshotResponse.bytes({ version })];
  const out = borrowExactly(head.length + bytesFieldSize(blob.length) + tail.length);
  out.set(head);
  out.set(tail, putBytesField(out, head.length, TAG.blob, blob));
  return out;
}

/** Wraps a message as a length-delimited protobuf field. */
function wrapInField(tag: number, { parts, size }: Layout): Layout {
  const head = fieldHead(tag, size);
  return { parts: [head, ...parts], size: head.length + size };
}

function fieldHead(tag: number, size: number): Bytes {
  const head = new Uint8Array(1 + varintSize(size));
  head[0] = tag;
  putVarint(head, 1, size);
  return head;
}
