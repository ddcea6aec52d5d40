import type { Wal, WalContents, WalEntry, WalHardState, WalStart } from "../../store/wal/types.ts";

const RESOLVED = Promise.resolve();

type WalHeader = Pick<WalContents, "identity" | "start" | "hardState">;

/**
 * Stands in for the write-ahead log files of a member in an in-process test cluster. `open` and `create` return a `Wal` that writes to
 * it. Appends are durable immediately, and survive a simulated kill of the member but not the end of the process.
 */
export class MemoryLog {
  #header: WalHeader | undefined;
  #entries: WalEntry[] = [];
  /** Incremented by each kill and for each new writer, so that earlier writers can no longer write. */
  #generation = 0;

  /** If `header` is given, the log starts after a checkpoint. Otherwise the log does not exist until `create` is called. */
  constructor(header?: WalHeader) {
    this.#header = header;
  }

  open(): { readonly wal: Wal; readonly contents: WalContents } | "absent" {
    return this.#header === undefined
      ? "absent"
      : { wal: this.#createWriter(), contents: { ...this.#header, entries: [...this.#entries], tornBytes: 0 } };
  }
  create({ identity, start, hardState }: WalHeader): Wal {
    this.#header = { identity, start, hardState };
    this.#entries = [];
    return this.#createWriter();
  }
  kill(): void {
    this.#generation++;
  }

  #createWriter(): Wal {
    this.#generation++;
    const generation = this.#generation;
    const write = (change: (header: WalHeader) => WalHeader): Promise<void> => {
      // The writes of a killed member never complete, as in a real crash.
      if (generation !== this.#generation || this.#header === undefined) return new Promise(() => {});
      this.#header = change(this.#header);
      return RESOLVED;
    };
    return {
      append: ({ entries, hardState }) => write((header) => this.#append(header, entries, hardState)),
      // A member calls `cut` after a checkpoint, to discard the entries up to and including `start`.
      cut: (start) => write((header) => this.#dropPrefix(header, start)),
      reset: (start, hardState) =>
        write((header) => {
          this.#entries = [];
          return { ...header, start, hardState };
        }),
      position: () => ({ segment: 1, batch: 1 }),
      sizeBytes: () => 0,
      close: () => RESOLVED,
    };
  }
  /** Appends entries, overwriting any existing entries from the first new index on. */
  #append(header: WalHeader, entries: readonly WalEntry[], hardState: WalHardState | null): WalHeader {
    if (entries[0] !== undefined) this.#entries.length = entries[0].index - header.start.index - 1;
    for (const entry of entries) this.#entries.push(entry);
    return hardState === null ? header : { ...header, hardState };
  }
  #dropPrefix(header: WalHeader, start: WalStart): WalHeader {
    if (start.index <= header.start.index) return header;
    this.#entries = this.#entries.filter(({ index }) => index > start.index);
    return { ...header, start };
  }
}
