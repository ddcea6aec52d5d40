import type { Bytes, LeaseId, Revision, Steps } from "../../lib/base/index.ts";
import type { Space, SpaceKey } from "../backend/types.ts";
import type {
  AlarmKind,
  CompactRequest,
  DeleteRangeRequest,
  DeleteRangeResult,
  EtcdCode,
  HashKvResult,
  PutRequest,
  PutResult,
  RangeRequest,
  RangeResult,
  RecordStream,
  TxnRequest,
  TxnResult,
  WatchCreateRequest,
  WatchResponse,
} from "../etcd/api/index.ts";

/** A replicated command, decoded by etcd/member from the client's own bytes. */
export type MvccCommand =
  | PutRequest
  | DeleteRangeRequest
  | TxnRequest
  | CompactRequest
  | { readonly kind: "leaseGrant"; readonly id: LeaseId; readonly ttl: number }
  | { readonly kind: "leaseRevoke"; readonly id: LeaseId }
  | {
      readonly kind: "leaseCheckpoint";
      readonly leases: readonly { readonly id: LeaseId; readonly remainingTtl: number }[];
    }
  | {
      readonly kind: "alarm";
      readonly action: "activate" | "deactivate";
      readonly memberId: bigint;
      readonly alarm: AlarmKind;
    };

/** Expected errors are values: they are the same on every member, and `apply` never throws them. */
export type ApplyOutcome =
  | {
      readonly kind: "ok";
      readonly revision: Revision;
      readonly result: PutResult | DeleteRangeResult | TxnResult | { readonly kind: "done" };
    }
  | { readonly kind: "refused"; readonly code: EtcdCode };

/** The settings that decide the outcome of a command. They are replicated state: members with different ones would diverge. */
export interface ClusterLimits {
  /** 0 means no quota. */
  readonly quotaBytes: number;
  readonly leaseTtlMinSeconds: number;
}

export interface LeaseView {
  readonly id: LeaseId;
  /** Seconds, as granted. */
  readonly ttl: number;
  /** Seconds left at the last checkpoint; 0 when there was none. */
  readonly remainingTtl: number;
  readonly keyCount: number;
}

/**
 * The replicated state machine. Synchronous and deterministic: the same commands produce the same state, bytes and answers on every member.
 */
export interface Mvcc {
  /** A large response is not complete: see `deferred-range.ts`. */
  apply(command: MvccCommand): ApplyOutcome;
  /** Without a client, the result has neither ranges nor previous values. */
  apply(command: MvccCommand, hasClient: boolean): ApplyOutcome;
  /** Replaces the limits of the options, for the commands that follow. */
  setLimits(limits: ClusterLimits): void;

  /** Serves from the present state. Throws EtcdError compacted / futureRevision / emptyKey / invalidSortOption. */
  range(request: RangeRequest): RangeResult;
  /** Like `range`, but returns undefined if it takes more than one step of work. The caller then uses `rangeSteps`. */
  shortRange(request: RangeRequest): RangeResult | undefined;
  /**
   * Reads at the revision of this call. The first step must follow immediately; commands may be applied between the others. A step throws
   * EtcdError compacted once that revision is compacted.
   */
  rangeSteps(request: RangeRequest): Steps<RangeResult>;
  rangeSteps(request: RangeRequest, hooks: ReadHooks | undefined): Steps<RangeResult>;
  /** Takes over the open ranges of the store that this one replaces. */
  adoptRanges(replaced: Mvcc): void;
  /** A transaction without writes, read in place. */
  readTxn(request: TxnRequest): TxnResult;
  /** Runs a read-only transaction in steps, like `rangeSteps`. */
  readTxnSteps(request: TxnRequest): Steps<TxnResult>;
  readTxnSteps(request: TxnRequest, hooks: ReadHooks | undefined): Steps<TxnResult>;

  revision(): Revision;
  /** -1 before the first compaction, as etcd counts. */
  compactRevision(): number;
  /** Deterministic: keys and values of all live and historical records, plus a fixed cost each. Replicated state, not a file size. */
  sizeBytes(): number;
  /** The part of `sizeBytes` that a compaction at the present revision would keep. */
  sizeInUseBytes(): number;
  alarms(): readonly { readonly memberId: bigint; readonly alarm: AlarmKind }[];
  keyCount(): number;
  leaseCount(): number;
  /** The records in this member's backend, including those that its sweep has not removed yet. */
  recordCount(): number;
  /** Returns the share of the key's current value in `sizeInUseBytes`, or 0 if the key does not exist. */
  keyBytes(key: Bytes): number;
  /** A range for the master's own polling, which `totals` does not count. */
  peek(request: RangeRequest): RangeResult;

  lease(id: LeaseId): LeaseView | undefined;
  leases(): readonly LeaseView[];
  /** Attached keys, sorted. */
  leaseKeys(id: LeaseId): readonly Bytes[];
  /** Leases granted, revoked or checkpointed since the last call, for the member's lease timers. */
  takeLeaseChanges(): readonly { readonly kind: "granted" | "revoked" | "checkpointed"; readonly id: LeaseId }[];

  /** Physical compaction in steps: deletes up to `recordsMax` superseded records; "done" when nothing is left to delete. */
  compactStep(recordsMax: number): "done" | "more";

  /** Hash over `revision` (0: present) in steps, etcd's HashKV byte for byte. Throws EtcdError compacted / futureRevision. */
  beginHash(revision: number): HashRun;
  /** @internal The hash that a recent compaction at this revision took before its sweep. Checks for corruption need a fresh one instead. */
  compactionHash(revision: number): HashKvResult | undefined;

  /** Returns a checksum of the records after revision `after`, which must not be compacted, up to `upTo`. Stops after reading `bytesMax`. */
  hashRevisions(window: { readonly after: number; readonly upTo: number; readonly bytesMax: number }): number;

  /** Since the start, of this member alone. */
  totals(): Totals;

  readonly watches: WatchHub;
}

/** A long read calls these hooks for each range, once the index has given its size. */
export interface ReadHooks {
  /** The amounts of all calls add up. This may throw to abandon the read before any value is loaded for its response. */
  reserve(responseBytes: number, bytesIfStreamed: number): void;
  /** @internal This takes ownership of a large range. Without it, the result has an object for each key. */
  readonly stream: ((records: RangeRecords) => RecordStream) | undefined;
  /** With this, a range of any size is streamed, and its first piece has at most this many keys. */
  readonly firstPieceKeysMax?: number;
}

/** These are the encoded key-values of a large range. They hold memory until they are closed. */
export interface RangeRecords {
  readonly bytes: number;
  readonly hasUnreadRecords: boolean;
  /** Encodes further pieces, once all earlier ones are taken. It may be started again after it has thrown. */
  readAhead(): Steps<void>;
  /** Returns the next encoded piece, which the caller releases. */
  take(): Bytes | undefined;
  close(): void;
}

export interface Totals {
  puts: number;
  deletes: number;
  txns: number;
  ranges: number;
  leasesGranted: number;
  leasesRevoked: number;
}

export interface HashRun {
  /** Hashes up to `recordsMax` records, and fewer if they are large; the result when finished. */
  step(recordsMax: number): HashKvResult | undefined;
}

export interface WatchHub {
  open(sink: HubSink): HubStream;
  /** Takes over a stream from the store that this one replaces. Each watcher continues at its position, and its client notices nothing. */
  adopt(stream: HubStream): void;
  /**
   * Sends history to lagging watchers: reads at most `recordsMax` records in total, fairly distributed over the streams. "idle" when every
   * unpaused watcher is synced. The member calls it in each turn while a watcher lags.
   */
  catchUp(recordsMax: number): "idle" | "more";
  /** Sends progress notifications to watchers that asked for them and got no events since the last call (called by the member's timer). */
  notifyProgress(): void;
  /** Counts the revisions that the slowest watcher has yet to be sent. */
  revisionsBehind(): number;
  counts(): {
    readonly streams: number;
    readonly watchers: number;
    readonly slow: number;
  };
}

/** Responses without the header's ids: the member adds cluster, member and term. */
export interface HubSink {
  deliver(response: HubResponse): void;
  /**
   * Delivers the same events to each watcher of this stream in `ids`; `response` is for the first one. Sinks without this
   * method get one `deliver` per watcher.
   */
  deliverAlike?(response: HubResponse, ids: readonly bigint[]): void;
}
export type HubResponse = Omit<WatchResponse, "header"> & { readonly revision: number };

export interface HubStream {
  /** Counts the revisions that this watcher, or else the slowest of the stream, has yet to be sent. */
  revisionsBehind(watchId?: bigint): number;
  /** `refusal`: the caller already refused the request (permissions). The answer is created + canceled with this reason and id -1. */
  create(request: WatchCreateRequest): void;
  refuse(reason: string): void;
  cancel(watchId: bigint): void;
  requestProgress(): void;
  pause(): void;
  resume(): void;
  close(): void;
}

export interface MvccOptions {
  readonly space: Space;
  /** Bytes; <= 0 means no quota. Holds until `setLimits`, like `minLeaseTtlSeconds`. */
  readonly quotaBytes: number;
  /** Largest watch response before it is cut into fragments, where the watcher asked for that. */
  readonly fragmentBytesMax: number;
  /** Operations in a transaction. etcd default 128. */
  readonly txnOpsMax: number;
  readonly minLeaseTtlSeconds: number;
  /** Called once each time the quota is exceeded: the member then proposes the NOSPACE alarm. */
  readonly onQuotaExceeded?: () => void;
}

/** Rebuilding after a start: the member scans the backend and feeds every record, in key order, then calls `finish`. */
export interface MvccLoader {
  load(pairs: readonly (readonly [SpaceKey, Bytes])[]): void;
  /**
   * Throws when the records contradict each other (the backend is damaged). A store that will serve puts its keys in order now, so that no
   * client waits for that. An offline one does so when a range needs it, which in most restores is never.
   */
  finish(use?: "serving" | "offline"): Mvcc;
}
/** Key range of the backend that belongs to mvcc: [MVCC_FROM, MVCC_TO). */
export type BeginLoad = (options: MvccOptions) => MvccLoader;
