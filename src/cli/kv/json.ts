// Converts results of the store to the objects that `trimast kv -o json` prints.
import { isUtf8 } from "node:buffer";
import { asBuffer, type Bytes, hexId, utf8Text } from "../../lib/base/index.ts";
import type { KeyValue, OpResult, WatchEvent } from "../../store/etcd/api/index.ts";

export type Pair = Omit<KeyValue, "lease"> & { readonly lease: bigint };

const base64 = (bytes: Bytes): string => asBuffer(bytes).toString("base64");

/** Bytes that are not UTF-8 appear in base64, under another name. */
const textField = (name: string, bytes: Bytes): Record<string, string> =>
  isUtf8(bytes) ? { [name]: utf8Text(bytes) } : { [`${name}Base64`]: base64(bytes) };

export const keysJson = (keys: readonly Bytes[]) => (keys.every(isUtf8) ? { keys: keys.map(utf8Text) } : { keysBase64: keys.map(base64) });

export const kvJson = (kv: Pair) => ({
  ...textField("key", kv.key),
  ...textField("value", kv.value),
  createRevision: kv.createRevision,
  modRevision: kv.modRevision,
  version: kv.version,
  ...(kv.lease === 0n ? {} : { lease: hexId(kv.lease) }),
});

export const prevKvJson = (prevKv: Pair | undefined) => (prevKv ? { prevKv: kvJson(prevKv) } : {});
export const eventJson = ({ type, kv, prevKv }: WatchEvent) => ({ type, kv: kvJson(kv), ...prevKvJson(prevKv) });

export function opJson(result: OpResult): object {
  switch (result.kind) {
    case "range":
      return { kind: "range", count: result.count, kvs: result.kvs.map(kvJson) };
    case "put":
      return { kind: "put", ...prevKvJson(result.prevKv) };
    case "deleteRange":
      return { kind: "deleteRange", deleted: result.deleted, ...(result.prevKvs.length > 0 && { prevKvs: result.prevKvs.map(kvJson) }) };
    case "txn":
      return { kind: "txn", succeeded: result.succeeded, responses: result.responses.map(opJson) };
  }
}
