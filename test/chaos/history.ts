import type { Change } from "../../src/faults/chaos/index.ts";

// Defines the history that the clients of a chaos test record: their reads, writes, watch events and leases.
// `checker.ts` compares it with the log that the store committed.

/** One transaction of puts and deletions. Every written value is unique in the whole history, so it identifies its write. */
export interface Write {
  readonly kind: "write";
  readonly client: number;
  readonly changes: readonly { readonly key: string; readonly value: string | undefined }[];
  /**
   * The write is applied only if the key has this value, or is absent if the value is undefined. Otherwise the current value is returned.
   */
  readonly condition: { readonly key: string; readonly value: string | undefined } | undefined;
  readonly startMs: number;
  endMs: number;
  outcome: WriteOutcome;
}
export type WriteOutcome =
  /** `changed` is false for a delete that found nothing. */
  | { readonly kind: "done"; readonly revision: number; readonly changed: boolean }
  | { readonly kind: "conditionFailed"; readonly revision: number; readonly found: string | undefined }
  /** The request failed, and the client knows that nothing was written. */
  | { readonly kind: "refused" }
  /** The request may or may not have been applied, for example after a timeout. */
  | { readonly kind: "unknown" };

export interface Read {
  readonly kind: "read";
  readonly client: number;
  /** Holds the keys and values that the read returned, all at the same revision. */
  readonly found: readonly { readonly key: string; readonly value: string | undefined }[];
  readonly serializable: boolean;
  readonly startMs: number;
  readonly endMs: number;
  readonly revision: number;
}
export type Operation = Write | Read;

/** A watch event, with the key's previous value. */
export interface ReceivedEvent extends Change {
  readonly previousValue: string | undefined;
}

/** Records all events that one client received for a prefix, across all its reconnections. */
export interface WatchRecord {
  readonly client: number;
  readonly prefix: string;
  /** The watch must have delivered all revisions between this one and `upTo`, both inclusive. */
  readonly from: number;
  /** The events in the order of their arrival. */
  readonly receivedEvents: ReceivedEvent[];
  /** The last revision that the watch must have delivered. */
  upTo: number;
}

/** An acknowledged renewal guarantees that the lease lives at least until `renewedMs` plus its TTL. */
export interface LeaseRecord {
  readonly key: string;
  readonly value: string;
  readonly ttlMs: number;
  /** When the last acknowledged grant or keep-alive was sent. */
  renewedMs: number;
}
/** A linearizable read that ended at `endMs` found the lease's key gone. The lease was guaranteed to live until `aliveUntilMs`. */
export interface LeaseLoss {
  readonly key: string;
  readonly endMs: number;
  readonly aliveUntilMs: number;
}

/** Records the clients' operations and watch events. Times are milliseconds on the recorder's monotonic clock. */
export interface History {
  readonly operations: Operation[];
  readonly watches: WatchRecord[];
  readonly leaseLosses: LeaseLoss[];
}

export const emptyHistory = (): History => ({ operations: [], watches: [], leaseLosses: [] });

/** The store itself deletes the keys with this prefix when their lease ends. */
export const LEASED_KEY_PREFIX = "lease/";
