import type { Index } from "../../base/index.js";
import { type EtcdCode, EtcdError, Later } from "../api/index.js";
import { READ_REFUSED_RETRY_MS, READ_RETRY_MS, READS_WAITING_MAX, SHARED_DEADLINE_MS, TOKENS_WAITING_MAX } from "./limits.js";

/** Resolved when a read is linearizable. */
type Reader = Later<void>;

/** Reads that wait together: all that came at about the same time. */
interface WaitingRead {
  readonly readers: Reader[];
  readonly deadlineMs: number;
}

/** Linearizable reads: all that arrive while a round is in flight share the next one. */
export class Reads {
  #waiting: WaitingRead[] = [];
  /** Reads in `#waiting`. */
  #count = 0;
  #inFlight: WaitingRead[] = [];
  #context: number;
  #retryAtMs = Number.POSITIVE_INFINITY;
  /** Confirmed at an index that is not applied yet. */
  #confirmed: { readonly index: Index; readonly reads: WaitingRead[]; readonly startedMs: number }[] = [];
  #startedMs = Number.NEGATIVE_INFINITY;
  /** When the newest round was started that a majority answered, up to an index that is applied here. */
  confirmedMs = Number.NEGATIVE_INFINITY;
  /** Waiting for an index that another member reported. */
  #behind: { readonly index: Index; readonly read: WaitingRead }[] = [];
  slow = 0;
  failed = 0;

  /** `firstContext` differs for each process: the answer to a round of the last one may still arrive. */
  constructor(firstContext = 0) {
    this.#context = firstContext;
  }

  /** Resolves when everything that was acknowledged anywhere before this call can be read here. */
  wait(deadlineMs: number): Reader {
    if (this.#count >= READS_WAITING_MAX) return Later.failed(new EtcdError("tooManyRequests"));
    this.#count++;
    let last = this.#waiting.at(-1);
    if (last === undefined || Math.abs(last.deadlineMs - deadlineMs) > SHARED_DEADLINE_MS) {
      last = { readers: [], deadlineMs };
      this.#waiting.push(last);
    }
    const reader = new Later<void>();
    last.readers.push(reader);
    return reader;
  }

  /** `wait` as 0.1.0 had it too. */
  tell(deadlineMs: number, reader: Reader): void {
    this.wait(deadlineMs).tell({ done: () => reader.resolve(), failed: (error) => reader.reject(error) });
  }

  /** Resolves when `index` is applied here. */
  waitApplied(index: Index, deadlineMs: number): Reader {
    if (this.#behind.length >= TOKENS_WAITING_MAX) return Later.failed(new EtcdError("tooManyRequests"));
    const reader = new Later<void>();
    this.#behind.push({ index, read: { readers: [reader], deadlineMs } });
    return reader;
  }

  /** Reads are waiting and no round is in flight. */
  get isAsking(): boolean {
    return this.#inFlight.length === 0 && this.#waiting.length > 0;
  }

  /** The context of a round to start now, or undefined. */
  nextRound(nowMs: number): number | undefined {
    const retry = this.#inFlight.length > 0 && nowMs >= this.#retryAtMs;
    if (!retry && (this.#inFlight.length > 0 || this.#waiting.length === 0)) return undefined;
    if (retry) this.slow++;
    // A repeated question gets a new number: an answer to the old one is for fewer reads than now wait.
    this.#inFlight = this.#inFlight.length === 0 ? this.#waiting : this.#inFlight.concat(this.#waiting);
    this.#waiting = [];
    this.#count = 0;
    this.#retryAtMs = nowMs + READ_RETRY_MS;
    this.#startedMs = nowMs;
    return ++this.#context;
  }

  /** Milliseconds until nextRound should be called again. */
  msUntilRetry(nowMs: number): number {
    return this.#inFlight.length === 0 ? Number.POSITIVE_INFINITY : Math.max(0, this.#retryAtMs - nowMs);
  }

  answered(context: number, index: Index, applied: Index): void {
    if (context !== this.#context || this.#inFlight.length === 0) return;
    this.#confirmed.push({ index, reads: this.#inFlight, startedMs: this.#startedMs });
    this.#inFlight = [];
    this.applied(applied);
  }

  refused(context: number, nowMs: number): void {
    if (context !== this.#context || this.#inFlight.length === 0) return;
    this.#retryAtMs = Math.min(this.#retryAtMs, nowMs + READ_REFUSED_RETRY_MS);
  }

  /** A leader can answer now: refused rounds need not wait out their pause. */
  answerable(nowMs: number): void {
    this.#retryAtMs = Math.min(this.#retryAtMs, nowMs);
  }

  applied(index: Index): void {
    if (this.#behind.length > 0) this.#reached(index);
    while (this.#confirmed.length > 0) {
      const first = this.#confirmed[0];
      if (first === undefined || first.index > index) return;
      this.#confirmed.shift();
      this.confirmedMs = first.startedMs;
      first.reads.forEach(resolve);
    }
  }

  #reached(index: Index): void {
    const reached = this.#behind.filter((b) => b.index <= index);
    this.#behind = this.#behind.filter((b) => b.index > index);
    for (const { read } of reached) resolve(read);
  }

  expire(nowMs: number, code: EtcdCode): void {
    const keep = (read: WaitingRead): boolean => {
      if (read.deadlineMs > nowMs) return true;
      this.failed += read.readers.length;
      for (const reader of read.readers) reader.reject(new EtcdError(code));
      return false;
    };
    this.#waiting = this.#waiting.filter(keep);
    this.#count = this.#waiting.reduce((sum, read) => sum + read.readers.length, 0);
    this.#inFlight = this.#inFlight.filter(keep);
    this.#behind = this.#behind.filter((b) => keep(b.read));
    this.#confirmed = this.#confirmed.map((c) => ({ ...c, reads: c.reads.filter(keep) }));
  }

  rejectAll(code: EtcdCode): void {
    this.expire(Number.POSITIVE_INFINITY, code);
  }
}

function resolve({ readers }: WaitingRead): void {
  for (const reader of readers) reader.resolve();
}
