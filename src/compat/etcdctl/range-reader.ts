import { KeyValue } from "../../lib/wire/gen/etcd-kv.js";
import { KVService, type RangeResponse, ResponseHeader } from "../../lib/wire/gen/etcd-rpc.js";
import { Reader, readSigned } from "../../lib/wire/index.js";

/** A range response whose pairs may be decoded only while they are iterated. */
export interface LazyRange extends Omit<RangeResponse, "kvs"> {
  readonly kvs: Iterable<KeyValue> & { readonly length: number };
}

const TAGS = { header: 10, kv: 18, more: 24, count: 32 } as const;

/** Holding 500,000 decoded pairs costs more memory than their bytes, and more time in the garbage collector than printing them. */
function decodeLazily(reader: Reader): LazyRange {
  const response: Omit<RangeResponse, "kvs"> = { header: undefined, more: false, count: 0 };
  const offsets: number[] = [];
  while (reader.pos < reader.len) {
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
