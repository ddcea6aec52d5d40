import type { Bytes, Index, Term } from "../../lib/base/index.ts";
import type { Disk, Log } from "../../lib/host/index.ts";

/** The same shapes as raft's types, because wal may not import raft. FORMAT.md shows their bytes. */
export interface WalEntry {
  readonly term: Term;
  readonly index: Index;
  readonly kind: "command" | "membership" | "empty";
  readonly data: Bytes;
}
export interface WalHardState {
  readonly term: Term;
  readonly vote: bigint;
  readonly commit: Index;
}
/** The log starts after this entry: everything up to `index` is in a durable checkpoint. */
export interface WalStart {
  readonly index: Index;
  readonly term: Term;
}
/** The cluster and member that this log belongs to; opening another one's log is refused. */
export interface WalIdentity {
  readonly clusterId: bigint;
  readonly memberId: bigint;
}

/** How far the log's files reach: the newest segment, and the number of the next batch. Both only grow. */
export interface WalPosition {
  readonly segment: number;
  readonly batch: number;
}

export interface WalContents {
  readonly identity: WalIdentity;
  readonly start: WalStart;
  readonly hardState: WalHardState;
  /** Contiguous from start.index + 1, after later records replaced earlier ones. */
  readonly entries: readonly WalEntry[];
  /** Bytes of the torn last batch that was cut off, for the log line. 0 when the tail was clean. */
  readonly tornBytes: number;
  /** True if the torn batch may instead be an acknowledged one that was damaged later. */
  readonly isTailInDoubt?: boolean;
}

/** The entries of consecutive batches without a gap. They were the end of the log when the last of these batches was written. */
export interface WalRun {
  /** The entry before the first one, if a segment's header names it. */
  readonly before: WalStart | undefined;
  readonly entries: readonly WalEntry[];
  readonly hardState: WalHardState;
}

/** The readable parts of a damaged log. */
export interface SalvagedWal {
  /** The newest start that was found. */
  readonly start: WalStart | undefined;
  /** Oldest first. */
  readonly runs: readonly WalRun[];
  /** True if nothing was written to these files after the last run. */
  readonly isEndKnown: boolean;
  readonly position: WalPosition;
}

/** Damage that no crash explains. `salvageWal` reads what is left. */
export class WalCorrupt extends Error {
  override readonly name = "WalCorrupt";
  readonly file: string;
  readonly offset: number;
  constructor(file: string, offset: number, what: string) {
    super(`${file} at byte ${offset}: ${what}`);
    this.file = file;
    this.offset = offset;
  }
}
/** Written by a newer version of this program. */
export class WalTooNew extends Error {
  override readonly name = "WalTooNew";
}

export interface WalBatch {
  readonly entries: readonly WalEntry[];
  readonly hardState: WalHardState | null;
  /** If false, the batch is written but not synced (only the commit index moved). */
  readonly sync: boolean;
}

export interface Wal {
  /** Appends one batch as a unit. Batches are durable in call order; one call at a time (await it before the next).
   *  Rejects only when the disk failed: the caller must stop the process, never repeat. */
  append(batch: WalBatch): Promise<void>;
  /** Removes segments without entries after `start`; the last hard state is kept. */
  cut(start: WalStart): Promise<void>;
  /** An installed snapshot replaces the whole log, which is then empty and starts after `start`. */
  reset(start: WalStart, hardState: WalHardState): Promise<void>;
  position(): WalPosition;
  /** Bytes on disk, for metrics. */
  sizeBytes(): number;
  close(): Promise<void>;
}

export interface WalOptions {
  readonly disk: Disk;
  readonly directory: string;
  readonly log: Log;
  /** If set, opening writes nothing. A torn tail is then repaired by the first `append`, `cut` or `reset`. */
  readonly deferRepair?: boolean;
  /** Called when a further segment is durable, and awaited before anything is written to it. */
  readonly onSegment?: ((position: WalPosition) => Promise<void>) | undefined;
  readonly limits?: Partial<{
    readonly firstSegmentBytes: number;
    readonly segmentBytes: number;
    readonly recycledSegmentsMax: number;
    readonly recordBytesMax: number;
  }>;
}

export type OpenWal = (options: WalOptions) => Promise<{ readonly wal: Wal; readonly contents: WalContents } | "absent">;
export type CreateWal = (
  options: WalOptions & { readonly identity: WalIdentity; readonly start: WalStart; readonly hardState: WalHardState },
) => Promise<Wal>;
