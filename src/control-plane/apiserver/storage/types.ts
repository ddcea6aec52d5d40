import type { Bytes } from "../../../lib/base/index.ts";
import type { Soon } from "../../../lib/host/index.ts";
import type { EtcdApi, KeyValue } from "../../../store/etcd/api/index.ts";
import type { CachedObject } from "./cached-object.ts";

/** What is asked of the store. */
export type StoreCalls = Pick<EtcdApi, "range" | "put" | "txn" | "watch" | "compact" | "leaseGrant" | "leaseKeepAlive" | "leaseRevoke">;
/** `isStale`: it was encrypted in another way than it would be today, so that a write is due even if it changes nothing. */
export type StoredKeyValue = KeyValue & { readonly isStale?: boolean | undefined };

/** One stored object, undecoded. */
export interface Stored {
  readonly key: string;
  readonly value: Bytes;
  /** The revision of its last write: its resourceVersion. */
  readonly revision: number;
  /** See `StoredKeyValue`. Only a read of the one object tells. */
  readonly isStale?: true;
}
/** A completed write. `from` is 0 if the key is new, and `value` is undefined if it was deleted. */
export interface StoredWrite {
  readonly key: string;
  readonly from: number;
  readonly revision: number;
  readonly value: Bytes | undefined;
}
export interface Page {
  readonly items: readonly Stored[];
  /** The store's revision that the page shows. */
  readonly revision: number;
  readonly more: boolean;
  /** All keys of the range, this page's included. */
  readonly count: number;
}
/** A write is only valid while a Lease is held by the same acquisition: writes of an outdated leader are refused. */
export interface WriteFence {
  readonly key: string;
  /** "namespace/name", for people. */
  readonly lease: string;
  holds(lease: CachedObject): boolean;
}
/** An object that a new one depends on, such as its namespace. The creation compares its revision, so it cannot slip past a deletion. */
export interface Parent {
  readonly key: string;
  /** The revision at which the parent was found to allow the creation. */
  readonly revision: number;
  /** Called if the parent has changed since. Throws if it no longer allows the creation. */
  check(current: Stored | undefined): Soon<void>;
}
/** The request on whose behalf a write is made. No transaction is sent after it has ended. */
export interface WriteWork {
  /** On the monotonic clock. */
  readonly dueMs: number;
  readonly hasEnded: boolean;
  /** Throws if the request has ended. */
  check(): void;
  /** Aborts with the error that `check` throws. Creating the signal is costly, so read it only before waiting. */
  readonly signal: AbortSignal;
}
/** Counts the transactions of a request that may be stored. */
export interface WriteTally {
  sent(): void;
  /** Records that a transaction which was sent is certainly not stored. */
  refused(): void;
}
export type Written = { readonly kind: "ok"; readonly revision: number } | { readonly kind: "lost"; readonly current: Stored | undefined };
