import type { Index } from "../../../../lib/base/index.ts";
import { type EtcdCode, EtcdError, Later } from "../../api/index.ts";
import { READ_OVERLAP_MS, READ_REFUSED_RETRY_MS, READS_WAITING_MAX, SHARED_DEADLINE_MS, TOKENS_WAITING_MAX } from "../limits.ts";

/** Resolved when a read is linearizable. */
type Reader = Later<void>;

/** Reads that wait together: all that came at about the same time. */
interface WaitingRead {
  readonly readers: Reader[];
  readonly deadlineMs: number;
}

/** One ReadIndex request to the leader. The response confirms this round's reads and those of all earlier rounds. */
interface Round {
  readonly context: number;
  readonly startedMs: number;
  reads: WaitingRead[];
  isRefused: boolean;
}

/** Batches linearizable reads: all that arrive while a round is in flight share the next one. A slow round is not cancelled when another starts. */
export class Reads {
  #waiting: WaitingRead[] = [];
  /** Reads in `#waiting`. */
  #count = 0;
  #inFlight: Round[] = [];
  readonly #retryMs: number;
  #context: number;
  #retryAtMs = Number.POSITIVE_INFINITY;
  /** Confirmed at an index that is not applied yet. */
  #confirmed: { readonly index: Index; readonly reads: WaitingRead[]; readonly startedMs: number }[] = [];
  /** When the newest round was started that a majority answered, up to an index that is applied here. */
  confirmedMs = Number.NEGATIVE_INFINITY;
  /** Waiting for an index that another member reported. */
  #behind: { readonly index: Index; readonly read: WaitingRead }[] = [];
  slow = 0;
  failed = 0;

  /** `firstContext` must differ between processes, because a response to the previous process may still arrive. */
  constructor(retryMs: number, firstContext: number) {
    this.#retryMs = retryMs;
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

  /** Resolves when `index` is applied here. */
  waitApplied(index: Index, deadlineMs: number): Reader {
    if (this.#behind.length >= TOKENS_WAITING_MAX) return Later.failed(new EtcdError("tooManyRequests"));
    const reader = new Later<void>();
    this.#behind.push({ index, read: { readers: [reader], deadlineMs } });
    return reader;
  }

  get isBusy(): boolean {
    return this.#inFlight.length > 0 || this.#waiting.length > 0;
  }

  /** Reads are waiting and no round is in flight. */
  get isAsking(): boolean {
    return this.#inFlight.length === 0 && this.#waiting.length > 0;
  }

  /** The context of a round to start now, or undefined. */
  nextRound(nowMs: number): number | undefined {
    const retry = this.#inFlight.length > 0 && nowMs >= this.#retryAtMs;
    if (!retry && nowMs < this.#waitingLeaveAtMs()) return undefined;
    if (retry) this.slow++;
    // A refused round gets no response, so the new one replaces it. Without a leader there are a hundred rounds a second.
    const refused = this.#inFlight.at(-1)?.isRefused ? this.#inFlight.pop() : undefined;
    const reads = refused === undefined ? this.#waiting : refused.reads.concat(this.#waiting);
    this.#inFlight.push({ context: ++this.#context, startedMs: nowMs, reads, isRefused: false });
    this.#waiting = [];
    this.#count = 0;
    this.#retryAtMs = nowMs + this.#retryMs;
    return this.#context;
  }

  /** Milliseconds until nextRound should be called again. */
  msUntilRetry(nowMs: number): number {
    return this.#inFlight.length === 0
      ? Number.POSITIVE_INFINITY
      : Math.max(0, Math.min(this.#retryAtMs, this.#waitingLeaveAtMs()) - nowMs);
  }

  #waitingLeaveAtMs(): number {
    if (this.#waiting.length === 0) return Number.POSITIVE_INFINITY;
    return (this.#inFlight.at(-1)?.startedMs ?? Number.NEGATIVE_INFINITY) + READ_OVERLAP_MS;
  }

  answered(context: number, index: Index, applied: Index): void {
    const at = this.#inFlight.findIndex((round) => round.context === context);
    const startedMs = this.#inFlight[at]?.startedMs;
    if (startedMs === undefined) return;
    for (const { reads } of this.#inFlight.splice(0, at + 1)) this.#confirmed.push({ index, reads, startedMs });
    this.#dropSpentRounds();
    this.applied(applied);
  }

  refused(context: number, nowMs: number): void {
    const round = this.#inFlight.at(-1);
    if (round?.context !== context) return;
    round.isRefused = true;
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
    for (const round of this.#inFlight) round.reads = round.reads.filter(keep);
    this.#dropSpentRounds();
    this.#behind = this.#behind.filter((b) => keep(b.read));
    this.#confirmed = this.#confirmed.map((c) => ({ ...c, reads: c.reads.filter(keep) })).filter((c) => c.reads.length > 0);
  }

  /** Drops the oldest rounds as long as no read waits for them. */
  #dropSpentRounds(): void {
    while (this.#inFlight[0]?.reads.length === 0) this.#inFlight.shift();
  }

  rejectAll(code: EtcdCode): void {
    this.expire(Number.POSITIVE_INFINITY, code);
  }
}

function resolve({ readers }: WaitingRead): void {
  for (const reader of readers) reader.resolve();
}
