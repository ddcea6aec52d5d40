import { check, type Index } from "../../../lib/base/index.ts";
import type { Effects, Entry, Floor, HardState, Message } from "../../raft/types.ts";
import type { Wal } from "../../wal/types.ts";
import type { HardStateFile } from "./start/hard-state-file.ts";

type Persist = NonNullable<Effects["persist"]>;

export interface LogWriterHandlers {
  /** Entries up to this one, and everything before, are durable. */
  persisted(last: Entry): void;
  /** A commit index for which Raft waits is durable. */
  commitPersisted(commit: Index): void;
  send(messages: readonly Message[]): void;
  nowMs(): number;
  /** Called when a write has completed. */
  written(tookMs: number): void;
  /** The disk failed: the process must stop. */
  fatal(error: unknown): void;
}

/** Group commit: one write and sync at a time; what comes meanwhile is the next batch. Batches form by themselves under load. */
export class LogWriter {
  readonly #wal: Wal;
  readonly #promise: HardStateFile;
  readonly #handlers: LogWriterHandlers;
  #entries: Entry[] = [];
  #hardState: HardState | null = null;
  /** Undefined means that the floor is unchanged. */
  #floor: Floor | null | undefined;
  #mustSync = false;
  #reportsCommit = false;
  #messages: Message[] = [];
  #waiting = false;
  #writing = false;
  #beganMs = 0;
  #idle: { resolve(): void; reject(error: unknown): void }[] = [];
  #failure: { readonly error: unknown } | undefined;
  syncs = 0;

  constructor(wal: Wal, promise: HardStateFile, handlers: LogWriterHandlers) {
    this.#promise = promise;
    this.#wal = wal;
    this.#handlers = handlers;
  }

  /** `messages` leave when everything given so far is durable. */
  write(persist: Persist | null, messages: readonly Message[]): void {
    if (persist !== null) this.#merge(persist);
    else if (!this.#writing && !this.#waiting) return this.#handlers.send(messages);
    for (const m of messages) this.#messages.push(m);
    this.#waiting = true;
    if (!this.#writing) this.#flush();
  }

  get busy(): boolean {
    return this.#writing;
  }

  /** Returns how long the current write has been running, or 0 if there is none. */
  writingMs(): number {
    return this.#writing ? this.#handlers.nowMs() - this.#beganMs : 0;
  }

  /** Resolves when no write is running or queued. Rejects if a write failed. */
  idle(): Promise<void> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure.error);
    if (!this.#writing && !this.#waiting) return Promise.resolve();
    return new Promise((resolve, reject) => this.#idle.push({ resolve, reject }));
  }

  #merge(persist: Persist): void {
    const first = persist.entries[0];
    const last = this.#entries.at(-1);
    if (first && last && first.index <= last.index) {
      // A rewritten tail replaces what is not written yet.
      this.#entries = this.#entries.filter((e) => e.index < first.index);
    }
    for (const e of persist.entries) this.#entries.push(e);
    if (persist.hardState !== null) this.#hardState = persist.hardState;
    if (persist.floor !== undefined) this.#floor = persist.floor;
    this.#mustSync ||= persist.mustSync;
    if (persist.reportsCommit) this.#reportsCommit = true;
  }

  #flush(): void {
    const entries = this.#entries;
    const hardState = this.#hardState;
    const messages = this.#messages;
    const sync = this.#mustSync;
    const commit = this.#reportsCommit ? hardState?.commit : undefined;
    this.#reportsCommit = false;
    this.#entries = [];
    this.#hardState = null;
    this.#messages = [];
    this.#mustSync = false;
    this.#waiting = false;
    this.#writing = true;
    this.#beganMs = this.#handlers.nowMs();
    check(entries.length === 0 || sync, "entries must be synced");
    const recorded = this.#record(hardState);
    if (entries.length === 0 && hardState === null && recorded === undefined) return this.#done(entries, messages);
    if (sync) this.syncs++;
    const appended = this.#wal.append({ entries, hardState, sync });
    const durable: Promise<unknown> = recorded === undefined ? appended : Promise.all([appended, recorded]);
    durable.then(
      () => this.#done(entries, messages, commit),
      (error: unknown) => this.#failed(error),
    );
  }

  /** Writes a new term, vote or floor to the promise record, in parallel with the log. An ordinary put changes none of them. */
  #record(hardState: HardState | null): Promise<void> | undefined {
    const { record } = this.#promise;
    const { term, vote } = hardState ?? record;
    const floor = this.#floor;
    this.#floor = undefined;
    if (floor !== undefined) return this.#promise.update({ term, vote, floor: floor ?? undefined });
    return term === record.term && vote === record.vote ? undefined : this.#promise.update({ term, vote });
  }

  #failed(error: unknown): void {
    this.#failure = { error };
    this.#handlers.fatal(error);
    for (const { reject } of this.#idle.splice(0)) reject(error);
  }

  #done(entries: readonly Entry[], messages: readonly Message[], commit?: Index): void {
    this.#handlers.written(this.writingMs());
    this.#writing = false;
    const last = entries.at(-1);
    if (last) this.#handlers.persisted(last);
    if (commit !== undefined) this.#handlers.commitPersisted(commit);
    if (messages.length > 0) this.#handlers.send(messages);
    if (this.#waiting) return this.#flush();
    for (const { resolve } of this.#idle.splice(0)) resolve();
  }
}
