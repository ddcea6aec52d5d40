import { type LeaseId, leaseId, type MemberId, memberId, type Revision, runIfShort } from "../../../../lib/base/index.ts";
import type { Soon } from "../../../../lib/host/index.ts";
import { CallKind } from "../../../../lib/wire/gen/trimast-peer.ts";
import type { Backend } from "../../../backend/types.ts";
import { hasDeferredParts, validateDelete, validatePut, validateRange, validateRangeStream, validateTxn } from "../../../mvcc/index.ts";
import type { Mvcc, RangeRecords } from "../../../mvcc/types.ts";
import type { Raft, RaftStatus } from "../../../raft/types.ts";
import {
  type AlarmMember,
  type AlarmRequest,
  type CallContext,
  type CompactRequest,
  type DeleteRangeRequest,
  type DeleteRangeResult,
  type DowngradeAction,
  type EtcdApi,
  type EtcdCode,
  EtcdError,
  type HashKvResult,
  Later,
  type LeaseGrantRequest,
  type LeaseGrantResult,
  type LeaseKeepAliveResult,
  type LeaseTimeToLiveResult,
  type Member,
  type MemberAddResult,
  type MembersResult,
  type OnlyHeader,
  type PutRequest,
  type PutResult,
  type RangeRequest,
  type RangeResult,
  type RecordStream,
  type RequestOp,
  type ResponseHeader,
  type SnapshotChunk,
  type StatusResult,
  type TxnRequest,
  type TxnResult,
  type WatchSink,
  type WatchStream,
  type WithHeader,
} from "../../api/index.ts";
import { type Access, type AuthFault, type Identity, leaseFault, rangeFault, txnFault } from "../../auth/index.ts";
import type { Peers } from "../../peer/index.ts";
import type { Applied } from "../applier.ts";
import type { LogCommand } from "../commands.ts";
import type { Lessor } from "../lessor.ts";
import { LEASE_TTL_MAX_SECONDS } from "../limits.ts";
import { changeMembers, type MembershipPort } from "../membership/cluster.ts";
import { localLimits } from "../membership/cluster-limits.ts";
import type { MemberDeps } from "../options.ts";
import { type AskLeaderPort, askLeader, hashHere, remainingHere } from "../peer-calls.ts";
import type { HeaderPort, StatePort } from "../ports.ts";
import { backupChunks } from "../snapshots/backup.ts";
import { toClientError } from "../state-store.ts";
import { CLUSTER_VERSION, ETCD_VERSION, STORAGE_VERSION } from "../versions.ts";
import { type AuthApiPort, MemberAuth } from "./auth-api.ts";
import { accessOf } from "./auth-faults.ts";
import { type Gate, refuse } from "./gate.ts";
import { LongReads, type StartRead } from "./long-reads.ts";
import { FIRST_CHUNK_KEYS, firstChunkOf, type RangeChunk, rangeChunks } from "./range-stream.ts";
import { type RenewalPort, renewHere, renewSoon } from "./renewals.ts";
import { type InterceptorDeps, type MethodPolicy, RequireLeaderInterceptor } from "./require-leader.ts";

/** What the API needs of a member, beside what its parts need. */
export interface ApiPort extends MembershipPort, AskLeaderPort, RenewalPort, AuthApiPort, InterceptorDeps, HeaderPort, StatePort {
  readonly parts: MemberDeps;
  readonly gate: Gate;
  readonly lessor: RenewalPort["lessor"] & Pick<Lessor, "sortByExpiry">;
  readonly peers: Pick<Peers, "call" | "views">;
  readonly raft: Pick<Raft, "status" | "floor">;
  readonly backend: Pick<Backend, "defragment" | "snapshot">;
  readonly hasState: boolean;
  readonly outOfService: EtcdCode | undefined;
  readonly quotaBytes: number;
  readonly sizeBytes: number;
  readonly isFull: boolean;
  header(revision?: Revision): ResponseHeader;
  openWatch(sink: WatchSink, context: CallContext): WatchStream;
  compacted(): Promise<void>;
  checkpointNow(): Promise<void>;
  transferLeadership(to: MemberId): void;
  promoteHere(id: MemberId, context: CallContext): Promise<void>;
  finishUpgrade(): Promise<boolean>;
  observe(run: (status: RaftStatus) => void): { stop(): void };
}

/** What leads to an older etcd. */
const OLDER = "no older etcd reads this data directory: save a snapshot, and restore it there with etcdutl snapshot restore";

const CALLS = {
  range: { allowedOnLearner: "ifSerializable" },
  status: { allowedOnLearner: "always" },
  snapshot: { returns: "stream", allowedOnLearner: "always" },
  rangeStream: { returns: "asyncGenerator", errorIfLeftBehind: "noLeader" },
  watch: { returns: "stream" },
  openKeepAlive: { returns: "stream" },
  leaseKeepAlive: { errorIfLeftBehind: "noLeader" },
} as const satisfies Partial<Record<keyof EtcdApi, MethodPolicy>>;

/** A member as the store's one interface: checks at the gate, a place in the log or a read round, then the state machine. */
export class MemberApi implements EtcdApi {
  readonly #member: ApiPort;
  readonly #longReads: LongReads;
  readonly #rule: RequireLeaderInterceptor;
  readonly #learnersMax: number;
  readonly auth: MemberAuth;

  /** `inside` is set for the API of the master that hosts this member. That API also works on a learner, and has its own limit on learners. */
  constructor(member: ApiPort, inside?: { readonly learnersMax: number }) {
    this.#member = member;
    this.#learnersMax = (inside ?? member.parts.config).learnersMax;
    this.#longReads = new LongReads(member);
    this.auth = new MemberAuth(member);
    this.#rule = new RequireLeaderInterceptor(member, { skipsLearnerCheck: inside !== undefined });
    this.#rule.guard(this, MemberApi.prototype, CALLS);
    this.#rule.guard(this.auth, MemberAuth.prototype);
  }

  // ---------------------------------------------------------------- key values

  range(context: CallContext, request: RangeRequest): Promise<WithHeader<RangeResult>> {
    const fault = validateRange(request) ?? this.#readFault(request.serializable);
    if (fault !== undefined) return Later.failed(new EtcdError(fault));
    if (this.#gate.on || (!request.serializable && this.#mayRefuse())) return this.#checkedRange(context, request);
    if (request.serializable) return this.#rangeNow(context, request);
    return this.#member.readable(context).as(() => this.#unguarded(context, request));
  }
  #rangeNow(context: CallContext, request: RangeRequest): Promise<WithHeader<RangeResult>> {
    try {
      const answer = this.#range(context, request, undefined);
      return answer instanceof Promise ? answer : Later.of(answer);
    } catch (error) {
      return Later.failed(error);
    }
  }
  async #checkedRange(context: CallContext, request: RangeRequest): Promise<WithHeader<RangeResult>> {
    await this.#readGate(context, request.serializable);
    const identity = this.#gate.on ? await this.#checkRead(context, (access) => rangeFault(access, request)) : undefined;
    return this.#range(context, request, identity);
  }
  #unguarded(context: CallContext, request: RangeRequest): Soon<WithHeader<RangeResult>> {
    // Authentication was switched on while the read waited: at this error clients log in and repeat the request.
    if (this.#gate.on) throw new EtcdError("authOldRevision");
    return this.#range(context, request, undefined);
  }
  #range(context: CallContext, request: RangeRequest, identity: Identity | undefined): Soon<WithHeader<RangeResult>> {
    const short = this.#read((mvcc) => mvcc.shortRange(request));
    if (short === undefined) return this.#longRead(context, identity, (mvcc, hooks) => mvcc.rangeSteps(request, hooks));
    const { kind, kvs, more, count } = short;
    return { kind, kvs, more, count, header: this.#member.header() };
  }
  /** Withholds the result if permissions changed meanwhile, because the read may have begun after the change. */
  async #longRead<T>(context: CallContext, identity: Identity | undefined, begin: StartRead<T>): Promise<WithHeader<T>> {
    const wasOn = this.#gate.on;
    const result = await this.#longReads.run(context, begin);
    if (this.#gate.on && !wasOn) throw new EtcdError("authOldRevision");
    this.#gate.stillAt(identity);
    return result;
  }

  async *rangeStream(context: CallContext, request: RangeRequest): AsyncGenerator<WithHeader<RangeResult> | RangeResult> {
    refuse(validateRangeStream(request));
    await this.#readGate(context, request.serializable);
    const identity = this.#gate.on ? await this.#checkRead(context, (access) => rangeFault(access, request)) : undefined;
    const first = firstChunkOf(request);
    const short = this.#read((mvcc) => mvcc.shortRange(first));
    if (short !== undefined && (!short.more || first === request)) yield { ...short, header: this.#member.header() };
    else yield* this.#longStream(context, request, identity);
    this.#gate.stillAt(identity);
  }
  async *#longStream(context: CallContext, request: RangeRequest, identity: Identity | undefined): AsyncGenerator<RangeChunk> {
    let opened: RecordStream | undefined;
    const stream = (records: RangeRecords): RecordStream => {
      opened = this.#longReads.open(records);
      return opened;
    };
    try {
      const range = await this.#longRead(context, identity, (mvcc, hooks) =>
        mvcc.rangeSteps(request, { reserve: hooks?.reserve ?? (() => {}), stream, firstPieceKeysMax: FIRST_CHUNK_KEYS }),
      );
      yield* rangeChunks(context, range);
    } finally {
      opened?.close();
    }
  }

  put(context: CallContext, request: PutRequest): Promise<WithHeader<PutResult>> {
    const fault = validatePut(request);
    return fault === undefined ? this.#write<PutResult>(request, context) : Later.failed(new EtcdError(fault));
  }

  async deleteRange(context: CallContext, request: DeleteRangeRequest): Promise<WithHeader<DeleteRangeResult>> {
    refuse(validateDelete(request));
    return this.#write<DeleteRangeResult>(request, context);
  }

  txn(context: CallContext, request: TxnRequest): Promise<WithHeader<TxnResult>> {
    const fault = validateTxn(request, this.#member.parts.config);
    if (fault !== undefined) return Promise.reject(new EtcdError(fault));
    return readsOnly(request) ? this.#readTxn(context, request) : this.#write<TxnResult>(request, context);
  }
  async #readTxn(context: CallContext, request: TxnRequest): Promise<WithHeader<TxnResult>> {
    await this.#readGate(context, serializableOnly(request));
    const identity = this.#gate.on ? await this.#checkRead(context, (access) => txnFault(access, request)) : undefined;
    const short = this.#read((mvcc) => runIfShort(mvcc.readTxnSteps(request)));
    if (short === undefined) return this.#longRead(context, identity, (mvcc, hooks) => mvcc.readTxnSteps(request, hooks));
    return { ...short, header: this.#member.header() };
  }

  async compact(context: CallContext, request: CompactRequest): Promise<OnlyHeader> {
    await this.#gate.admin(context);
    const answer = await this.#write<{ readonly kind: "done" }>(request, context);
    if (request.physical) await this.#member.compacted();
    return { header: answer.header };
  }

  // ---------------------------------------------------------------- watch

  watch(context: CallContext, sink: WatchSink): WatchStream {
    refuse(this.#member.outOfService);
    return this.#member.openWatch(sink, context);
  }

  // ---------------------------------------------------------------- leases

  async leaseGrant(context: CallContext, request: LeaseGrantRequest): Promise<WithHeader<LeaseGrantResult>> {
    await this.#gate.somebody(context);
    if (request.ttl > LEASE_TTL_MAX_SECONDS) throw new EtcdError("leaseTtlTooLarge");
    for (;;) {
      const id = request.id === 0n ? this.#randomLease() : request.id;
      const least = this.#member.state.members.limits?.leaseTtlMinSeconds ?? 0;
      const ttl = Math.max(request.ttl, least, localLimits(this.#member.parts.config).leaseTtlMinSeconds);
      try {
        const { header } = await this.#write({ kind: "leaseGrant", id, ttl }, context);
        return { header, id, ttl };
      } catch (error) {
        // A random id that is taken is ours to replace; a chosen one is the client's mistake.
        if (!(request.id === 0n && error instanceof EtcdError && error.code === "leaseExists")) throw error;
      }
    }
  }

  async leaseRevoke(context: CallContext, id: LeaseId): Promise<OnlyHeader> {
    await this.#gate.somebody(context);
    const { header } = await this.#write({ kind: "leaseRevoke", id }, context);
    return { header };
  }

  openKeepAlive(context: CallContext, end: (error: EtcdError) => void): { stop(): void } | undefined {
    return context.requireLeader ? this.#rule.monitor(() => end(new EtcdError("noLeader"))) : undefined;
  }

  leaseKeepAlive(context: CallContext, id: LeaseId): Promise<WithHeader<LeaseKeepAliveResult>> {
    if (this.#gate.on || !this.#member.isLeader) return this.#renewAnywhere(context, id);
    const header = this.#member.header();
    const otherwise = async (): Promise<number> => (await this.#renewAnywhere(context, id)).ttl;
    return renewSoon(this.#member, id, context, otherwise).as((ttl) => ({ header, id, ttl }));
  }
  async #renewAnywhere(context: CallContext, id: LeaseId): Promise<WithHeader<LeaseKeepAliveResult>> {
    // etcd takes the header before the renewal.
    const header = this.#member.header();
    if (this.#gate.on) {
      await this.#gate.somebody(context);
      await this.#checkRead(context, (access) => leaseFault(access, id, "write"));
    }
    const ttl = await askLeader(
      this.#member,
      { kind: CallKind.LEASE_RENEW, id },
      { context, deadlineMs: this.#deadline(context), here: () => renewHere(this.#member, id), read: (a) => a.ttl },
    );
    return { header, id, ttl };
  }

  async leaseTimeToLive(
    context: CallContext,
    request: { readonly id: LeaseId; readonly keys: boolean },
  ): Promise<WithHeader<LeaseTimeToLiveResult>> {
    await this.#readGate(context, false);
    await this.#gate.somebody(context);
    const { id } = request;
    const hidden = this.#gate.on && request.keys;
    const identity = hidden ? await this.#checkRead(context, (access) => leaseFault(access, id, "read")) : undefined;
    const lease = this.#member.mvcc.lease(id);
    if (!lease) return { header: this.#member.header(), id, ttl: -1, grantedTtl: 0, keys: [] };
    const ttl = await askLeader(
      this.#member,
      { kind: CallKind.LEASE_TIME_TO_LIVE, id },
      { context, deadlineMs: this.#deadline(context), here: () => remainingHere(this.#member, id), read: (a) => a.ttl },
    );
    this.#gate.stillAt(identity);
    const keys = request.keys ? this.#member.mvcc.leaseKeys(id) : [];
    return { header: this.#member.header(), id, ttl, grantedTtl: ttl < 0 ? 0 : lease.ttl, keys: ttl < 0 ? [] : keys };
  }

  async leaseLeases(context: CallContext): Promise<WithHeader<{ readonly leases: readonly LeaseId[] }>> {
    // As in etcd, this is served from the local state and needs no quorum.
    await this.#readGate(context, true);
    await this.#gate.somebody(context);
    const leases = this.#member.mvcc.leases();
    if (this.#gate.on) await this.#checkRead(context, (access) => firstFault(leases, (l) => leaseFault(access, l.id, "read")));
    return { header: this.#member.header(), leases: this.#member.lessor.sortByExpiry(leases.map((l) => l.id)) };
  }

  // ---------------------------------------------------------------- members

  async memberList(context: CallContext, request: { readonly linearizable: boolean }): Promise<WithHeader<MembersResult>> {
    if (request.linearizable) await this.#member.readable(context);
    await this.#gate.somebody(context);
    return this.#members();
  }
  async memberAdd(
    context: CallContext,
    request: { readonly peerUrls: readonly string[]; readonly isLearner: boolean },
  ): Promise<WithHeader<MemberAddResult>> {
    const change = { kind: "add", ...request, learnersMax: this.#learnersMax } as const;
    const member = await changeMembers(this.#member, await this.#administrator(context), change);
    return { ...this.#members(), member };
  }
  async memberRemove(context: CallContext, id: MemberId): Promise<WithHeader<MembersResult>> {
    await changeMembers(this.#member, await this.#administrator(context), { kind: "remove", id });
    return this.#members();
  }
  async memberUpdate(
    context: CallContext,
    request: { readonly id: MemberId; readonly peerUrls: readonly string[] },
  ): Promise<WithHeader<MembersResult>> {
    await changeMembers(this.#member, await this.#administrator(context), { kind: "update", ...request });
    return this.#members();
  }
  async memberPromote(context: CallContext, id: MemberId): Promise<WithHeader<MembersResult>> {
    await this.#administrator(context);
    const isDone = (code: EtcdCode): boolean => code === "notLearner";
    await askLeader(
      this.#member,
      { kind: CallKind.PROMOTE, id },
      { context, deadlineMs: this.#deadline(context), here: () => this.#member.promoteHere(id, context), read: () => undefined, isDone },
    );
    await this.#member.readable(context);
    return this.#members();
  }

  // ---------------------------------------------------------------- maintenance

  async alarm(context: CallContext, request: AlarmRequest): Promise<WithHeader<{ readonly alarms: readonly AlarmMember[] }>> {
    await (request.action === "get" ? this.#gate.somebody(context) : this.#gate.admin(context));
    const active = this.#member.mvcc.alarms().map((a): AlarmMember => ({ memberId: memberId(a.memberId), alarm: a.alarm }));
    const { action, alarm, memberId: id } = request;
    if (action === "get") {
      return { header: this.#member.header(), alarms: alarm === "none" ? active : active.filter((a) => a.alarm === alarm) };
    }
    // One member's one alarm, exactly: clients that mean all of them ask which there are and disarm each.
    const isActive = action === "activate" ? alarm !== "none" : active.some((a) => a.memberId === id && a.alarm === alarm);
    const { header } = await this.#write({ kind: "alarm", action, memberId: id, alarm }, context);
    return { header, alarms: isActive ? [{ memberId: id, alarm }] : [] };
  }

  async status(context: CallContext): Promise<WithHeader<StatusResult>> {
    const m = this.#member;
    await this.#gate.somebody(context);
    const errors = m.mvcc.alarms().map((a) => `memberID:${a.memberId} alarm:${a.alarm.toUpperCase()} `);
    if (m.outOfService === "unhealthy" || m.raft.floor() !== undefined) errors.push("the member is repairing itself from its peers");
    if (m.isFull) errors.push(new EtcdError("noSpace").message);
    if (m.status.leader === 0n) errors.push(new EtcdError("noLeader").message);
    return {
      header: m.header(),
      version: ETCD_VERSION,
      dbSize: Math.max(m.sizeBytes, MIN_DB_BYTES),
      // In etcd, `dbSize` minus this is what defragmentation frees. Here history counts as in use, and compaction alone lowers `dbSize`.
      dbSizeInUse: Math.max(m.sizeBytes, MIN_DB_BYTES),
      dbSizeQuota: m.quotaBytes,
      leader: m.status.leader,
      raftIndex: m.raft.status().commit,
      raftTerm: m.status.term,
      raftAppliedIndex: m.state.appliedIndex,
      errors,
      isLearner: m.isLearner,
      storageVersion: STORAGE_VERSION,
      downgradeTarget: "",
      downgradeEnabled: false,
    };
  }

  async defragment(context: CallContext): Promise<void> {
    await this.#administrator(context);
    await this.#member.backend.defragment();
  }

  async hash(context: CallContext): Promise<WithHeader<{ readonly hash: number }>> {
    await this.#administrator(context);
    const { hash } = await hashHere(this.#member, 0);
    return { header: this.#member.header(), hash };
  }

  async hashKv(context: CallContext, revision: number): Promise<WithHeader<HashKvResult>> {
    await this.#administrator(context);
    const ofCompaction = this.#member.hasState ? this.#member.mvcc.compactionHash(revision) : undefined;
    return { ...(ofCompaction ?? (await hashHere(this.#member, revision))), header: this.#member.header() };
  }

  async *snapshot(context: CallContext): AsyncGenerator<SnapshotChunk> {
    await this.#gate.admin(context);
    refuse(this.#member.hasState ? undefined : "unhealthy");
    await this.#member.checkpointNow();
    const pinned = await this.#member.backend.snapshot();
    try {
      yield* backupChunks(pinned, this.#member.parts.sha256());
    } finally {
      await pinned.release();
    }
  }

  async moveLeader(context: CallContext, target: MemberId): Promise<void> {
    const m = this.#member;
    await this.#administrator(context);
    if (!m.isLeader) throw new EtcdError("notLeader");
    const heir = m.state.members.get(target);
    if (!heir || heir.isLearner) throw new EtcdError("badLeaderTransferee");
    if (target === m.id) return;
    m.transferLeadership(target);
    await this.#leaderIs(target);
  }

  async downgrade(
    context: CallContext,
    request: { readonly action: DowngradeAction; readonly version: string },
  ): Promise<WithHeader<{ readonly version: string }>> {
    await this.#administrator(context);
    const cluster = CLUSTER_VERSION.split(".").slice(0, 2).join(".");
    // There is none to cancel, which etcd answers like one that it cancelled.
    if (request.action === "cancel") return { header: this.#member.header(), version: cluster };
    const match = /^(\d+)\.(\d+)(?:\.\d+)?$/.exec(request.version);
    if (!match) throw new EtcdError("wrongDowngradeVersion");
    const [major = 0, minor = 0] = cluster.split(".").map(Number);
    // The one version that etcd would take. Enabling would lead operators to replace the program, and the older one would find no data.
    const isNext = Number(match[1]) === major && Number(match[2]) === minor - 1;
    throw new EtcdError("invalidDowngradeTarget", isNext ? { more: OLDER } : {});
  }

  /** Raises the cluster's version to this release's, and resolves with false if it already has that version. etcd has no such call. */
  async finishUpgrade(context: CallContext): Promise<boolean> {
    await this.#administrator(context);
    return this.#member.finishUpgrade();
  }

  // ---------------------------------------------------------------- shared

  /** A linearizable read waits for a snapshot installation or for missing entries, but a serializable one would see the incomplete state. */
  #readFault(serializable: boolean): EtcdCode | undefined {
    const { outOfService } = this.#member;
    if (outOfService !== undefined || !serializable) return outOfService;
    return this.#member.hasState && this.#member.raft.floor()?.isProven !== true ? undefined : "unhealthy";
  }

  #read<T>(read: (mvcc: Mvcc) => T): T {
    if (!this.#member.hasState) throw new EtcdError("unhealthy");
    try {
      return read(this.#member.mvcc);
    } catch (error) {
      throw toClientError(error);
    }
  }

  async #readGate(context: CallContext, serializable: boolean): Promise<void> {
    refuse(this.#readFault(serializable));
    if (serializable) return;
    await this.#member.readable(context);
  }

  #write<T>(command: LogCommand, context: CallContext): Promise<T & { readonly header: ResponseHeader }> {
    const written = this.#gate.on || this.#mayRefuse() ? this.#checkedWrite(command, context) : this.#propose(command, context);
    return written as Promise<T & { readonly header: ResponseHeader }>;
  }
  /** The result is taken inside apply, so that no compaction comes between a write and the opening of its previous values. */
  #propose(command: LogCommand, context: CallContext, proposer = context): Promise<unknown> {
    const mayBeLarge = command.kind === "txn" || command.kind === "deleteRange";
    return this.#member.propose(command, proposer).as(mayBeLarge ? (applied) => this.#writtenMany(context, applied) : this.#written);
  }
  /** Where the member does not answer every request. */
  #mayRefuse(): boolean {
    return this.#member.outOfService !== undefined;
  }
  async #checkedWrite(command: LogCommand, context: CallContext): Promise<unknown> {
    // A member that is out of service still accepts alarm commands, so that its alarm can be cleared through it.
    if (command.kind !== "alarm" || !this.#member.hasState) refuse(this.#member.outOfService);
    const proposer = this.#gate.on ? this.#gate.proposer(command, context) : context;
    return this.#propose(command, context, proposer instanceof Promise ? await proposer : proposer);
  }
  readonly #written = (applied: Applied): unknown => {
    if (applied.kind === "refused") throw new EtcdError(applied.code);
    if (applied.kind !== "ok") throw new EtcdError("memberNotFound");
    return withHeader(applied.result, this.#member.header(applied.revision));
  };
  #writtenMany(context: CallContext, applied: Applied): unknown {
    if (applied.kind !== "ok" || applied.result.kind === "done" || !hasDeferredParts(applied.result)) return this.#written(applied);
    const header = this.#member.header(applied.revision);
    return this.#longReads.completeWrite(context, applied.result).then((result) => ({ ...result, header }));
  }

  #members(): WithHeader<MembersResult> {
    const { clusterId, memberId: self, raftTerm } = this.#member.header();
    // Cluster answers carry no revision.
    return { header: { clusterId, memberId: self, raftTerm, revision: 0 as Revision }, members: this.#member.state.members.list() };
  }

  get #gate(): Gate {
    return this.#member.gate;
  }
  /** Nothing may come between the check and the read that follows: callers read at once. */
  async #checkRead(context: CallContext, fault: (access: Access) => AuthFault): Promise<Identity | undefined> {
    const identity = await this.#gate.identify(context);
    this.#gate.check(identity, (user) => fault(accessOf(this.#member.state, user)));
    return identity;
  }
  async #administrator(context: CallContext): Promise<CallContext> {
    await this.#gate.admin(context);
    return context;
  }
  #deadline(context: CallContext): number {
    return Math.min(context.deadlineMonotonicMs ?? Number.POSITIVE_INFINITY, this.#member.nowMs() + this.#member.times.requestMs);
  }
  #randomLease(): LeaseId {
    const id = this.#member.parts.host.random.uint64() & 0x7fff_ffff_ffff_ffffn;
    return leaseId(id === 0n ? 1n : id);
  }

  #leaderIs(target: MemberId): Promise<void> {
    const m = this.#member;
    return new Promise((resolve, reject) => {
      const timer = m.parts.host.clock.after(m.parts.config.electionMs, () => done(new EtcdError("timeoutLeaderTransfer")));
      const watch = m.observe((s) => {
        if (s.leader === target) done(undefined);
      });
      const done = (error: Error | undefined): void => {
        timer.cancel();
        watch.stop();
        if (error) reject(error);
        else resolve();
      };
    });
  }
}

/** Literals: a spread makes the shape of its copy anew each time, which cost a put more than its answer's bytes. */
function withHeader(result: Extract<Applied, { kind: "ok" }>["result"], header: ResponseHeader) {
  switch (result.kind) {
    case "put":
      return { kind: result.kind, prevKv: result.prevKv, header };
    case "txn":
      return { kind: result.kind, succeeded: result.succeeded, responses: result.responses, header };
    default:
      return { ...result, header };
  }
}

/** What an empty store takes on disk: etcd's smallest file; some clients divide by it. */
const MIN_DB_BYTES = 20_480;

function firstFault<T>(items: readonly T[], fault: (item: T) => AuthFault): AuthFault {
  for (const item of items) {
    const first = fault(item);
    if (first !== undefined) return first;
  }
  return undefined;
}
const isRead = (op: RequestOp): boolean => op.kind === "range" || (op.kind === "txn" && readsOnly(op));
const readsOnly = (txn: TxnRequest): boolean => txn.success.every(isRead) && txn.failure.every(isRead);
const serializable = (op: RequestOp): boolean => op.kind === "range" && op.serializable;
const serializableOnly = (txn: TxnRequest): boolean => txn.success.every(serializable) && txn.failure.every(serializable);

export type { Member };
