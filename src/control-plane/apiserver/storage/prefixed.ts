import { type Bytes, utf8, utf8Text } from "../../../lib/base/index.js";
import type { KeyValue, OpResult, RequestOp, TxnRequest, WatchResponse } from "../../../store/etcd/api/index.js";
import type { StoreCalls } from "./types.js";

const DEFAULT_PREFIX = "/registry";

/** Wraps the store so that objects are stored below `prefix`, which has no trailing slash. The API still sees them below /registry. */
export function prefixedStore(etcd: StoreCalls, prefix: string): StoreCalls {
  // Keys are UTF-8, but a range end may not be, so the rest of a key is copied as bytes.
  const prefixReplacer = (from: string, to: string) => {
    const [length, newPrefix] = [utf8(from).length, utf8(to)];
    return (key: Bytes): Bytes => (utf8Text(key.subarray(0, length)) === from ? Buffer.concat([newPrefix, key.subarray(length)]) : key);
  };
  const [toStoredKey, toApiKey] = [prefixReplacer(DEFAULT_PREFIX, prefix), prefixReplacer(`${prefix}/`, `${DEFAULT_PREFIX}/`)];
  const mapRange = <T extends { readonly key: Bytes; readonly rangeEnd: Bytes }>(range: T): T => ({
    ...range,
    key: toStoredKey(range.key),
    rangeEnd: toStoredKey(range.rangeEnd),
  });
  const mapOp = (op: RequestOp): RequestOp => {
    if (op.kind === "empty") return op;
    if (op.kind === "put") return { ...op, key: toStoredKey(op.key) };
    return op.kind === "txn" ? mapTxn(op) : mapRange(op);
  };
  const mapTxn = (txn: TxnRequest): TxnRequest => ({
    ...txn,
    compare: txn.compare.map(mapRange),
    success: txn.success.map(mapOp),
    failure: txn.failure.map(mapOp),
  });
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
      const response = await etcd.range(context, mapRange(request));
      return { ...response, kvs: response.kvs.map(toApiKeyValue) };
    },
    put: (context, request) => etcd.put(context, { ...request, key: toStoredKey(request.key) }),
    txn: async (context, request) => {
      const response = await etcd.txn(context, mapTxn(request));
      return { ...response, responses: response.responses.map(toApiResult) };
    },
    watch: (context, sink) => {
      const stream = etcd.watch(context, { deliver: (response) => sink.deliver(toApiEvents(response)), closed: (e) => sink.closed(e) });
      return {
        create: (request) => stream.create(mapRange(request)),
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
