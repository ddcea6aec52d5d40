import { Bug, type Bytes, check, type Index, index as toIndex } from "../../lib/base/index.ts";
import type { Disk, DiskFile, Log } from "../../lib/host/index.ts";
import type { SegmentProof } from "../disposal/index.ts";
import { BatchEncoder, batchBytes } from "./batch-encoder.ts";
import { encodeSegmentHeader, FORMAT_VERSION, type FormatVersion, saltSeed, segmentName } from "./format.ts";
import { SECTOR_BYTES, SEGMENT_HEADER_BYTES, type WalLimits } from "./limits.ts";
import type { Sealed } from "./recover.ts";
import type { ExpectedBatch, SegmentFile } from "./segment-reader.ts";
import { SegmentSupply } from "./supply.ts";
import type { Wal, WalBatch, WalEntry, WalHardState, WalIdentity, WalOptions, WalPosition, WalStart } from "./types.ts";

/** The segment that is being written. */
interface Active {
  readonly sequence: number;
  readonly path: string;
  readonly file: DiskFile;
  readonly sizeBytes: number;
  /** All batches of a segment have the same format, so a segment from an older version keeps that version's format until it is full. */
  readonly version: FormatVersion;
  readonly seed: number;
  tail: number;
  maxIndex: number;
  /** A hint is written at the tail. If the last batch is later found damaged, the hint proves that it was acknowledged. */
  hinted: boolean;
}

export interface WalParts {
  readonly disk: Disk;
  readonly directory: string;
  readonly log: Log;
  readonly limits: WalLimits;
  readonly identity: WalIdentity;
  readonly salt: (sequence: number) => bigint;
  readonly onSegment: WalOptions["onSegment"];
}

/** Durable, except for the commit index of `hardState`. */
export interface WalState {
  readonly start: WalStart;
  readonly hardState: WalHardState;
  readonly last: WalStart;
  readonly awaited: ExpectedBatch;
  readonly sealed: readonly Sealed[];
  /** Number of the newest segment; 0 before the first. */
  readonly segment: number;
}

export class SegmentedWal implements Wal {
  readonly #parts: WalParts;
  readonly #encoder: BatchEncoder;
  readonly #supply: SegmentSupply;
  #active: Active | undefined;
  #sealed: Sealed[];
  #start: WalStart;
  #hardState: WalHardState;
  #last: WalStart;
  #awaited: ExpectedBatch;
  #segment: number;
  /** Set until a log that was read back is first written. */
  #resume: (() => Promise<void>) | undefined;
  /** The hard state in memory is ahead of the one on disk (its commit index only). */
  #stale = false;
  #turn: Promise<void> = Promise.resolve();
  #waiting = 0;
  #failure: unknown;
  #closed = false;

  constructor(parts: WalParts, state: WalState) {
    this.#parts = parts;
    this.#encoder = new BatchEncoder(parts.limits);
    this.#supply = new SegmentSupply({ ...parts, recycledSegmentsMax: parts.limits.recycledSegmentsMax });
    this.#sealed = [...state.sealed];
    this.#start = state.start;
    this.#hardState = state.hardState;
    this.#last = state.last;
    this.#awaited = state.awaited;
    this.#segment = state.segment;
  }

  append(batch: WalBatch): Promise<void> {
    return this.#inTurn(() => this.#append(batch));
  }

  cut(start: WalStart): Promise<void> {
    return this.#inTurn(() => this.#cut(start));
  }

  reset(start: WalStart, hardState: WalHardState): Promise<void> {
    return this.#inTurn(() => this.#reset(start, hardState));
  }

  position(): WalPosition {
    return { segment: this.#segment, batch: this.#awaited.sequence };
  }

  sizeBytes(): number {
    const sealed = this.#sealed.reduce((sum, segment) => sum + segment.sizeBytes, 0);
    return sealed + (this.#active?.sizeBytes ?? 0) + this.#supply.idleBytes();
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    const seal = this.#failure === undefined && this.#resume === undefined ? this.#inTurn(() => this.#write([], "closed")) : undefined;
    this.#closed = true;
    try {
      await seal;
    } finally {
      await this.#supply.close();
      await this.#active?.file.close();
    }
  }

  /** Continues in a segment that was read back. `repair` runs before the first write, and returns the file. */
  resumeLater(
    { header, path }: Omit<SegmentFile, "file">,
    at: { readonly tail: number; readonly maxIndex: number; readonly hinted: boolean },
    repair: () => Promise<DiskFile>,
  ): void {
    const { version, sequence, sizeBytes } = header;
    this.#resume = async () => {
      this.#resume = undefined;
      this.#active = { version, sequence, path, file: await repair(), sizeBytes, seed: saltSeed(header.salt), ...at };
      await this.#hint();
    };
  }

  /** Records on disk, without a sync, that the last batch was acknowledged. */
  hint(): Promise<void> {
    return this.#inTurn(() => this.#hint());
  }

  /** Creates the first segment of a new log, or the one that replaces all others. Durable when it resolves. */
  beginChain({ afterDamage }: { readonly afterDamage: boolean }): Promise<void> {
    return this.#inTurn(() => this.#nextSegment({ chainStart: true, afterDamage, atLeast: 0 }));
  }

  /** Runs one operation at a time, in call order. After a failure every later call rejects, because the disk's contents are unknown. */
  async #inTurn(run: () => Promise<void>): Promise<void> {
    if (this.#closed) throw new Bug("log used after close");
    const before = this.#turn;
    let done = (): void => {};
    this.#turn = new Promise((resolve) => {
      done = resolve;
    });
    if (this.#waiting++ > 0) await before;
    try {
      if (this.#failure !== undefined) throw this.#failure;
      if (this.#resume !== undefined) await this.#resume();
      await run();
    } catch (error) {
      this.#failure ??= error;
      throw error;
    } finally {
      this.#waiting--;
      done();
    }
  }

  async #append(batch: WalBatch): Promise<void> {
    const { entries, hardState } = batch;
    const promised = hardState !== null && this.#isPromise(hardState);
    if (hardState !== null) this.#takeHardState(hardState);
    if (entries.length > 0 || promised || (batch.sync && this.#stale)) {
      this.#checkContiguous(entries);
      await this.#write(entries, "batch");
      return;
    }
    if (!batch.sync) await this.#hint();
  }

  /** A new vote or term must always be durable, even with `sync: false`; a commit index need not be. */
  #isPromise(hardState: WalHardState): boolean {
    return hardState.term !== this.#hardState.term || hardState.vote !== this.#hardState.vote;
  }

  #takeHardState(hardState: WalHardState): void {
    check(hardState.term >= this.#hardState.term, "term of the hard state falls");
    this.#stale ||= hardState.commit !== this.#hardState.commit;
    this.#hardState = hardState;
  }

  #checkContiguous(entries: readonly WalEntry[]): void {
    let before: Index = this.#last.index;
    for (let i = 0; i < entries.length; i++) {
      const { index } = entries[i] as WalEntry;
      if (index > before + 1) throw new Bug(`log entry ${index} behind ${before}`);
      if (index <= this.#start.index) throw new Bug(`log entry ${index} is not behind the start ${this.#start.index}`);
      before = index;
    }
  }

  async #write(entries: readonly WalEntry[], flag: "batch" | "closed"): Promise<void> {
    const bytesNeeded = batchBytes(entries);
    if (flag === "batch" && this.#room() < bytesNeeded) await this.#nextSegment({ chainStart: false, atLeast: bytesNeeded });
    const active = this.#activeSegment();
    const { bytes, headerCrc } = this.#encode(entries, flag, active);
    await active.file.writeDurably(active.tail, bytes);
    this.#stale = false;
    if (flag === "closed") return;
    active.tail += bytes.length;
    active.hinted = false;
    this.#awaited = { sequence: this.#awaited.sequence + 1, previousCrc: headerCrc };
    const newest = entries.at(-1);
    if (newest !== undefined) {
      this.#last = { index: newest.index, term: newest.term };
      active.maxIndex = Math.max(active.maxIndex, highestIndex(entries));
    }
    this.#supply.prepare(this.#nextSizeBytes(), active.tail / active.sizeBytes);
  }

  #encode(
    entries: readonly WalEntry[],
    flag: "batch" | "hint" | "closed",
    { version, seed }: Active,
  ): { readonly bytes: Bytes; readonly headerCrc: number } {
    return this.#encoder.encode(entries, {
      version,
      seed,
      flag,
      sequence: this.#awaited.sequence,
      previousCrc: this.#awaited.previousCrc,
      hardState: this.#hardState,
      start: this.#start,
    });
  }

  /** Written where the next batch will overwrite it, so that the log does not grow when only the commit index moves. */
  async #hint(): Promise<void> {
    const active = this.#activeSegment();
    if (active.hinted) return;
    active.hinted = true;
    await active.file.write(active.tail, this.#encode([], "hint", active).bytes);
  }

  async #cut(start: WalStart): Promise<void> {
    if (start.index <= this.#start.index) return;
    check(start.index <= this.#last.index, `cut at ${start.index} beyond the last entry ${this.#last.index}`);
    this.#start = start;
    const kept = this.#sealed.findIndex((segment) => segment.maxIndex > start.index);
    const useless = this.#sealed.slice(0, kept < 0 ? undefined : kept);
    if (useless.length === 0) return;
    // Write the new start first: otherwise the entries between it and the removed segments would look lost.
    await this.#write([], "batch");
    await this.#retire(useless, { kind: "checkpointed", startIndex: start.index });
  }

  async #reset(start: WalStart, hardState: WalHardState): Promise<void> {
    this.#takeHardState(hardState);
    this.#start = start;
    this.#last = start;
    await this.#nextSegment({ chainStart: true, atLeast: 0 });
    this.#stale = false;
    await this.#retire([...this.#sealed], { kind: "superseded", firstSequence: this.#segment });
  }

  async #retire(useless: readonly Sealed[], proof: SegmentProof): Promise<void> {
    await this.#supply.retire(useless, proof, this.#parts.limits.segmentBytes);
    this.#sealed = this.#sealed.filter((segment) => !useless.includes(segment));
  }

  /** The header is durable before the file gets its name, and the name is durable before any batch is written. */
  async #nextSegment(options: { readonly chainStart: boolean; readonly afterDamage?: boolean; readonly atLeast: number }): Promise<void> {
    const { disk, directory, identity } = this.#parts;
    const old = this.#active;
    const sequence = this.#segment + 1;
    const salt = this.#parts.salt(sequence);
    const blank = await this.#supply.take(Math.max(this.#nextSizeBytes(), SEGMENT_HEADER_BYTES + options.atLeast + SECTOR_BYTES));
    const header = encodeSegmentHeader({
      version: FORMAT_VERSION,
      identity,
      sequence,
      salt,
      sizeBytes: blank.sizeBytes,
      fresh: blank.fresh,
      chainStart: options.chainStart,
      afterDamage: options.afterDamage ?? false,
      firstBatch: this.#awaited.sequence,
      previousCrc: this.#awaited.previousCrc,
      last: this.#last,
      start: this.#start,
      hardState: this.#hardState,
    });
    // A recycled file may begin with a hint that has the number and the predecessor of the awaited batch, and would look like damage.
    await blank.file.writeDurably(0, Buffer.concat([header], SEGMENT_HEADER_BYTES + SECTOR_BYTES));
    const path = `${directory}/${segmentName(sequence)}`;
    await disk.rename(blank.path, path);
    await disk.syncDirectory(directory);
    if (old !== undefined) await this.#seal(old);
    const { file, sizeBytes } = blank;
    const tail = SEGMENT_HEADER_BYTES;
    this.#active = { version: FORMAT_VERSION, sequence, path, file, sizeBytes, seed: saltSeed(salt), tail, maxIndex: 0, hinted: false };
    this.#segment = sequence;
    if (old !== undefined) await this.#parts.onSegment?.(this.position());
  }

  async #seal(old: Active): Promise<void> {
    await old.file.close();
    const { sequence, path, sizeBytes, maxIndex } = old;
    this.#sealed.push({ sequence, path, sizeBytes, maxIndex });
  }

  #nextSizeBytes(): number {
    const { firstSegmentBytes, segmentBytes } = this.#parts.limits;
    if (this.#active === undefined) return firstSegmentBytes;
    return Math.min(segmentBytes, this.#active.sizeBytes * 2);
  }

  /** Bytes left for batches. The last sector stays free, so that there is always room for a hint after the last batch. */
  #room(): number {
    const active = this.#activeSegment();
    return active.sizeBytes - active.tail - SECTOR_BYTES;
  }

  #activeSegment(): Active {
    if (this.#active === undefined) throw new Bug("log has no segment");
    return this.#active;
  }
}

function highestIndex(entries: readonly WalEntry[]): Index {
  let highest = 0;
  for (let i = 0; i < entries.length; i++) highest = Math.max(highest, (entries[i] as WalEntry).index);
  return toIndex(highest);
}
