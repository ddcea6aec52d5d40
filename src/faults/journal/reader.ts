import { closeSync, openSync, readdirSync, readSync, rmSync } from "node:fs";
import { join } from "node:path";
import { getProcessRef, type ProcessRef, stateOf } from "../../lib/host/process/index.js";
import type { JournalEntry, JournalLine } from "./lines.js";
import { BROKEN_SUFFIX } from "./writer.js";

// Reads the journal files in which masters record their clients' requests during `trimast run --chaos`. Each file holds
// JSON lines, and its name starts with the PID of the master that writes it.

const CHUNK_BYTES = 1024 * 1024;
const NEWLINE = 0x0a;

interface Cursor {
  /** Identifies the master process that writes the file, by its PID and start time. */
  readonly writer: ProcessRef;
  offset: number;
  /** Buffers an incomplete line. If the master died while writing it, the client got no response, so it can be dropped. */
  partial: Buffer;
  /** The latest time at which the writer is known to have been alive. */
  lastAliveAtMs: number;
}

/** Follows all journals in a directory, and deletes those of dead masters when it has read them. */
export class JournalReader {
  /** If set, this explains why entries are missing. */
  problem: string | undefined;
  readonly #folder: string;
  readonly #cursors = new Map<string, Cursor>();
  readonly #chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  #pending: JournalEntry[] = [];

  constructor(folder: string) {
    this.#folder = folder;
  }

  /**
   * Returns the new entries that are older than the timestamp `beforeMs`, in time order. Later entries are held for the next call,
   * because another master may still write an entry that precedes them.
   */
  read(beforeMs: number): readonly JournalEntry[] {
    this.#catchProblem(() => {
      for (const name of readdirSync(this.#folder)) {
        // A master adds this suffix to its file after a failed write.
        if (name.endsWith(BROKEN_SUFFIX)) this.problem ??= "a master's journal, or its disk, was full";
        else if (!this.#cursors.has(name)) {
          const pid = Number.parseInt(name, 10);
          this.#cursors.set(name, { writer: getProcessRef(pid), offset: 0, partial: Buffer.alloc(0), lastAliveAtMs: 0 });
        }
      }
    });
    for (const [name, cursor] of this.#cursors) this.#catchProblem(() => this.#readFile(name, cursor));
    const entries = this.#pending.sort((a, b) => a.atMs - b.atMs);
    this.#pending = entries.filter(({ atMs }) => atMs >= beforeMs);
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
    const file = openSync(path, "r");
    try {
      for (let bytes = CHUNK_BYTES; bytes === CHUNK_BYTES; ) {
        bytes = readSync(file, this.#chunk, 0, CHUNK_BYTES, cursor.offset);
        cursor.offset += bytes;
        const data = Buffer.concat([cursor.partial, this.#chunk.subarray(0, bytes)]);
        const end = data.lastIndexOf(NEWLINE) + 1;
        cursor.partial = data.subarray(end);
        for (const line of data.toString("utf8", 0, end).split("\n").slice(0, -1)) {
          const entry = { ...(JSON.parse(line) as JournalLine), source: name };
          cursor.lastAliveAtMs = Math.max(cursor.lastAliveAtMs, entry.atMs);
          this.#pending.push(entry);
        }
      }
    } finally {
      closeSync(file);
    }
    if (!isWriterGone) return;
    this.#pending.push({ kind: "journal ended", source: name, atMs: cursor.lastAliveAtMs, noticedMs: Date.now() });
    rmSync(path);
    this.#cursors.delete(name);
  }
}
