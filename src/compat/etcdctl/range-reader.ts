import { KeyValue } from "../../lib/wire/gen/etcd-kv.ts";
import { KVService, type RangeResponse, ResponseHeader } from "../../lib/wire/gen/etcd-rpc.ts";
import { Reader, readSigned } from "../../lib/wire/index.ts";

/** A range response whose pairs may be decoded only while they are iterated. */
export interface LazyRange extends Omit<RangeResponse, "kvs"> {
  readonly kvs: Iterable<KeyValue> & { readonly length: number };
}

const TAGS = { part: 10, header: 10, kv: 18, more: 24, count: 32 } as const;

/** Holding 500,000 decoded pairs costs more memory than their bytes, and more time in the garbage collector than printing them. */
function decodeLazily(reader: Reader, end = reader.len): LazyRange {
  const response: Omit<RangeResponse, "kvs"> = { header: undefined, more: false, count: 0 };
  const offsets: number[] = [];
  while (reader.pos < end) {
    const tag = reader.uint32();
    if (tag === TAGS.kv) offsets.push(reader.pos);
    if (tag === TAGS.header) response.header = ResponseHeader.decode(reader, reader.uint32() + reader.pos);
    else if (tag === TAGS.more) response.more = reader.bool();
    else if (tag === TAGS.count) response.count = readSigned(reader);
    else reader.skipType(tag & 7);
  }
  function* decodePairs(): Iterator<KeyValue> {
    const pairs = Reader.create(reader.buf);
    for (const offset of offsets) {
      pairs.pos = offset;
      yield KeyValue.decode(pairs, pairs.uint32() + pairs.pos);
    }
  }
  return { ...response, kvs: { length: offsets.length, [Symbol.iterator]: decodePairs } };
}

export const LAZY_RANGE = { path: KVService.range.path, request: KVService.range.request, response: { decode: decodeLazily } };

function decodePart(reader: Reader): LazyRange | undefined {
  let part: LazyRange | undefined;
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    if (tag === TAGS.part) part = decodeLazily(reader, reader.uint32() + reader.pos);
    else reader.skipType(tag & 7);
  }
  return part;
}

export const LAZY_RANGE_STREAM = { path: KVService.rangeStream.path, request: KVService.range.request, response: { decode: decodePart } };

/** The last part of a streamed range has the header and the count. */
export function joinParts(parts: readonly LazyRange[]): LazyRange {
  function* pairs(): Iterator<KeyValue> {
    for (const { kvs } of parts) yield* kvs;
  }
  const length = parts.reduce((sum, { kvs }) => sum + kvs.length, 0);
  return { header: undefined, more: false, count: 0, ...parts.at(-1), kvs: { length, [Symbol.iterator]: pairs } };
}
