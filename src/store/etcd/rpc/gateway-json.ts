import type { Bytes } from "../../../lib/base/index.ts";
import { KeyValue } from "../../../lib/wire/gen/etcd-kv.ts";
import { DeleteRangeResponse, RangeResponse, ResponseOp, TxnResponse } from "../../../lib/wire/gen/etcd-rpc.ts";
import { messageToJson, Reader } from "../../../lib/wire/index.ts";
import { ENCODING_SCHEDULER } from "./encoding-scheduler.ts";
import { JSON_PIECE_BYTES } from "./limits.ts";

// Converts large protobuf responses to JSON for etcd's HTTP gateway, piece by piece, so that one response neither
// blocks the event loop nor exists as one huge string. A fragment is the JSON text of one field or list item. Fragments are
// concatenated into pieces of about JSON_PIECE_BYTES, which are sent to the client.

const CODECS = { KeyValue, RangeResponse, DeleteRangeResponse, TxnResponse, ResponseOp } as const;
type MessageType = keyof typeof CODECS;
interface LargeField {
  readonly name: string;
  readonly type: MessageType;
  readonly isList?: true;
}
/** The fields whose size has no limit, by their numbers in rpc.proto. */
const LARGE_FIELDS: Readonly<Record<MessageType, Readonly<Record<number, LargeField>>>> = {
  KeyValue: {},
  RangeResponse: { 2: { name: "kvs", type: "KeyValue", isList: true } },
  DeleteRangeResponse: { 3: { name: "prev_kvs", type: "KeyValue", isList: true } },
  TxnResponse: { 3: { name: "responses", type: "ResponseOp", isList: true } },
  ResponseOp: {
    1: { name: "response_range", type: "RangeResponse" },
    3: { name: "response_delete_range", type: "DeleteRangeResponse" },
    4: { name: "response_txn", type: "TxnResponse" },
  },
};

export const supportsStreamingJson = (type: string): type is MessageType => type in CODECS;

/** Converts an encoded response to JSON incrementally, as fast as the client reads it. */
export async function* streamAsJson(type: MessageType, bytes: Bytes): AsyncGenerator<string> {
  const fragments = generateJsonFragments(type, bytes);
  const nextPiece = (): string => {
    let piece = "";
    while (piece.length < JSON_PIECE_BYTES) {
      const next = fragments.next();
      if (next.done) break;
      piece += next.value;
    }
    return piece;
  };
  for (;;) {
    const piece = await ENCODING_SCHEDULER.runOnce(nextPiece);
    if (piece === "") return;
    yield piece;
  }
}

const toJson = (type: MessageType, bytes: Bytes): string => messageToJson(type, CODECS[type].decode(Reader.create(bytes)));

/**
 * Yields a message as JSON, field by field. It relies on Trimast's own encoding: the items of a list are adjacent, and fields with
 * default values are left out.
 */
function* generateJsonFragments(type: MessageType, bytes: Bytes): Generator<string, void> {
  const reader = Reader.create(bytes);
  let previous: LargeField | undefined;
  while (reader.pos < reader.len) {
    const fieldStart = reader.pos;
    const tag = reader.uint32();
    const fieldNumber = tag >>> 3;
    const wireType = tag & 7;
    const largeField = LARGE_FIELDS[type][fieldNumber];
    const separator = fieldStart === 0 ? "{" : separatorBetween(previous, largeField);

    if (largeField === undefined) {
      reader.skipType(wireType);
      yield separator + smallFieldToJson(type, bytes.subarray(fieldStart, reader.pos));
    } else {
      const continuesList = largeField === previous;
      const prefix = continuesList ? separator : separator + openField(largeField);
      const value = reader.bytes();
      if (value.length <= JSON_PIECE_BYTES) {
        yield prefix + toJson(largeField.type, value);
      } else {
        yield prefix;
        yield* generateJsonFragments(largeField.type, value);
      }
    }
    previous = largeField;
  }
  yield previous?.isList ? "]}" : "}";
}

function separatorBetween(previous: LargeField | undefined, next: LargeField | undefined): string {
  const hasListEnded = previous?.isList && previous !== next;
  return hasListEnded ? "]," : ",";
}

const openField = ({ name, isList }: LargeField): string => (isList ? `"${name}":[` : `"${name}":`);

/** The bytes of a single field are a valid message by themselves, so this converts that message and strips its braces. */
const smallFieldToJson = (parentType: MessageType, field: Bytes): string => toJson(parentType, field).slice(1, -1);
