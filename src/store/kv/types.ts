import type { Duration } from "../../lib/base/index.ts";
import type { BytesInput } from "../etcd/checked/index.ts";

// Declares the public types of `trimast/kv`, a high-level client for an embedded or remote etcd-compatible store. `Kv`,
// at the end, is the handle that programs use.

/** A key with its value. */
export interface Entry {
  readonly key: string;
  /** The raw key, for keys that are not UTF-8. */
  readonly keyBytes: Uint8Array;
  /** The value, read as UTF-8. */
  readonly text: string;
  readonly bytes: Uint8Array;
  /** Parses the value. The type is not checked. An integer whose digits a number would change is returned as a bigint. */
  json<T = unknown>(): T;
  /** The store's revision at the last change of this key. `ifRevision` is compared with it. */
  readonly revision: number;
  readonly createRevision: number;
  /** The ID of the lease that the key is attached to. */
  readonly lease: bigint | undefined;
}

export type Change = {
  /** No further change of this revision follows. Only then is a copy consistent, and `revision` safe to resume after. */
  readonly endsRevision: boolean;
} & (
  | ({ readonly type: "put"; readonly previous?: Entry } & Entry)
  | { readonly type: "delete"; readonly key: string; readonly keyBytes: Uint8Array; readonly revision: number; readonly previous?: Entry }
  /** A reset lists all watched keys at `revision`. They replace the reader's previous state. */
  | { readonly type: "reset"; readonly entries: readonly Entry[]; readonly revision: number }
);

/** All changes that one revision has made to the watched keys, or a single reset. */
export interface Revision {
  readonly revision: number;
  readonly changes: readonly Change[];
}
/** All pages of one list have the same revision. */
export interface Page {
  readonly entries: readonly Entry[];
  readonly revision: number;
}

export interface CallOptions {
  readonly signal?: AbortSignal | undefined;
}
export interface KvListOptions extends CallOptions {
  readonly limit?: number | undefined;
  /** Begins behind this key. */
  readonly after?: BytesInput | undefined;
}
export interface KvPagesOptions extends Omit<KvListOptions, "limit"> {
  /** The number of keys in a page. Default 500. */
  readonly size?: number | undefined;
}
export interface KvCacheOptions extends CallOptions {
  /** The cache is stale once the store has not confirmed it for this long. Default "10s". */
  readonly staleAfter?: Duration | undefined;
}
export interface KvWriteOptions extends CallOptions {
  /** Rejects with RevisionConflict unless the key was last changed at this revision. 0 requires that the key does not exist. */
  readonly ifRevision?: number;
  /** Rejects with LockLost unless the store still has this lock or leadership. */
  readonly ifHeld?: Pick<Hold, "key" | "fence">;
}
export interface KvPutOptions extends KvWriteOptions {
  /** The key is deleted when this lease ends. */
  readonly lease?: Pick<Lease, "id"> | undefined;
}
export interface KvDeleteOptions extends KvWriteOptions {
  readonly prefix?: boolean | undefined;
}
export interface KvWatchOptions extends CallOptions {
  readonly prefix?: boolean | undefined;
  /** Starts the watch with a "reset" that has the current state. */
  readonly initial?: boolean | undefined;
  /** Begins with the first change after this revision. */
  readonly after?: number | undefined;
  /** Each change of an existing key has the entry before it in `previous`. */
  readonly previous?: boolean | undefined;
}
export interface HoldOptions extends CallOptions {
  /** How long a dead holder blocks the others. Default "10s". */
  readonly ttl?: Duration | undefined;
}

/** A watch ends when its signal aborts, a `for await` loop over it exits, it is disposed of, or the `Kv` handle is closed. */
export interface Watch<T> extends AsyncIterableIterator<T> {
  /** The watch sees every write that begins after this has resolved. Writes through the same handle wait for it automatically. */
  readonly ready: Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

/** A lease is renewed in the background until it is released or lost. */
export interface Lease {
  readonly id: bigint;
  /** The TTL that was granted. The store raises a TTL that is shorter than a Raft election takes. */
  readonly ttlSeconds: number;
  /** Aborts when the lease ends. If renewals fail, it aborts before the store can expire the lease. */
  readonly signal: AbortSignal;
  /** Revokes the lease, which deletes its keys. Never rejects: if the store cannot be reached, the lease expires. */
  release(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

/** Represents the ownership of a lock, or of the leadership in an election. */
export interface Hold {
  readonly key: string;
  /** A fencing token, which is greater for each later holder. Other systems can refuse requests with a lower one than they have seen. */
  readonly fence: number;
  /** Aborts when the lock or leadership is no longer held. */
  readonly signal: AbortSignal;
}
export interface Lock extends Hold {
  /** Never rejects: if the store cannot be reached, the lock expires. */
  release(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}
export interface Leadership extends Lock {
  /** Changes the value that observers see, without an election. */
  proclaim(value: BytesInput): Promise<void>;
}

export interface Election {
  /** Runs `work` once elected, and resigns when it returns. If the leadership is lost first, campaigns and runs it again. */
  lead<T>(value: BytesInput, work: (signal: AbortSignal, leadership: Leadership) => T | Promise<T>, options?: HoldOptions): Promise<T>;
  /** Resolves once elected. */
  campaign(value: BytesInput, options?: HoldOptions): Promise<Leadership>;
  leader(options?: CallOptions): Promise<Entry | undefined>;
  /** Yields the current leader, then each new leader or value, and undefined while there is none. */
  observe(options?: CallOptions): Watch<Entry | undefined>;
}

/** The revision of a key that does not exist is 0. */
export type TxnCondition = { readonly key: BytesInput } & (
  | { readonly revision: number }
  | { readonly value: BytesInput }
  | { readonly exists: boolean }
);
export type TxnOperation =
  | { readonly get: BytesInput; readonly prefix?: boolean }
  | { readonly put: BytesInput; readonly value: BytesInput; readonly lease?: Pick<Lease, "id"> | undefined; readonly previous?: boolean }
  | { readonly delete: BytesInput; readonly prefix?: boolean; readonly previous?: boolean };
export interface Txn {
  readonly if?: readonly TxnCondition[];
  /** These run if all conditions hold, and `failure` runs otherwise. */
  readonly success?: readonly TxnOperation[];
  readonly failure?: readonly TxnOperation[];
}
export interface TxnOutcome {
  readonly succeeded: boolean;
  readonly revision: number;
  /** For each operation that ran: what a `get` has found, or what a write with `previous` has replaced. */
  readonly results: readonly (readonly Entry[])[];
}

/** Reads are of one revision, and see the transaction's own writes, whose revision is 0. The writes are sent together at the end. */
export interface Transaction {
  get(key: BytesInput): Promise<Entry | undefined>;
  put(key: BytesInput, value: BytesInput, options?: Pick<KvPutOptions, "lease">): void;
  delete(key: BytesInput): void;
}

/** A copy of the keys with one prefix. It always shows them as they were at `revision`. */
export interface KvCache {
  readonly revision: number;
  /** True if the copy may lack a write that is older than `staleAfter`, and after it has been closed. */
  readonly isStale: boolean;
  /** Takes the whole key, with the prefix. */
  get(key: BytesInput): Entry | undefined;
  /** Returns the entries in key order. The array does not change afterwards. */
  list(): readonly Entry[];
  /** Resolves when the copy has reached a revision, such as that of a write. It waits through outages until its signal aborts. */
  waitFor(revision: number, options?: CallOptions): Promise<void>;
  close(): void;
  [Symbol.dispose](): void;
}

/** Keys, watches, leases, locks and elections. All reads are linearizable. */
export interface KvNamespace {
  get(key: BytesInput, options?: CallOptions): Promise<Entry | undefined>;
  /** Lists the keys with this prefix, in order and at a single revision. */
  list(prefix: BytesInput, options?: KvListOptions): Promise<Entry[]>;
  /** Yields such a list page by page. Throws the EtcdError "compacted" if its revision is compacted before the last page. */
  pages(prefix: BytesInput, options?: KvPagesOptions): AsyncIterableIterator<Page>;
  put(
    key: BytesInput,
    value: BytesInput,
    options: KvPutOptions & { readonly previous: true },
  ): Promise<{ revision: number; previous: Entry | undefined }>;
  /** Resolves with the key's new revision. */
  put(key: BytesInput, value: BytesInput, options?: KvPutOptions): Promise<number>;
  delete(key: BytesInput, options: KvDeleteOptions & { readonly previous: true }): Promise<{ revision: number; previous: Entry[] }>;
  /** Resolves with the number of deleted keys. */
  delete(key: BytesInput, options?: KvDeleteOptions): Promise<number>;
  /** Updates a key by compare-and-set, calling `change` again after a conflict. The key keeps its lease unless `options` has one. */
  update(
    key: BytesInput,
    change: (current: Entry | undefined) => BytesInput | Promise<BytesInput>,
    options?: Omit<KvPutOptions, "ifRevision">,
  ): Promise<Entry>;
  /** Runs one of two lists of operations, atomically. */
  txn(txn: Txn, options?: Omit<KvWriteOptions, "ifRevision">): Promise<TxnOutcome>;
  /** Runs `work`, and applies its writes atomically. If another write has touched its keys meanwhile, `work` runs again. */
  transaction<T>(work: (transaction: Transaction) => T | Promise<T>, options?: Omit<KvWriteOptions, "ifRevision">): Promise<T>;
  /** Yields each change once and in order, even if a connection or a member fails. Throws TypeError for invalid arguments. */
  watch(key: BytesInput, options?: KvWatchOptions): Watch<Change>;
  /** Yields the same changes as `watch`, one whole revision at a time. */
  watchRevisions(key: BytesInput, options?: KvWatchOptions): Watch<Revision>;
  /** Resolves when the keys with this prefix have been read. */
  cache(prefix: BytesInput, options?: KvCacheOptions): Promise<KvCache>;
  /** `ttl` is a duration in whole seconds, such as "10s" or "5m". */
  lease(ttl: Duration, options?: CallOptions): Promise<Lease>;
  /** Runs `work` under the lock. Rejects with LockLost if the lock was lost before `work` returned. */
  lock<T>(name: string, work: (hold: Hold) => T | Promise<T>, options?: HoldOptions): Promise<T>;
  /** Resolves when the lock is held. */
  lock(name: string, options?: HoldOptions): Promise<Lock>;
  /** Resolves with undefined if the lock is taken. */
  tryLock(name: string, options?: HoldOptions): Promise<Lock | undefined>;
  election(name: string): Election;
  /** Returns a handle that puts this prefix before all of its keys, locks and elections. It ends when this handle is closed. */
  namespace(prefix: BytesInput): KvNamespace;
}

export interface Kv extends KvNamespace {
  /** Aborts all signals, ends watches, releases leases and locks, and closes the store or the connection. */
  close(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}
