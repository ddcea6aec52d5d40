import { type LeaseId, leaseId, type MemberId, memberId, index as toIndex, term as toTerm } from "../../../../lib/base/index.ts";
import { IdleWriteDelay } from "../../../../lib/host/index.ts";
import * as pb from "../../../../lib/wire/gen/etcd-rpc.ts";
import {
  type AlarmMember,
  type AlarmRequest,
  type AuthApi,
  type CallContext,
  type CompactRequest,
  changed,
  type DeleteRangeRequest,
  type DeleteRangeResult,
  type DowngradeAction,
  type EtcdApi,
  type HashKvResult,
  type LeaseGrantRequest,
  type LeaseGrantResult,
  type LeaseKeepAliveResult,
  type LeaseTimeToLiveResult,
  type MemberAddResult,
  type MembersResult,
  type OnlyHeader,
  type PutRequest,
  type PutResult,
  type RangeRequest,
  type RangeResult,
  type SnapshotChunk,
  type StatusResult,
  type TxnRequest,
  type TxnResult,
  type WatchSink,
  type WatchStream,
  type WithHeader,
} from "../../api/index.ts";
import {
  fromAlarm,
  fromRange,
  fromTxn,
  fromWatchCreate,
  toAlarmKind,
  toDeleteResult,
  toHeader,
  toMember,
  toPutResult,
  toRangeResult,
  toTxnResult,
  toWatchResponse,
} from "../../codec/index.ts";
import { remoteAuth } from "./auth.ts";
import type { Calls, ClientMethod } from "./calls.ts";

const KV = pb.KVService;
const LEASE = pb.LeaseService;
const CLUSTER = pb.ClusterService;
const MAINTENANCE = pb.MaintenanceService;
const DOWNGRADE: readonly DowngradeAction[] = ["validate", "enable", "cancel"];

/** The store's interface over calls to its gRPC methods, whatever carries them. */
export class EtcdStub implements EtcdApi {
  readonly #calls: Calls;
  readonly #silence = new IdleWriteDelay({ monotonicMs: () => performance.now(), soon: (run) => void setImmediate(run) });
  readonly auth: AuthApi;

  constructor(calls: Calls) {
    this.#calls = calls;
    this.auth = remoteAuth(calls);
  }

  close(): void {
    this.#calls.close();
  }

  /** Only requests with a `caller` came from a client's socket, so only they wait for unread disconnects. */
  #write<Q, A>(method: ClientMethod<Q, A>, context: CallContext, request: Q): Promise<A> {
    if (context.caller === undefined || !this.#silence.mustWait()) return this.#calls.unary(method, context, request);
    return new Promise<void>((resolve) => this.#silence.defer(resolve)).then(() => this.#calls.unary(method, context, request));
  }

  // Not async, nor are the other frequent ones: without promises, the API's writes pass the thread of the store with less work.
  range(context: CallContext, request: RangeRequest): Promise<WithHeader<RangeResult>> {
    return changed(this.#calls.unary(KV.range, context, fromRange(request), true), (m) => ({
      ...toRangeResult(m),
      header: toHeader(m.header),
    }));
  }
  async *rangeStream(context: CallContext, request: RangeRequest): AsyncGenerator<WithHeader<RangeResult> | RangeResult> {
    for await (const m of this.#calls.serverStream(KV.rangeStream, context, fromRange(request))) {
      if (!m.rangeResponse) continue;
      const result = toRangeResult(m.rangeResponse);
      yield m.rangeResponse.header ? { ...result, header: toHeader(m.rangeResponse.header) } : result;
    }
  }
  put(context: CallContext, request: PutRequest): Promise<WithHeader<PutResult>> {
    return changed(this.#write(KV.put, context, request), (m) => ({ ...toPutResult(m), header: toHeader(m.header) }));
  }
  async deleteRange(context: CallContext, request: DeleteRangeRequest): Promise<WithHeader<DeleteRangeResult>> {
    const m = await this.#write(KV.deleteRange, context, request);
    return { ...toDeleteResult(m), header: toHeader(m.header) };
  }
  txn(context: CallContext, request: TxnRequest): Promise<WithHeader<TxnResult>> {
    return changed(this.#write(KV.txn, context, fromTxn(request)), (m) => ({ ...toTxnResult(m), header: toHeader(m.header) }));
  }
  async compact(context: CallContext, request: CompactRequest): Promise<OnlyHeader> {
    return { header: toHeader((await this.#calls.unary(KV.compact, context, request)).header) };
  }

  watch(context: CallContext, sink: WatchSink): WatchStream {
    const call = this.#calls.duplex<pb.WatchRequestInit, pb.WatchResponse>(pb.WatchService.watch, context, {
      message: (m) => sink.deliver(toWatchResponse(m)),
      closed: (error) => sink.closed(error),
    });
    return {
      create: (request) => call.send({ createRequest: fromWatchCreate(request) }),
      cancel: (watchId) => call.send({ cancelRequest: { watchId } }),
      requestProgress: () => call.send({ progressRequest: {} }),
      pause: () => call.pause(),
      resume: () => call.resume(),
      close: () => call.cancel(),
    };
  }

  async leaseGrant(context: CallContext, request: LeaseGrantRequest): Promise<WithHeader<LeaseGrantResult>> {
    const m = await this.#calls.unary(LEASE.leaseGrant, context, request);
    return { header: toHeader(m.header), id: leaseId(m.id), ttl: m.ttl };
  }
  async leaseRevoke(context: CallContext, id: LeaseId): Promise<OnlyHeader> {
    return { header: toHeader((await this.#calls.unary(LEASE.leaseRevoke, context, { id })).header) };
  }
  leaseKeepAlive(context: CallContext, id: LeaseId): Promise<WithHeader<LeaseKeepAliveResult>> {
    return this.#calls.asSomebody(context, (known) => this.#keepAlive(known, id));
  }
  #keepAlive(context: CallContext, id: LeaseId): Promise<WithHeader<LeaseKeepAliveResult>> {
    return new Promise((resolve, reject) => {
      const call = this.#calls.duplex<pb.LeaseKeepAliveRequestInit, pb.LeaseKeepAliveResponse>(LEASE.leaseKeepAlive, context, {
        message: (m) => {
          resolve({ header: toHeader(m.header), id: leaseId(m.id), ttl: m.ttl });
          call.end();
        },
        closed: (error) => reject(error ?? new Error("the keep-alive stream ended without an answer")),
      });
      call.send({ id });
    });
  }
  async leaseTimeToLive(
    context: CallContext,
    request: { readonly id: LeaseId; readonly keys: boolean },
  ): Promise<WithHeader<LeaseTimeToLiveResult>> {
    const m = await this.#calls.unary(LEASE.leaseTimeToLive, context, request, true);
    return { header: toHeader(m.header), id: leaseId(m.id), ttl: m.ttl, grantedTtl: m.grantedTtl, keys: m.keys };
  }
  async leaseLeases(context: CallContext): Promise<WithHeader<{ readonly leases: readonly LeaseId[] }>> {
    const m = await this.#calls.unary(LEASE.leaseLeases, context, {}, true);
    return { header: toHeader(m.header), leases: m.leases.map((l) => leaseId(l.id)) };
  }

  async memberList(context: CallContext, request: { readonly linearizable: boolean }): Promise<WithHeader<MembersResult>> {
    return members(await this.#calls.unary(CLUSTER.memberList, context, request, true));
  }
  async memberAdd(
    context: CallContext,
    request: { readonly peerUrls: readonly string[]; readonly isLearner: boolean },
  ): Promise<WithHeader<MemberAddResult>> {
    const m = await this.#calls.unary(CLUSTER.memberAdd, context, request);
    const all = members(m);
    const member = m.member ? toMember(m.member) : all.members.find((x) => x.peerUrls.some((u) => request.peerUrls.includes(u)));
    if (!member) throw new Error("the answer to a member add names no member");
    return { ...all, member };
  }
  async memberRemove(context: CallContext, id: MemberId): Promise<WithHeader<MembersResult>> {
    return members(await this.#calls.unary(CLUSTER.memberRemove, context, { id }));
  }
  async memberUpdate(
    context: CallContext,
    request: { readonly id: MemberId; readonly peerUrls: readonly string[] },
  ): Promise<WithHeader<MembersResult>> {
    return members(await this.#calls.unary(CLUSTER.memberUpdate, context, request));
  }
  async memberPromote(context: CallContext, id: MemberId): Promise<WithHeader<MembersResult>> {
    return members(await this.#calls.unary(CLUSTER.memberPromote, context, { id }));
  }

  async alarm(context: CallContext, request: AlarmRequest): Promise<WithHeader<{ readonly alarms: readonly AlarmMember[] }>> {
    const m = await this.#calls.unary(MAINTENANCE.alarm, context, fromAlarm(request));
    return { header: toHeader(m.header), alarms: m.alarms.map((a) => ({ memberId: memberId(a.memberId), alarm: toAlarmKind(a.alarm) })) };
  }
  async status(context: CallContext): Promise<WithHeader<StatusResult>> {
    const m = await this.#calls.unary(MAINTENANCE.status, context, {}, true);
    return {
      ...m,
      header: toHeader(m.header),
      leader: memberId(m.leader),
      raftIndex: toIndex(m.raftIndex),
      raftTerm: toTerm(m.raftTerm),
      raftAppliedIndex: toIndex(m.raftAppliedIndex),
      downgradeTarget: m.downgradeInfo?.targetVersion ?? "",
      downgradeEnabled: m.downgradeInfo?.enabled ?? false,
    };
  }
  async defragment(context: CallContext): Promise<void> {
    await this.#calls.unary(MAINTENANCE.defragment, context, {});
  }
  async hash(context: CallContext): Promise<WithHeader<{ readonly hash: number }>> {
    const m = await this.#calls.unary(MAINTENANCE.hash, context, {}, true);
    return { header: toHeader(m.header), hash: m.hash };
  }
  async hashKv(context: CallContext, revision: number): Promise<WithHeader<HashKvResult>> {
    const m = await this.#calls.unary(MAINTENANCE.hashKV, context, { revision: Math.min(revision, Number.MAX_SAFE_INTEGER) }, true);
    return { header: toHeader(m.header), hash: m.hash, compactRevision: m.compactRevision, hashRevision: m.hashRevision };
  }
  async *snapshot(context: CallContext): AsyncGenerator<SnapshotChunk> {
    yield* this.#calls.serverStream(MAINTENANCE.snapshot, context, {});
  }
  async moveLeader(context: CallContext, target: MemberId): Promise<void> {
    await this.#calls.unary(MAINTENANCE.moveLeader, context, { targetId: target });
  }
  async downgrade(
    context: CallContext,
    request: { readonly action: DowngradeAction; readonly version: string },
  ): Promise<WithHeader<{ readonly version: string }>> {
    const m = await this.#calls.unary(MAINTENANCE.downgrade, context, {
      action: DOWNGRADE.indexOf(request.action),
      version: request.version,
    });
    return { header: toHeader(m.header), version: m.version };
  }
}

const members = (m: {
  readonly header: pb.ResponseHeader | undefined;
  readonly members: readonly pb.Member[];
}): WithHeader<MembersResult> => ({
  header: toHeader(m.header),
  members: m.members.map(toMember),
});
