import type { SegmentHeader } from "./format.ts";
import { Replay } from "./replay.ts";
import type { ExpectedBatch, ReadBatch } from "./segment-reader.ts";
import type { SalvagedWal, WalRun, WalStart } from "./types.ts";

// Recovers the readable entries of a corrupt write-ahead log. The log consists of segment files, each with a header followed by batches
// of Raft entries. The batches form a chain across the files: each has a sequence number and the checksum of its predecessor.
//
// Damage breaks that chain, and the entries of each unbroken piece are called a run. For example, if batch 4 of the batches 1 to 9 is
// damaged, one run has the entries of the batches 1 to 3, and another those of 5 to 9.

/** The index and term of a log entry. */
type EntryId = WalStart;

interface OpenRun {
  /** Decodes the run's batches into entries. */
  readonly replay: Replay;
  /** The entry before the run. It is known only if the run begins at a segment header, which records the last entry before the segment. */
  readonly precedingEntry: EntryId | undefined;
}

/** An idle writer may mark the end of the log with an empty batch that has the `hint` flag. The next batch overwrites that marker. */
export const isEndMarker = (batch: ReadBatch): boolean => batch.header.hint;

/** Builds the runs. The caller reads the log in order, and calls `beginSegment` for each file and `add` for each intact batch. */
export class RunCollector {
  readonly #finished: WalRun[] = [];
  #current: OpenRun | undefined;
  /** The log starts after this entry, the last that was compacted away. Every header records it, and the newest value counts. */
  #logStart: EntryId | undefined;
  /** What the next batch must match to continue the current run. */
  expectedBatch: ExpectedBatch | undefined;
  /** The number that the writer would give to its next batch, judging by the batches and segment headers that were read. */
  nextBatchNumber = 0;

  /** `header` is undefined if the segment's header is damaged. */
  beginSegment(header: SegmentHeader | undefined): void {
    // A damaged header may have begun a new chain, so nothing continues across it.
    if (header === undefined) return this.#finishRun();
    const firstBatch = { sequence: header.firstBatch, previousCrc: header.previousCrc };
    if (!this.#isExpected(firstBatch)) {
      this.#finishRun();
      this.#current = { replay: new Replay(header), precedingEntry: header.last };
    }
    this.#logStart = header.start;
    this.#expectNext(firstBatch);
  }

  add(batch: ReadBatch): void {
    const { header } = batch;
    if (!this.#tryContinueRun(batch)) {
      this.#finishRun();
      // `Replay` requires the preceding entry, which is unknown here, so the log's start stands in for it.
      this.#current = { replay: new Replay({ ...header, last: header.start }), precedingEntry: undefined };
      this.#current.replay.add(batch);
    }
    this.#logStart = header.start;
    // An end marker does not advance the chain: the next batch has the same number and predecessor.
    this.#expectNext(isEndMarker(batch) ? header : { sequence: header.sequence + 1, previousCrc: header.headerCrc });
  }

  finish(): Pick<SalvagedWal, "start" | "runs"> {
    this.#finishRun();
    return { start: this.#logStart, runs: this.#finished };
  }

  /** Adds the batch to the current run. Returns false if it is not the expected batch, or if its entries do not fit the run. */
  #tryContinueRun(batch: ReadBatch): boolean {
    if (!this.#isExpected(batch.header)) return false;
    const problem = this.#current?.replay.add(batch);
    return problem === undefined;
  }

  #isExpected({ sequence, previousCrc }: ExpectedBatch): boolean {
    return this.expectedBatch?.sequence === sequence && this.expectedBatch.previousCrc === previousCrc;
  }

  #expectNext({ sequence, previousCrc }: ExpectedBatch): void {
    this.expectedBatch = { sequence, previousCrc };
    this.nextBatchNumber = Math.max(this.nextBatchNumber, sequence);
  }

  #finishRun(): void {
    this.expectedBatch = undefined;
    if (this.#current === undefined) return;
    const { replay, precedingEntry } = this.#current;
    const entries = replay.all();
    // Raft may overwrite the end of its log. If the segment header records entry 20 as the last one, but the run begins at entry 18,
    // then entry 20 does not precede the run.
    const [firstEntry] = entries;
    const stillPrecedesRun = precedingEntry !== undefined && (firstEntry === undefined || firstEntry.index === precedingEntry.index + 1);
    this.#finished.push({ before: stillPrecedesRun ? precedingEntry : undefined, entries, hardState: replay.hardState });
    this.#current = undefined;
  }
}
