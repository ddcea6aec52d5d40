import type { Bytes, Index, Term } from "../../lib/base/index.ts";
import type { Disk, Log } from "../../lib/host/index.ts";

/** Keys are latin1 strings, one char a byte; the first char is the bucket. Ordered by byte. */
export type SpaceKey = string;
/** A key in hexadecimal, for messages: keys are binary. */
export const keyText = (key: SpaceKey): string => `key ${Buffer.from(key, "latin1").toString("hex")}`;

/** What mvcc reads and writes, synchronously. Reads see every write at once (overlay, then disk). */
export interface Space {
  get(key: SpaceKey): Bytes | undefined;
  /** Returns the verified pack that would hold the key, or undefined if the caller must use `get`. Later writes do not change it. */
  packOf?(key: SpaceKey): PairCursor | undefined;
  /** `value` is kept, not copied. */
  put(key: SpaceKey, value: Bytes): void;
  /**
   * Puts a value that the caller then writes in place. It must fill the buffer before any other call, and not keep it.
   * Returns undefined, and has put nothing, if the caller must use `put`.
   */
  reserve?(key: SpaceKey, bytes: number): Buffer | undefined;
  delete(key: SpaceKey): void;
}

/** Walks through neighbouring pairs without an object for each. It begins before the first one. */
export interface PairCursor {
  /** Returns false after the last pair. */
  next(): boolean;
  /** The current key is at [keyFrom, keyTo) of these bytes. */
  readonly bytes: Bytes;
  readonly keyFrom: number;
  readonly keyTo: number;
  /** Returns a view of the current value. */
  value(): Bytes;
}

/** Stored in the same batch as the data it describes. */
export interface CheckpointMeta {
  readonly appliedIndex: Index;
  readonly appliedTerm: Term;
  /** Opaque to the backend: membership, cluster version and the like, encoded by the member. */
  readonly state: Bytes;
  /** Releases up to 0.3.0 must not open this checkpoint, nor any later one. Write-only: it is not returned with the meta. */
  readonly barsOlderReleases?: boolean;
}

export interface Backend extends Space {
  /** The newest durable checkpoint; undefined for an empty backend. */
  readonly checkpointed: CheckpointMeta | undefined;
  /** Bytes of keys and values written since the last call of `checkpoint`; repeated writes count each time. */
  pendingBytes(): number;
  /** Makes everything written so far durable as one atomic batch, with `meta`. One in flight: a second call waits its turn.
   *  Rejects with DiskError or BackendDamaged; after that only `close` is of use. */
  checkpoint(meta: CheckpointMeta): Promise<void>;
  /** Every pair with from <= key < to in order, as of the last durable checkpoint when the call was made, checksums verified.
   *  Throws BackendDamaged. Used to rebuild the index, for hashes and for snapshots. Batches of pairs, yielding between. */
  scan(range: { readonly from: SpaceKey; readonly to: SpaceKey }): AsyncIterable<readonly (readonly [SpaceKey, Bytes])[]>;
  /** Pins the durable checkpoint: a stream for a follower or a backup, unaffected by later writes. */
  snapshot(): Promise<BackendSnapshot>;
  /** Returns a separate space that is filled with `put`; `commit` then replaces this backend's whole contents with it. */
  beginReplace(): Promise<Replacement>;
  /** Bytes on disk. */
  sizeBytes(): Promise<number>;
  /** Compacts files on disk; the backend goes on serving. */
  defragment(): Promise<void>;
  close(): Promise<void>;
}

export interface BackendSnapshot {
  readonly meta: CheckpointMeta;
  pairs(): AsyncIterable<readonly (readonly [SpaceKey, Bytes])[]>;
  release(): Promise<void>;
}

export interface Replacement {
  put(pairs: readonly (readonly [SpaceKey, Bytes])[]): Promise<void>;
  /** Durable and swapped in atomically: after a crash either the old contents are there or the new ones. */
  commit(meta: CheckpointMeta): Promise<void>;
  abandon(): Promise<void>;
}

/** The stored state is damaged: a checksum failed on two reads, a file is missing, or files contradict each other. I/O errors do not count. */
export class BackendDamaged extends Error {
  override readonly name = "BackendDamaged";
}
/** Written by a newer version of this program. */
export class BackendTooNew extends Error {
  override readonly name = "BackendTooNew";
}

export interface BackendOptions {
  readonly log: Log;
  /** Access to the small files beside the database (format, abort marker, current generation). */
  readonly disk: Disk;
  /** The backend's path within `disk`, and the same directory as a path for the native library. */
  readonly directory: string;
  readonly nativeDirectory: string;
  readonly cacheBytes?: number;
}
