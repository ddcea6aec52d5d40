import type { Bytes } from "../../base/index.js";
import { RangeResponse } from "../../wire/gen/etcd-rpc.js";
import { messageToJson, Reader } from "../../wire/index.js";
import { JSON_PIECE_BYTES } from "./limits.js";
import { ENCODING_TURNS } from "./turns.js";

const KVS = '"kvs":[';
const json = (fields: Partial<RangeResponse>): string => messageToJson("RangeResponse", fields);

/** The JSON of an encoded RangeResponse that has a header and keys, converted as fast as the client reads it. */
export async function* rangeJson(bytes: Bytes): AsyncGenerator<string> {
  const reader = Reader.create(bytes);
  let ending: Partial<RangeResponse> = {};
  const nextPiece = (): string => {
    const from = reader.pos;
    // Any run of whole fields is a message too.
    while (reader.pos < reader.len && reader.pos - from < JSON_PIECE_BYTES) reader.skipType(reader.uint32() & 7);
    const { header, kvs, more, count } = RangeResponse.decode(Reader.create(bytes.subarray(from, reader.pos)));
    ending = { more: more || ending.more === true, count };
    const items = json({ kvs }).slice(1 + KVS.length, -"]}".length);
    if (from === 0) return `${json({ header }).slice(0, -1)},${KVS}${items}`;
    return kvs.length === 0 ? "" : `,${items}`;
  };
  while (reader.pos < reader.len) yield await ENCODING_TURNS.once(nextPiece);
  const rest = json(ending);
  yield rest === "{}" ? "]}" : `],${rest.slice(1)}`;
}
