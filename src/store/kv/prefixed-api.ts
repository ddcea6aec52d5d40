import type { Bytes } from "../../lib/base/index.ts";
import {
  type EtcdApi,
  type KeyRange,
  type KeyValue,
  type OpResult,
  type PutResult,
  prefixEnd,
  type RangeResult,
  type RequestOp,
  type TxnRequest,
  type TxnResult,
  type WatchEvent,
} from "../etcd/api/index.ts";

/** The calls of etcd's API that the handle makes. */
export type SessionApi = Pick<EtcdApi, "range" | "put" | "txn" | "leaseGrant" | "leaseKeepAlive" | "leaseRevoke"> & {
  watch(...args: Parameters<EtcdApi["watch"]>): Pick<ReturnType<EtcdApi["watch"]>, "create" | "pause" | "resume" | "close">;
};

const isZeroByte = (bytes: Bytes): boolean => bytes.length === 1 && bytes[0] === 0;

/** Puts `prefix` before every key that is sent, and removes it from every key that is received, as etcd's namespace package does. */
export function withKeyPrefix(api: SessionApi, prefix: Bytes): SessionApi {
  const add = (key: Bytes): Bytes => Buffer.concat([prefix, key]);
  const addToRange = <R extends KeyRange>(range: R): R => {
    const { key, rangeEnd } = range;
    // An empty end means a single key, and a zero byte means all later keys.
    return {
      ...range,
      key: add(key),
      rangeEnd: rangeEnd.length === 0 ? rangeEnd : isZeroByte(rangeEnd) ? prefixEnd(prefix) : add(rangeEnd),
    };
  };
  const addToOperation = (operation: RequestOp): RequestOp => {
    if (operation.kind === "empty") return operation;
    if (operation.kind === "txn") return addToTxn(operation);
    return operation.kind === "put" ? { ...operation, key: add(operation.key) } : addToRange(operation);
  };
  const addToTxn = ({ kind, compare, success, failure }: TxnRequest): TxnRequest => ({
    kind,
    compare: compare.map(addToRange),
    success: success.map(addToOperation),
    failure: failure.map(addToOperation),
  });

  const strip = (kv: KeyValue): KeyValue => {
    const { value, createRevision, modRevision, version, lease } = kv;
    return { key: kv.key.subarray(prefix.length), value, createRevision, modRevision, version, lease };
  };
  const stripRange = <R extends RangeResult>(result: R): R => ({ ...result, kvs: result.kvs.map(strip) });
  const stripPut = <R extends PutResult>(result: R): R => ({ ...result, prevKv: result.prevKv && strip(result.prevKv) });
  const stripResult = (result: OpResult): OpResult => {
    if (result.kind === "txn") return stripTxn(result);
    if (result.kind === "range") return stripRange(result);
    return result.kind === "put" ? stripPut(result) : { ...result, prevKvs: result.prevKvs.map(strip) };
  };
  const stripTxn = <R extends TxnResult>(result: R): R => ({ ...result, responses: result.responses.map(stripResult) });
  const stripEvent = ({ type, kv, prevKv }: WatchEvent): WatchEvent => ({ type, kv: strip(kv), prevKv: prevKv && strip(prevKv) });

  return {
    range: async (context, request) => stripRange(await api.range(context, addToRange(request))),
    put: async (context, request) => stripPut(await api.put(context, { ...request, key: add(request.key) })),
    txn: async (context, request) => stripTxn(await api.txn(context, addToTxn(request))),
    leaseGrant: (context, request) => api.leaseGrant(context, request),
    leaseKeepAlive: (context, id) => api.leaseKeepAlive(context, id),
    leaseRevoke: (context, id) => api.leaseRevoke(context, id),
    watch: (context, sink) => {
      const stream = api.watch(context, {
        deliver: (response) => sink.deliver({ ...response, events: response.events.map(stripEvent) }),
        closed: (error) => sink.closed(error),
      });
      return {
        create: (request) => stream.create(addToRange(request)),
        pause: () => stream.pause(),
        resume: () => stream.resume(),
        close: () => stream.close(),
      };
    },
  };
}
