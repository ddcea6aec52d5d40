import { type Bytes, type Steps, WorkMeter } from "../../base/index.js";
import { KeyValue as PbKeyValue } from "../../wire/gen/etcd-kv.js";
import * as pb from "../../wire/gen/etcd-rpc.js";
import { bytesFieldSize, putBytesField, putVarint, varintSize } from "../../wire/index.js";
import type { KeyValue, OpResult, RangeResult, TxnResult, WithHeader } from "../api/index.js";

/* Large results of reads, encoded in steps. The bytes are those of the generated codecs. */

/** Bytes encoded in one step, and what a key counts besides its own. */
const STEP_BYTES = 4 * 1024 * 1024;
const KEY_BYTES = 1_024;
const TAG = { kvs: 0x12, responses: 0x1a, responseRange: 0x0a, responseTxn: 0x22 } as const;

/** True if a range, or a transaction that only read, is more than one step of encoding. */
export const isLargeRead = (result: OpResult): boolean => readBytes(result) > STEP_BYTES;
/** NaN for a write. Stops counting above STEP_BYTES. */
function readBytes(result: OpResult): number {
  let bytes = 0;
  if (result.kind === "txn") for (const op of result.responses) bytes += readBytes(op);
  else if (result.kind !== "range") return Number.NaN;
  else for (let i = 0; i < result.kvs.length && bytes <= STEP_BYTES; i++) bytes += KEY_BYTES + (result.kvs[i]?.encoded?.length ?? 0);
  return bytes;
}

/** A message whose size is known, but whose keys are not copied yet. */
interface Layout {
  readonly parts: readonly (Bytes | readonly KeyValue[])[];
  readonly size: number;
}
const encoded = (kv: KeyValue): Bytes => kv.encoded ?? PbKeyValue.bytes(kv);

/** The RangeResponse or TxnResponse of a result for which `isLargeRead` holds. */
export function* largeReadBytes(result: WithHeader<RangeResult> | WithHeader<TxnResult>): Steps<Bytes> {
  const meter = new WorkMeter(STEP_BYTES);
  const { header } = result;
  const layout = result.kind === "range" ? rangeLayout(result, header, meter) : txnLayout(result, header, header.revision, meter);
  const { parts, size } = yield* layout;
  const out = Buffer.allocUnsafe(size);
  let at = 0;
  for (const part of parts) {
    if (part instanceof Uint8Array) {
      out.set(part, at);
      at += part.length;
      continue;
    }
    for (const kv of part) {
      const bytes = encoded(kv);
      at = putBytesField(out, at, TAG.kvs, bytes);
      if (meter.spend(KEY_BYTES + bytes.length)) yield;
    }
  }
  return out;
}

function* rangeLayout({ kvs, more, count }: RangeResult, header: pb.ResponseHeaderInit, meter: WorkMeter): Steps<Layout> {
  const head = pb.RangeResponse.bytes({ header });
  const tail = pb.RangeResponse.bytes({ more, count });
  let size = head.length + tail.length;
  for (const kv of kvs) {
    size += bytesFieldSize(encoded(kv).length);
    if (meter.spend(KEY_BYTES)) yield;
  }
  return { parts: [head, kvs, tail], size };
}

/** As in `fromTxnResult`: a range's header has the revision alone, a nested transaction's is empty. */
function* txnLayout(txn: TxnResult, header: pb.ResponseHeaderInit, revision: number, meter: WorkMeter): Steps<Layout> {
  const head = pb.TxnResponse.bytes({ header, succeeded: txn.succeeded });
  const parts: Layout["parts"][number][] = [head];
  let size = head.length;
  for (const op of txn.responses) {
    if (op.kind !== "range" && op.kind !== "txn") continue;
    const inner =
      op.kind === "range"
        ? field(TAG.responseRange, yield* rangeLayout(op, { revision }, meter))
        : field(TAG.responseTxn, yield* txnLayout(op, {}, revision, meter));
    const response = field(TAG.responses, inner);
    for (const part of response.parts) parts.push(part);
    size += response.size;
  }
  return { parts, size };
}

function field(tag: number, { parts, size }: Layout): Layout {
  const head = new Uint8Array(1 + varintSize(size));
  head[0] = tag;
  putVarint(head, 1, size);
  return { parts: [head, ...parts], size: head.length + size };
}
