import { type Bytes, utf8Text } from "../../lib/base/index.js";
import type { KeyRange, KeyValue, OpResult, RequestOp } from "../../store/etcd/api/index.js";
import { KEY_BYTES_MAX, type Shown, type Subject } from "../table/index.js";

export const keyText = (key: Bytes): string => utf8Text(key.subarray(0, KEY_BYTES_MAX));

/** A key, or what all keys of a range begin with and a star. */
export function rangeText({ key, rangeEnd }: KeyRange): string {
  if (rangeEnd.length === 0) return keyText(key);
  // A single zero byte means "no end", and is no key with which the first could share a prefix.
  if (rangeEnd.length === 1 && rangeEnd[0] === 0) return "*";
  let shared = 0;
  while (shared < key.length && key[shared] === rangeEnd[shared]) shared++;
  const isPrefix = shared === key.length - 1 && rangeEnd.length === key.length && rangeEnd[shared] === (key[shared] ?? 0) + 1;
  return `${keyText(isPrefix ? key : key.subarray(0, shared))}*`;
}

export const storeSubject = (user: string, verb: string, resource = ""): Subject => ({
  side: "store",
  user,
  verb,
  resource,
  subresource: "",
  name: "",
});

export const shownOf = ({ key, modRevision }: KeyValue): Shown => ({ name: keyText(key), revision: modRevision });

/** The first keys that an operation may write, in either branch; undefined if it only reads. */
export function firstWritten(op: RequestOp): KeyRange | undefined {
  if (op.kind === "put") return { key: op.key, rangeEnd: new Uint8Array() };
  if (op.kind === "deleteRange") return op;
  return op.kind === "txn" ? [...op.success, ...op.failure].map(firstWritten).find((range) => range !== undefined) : undefined;
}

/** What an operation has changed, by its result. */
export function changesOf(op: RequestOp, result: OpResult | undefined, revision: number): readonly Shown[] {
  if (op.kind === "put") return [{ name: keyText(op.key), revision }];
  if (op.kind === "deleteRange" && result?.kind === "deleteRange")
    return result.deleted === 0 ? [] : [{ name: rangeText(op), revision, isGone: true }];
  if (op.kind !== "txn" || result?.kind !== "txn") return [];
  return (result.succeeded ? op.success : op.failure).flatMap((inner, i) => changesOf(inner, result.responses[i], revision));
}

/** The ranges that a transaction may read. */
export const rangesIn = (op: RequestOp): readonly KeyRange[] =>
  op.kind === "range" ? [op] : op.kind === "txn" ? [...op.success, ...op.failure].flatMap(rangesIn) : [];
