import {
  assertDefined,
  type Bytes,
  backoffMs,
  bigintIfAltered,
  type LeaseId,
  leaseId,
  NO_BYTES,
  NO_LEASE,
  parseJson,
  utf8,
} from "../../lib/base/index.ts";
import {
  type CallContext,
  type Compare,
  type DeleteRangeRequest,
  type KeyRange,
  type KeyValue,
  type OpResult,
  type PutRequest,
  prefixEnd,
  putRequest,
  rangeRequest,
  type TxnResult,
  type WithHeader,
} from "../etcd/api/index.ts";
import { hasCode, LeaseLost, LockLost, RevisionConflict } from "./errors.ts";
import { PAGE_BYTES, PAGE_KEYS, PAGE_KEYS_MAX, UPDATE_ATTEMPTS_MAX, UPDATE_PAUSE_MS_MAX } from "./limits.ts";
import { sleep } from "./scope.ts";
import type { Session } from "./session.ts";
import type { Entry, Hold } from "./types.ts";

// Implements the reads and writes of `trimast/kv`, the key-value client library, on top of etcd's range and txn calls. The `Session`
// sends the calls and retries them.

const ZERO_BYTE = Uint8Array.of(0);
const LATEST_REVISION = 0;

/** Decodes UTF-8. Invalid bytes become U+FFFD. */
export const toText = (bytes: Bytes): string => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();

/** Converts an etcd key-value pair to an `Entry`. It copies the bytes, because a store in this process returns its internal buffers. */
export function toEntry(kv: Pick<KeyValue, "key" | "value" | "modRevision" | "createRevision" | "lease">): Entry {
  const key = toText(kv.key);
  const text = toText(kv.value);
  const json = <T>(): T => {
    try {
      return parseJson(text, bigintIfAltered) as T;
    } catch (cause) {
      throw new SyntaxError(`the value of "${key}" is not JSON`, { cause });
    }
  };
  const lease = kv.lease === NO_LEASE ? undefined : kv.lease;
  const copies = { keyBytes: Buffer.from(kv.key), bytes: Buffer.from(kv.value) };
  return { key, text, ...copies, json, revision: kv.modRevision, createRevision: kv.createRevision, lease };
}

export const oneKey = (key: Bytes): KeyRange => ({ key, rangeEnd: NO_BYTES });
export const withPrefix = (prefix: Bytes): KeyRange => ({ key: prefix.length === 0 ? ZERO_BYTE : prefix, rangeEnd: prefixEnd(prefix) });
export const revisionEquals = (key: Bytes, kind: "create" | "mod", number: number): Compare => ({
  ...oneKey(key),
  result: "equal",
  target: { kind, number },
});
export const getFirstKey = (result: OpResult | undefined): KeyValue | undefined => (result?.kind === "range" ? result.kvs[0] : undefined);

interface ReadOptions {
  /** Appears in error messages, for example `update "my-key"`. */
  readonly description: string;
  readonly signal: AbortSignal | undefined;
  /** The maximum number of keys to return. */
  readonly limit?: number | undefined;
  /** The timeout for reading one page, including retries. */
  readonly timeoutMs?: number;
}
export interface Snapshot {
  readonly entries: Entry[];
  readonly revision: number;
}

/** Returns the part of a range that follows a key. */
export function rangeAfter(range: KeyRange, key: Bytes | undefined): KeyRange {
  return key === undefined || Buffer.compare(key, range.key) < 0 ? range : { ...range, key: Buffer.concat([key, ZERO_BYTE]) };
}

/** The store counts all remaining keys for each page, so a list of small values is quicker with fewer pages. */
function chooseNextPageKeys(page: readonly KeyValue[]): number {
  const largestBytes = page.reduce((bytes, { key, value }) => Math.max(bytes, key.length + value.length), 1);
  return Math.max(PAGE_KEYS, Math.min(PAGE_KEYS_MAX, Math.floor(PAGE_BYTES / largestBytes)));
}

/** Yields pages of one revision, and at least one. Throws if that revision is compacted meanwhile. */
export async function* readPages(
  session: Session,
  range: KeyRange,
  size: number | "growing",
  readOptions: ReadOptions,
): AsyncGenerator<Snapshot, void> {
  let { limit: remaining = Number.POSITIVE_INFINITY } = readOptions;
  let revision = LATEST_REVISION;
  let pageKeys = size === "growing" ? PAGE_KEYS : size;
  for (let rest = range; ;) {
    const request = rangeRequest({ ...rest, revision, limit: Math.min(pageKeys, remaining) });
    const page = await session.retry(readOptions, (context) => session.api.range(context, request));
    if (revision === LATEST_REVISION) revision = page.header.revision;
    yield { entries: page.kvs.map(toEntry), revision };
    remaining -= page.kvs.length;
    if (!page.more || remaining <= 0) return;
    if (size === "growing") pageKeys = chooseNextPageKeys(page.kvs);
    rest = rangeAfter(range, assertDefined(page.kvs.at(-1), "the last key of a page that is not the final page").key);
  }
}

/** Reads page by page at one revision, and begins again if that revision is compacted meanwhile. */
export async function readRange(session: Session, range: KeyRange, readOptions: ReadOptions): Promise<Snapshot> {
  for (;;) {
    try {
      const pages = await Array.fromAsync(readPages(session, range, "growing", readOptions));
      return { entries: pages.flatMap(({ entries }) => entries), revision: assertDefined(pages[0], "the first page").revision };
    } catch (error) {
      if (!hasCode(error, "compacted")) throw error;
    }
  }
}

/** Sends a write that may attach a key to a lease. */
export function sendWrite<T>(
  session: Session,
  call: Pick<ReadOptions, "description" | "signal">,
  send: (context: CallContext) => Promise<T>,
): Promise<T> {
  return session.write(call, send).catch((cause: unknown) => {
    throw hasCode(cause, "leaseNotFound") ? new LeaseLost(`${call.description} was refused: its lease has ended`, { cause }) : cause;
  });
}

/** The pause is random, so that rivals do not meet again. */
export const pauseAfterConflict = (session: Session, attempt: number): Promise<void> =>
  session.whileWaiting(sleep(session.clock, session.random.below(backoffMs(attempt, 1, UPDATE_PAUSE_MS_MAX)), session.closing));

export interface Conditions {
  /** The write succeeds only if the key has this mod revision. 0 means that the key must not exist. */
  readonly ifRevision?: number | undefined;
  /** The write succeeds only if the caller still holds this lock, which means that its key's create revision equals its fencing token. */
  readonly ifHeld?: Pick<Hold, "key" | "fence"> | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Runs one write as a transaction with its conditions. If a condition fails, the transaction's failure branch reads the
 * compared keys, so that the error can say which condition failed.
 */
export async function write(
  session: Session,
  operation: PutRequest | DeleteRangeRequest,
  { ifRevision, ifHeld, signal }: Conditions,
): Promise<WithHeader<TxnResult>> {
  const name = toText(operation.key);
  const compare = [
    ...(ifHeld === undefined ? [] : [revisionEquals(utf8(ifHeld.key), "create", ifHeld.fence)]),
    ...(ifRevision === undefined ? [] : [revisionEquals(operation.key, "mod", ifRevision)]),
  ];
  const description = `${operation.kind === "put" ? "put" : "delete"} "${name}"`;
  // A plain put costs both sides less than a transaction.
  if (operation.kind === "put" && compare.length === 0) {
    const response = await sendWrite(session, { description, signal }, (context) => session.api.put(context, operation));
    return { kind: "txn", header: response.header, succeeded: true, responses: [response] };
  }

  const request = { kind: "txn", compare, success: [operation], failure: compare.map(({ key }) => rangeRequest({ key })) } as const;
  const result = await sendWrite(session, { description, signal }, (context) => session.api.txn(context, request));
  if (result.succeeded) return result;

  // The responses are in the order of the conditions: the lock's key first, and the written key last.
  if (ifHeld !== undefined && getFirstKey(result.responses[0])?.createRevision !== ifHeld.fence)
    throw new LockLost(`${description} was refused: "${ifHeld.key}" is not held any more`);
  const current = getFirstKey(result.responses.at(-1));
  throw new RevisionConflict(name, ifRevision ?? 0, current && toEntry(current));
}

/**
 * Reads the key, applies `change` and writes the result with compare-and-set. After a conflict it backs off and tries
 * again.
 */
export async function update(
  session: Session,
  key: Bytes,
  change: (current: Entry | undefined) => Promise<Bytes>,
  options: Conditions & { readonly lease: LeaseId | undefined },
): Promise<Entry> {
  for (let attempt = 1; ; attempt++) {
    const { entries } = await readRange(session, oneKey(key), { description: `update "${toText(key)}"`, signal: options.signal });
    const [current] = entries;
    const value = await change(current);
    const currentLease = leaseId(current?.lease ?? NO_LEASE);
    const put = putRequest({ key, value, lease: options.lease ?? currentLease });
    try {
      const { revision } = (await write(session, put, { ...options, ifRevision: current?.revision ?? 0 })).header;
      return toEntry({ ...put, modRevision: revision, createRevision: current?.createRevision ?? revision });
    } catch (error) {
      if (!(error instanceof RevisionConflict) || attempt >= UPDATE_ATTEMPTS_MAX) throw error;
    }

    await pauseAfterConflict(session, attempt);
  }
}
