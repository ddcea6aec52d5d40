import type { Bytes, ClusterId, Index, LeaseId, MemberId, Revision, Term } from "../../../lib/base/index.ts";

/** Carried by every call, so that later rooms (auth, audit, deadlines) need no second signature. */
export interface CallContext {
  /** For logs and traces. */
  readonly requestId?: string;
  /** The user, if authentication is on; "" otherwise. */
  readonly user?: string;
  readonly authRevision?: number;
  /** The client's credential, which the gateway resolves to `user`. */
  readonly token?: string;
  /** Subject common name of the verified client certificate, if the connection had one. It names the user of calls without a token. */
  readonly commonName?: string;
  /** @internal The client's User-Agent, if the server is configured to record it. */
  readonly userAgent?: string;
  /** @internal The common name of a verified certificate, even if it proves no user. It only names the client in faults and reports. */
  readonly certificateName?: string;
  /** On the host's monotonic clock. */
  readonly deadlineMonotonicMs?: number;
  readonly signal?: AbortSignal;
  /** A cheaper alternative to `signal`. Servers use it for writes, because creating a signal would cost more than the put itself. */
  readonly caller?: Caller | undefined;
  /** `hasleader: true` in the metadata: fail with noLeader instead of waiting for one. */
  readonly requireLeader?: boolean;
  /** The client's own protobuf bytes of this very request: what goes into the log, so that nothing is encoded twice. */
  readonly encoded?: Bytes;
  /** @internal With this, a large result may have `records` or `encodedKvs` instead of key-values. */
  readonly largeRead?: LargeReadPort;
  /** @internal A wrapper that inspects the keys of a result sets this, so that it always gets `kvs`. */
  readonly needsKeyValues?: boolean;
}

/** @internal The RPC layer admits long reads by their sizes, and sends their records. */
export interface LargeReadPort {
  /** Returns false if the read must be abandoned, and started again after `waitForMemory`. */
  reserve(responseBytes: number, bytesIfStreamed: number): boolean;
  waitForMemory(): Promise<void>;
  /** The stream is closed when the call ends, even if its result gets lost on the way. */
  own(stream: RecordStream): void;
  /** Drops the streams of an attempt that has failed. */
  reset(): void;
}

/** @internal This is the encoded field with the key-values of a response, which is read from the backend on demand. */
export interface RecordStream {
  readonly bytes: number;
  /** Resolves with undefined after the last piece. The caller releases each piece. */
  next(): Promise<Bytes | undefined>;
  close(): void;
}

/** The sender of a request. It is polled before each step that the request would start, so `hasEnded` must be cheap. */
export interface Caller {
  /** True from the moment at which the request was cancelled or answered, or its client disconnected. */
  readonly hasEnded: boolean;
}

export interface ResponseHeader {
  readonly clusterId: ClusterId;
  readonly memberId: MemberId;
  readonly revision: Revision;
  readonly raftTerm: Term;
}

export interface KeyValue {
  readonly key: Bytes;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly value: Bytes;
  readonly lease: LeaseId;
  /** The protobuf encoding (mvccpb.KeyValue) when the store has it at hand: a response copies it and encodes nothing. */
  readonly encoded?: Bytes;
}

export type SortOrder = "none" | "ascend" | "descend";
export type SortTarget = "key" | "version" | "create" | "mod" | "value";

/** `rangeEnd` empty: one key. "\0": all keys from `key` on. Otherwise [key, rangeEnd). */
export interface KeyRange {
  readonly key: Bytes;
  readonly rangeEnd: Bytes;
}

export interface RangeRequest extends KeyRange {
  readonly kind: "range";
  /** 0 is no limit. */
  readonly limit: number;
  /** <= 0 is the newest. Beyond 2^53: Infinity, which is always in the future. */
  readonly revision: number;
  readonly sortOrder: SortOrder;
  readonly sortTarget: SortTarget;
  readonly serializable: boolean;
  readonly keysOnly: boolean;
  readonly countOnly: boolean;
  readonly minModRevision: number;
  readonly maxModRevision: number;
  readonly minCreateRevision: number;
  readonly maxCreateRevision: number;
}
/** Without its header: what a transaction holds. */
export interface RangeResult {
  readonly kind: "range";
  readonly kvs: readonly KeyValue[];
  /** @internal If this is set, `kvs` is empty. Only a call with `largeRead` gets it. */
  readonly records?: RecordStream;
  /** @internal A chunk of a stream has this in the same way. Its consumer releases it. */
  readonly encodedKvs?: Bytes;
  readonly more: boolean;
  readonly count: number;
}

export interface PutRequest {
  readonly kind: "put";
  readonly key: Bytes;
  readonly value: Bytes;
  readonly lease: LeaseId;
  readonly prevKv: boolean;
  readonly ignoreValue: boolean;
  readonly ignoreLease: boolean;
}
export interface PutResult {
  readonly kind: "put";
  readonly prevKv: KeyValue | undefined;
  /** @internal This replaces `prevKv`, as in a `RangeResult`. */
  readonly records?: RecordStream;
}

export interface DeleteRangeRequest extends KeyRange {
  readonly kind: "deleteRange";
  readonly prevKv: boolean;
}
export interface DeleteRangeResult {
  readonly kind: "deleteRange";
  readonly deleted: number;
  readonly prevKvs: readonly KeyValue[];
  /** @internal This replaces `prevKvs`, as in a `RangeResult`. */
  readonly records?: RecordStream;
}

/** An unknown number on the wire compares as true (etcd's own quirk): "unknown". */
export type CompareResult = "equal" | "greater" | "less" | "notEqual" | "unknown";
/** A compare whose given field does not match its target compares with that target's zero. "mismatch": an unknown target
 *  number, which etcd leaves at "equal". */
export type CompareTarget =
  | { readonly kind: "version" | "create" | "mod"; readonly number: number }
  | { readonly kind: "value"; readonly value: Bytes }
  | { readonly kind: "lease"; readonly lease: LeaseId }
  | { readonly kind: "mismatch" };
export interface Compare extends KeyRange {
  readonly result: CompareResult;
  readonly target: CompareTarget;
}

export interface TxnRequest {
  readonly kind: "txn";
  readonly compare: readonly Compare[];
  readonly success: readonly RequestOp[];
  readonly failure: readonly RequestOp[];
}
/** `empty`: a RequestOp without a request, answered with "key not found". */
export type RequestOp = RangeRequest | PutRequest | DeleteRangeRequest | TxnRequest | { readonly kind: "empty" };
export interface TxnResult {
  readonly kind: "txn";
  readonly succeeded: boolean;
  readonly responses: readonly OpResult[];
}
export type OpResult = RangeResult | PutResult | DeleteRangeResult | TxnResult;

export interface CompactRequest {
  readonly kind: "compact";
  readonly revision: number;
  readonly physical: boolean;
}

/** Now, or later. */
export type Soon<T> = T | Promise<T>;
export type WithHeader<T> = T & { readonly header: ResponseHeader };
export interface OnlyHeader {
  readonly header: ResponseHeader;
}

// ---------------------------------------------------------------- watch

export type WatchFilter = "noPut" | "noDelete";
export interface WatchCreateRequest extends KeyRange {
  /** 0: from now. Negative is refused. Beyond the present: nothing before it. */
  readonly startRevision: number;
  readonly progressNotify: boolean;
  readonly filters: readonly WatchFilter[];
  readonly prevKv: boolean;
  /** 0: the server picks. */
  readonly watchId: bigint;
  readonly fragment: boolean;
}
export interface WatchEvent {
  readonly type: "put" | "delete";
  /** A delete has key and modRevision only. */
  readonly kv: KeyValue;
  readonly prevKv: KeyValue | undefined;
}
export interface WatchResponse {
  readonly header: ResponseHeader | HeaderWithoutRevision;
  readonly watchId: bigint;
  readonly created: boolean;
  readonly canceled: boolean;
  /** 0 when not set. */
  readonly compactRevision: number;
  readonly cancelReason: string;
  readonly fragment: boolean;
  readonly events: readonly WatchEvent[];
}
/** A cancel for compaction carries revision 0. */
export interface HeaderWithoutRevision extends Omit<ResponseHeader, "revision"> {
  readonly revision: 0;
}
export interface WatchSink {
  /** In the order in which the client must see them. */
  deliver(response: WatchResponse): void;
  /** The same events for each of `ids`, watchers of this stream; `response` is the first one's. Without it each is delivered by itself. */
  deliverAlike?(response: WatchResponse, ids: readonly bigint[]): void;
  /** The stream is over; `error` when the server ended it. Called once. */
  closed(error: EtcdErrorLike | undefined): void;
}
export interface EtcdErrorLike {
  readonly message: string;
}
/** One client stream with many watchers; ids are unique in it. */
export interface WatchStream {
  create(request: WatchCreateRequest): void;
  cancel(watchId: bigint): void;
  requestProgress(): void;
  /** The client does not read: deliver nothing until `resume`. Events are re-read from history then, never piled up. */
  pause(): void;
  resume(): void;
  close(): void;
  /** @internal Counts the revisions that this watcher, or else the slowest of the stream, has yet to be sent. */
  revisionsBehind?(watchId?: bigint): number;
}

// ---------------------------------------------------------------- leases

export interface LeaseGrantRequest {
  /** 0n: the server picks. */
  readonly id: LeaseId;
  /** Seconds. */
  readonly ttl: number;
}
export interface LeaseGrantResult {
  readonly id: LeaseId;
  readonly ttl: number;
}
export interface LeaseKeepAliveResult {
  readonly id: LeaseId;
  /** 0: the lease is gone. */
  readonly ttl: number;
}
export interface LeaseTimeToLiveResult {
  readonly id: LeaseId;
  /** Seconds left; -1: no such lease. */
  readonly ttl: number;
  readonly grantedTtl: number;
  readonly keys: readonly Bytes[];
}

// ---------------------------------------------------------------- cluster

export interface Member {
  readonly id: MemberId;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
}
export interface MembersResult {
  readonly members: readonly Member[];
}
export interface MemberAddResult extends MembersResult {
  readonly member: Member;
}

// ---------------------------------------------------------------- maintenance

export type AlarmKind = "none" | "nospace" | "corrupt";
export interface AlarmMember {
  readonly memberId: MemberId;
  readonly alarm: AlarmKind;
}
export interface AlarmRequest {
  readonly action: "get" | "activate" | "deactivate";
  /** 0n with "get": every member. Activating and deactivating name one exactly. */
  readonly memberId: MemberId;
  readonly alarm: AlarmKind;
}
export interface StatusResult {
  readonly version: string;
  readonly dbSize: number;
  readonly dbSizeInUse: number;
  readonly dbSizeQuota: number;
  readonly leader: MemberId;
  readonly raftIndex: Index;
  readonly raftTerm: Term;
  readonly raftAppliedIndex: Index;
  readonly errors: readonly string[];
  readonly isLearner: boolean;
  readonly storageVersion: string;
  readonly downgradeTarget: string;
  readonly downgradeEnabled: boolean;
}
export interface HashKvResult {
  readonly hash: number;
  readonly compactRevision: number;
  readonly hashRevision: number;
}
export interface SnapshotChunk {
  readonly remainingBytes: number;
  readonly blob: Bytes;
  readonly version: string;
}
export type DowngradeAction = "validate" | "enable" | "cancel";
