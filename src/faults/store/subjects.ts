import { type Bytes, hexId, latin1, utf8Text } from "../../lib/base/index.ts";
import type {
  CallContext,
  KeyRange,
  KeyValue,
  OpResult,
  PutRequest,
  RangeRequest,
  RangeResult,
  RequestOp,
} from "../../store/etcd/api/index.ts";
import { AGENT_CHARS_MAX, digestValue, type NoteDetails } from "../injector/index.ts";
import {
  KEY_BYTES_MAX,
  type ObjectVersion,
  type ReadCoverage,
  type RequestAttributes,
  type Scope,
  singleKeyScope,
} from "../table/index.ts";

// The fault injector records the subject of each etcd call: the keys that the client has read or written. This file derives those
// records from etcd's requests and results. Keys are recorded in two forms:
// - As a readable name, such as "locks/a" or "locks/*". A long key is truncated.
// - As a `Scope`, which has the exact bounds of a range. The bounds are Latin-1 strings, with one character for each byte.

export const formatKey = (key: Bytes): string => utf8Text(key.subarray(0, KEY_BYTES_MAX));

/** Formats a single key, or the common prefix of a range followed by a star. */
export function formatRange({ key, rangeEnd }: KeyRange): string {
  if (rangeEnd.length === 0) return formatKey(key);
  // A single zero byte means "no end", so there is no end key to share a prefix with.
  if (rangeEnd.length === 1 && rangeEnd[0] === 0) return "*";
  let prefixLength = 0;
  while (prefixLength < key.length && key[prefixLength] === rangeEnd[prefixLength]) prefixLength++;
  // As in etcd, the range of all keys with a prefix ends at that prefix with its last byte incremented.
  const isPrefix =
    prefixLength === key.length - 1 && rangeEnd.length === key.length && rangeEnd[prefixLength] === (key[prefixLength] ?? 0) + 1;
  return `${formatKey(isPrefix ? key : key.subarray(0, prefixLength))}*`;
}

/** Converts an etcd key range to its recorded form, a `Scope`. Returns undefined if a key is too long to be recorded. */
export function toScope({ key, rangeEnd }: KeyRange): Scope | undefined {
  if (Math.max(key.length, rangeEnd.length) > KEY_BYTES_MAX) return undefined;
  if (rangeEnd.length === 0) return singleKeyScope(latin1(key));
  return rangeEnd.length === 1 && rangeEnd[0] === 0 ? { start: latin1(key) } : { start: latin1(key), end: latin1(rangeEnd) };
}

/**
 * Describes which keys a read has shown to the client, and at which revision. A count-only read shows no keys. A read is partial if a limit
 * or a revision filter may have left keys out. `currentRevision` is the revision in the response's header.
 */
export function describeReadRange(
  request: RangeRequest,
  { more }: RangeResult,
  currentRevision: number,
): { readonly covers?: ReadCoverage } {
  const scope = request.countOnly ? undefined : toScope(request);
  const revisionFilters = [request.minModRevision, request.maxModRevision, request.minCreateRevision, request.maxCreateRevision];
  const isPartial = more || revisionFilters.some((revision) => revision > 0);
  const revision = request.revision > 0 ? request.revision : currentRevision;
  return scope === undefined ? {} : { covers: { scope, revision, ...(isPartial && { isPartial }) } };
}

export interface StoreCaller {
  readonly user: string;
  readonly context: CallContext;
  readonly instance?: string | undefined;
}

/** Describes an etcd call. `side` distinguishes it from a request to the Kubernetes API. `resource` is the formatted key or range. */
export const describeStoreCall = ({ user, context, instance }: StoreCaller, verb: string, resource = ""): RequestAttributes => ({
  side: "store",
  user,
  verb,
  resource,
  subresource: "",
  name: "",
  ...(instance !== undefined && { instance }),
  ...(context.userAgent && { agent: context.userAgent.slice(0, AGENT_CHARS_MAX) }),
});

export const toObjectVersion = ({ key, modRevision }: KeyValue): ObjectVersion => ({ name: formatKey(key), revision: modRevision });

/** Returns the first range that an operation may write, in either branch, or undefined if it only reads. */
export function findFirstWrittenRange(op: RequestOp): KeyRange | undefined {
  if (op.kind === "put") return { key: op.key, rangeEnd: new Uint8Array() };
  if (op.kind === "deleteRange") return op;
  return op.kind === "txn" ? [...op.success, ...op.failure].map(findFirstWrittenRange).find((range) => range !== undefined) : undefined;
}

/** Returns whether the first write that an operation intends is a deletion. */
export function isDeletion(op: RequestOp): boolean {
  if (op.kind !== "txn") return op.kind === "deleteRange";
  const firstWrite = op.success.find((inner) => findFirstWrittenRange(inner) !== undefined);
  return firstWrite !== undefined && isDeletion(firstWrite);
}

/** Derives an operation's changes from its result. */
export function listChanges(op: RequestOp, result: OpResult | undefined, revision: number): readonly ObjectVersion[] {
  if (op.kind === "put") return [{ name: formatKey(op.key), revision }];
  if (op.kind === "deleteRange" && result?.kind === "deleteRange")
    return result.deleted === 0 ? [] : [{ name: formatRange(op), revision, isGone: true }];
  if (op.kind !== "txn" || result?.kind !== "txn") return [];
  return (result.succeeded ? op.success : op.failure).flatMap((inner, i) => listChanges(inner, result.responses[i], revision));
}

/** Returns the ranges that a transaction may read. Those of the executed branch have a result. */
export function listReadRanges(op: RequestOp, result?: OpResult): readonly (readonly [RangeRequest, RangeResult | undefined])[] {
  if (op.kind === "range") return [[op, result?.kind === "range" ? result : undefined]];
  if (op.kind !== "txn") return [];
  const { succeeded, responses = [] } = result?.kind === "txn" ? result : {};
  return [
    ...op.success.flatMap((inner, i) => listReadRanges(inner, succeeded ? responses[i] : undefined)),
    ...op.failure.flatMap((inner, i) => listReadRanges(inner, succeeded ? undefined : responses[i])),
  ];
}

function listExecutedPuts(op: RequestOp, result: OpResult | undefined): readonly PutRequest[] {
  if (op.kind === "put") return [op];
  if (op.kind !== "txn" || result?.kind !== "txn") return [];
  return (result.succeeded ? op.success : op.failure).flatMap((inner, i) => listExecutedPuts(inner, result.responses[i]));
}

/** Describes a stored write by its first put. */
export function describeStoredWrite(op: RequestOp, result: OpResult, revision: number): NoteDetails {
  const [put] = listExecutedPuts(op, result);
  return {
    kind: "stored",
    revision,
    isGuarded: op.kind === "txn" && op.compare.length > 0,
    ...(put && { digest: digestValue(put.value) }),
    ...(put && put.lease !== 0n && { lease: hexId(put.lease) }),
  };
}
