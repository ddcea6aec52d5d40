import type { BytesInput } from "../../store/etcd/checked/index.ts";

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
  | ({ readonly type: "put" } & Entry)
  | { readonly type: "delete"; readonly key: string; readonly keyBytes: Uint8Array; readonly revision: number }
  /** A reset lists all watched keys at `revision`. They replace the reader's previous state. */
  | { readonly type: "reset"; readonly entries: readonly Entry[]; readonly revision: number }
);

export interface CallOptions {
  readonly signal?: AbortSignal | undefined;
}
export interface KvListOptions extends CallOptions {
  readonly limit?: number | undefined;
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
}
export interface HoldOptions extends CallOptions {
  /** How long a dead holder blocks the others. Default "10s". */
  readonly ttl?: string | undefined;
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

/** Keys, watches, leases, locks and elections. All reads are linearizable. */
export interface Kv {
  get(key: BytesInput, options?: CallOptions): Promise<Entry | undefined>;
  /** Lists the keys with this prefix, in order and at a single revision. */
  list(prefix: BytesInput, options?: KvListOptions): Promise<Entry[]>;
  /** Resolves with the key's new revision. */
  put(key: BytesInput, value: BytesInput, options?: KvPutOptions): Promise<number>;
  /** Resolves with the number of deleted keys. */
  delete(key: BytesInput, options?: KvDeleteOptions): Promise<number>;
  /** Updates a key by compare-and-set, calling `change` again after a conflict. The key keeps its lease unless `options` has one. */
  update(
    key: BytesInput,
    change: (current: Entry | undefined) => BytesInput | Promise<BytesInput>,
    options?: Omit<KvPutOptions, "ifRevision">,
  ): Promise<Entry>;
  /** Yields each change once and in order, even if a connection or a member fails. Throws TypeError for invalid arguments. */
  watch(key: BytesInput, options?: KvWatchOptions): Watch<Change>;
  /** `ttl` is a duration in whole seconds, such as "10s" or "5m". */
  lease(ttl: string, options?: CallOptions): Promise<Lease>;
  /** Runs `work` under the lock. Rejects with LockLost if the lock was lost before `work` returned. */
  lock<T>(name: string, work: (hold: Hold) => T | Promise<T>, options?: HoldOptions): Promise<T>;
  /** Resolves when the lock is held. */
  lock(name: string, options?: HoldOptions): Promise<Lock>;
  /** Resolves with undefined if the lock is taken. */
  tryLock(name: string, options?: HoldOptions): Promise<Lock | undefined>;
  election(name: string): Election;
  /** Aborts all signals, ends watches, releases leases and locks, and closes the store or the connection. */
  close(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}
