import { type Bytes, leaseId, memberId } from "../../../lib/base/index.ts";
import * as pb from "../../../lib/wire/gen/etcd-rpc.ts";
import type { Reader } from "../../../lib/wire/index.ts";
import type { ResponseQueue } from "../../../lib/wire/socket/index.ts";
import {
  type CallContext,
  changed,
  type DeleteRangeResult,
  type EtcdApi,
  EtcdError,
  Later,
  type OpResult,
  type RequestOp,
  type Soon,
  TXN_DEPTH_MAX,
  type TxnRequest,
  type TxnResult,
  type WithHeader,
} from "../api/index.ts";
import {
  encodeLargeResult,
  encodeRangeChunk,
  encodeSnapshotChunk,
  fromAlarmKind,
  fromDeleteResult,
  fromHeader,
  fromMember,
  fromTxnResult,
  isLargeResult,
  nestsTooDeeply,
  putResponseBytes,
  rangeResponseBytes,
  simplePut,
  simpleRange,
  toAlarm,
  toCompact,
  toDelete,
  toLeaseGrant,
  toPut,
  toRange,
  toTxn,
} from "../codec/index.ts";
import { ENCODING_SCHEDULER } from "./encoding-scheduler.ts";
import { LargeResponse, mayReturnManyKeys } from "./large-response.ts";
import type { RpcMethod } from "./method.ts";
import { decodeWith } from "./status.ts";

interface Codec<Q, A> {
  readonly path: string;
  readonly request: { decode(r: Reader): Q };
  readonly response: { bytes(answer: A): Bytes };
}

interface UnaryOptions {
  /** The request's own bytes go into the log. */
  readonly logged?: boolean;
  /** Waits for long: it wants to know when the client gave up. */
  readonly cancellable?: boolean;
  readonly rereadable?: boolean;
}

interface ResponseCodec<Q, A> {
  bytes(answer: A): Bytes | Promise<Bytes>;
  /** This serves the requests whose responses may be large, and returns undefined for all others. */
  serveLarge?<R extends Q>(run: Run<R, A>, context: CallContext, request: R): Promise<Bytes> | undefined;
}
type Run<Q, A> = (context: CallContext, request: Q) => Soon<A>;

/** A unary method: decode, ask the api, encode. */
export function unary<Q, A>(codec: Codec<Q, A>, run: (context: CallContext, request: Q) => Soon<A>, options: UnaryOptions = {}): RpcMethod {
  return unaryBytes(codec.path, (bytes) => decodeWith(codec.request, bytes), run, codec.response, options);
}

/** The same for requests that have a reader of their own. */
function unaryBytes<Q, A>(
  path: string,
  read: (bytes: Bytes) => Q,
  run: (context: CallContext, request: Q) => Soon<A>,
  response: ResponseCodec<NoInfer<Q>, A>,
  { logged = false, cancellable = false, rereadable = false }: UnaryOptions = {},
): RpcMethod {
  const encode = (answer: A): Bytes | Promise<Bytes> => response.bytes(answer);
  const respond = (context: CallContext, request: Q): Soon<Bytes> => {
    const answer = run(context, request);
    return answer instanceof Promise || answer instanceof Later ? changed(answer, encode) : encode(answer);
  };
  return {
    kind: "unary",
    path,
    cancellable,
    rereadable,
    // Not async: every promise and every turn of one costs as much as decoding the request.
    handle: (context, bytes) => {
      const request = read(bytes);
      const callContext = logged ? withBytes(context, bytes) : context;
      return response.serveLarge?.(run, callContext, request) ?? respond(callContext, request);
    },
  };
}

/** Uses an object literal in the common case that the context has only a caller, because spreading costs as much as the request. */
function withBytes(context: CallContext, encoded: Bytes): CallContext {
  for (const name in context) if (name !== "caller") return { ...context, encoded };
  return { caller: context.caller, encoded };
}

export function streamed<Q, A>(codec: Codec<Q, A>, run: (context: CallContext, request: Q) => AsyncIterable<A>): RpcMethod {
  return {
    kind: "serverStream",
    path: codec.path,
    async *handle(context, bytes) {
      for await (const answer of run(context, decodeWith(codec.request, bytes))) yield codec.response.bytes(answer);
    },
  };
}

const SHALLOW_TXN = { decode: (r: Reader) => (nestsTooDeeply(r) ? undefined : pb.TxnRequest.decode(r)) };
function readTxn(bytes: Bytes): TxnRequest {
  const message = decodeWith(SHALLOW_TXN, bytes);
  if (message === undefined) throw new EtcdError("tooManyOps", { more: `transactions nest at most ${TXN_DEPTH_MAX} levels deep` });
  return toTxn(message);
}

const txnResponseBytes = (a: WithHeader<TxnResult>): Bytes =>
  pb.TxnResponse.bytes({ ...fromTxnResult(a, a.header.revision), header: fromHeader(a.header) });

function mayBeLarge<A extends WithHeader<OpResult>>(
  encode: (result: A) => Bytes,
  queue: ResponseQueue | undefined,
): ResponseCodec<RequestOp, A> {
  const serve = async <Q>(run: Run<Q, A>, context: CallContext, request: Q, largeRead: LargeResponse): Promise<Bytes> => {
    try {
      const result = await run({ ...context, largeRead }, request);
      return isLargeResult(result) ? await largeRead.encode(result) : encode(result);
    } finally {
      largeRead.close();
    }
  };
  return {
    bytes: (result) => (isLargeResult(result) ? ENCODING_SCHEDULER.runToCompletion(encodeLargeResult(result)) : encode(result)),
    serveLarge: (run, context, request) =>
      mayReturnManyKeys(request) ? serve(run, context, request, new LargeResponse(context, queue)) : undefined,
  };
}

const deleteResponseBytes = (a: WithHeader<DeleteRangeResult>): Bytes =>
  pb.DeleteRangeResponse.bytes({ ...fromDeleteResult(a), header: fromHeader(a.header) });

/** A stream of large messages, each of which `run` yields as parts. Borrowed parts are released once they are sent. */
function largeStream<Q>(
  codec: Pick<Codec<Q, never>, "path" | "request">,
  run: (context: CallContext, request: Q) => AsyncIterable<readonly Bytes[]>,
  queue?: ResponseQueue,
): RpcMethod {
  return {
    kind: "serverStream",
    path: codec.path,
    async *handle(context, bytes) {
      const largeRead = new LargeResponse(context, queue, { isStream: true });
      try {
        for await (const parts of run({ ...context, largeRead }, decodeWith(codec.request, bytes))) yield* largeRead.sendMessage(parts);
      } finally {
        largeRead.close();
      }
    },
  };
}

export function kvMethods(api: EtcdApi, queue?: ResponseQueue): RpcMethod[] {
  const S = pb.KVService;
  return [
    unaryBytes(
      S.range.path,
      (bytes) => simpleRange(bytes) ?? toRange(decodeWith(S.range.request, bytes)),
      (c, request) => api.range(c, request),
      mayBeLarge(rangeResponseBytes, queue),
      { rereadable: true },
    ),
    largeStream(
      S.rangeStream,
      async function* (c, m) {
        for await (const chunk of api.rangeStream(c, toRange(m))) yield encodeRangeChunk(chunk);
      },
      queue,
    ),
    unaryBytes(
      S.put.path,
      (bytes) => simplePut(bytes) ?? toPut(decodeWith(S.put.request, bytes)),
      (c, request) => api.put(c, request),
      { bytes: putResponseBytes },
      { logged: true },
    ),
    unaryBytes(
      S.deleteRange.path,
      (bytes) => toDelete(decodeWith(S.deleteRange.request, bytes)),
      (c, request) => api.deleteRange(c, request),
      mayBeLarge(deleteResponseBytes, queue),
      { logged: true },
    ),
    unaryBytes(S.txn.path, readTxn, (c, request) => api.txn(c, request), mayBeLarge(txnResponseBytes, queue), { logged: true }),
    unary(S.compact, async (c, m) => ({ header: fromHeader((await api.compact(c, toCompact(m))).header) }), { logged: true }),
  ];
}

export function leaseMethods(api: EtcdApi): RpcMethod[] {
  const S = pb.LeaseService;
  return [
    unary(S.leaseGrant, async (c, m) => {
      const a = await api.leaseGrant(c, toLeaseGrant(m));
      return { header: fromHeader(a.header), id: a.id, ttl: a.ttl };
    }),
    unary(S.leaseRevoke, async (c, m) => ({ header: fromHeader((await api.leaseRevoke(c, leaseId(m.id))).header) })),
    unary(S.leaseTimeToLive, async (c, m) => {
      const a = await api.leaseTimeToLive(c, { id: leaseId(m.id), keys: m.keys });
      return { header: fromHeader(a.header), id: a.id, ttl: a.ttl, grantedTtl: a.grantedTtl, keys: a.keys };
    }),
    unary(S.leaseLeases, async (c) => {
      const a = await api.leaseLeases(c);
      return { header: fromHeader(a.header), leases: a.leases.map((id) => ({ id })) };
    }),
  ];
}

export function clusterMethods(api: EtcdApi): RpcMethod[] {
  const S = pb.ClusterService;
  const members = (a: Awaited<ReturnType<EtcdApi["memberList"]>>) => ({ header: fromHeader(a.header), members: a.members.map(fromMember) });
  return [
    unary(S.memberList, async (c, m) => members(await api.memberList(c, { linearizable: m.linearizable }))),
    unary(S.memberAdd, async (c, m) => {
      const a = await api.memberAdd(c, { peerUrls: m.peerUrls, isLearner: m.isLearner });
      return { ...members(a), member: fromMember(a.member) };
    }),
    unary(S.memberRemove, async (c, m) => members(await api.memberRemove(c, memberId(m.id)))),
    unary(S.memberUpdate, async (c, m) => members(await api.memberUpdate(c, { id: memberId(m.id), peerUrls: m.peerUrls }))),
    unary(S.memberPromote, async (c, m) => members(await api.memberPromote(c, memberId(m.id)))),
  ];
}

export function maintenanceMethods(api: EtcdApi): RpcMethod[] {
  const S = pb.MaintenanceService;
  return [
    unary(S.alarm, async (c, m) => {
      const a = await api.alarm(c, toAlarm(m));
      return { header: fromHeader(a.header), alarms: a.alarms.map((x) => ({ memberId: x.memberId, alarm: fromAlarmKind(x.alarm) })) };
    }),
    unary(S.status, async (c) => {
      const a = await api.status(c);
      return { ...a, header: fromHeader(a.header), downgradeInfo: { enabled: a.downgradeEnabled, targetVersion: a.downgradeTarget } };
    }),
    unary(S.defragment, async (c) => {
      await api.defragment(c);
      return {};
    }),
    unary(S.hash, async (c) => {
      const a = await api.hash(c);
      return { header: fromHeader(a.header), hash: a.hash };
    }),
    unary(S.hashKV, async (c, m) => {
      const a = await api.hashKv(c, m.revision);
      return { header: fromHeader(a.header), hash: a.hash, compactRevision: a.compactRevision, hashRevision: a.hashRevision };
    }),
    largeStream(S.snapshot, async function* (c) {
      for await (const chunk of api.snapshot(c)) yield [encodeSnapshotChunk(chunk)];
    }),
    unary(S.moveLeader, async (c, m) => {
      await api.moveLeader(c, memberId(m.targetId));
      return {};
    }),
    unary(S.downgrade, async (c, m) => {
      const action = (["validate", "enable", "cancel"] as const)[m.action] ?? "validate";
      const a = await api.downgrade(c, { action, version: m.version });
      return { header: fromHeader(a.header), version: a.version };
    }),
  ];
}
