import { closeSync, openSync, readdirSync, readSync, rmSync } from "node:fs";
import { join } from "node:path";
import { getProcessRef, type ProcessRef, stateOf } from "../../lib/host/process/index.ts";
import type { JournalEntry, JournalLine } from "./lines.ts";
import { BROKEN_SUFFIX } from "./writer.ts";

// Reads the journal files in which masters record their clients' requests during `trimast run --chaos`. Each file holds
// JSON lines, and its name starts with the PID of the master that writes it.

/** One call reads this much of each journal. Busy masters can write faster than it is read, and the caller has other work too. */
const CHUNK_BYTES = 256 * 1024;
const NEWLINE = 0x0a;

interface Cursor {
  /** Identifies the master process that writes the file, by its PID and start time. */
  readonly writer: ProcessRef;
  offset: number;
  /** Buffers an incomplete line. If the master died while writing it, the client got no response, so it can be dropped. */
  partial: Buffer;
  /** The latest time at which the writer is known to have been alive. */
  lastAliveAtMs: number;
  /** While the file has more to read, this is the time of the latest entry that was read. Otherwise it is infinite. */
  readUntilMs: number;
}

/** Follows all journals in a directory, and deletes those of dead masters when it has read them. */
export class JournalReader {
  /** If set, this explains why entries are missing. */
  problem: string | undefined;
  /** All entries before this time have been returned. It is earlier than the requested time while a journal has more to read. */
  readUntilMs = 0;
  readonly #folder: string;
  readonly #cursors = new Map<string, Cursor>();
  readonly #chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  #pending: JournalEntry[] = [];

  constructor(folder: string) {
    this.#folder = folder;
  }

  /**
   * Returns the new entries that are older than the timestamp `beforeMs`, in time order. Later entries are held for the next call,
   * because another master may still write an entry that precedes them. Call it again while `readUntilMs` is below `beforeMs`.
   */
  read(beforeMs: number): readonly JournalEntry[] {
    this.#catchProblem(() => {
      for (const name of readdirSync(this.#folder)) {
        // A master adds this suffix to its file after a failed write.
        if (name.endsWith(BROKEN_SUFFIX)) this.problem ??= "a master's journal, or its disk, was full";
        else if (!this.#cursors.has(name)) {
          const pid = Number.parseInt(name, 10);
          this.#cursors.set(name, { writer: getProcessRef(pid), offset: 0, partial: Buffer.alloc(0), lastAliveAtMs: 0, readUntilMs: 0 });
        }
      }
    });
    // A journal that is ahead of a slower one waits, so that its entries do not pile up here.
    const isAhead = ({ readUntilMs }: Cursor): boolean => Number.isFinite(readUntilMs) && readUntilMs > this.readUntilMs;
    for (const [name, cursor] of this.#cursors) if (!isAhead(cursor)) this.#catchProblem(() => this.#readFile(name, cursor));
    this.readUntilMs = Math.min(beforeMs, ...[...this.#cursors.values()].map(({ readUntilMs }) => readUntilMs));
    const entries = this.#pending.sort((a, b) => a.atMs - b.atMs);
    this.#pending = entries.filter(({ atMs }) => atMs >= this.readUntilMs);
    return entries.slice(0, entries.length - this.#pending.length);
  }

  #catchProblem(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.problem ??= `a master's journal is gone or damaged: ${(error as Error).message}`;
    }
  }

  #readFile(name: string, cursor: Cursor): void {
    const path = join(this.#folder, name);
    const checkedMs = Date.now();
    const isWriterGone = stateOf(cursor.writer) === "gone";
    if (!isWriterGone) cursor.lastAliveAtMs = checkedMs;
    // A file that cannot be read must not hold back the others.
    const earlierReadUntilMs = Number.isFinite(cursor.readUntilMs) ? cursor.readUntilMs : this.readUntilMs;
    cursor.readUntilMs = Number.POSITIVE_INFINITY;
    const { lines, hasMore } = this.#readLines(path, cursor);
    let latestMs = earlierReadUntilMs;
    for (const line of lines) {
      const entry = Object.assign(JSON.parse(line) as JournalLine, { source: name });
      latestMs = Math.max(latestMs, entry.atMs);
      cursor.lastAliveAtMs = Math.max(cursor.lastAliveAtMs, entry.atMs);
      this.#pending.push(entry);
    }
    if (hasMore) cursor.readUntilMs = latestMs;
    if (hasMore || !isWriterGone) return;
    this.#pending.push({ kind: "journal ended", source: name, atMs: cursor.lastAliveAtMs, noticedMs: Date.now() });
    rmSync(path);
    this.#cursors.delete(name);
  }

  #readLines(path: string, cursor: Cursor): { readonly lines: readonly string[]; readonly hasMore: boolean } {
    const file = openSync(path, "r");
    try {
      const bytes = readSync(file, this.#chunk, 0, CHUNK_BYTES, cursor.offset);
      cursor.offset += bytes;
      const data = Buffer.concat([cursor.partial, this.#chunk.subarray(0, bytes)]);
      const end = data.lastIndexOf(NEWLINE) + 1;
      cursor.partial = data.subarray(end);
      return { lines: data.toString("utf8", 0, end).split("\n").slice(0, -1), hasMore: bytes === CHUNK_BYTES };
    } finally {
      closeSync(file);
    }
  }
}
