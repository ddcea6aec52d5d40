import type { Wal, WalContents, WalEntry, WalHardState, WalStart } from "../../store/wal/types.js";

const RESOLVED = Promise.resolve();

type WalHeader = Pick<WalContents, "identity" | "start" | "hardState">;

/**
 * An in-memory write-ahead log for the members of in-process test clusters. Appends are durable immediately, and
 * survive a simulated kill of the member but not the end of the process.
 */
export class MemoryLog {
  #head: WalHeader | undefined;
  #entries: WalEntry[] = [];
  /** Incremented by each kill, so that a killed member can no longer write. */
  #generation = 0;

  /** If `header` is given, the log starts after a checkpoint. Otherwise the log does not exist until `create` is called. */
  constructor(head?: WalHeader) {
    this.#head = head;
  }

  open(): { readonly wal: Wal; readonly contents: WalContents } | "absent" {
    return this.#head === undefined
      ? "absent"
      : { wal: this.#createWriter(), contents: { ...this.#head, entries: [...this.#entries], tornBytes: 0 } };
  }
  create({ identity, start, hardState }: WalHeader): Wal {
    this.#head = { identity, start, hardState };
    this.#entries = [];
    return this.#createWriter();
  }
  kill(): void {
    this.#generation++;
  }

  #createWriter(): Wal {
    this.#generation++;
    const generation = this.#generation;
    const write = (change: (head: WalHeader) => WalHeader): Promise<void> => {
      // The writes of a killed member never complete, as in a real crash.
      if (generation !== this.#generation || this.#head === undefined) return new Promise(() => {});
      this.#head = change(this.#head);
      return RESOLVED;
    };
    return {
      append: ({ entries, hardState }) => write((head) => this.#append(head, entries, hardState)),
      cut: (start) => write((head) => this.#dropPrefix(head, start)),
      reset: (start, hardState) =>
        write((head) => {
          this.#entries = [];
          return { ...head, start, hardState };
        }),
      position: () => ({ segment: 1, batch: 1 }),
      sizeBytes: () => 0,
      close: () => RESOLVED,
    };
  }
  /** Appends entries, overwriting any existing entries from the first new index on. */
  #append(head: WalHeader, entries: readonly WalEntry[], hardState: WalHardState | null): WalHeader {
    if (entries[0] !== undefined) this.#entries.length = entries[0].index - head.start.index - 1;
    for (const entry of entries) this.#entries.push(entry);
    return hardState === null ? head : { ...head, hardState };
  }
  #dropPrefix(head: WalHeader, start: WalStart): WalHeader {
    if (start.index <= head.start.index) return head;
    this.#entries = this.#entries.filter(({ index }) => index > start.index);
    return { ...head, start };
  }
}
