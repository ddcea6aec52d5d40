import { type Bytes, utf8, utf8Text } from "../../../lib/base/index.ts";
import type { KeyValue, OpResult, RequestOp, TxnRequest, WatchResponse } from "../../../store/etcd/api/index.ts";
import type { StoreCalls } from "./types.ts";

const DEFAULT_PREFIX = "/registry";

/** Returns a function that replaces a key's prefix. Keys are UTF-8, but a range end may not be, so the rest is copied as bytes. */
function prefixReplacer(oldPrefix: string, newPrefix: string): (key: Bytes) => Bytes {
  const oldLength = utf8(oldPrefix).length;
  const newBytes = utf8(newPrefix);
  return (key) => (utf8Text(key.subarray(0, oldLength)) === oldPrefix ? Buffer.concat([newBytes, key.subarray(oldLength)]) : key);
}

/** Wraps the store so that objects are stored below `prefix`, which has no trailing slash. The API still sees them below /registry. */
export function prefixedStore(etcd: StoreCalls, prefix: string): StoreCalls {
  const toStoredKey = prefixReplacer(DEFAULT_PREFIX, prefix);
  const toStoredRange = <T extends { readonly key: Bytes; readonly rangeEnd: Bytes }>(range: T): T => ({
    ...range,
    key: toStoredKey(range.key),
    rangeEnd: toStoredKey(range.rangeEnd),
  });
  const toStoredOp = (op: RequestOp): RequestOp => {
    if (op.kind === "empty") return op;
    if (op.kind === "put") return { ...op, key: toStoredKey(op.key) };
    return op.kind === "txn" ? toStoredTxn(op) : toStoredRange(op);
  };
  const toStoredTxn = (txn: TxnRequest): TxnRequest => ({
    ...txn,
    compare: txn.compare.map(toStoredRange),
    success: txn.success.map(toStoredOp),
    failure: txn.failure.map(toStoredOp),
  });

  const toApiKey = prefixReplacer(`${prefix}/`, `${DEFAULT_PREFIX}/`);
  // Copy field by field, because a key-value may also carry its encoded form, which contains the stored key.
  const toApiKeyValue = ({ key, value, createRevision, modRevision, version, lease }: KeyValue): KeyValue => ({
    key: toApiKey(key),
    value,
    createRevision,
    modRevision,
    version,
    lease,
  });
  // Only range results need mapping, because the API never requests previous values.
  const toApiResult = (result: OpResult): OpResult =>
    result.kind === "range" ? { ...result, kvs: result.kvs.map(toApiKeyValue) } : result;
  const toApiEvents = (response: WatchResponse): WatchResponse => ({
    ...response,
    events: response.events.map((event) => ({
      ...event,
      kv: toApiKeyValue(event.kv),
      prevKv: event.prevKv && toApiKeyValue(event.prevKv),
    })),
  });

  return {
    range: async (context, request) => {
      const response = await etcd.range(context, toStoredRange(request));
      return { ...response, kvs: response.kvs.map(toApiKeyValue) };
    },
    put: (context, request) => etcd.put(context, { ...request, key: toStoredKey(request.key) }),
    txn: async (context, request) => {
      const response = await etcd.txn(context, toStoredTxn(request));
      return { ...response, responses: response.responses.map(toApiResult) };
    },
    watch: (context, sink) => {
      const stream = etcd.watch(context, { deliver: (response) => sink.deliver(toApiEvents(response)), closed: (e) => sink.closed(e) });
      return {
        create: (request) => stream.create(toStoredRange(request)),
        cancel: (id) => stream.cancel(id),
        requestProgress: () => stream.requestProgress(),
        pause: () => stream.pause(),
        resume: () => stream.resume(),
        close: () => stream.close(),
      };
    },
    compact: (context, request) => etcd.compact(context, request),
    leaseGrant: (context, request) => etcd.leaseGrant(context, request),
    leaseKeepAlive: (context, id) => etcd.leaseKeepAlive(context, id),
    leaseRevoke: (context, id) => etcd.leaseRevoke(context, id),
  };
}
