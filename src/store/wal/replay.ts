import { asBuffer, index, term } from "../../lib/base/index.ts";
import { counterAt, RECORD_HEADER_BYTES, RECORD_KINDS, type SegmentHeader, viewOf } from "./format.ts";
import type { ReadBatch } from "./segment-reader.ts";
import type { WalEntry, WalHardState, WalStart } from "./types.ts";

/** Rebuilds the log from batches in order; a later record replaces the entry at its index and all entries after it. */
export class Replay {
  start: WalStart;
  hardState: WalHardState;
  /** Last index of the segments before the oldest one. If `start` does not cover it, entries are missing. */
  readonly #lastBefore: number;
  #entries: WalEntry[] = [];

  /** `header` is the oldest segment's. */
  constructor(header: Pick<SegmentHeader, "start" | "hardState" | "last">) {
    this.start = header.start;
    this.hardState = header.hardState;
    this.#lastBefore = header.last.index;
  }

  /** Returns a description of what is wrong with the batch, or undefined. */
  add(batch: ReadBatch): string | undefined {
    this.start = batch.header.start;
    this.hardState = batch.header.hardState;
    const payload = asBuffer(batch.payload);
    const view = viewOf(payload);
    let at = 0;
    for (let n = 0; n < batch.header.records; n++) {
      const entry = recordAt(payload, view, at);
      if (typeof entry === "string") return entry;
      if (!this.#put(entry)) return `entry ${entry.index} leaves a gap`;
      at += RECORD_HEADER_BYTES + entry.data.length;
    }
    return at === payload.length ? undefined : "batch holds more than its records";
  }

  /** Returns the entries after `start`, or undefined when the first of them are missing. */
  entries(): readonly WalEntry[] | undefined {
    const first = this.#entries[0];
    if (first === undefined) return this.#lastBefore > this.start.index ? undefined : [];
    const skip = this.start.index + 1 - first.index;
    if (skip < 0) return undefined;
    return skip === 0 ? this.#entries : this.#entries.slice(skip);
  }

  /** Returns every entry that was read, including those up to `start`. */
  all(): readonly WalEntry[] {
    return this.#entries;
  }

  /** Highest index so far; 0 for none. */
  lastIndex(): number {
    return this.#entries.at(-1)?.index ?? 0;
  }

  lastTerm(): number {
    return this.#entries.at(-1)?.term ?? 0;
  }

  #put(entry: WalEntry): boolean {
    const first = this.#entries[0];
    if (first === undefined) {
      this.#entries.push(entry);
      return true;
    }
    const position = entry.index - first.index;
    if (position > this.#entries.length) return false;
    if (position < 0) this.#entries = [];
    else this.#entries.length = position;
    this.#entries.push(entry);
    return true;
  }
}

function recordAt(payload: Buffer, view: DataView, at: number): WalEntry | string {
  if (at + RECORD_HEADER_BYTES > payload.length) return "record header is cut short";
  const length = view.getUint32(at, true);
  const kind = RECORD_KINDS[view.getUint32(at + 4, true)];
  const from = at + RECORD_HEADER_BYTES;
  if (kind === undefined) return "record of an unknown kind";
  if (from + length > payload.length) return "record is longer than its batch";
  return {
    kind,
    term: term(counterAt(view, at + 8)),
    index: index(counterAt(view, at + 16)),
    data: payload.subarray(from, from + length),
  };
}
