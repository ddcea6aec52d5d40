import { latin1, utf8Text } from "../../lib/base/index.ts";
import { KEY_BYTES_MAX } from "../table/index.ts";

// Finds the first key of a request to the store. Only the beginning of the body is available, so a real decoder would reject it.

/** The first key of a request begins within a few bytes, and JSON needs a third more for it. */
export const BODY_BYTES_MAX = 2 * KEY_BYTES_MAX;
const GRPC_PREFIX_BYTES = 5;
const WIRE_TYPE = { varint: 0, bytes: 2 } as const;

/** These are the numbers of the nested fields that lead to a method's key, from etcd's rpc.proto. The first path that exists counts. */
const KEY_PATHS = new Map<string, readonly (readonly number[])[]>([
  ...["Range", "RangeStream", "Put", "DeleteRange", "Lock", "Unlock", "Campaign", "Leader"].map((method) => [method, [[1]]] as const),
  ["Watch", [[1, 1]]],
  // A transaction has a comparison, or else begins with a range, a put or a deletion.
  ["Txn", [[1, 3], ...[1, 2, 3].map((operation) => [2, operation, 1])]],
]);

/** Returns the first field with this number, which may be truncated. */
function findField(message: Uint8Array, number: number): Uint8Array | undefined {
  let at = 0;
  const readVarint = (): number => {
    let value = 0;
    for (let scale = 1, byte = 0x80; byte >= 0x80; scale *= 0x80) {
      byte = message[at++] ?? 0;
      value += (byte & 0x7f) * scale;
    }
    return value;
  };
  while (at < message.length) {
    const [tag, length] = [readVarint(), readVarint()];
    if (tag % 8 === WIRE_TYPE.varint) continue;
    if (tag % 8 !== WIRE_TYPE.bytes) return undefined;
    if (Math.floor(tag / 8) === number) return message.subarray(at, at + length);
    at += length;
  }
  return undefined;
}

function findGrpcKey(method: string, body: Uint8Array): Uint8Array | undefined {
  const isCompressed = body[0] !== 0;
  for (const path of isCompressed ? [] : (KEY_PATHS.get(method) ?? [])) {
    const key = path.reduce<Uint8Array | undefined>((field, number) => field && findField(field, number), body.subarray(GRPC_PREFIX_BYTES));
    if (key !== undefined) return key;
  }
  return undefined;
}

function findGatewayKey(method: string, body: Uint8Array): Uint8Array | undefined {
  // The bodies of other methods may hold credentials.
  if (!/^(kv|lock|election)\/|^watch$/.test(method)) return undefined;
  const encoded = /"(?:key|name)"\s*:\s*"((?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2,3})?)/.exec(latin1(body))?.[1];
  return encoded === undefined ? undefined : Uint8Array.from(atob(encoded), (character) => character.charCodeAt(0));
}

/** Returns "" if the request has no key, or none that can be read. */
export function findStoreKey({ method, isGrpc }: { readonly method: string; readonly isGrpc: boolean }, body: Uint8Array): string {
  const key = isGrpc ? findGrpcKey(method, body) : findGatewayKey(method, body);
  return key === undefined ? "" : utf8Text(key.subarray(0, KEY_BYTES_MAX));
}

/** A transaction that begins with a read and compares nothing is kept separate, because its success says nothing about the client's commits. */
export function nameStoreMethod({ method }: { readonly method: string }, body: Uint8Array): string {
  const message = body.subarray(GRPC_PREFIX_BYTES);
  const operation = method === "Txn" && body[0] === 0 && findField(message, 1) === undefined ? findField(message, 2) : undefined;
  return operation !== undefined && findField(operation, 1) !== undefined ? "Txn (read)" : method;
}
