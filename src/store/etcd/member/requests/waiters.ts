import { Bug, type Bytes, NumberMap, type Term } from "../../../../lib/base/index.ts";
import { asUnsent, type CallContext, type EtcdCode, EtcdError, Later, UnproposedTimeout } from "../../api/index.ts";
import type { LogCommand } from "../commands.ts";

/** A request that waits for its entry to be applied, and the answer that it waits for: one object, because there is one a write. */
export class Waiter<R> extends Later<R> {
  readonly sequence: number;
  readonly command: LogCommand;
  readonly data: Bytes;
  readonly context: CallContext;
  readonly deadlineMs: number;
  /** Means something only while this member leads in this term: never forwarded, never proposed again. */
  readonly onlyIn: Term | undefined;
  /** undefined: not handed to raft, or raft said it sent it nowhere. */
  sentIn: Term | undefined;
  /** True once the request was sent in a term that ended without committing it. */
  wasLost = false;

  constructor(sequence: number, command: LogCommand, data: Bytes, context: CallContext, deadlineMs: number, onlyIn: Term | undefined) {
    super();
    this.sequence = sequence;
    this.command = command;
    this.data = data;
    this.context = context;
    this.deadlineMs = deadlineMs;
    this.onlyIn = onlyIn;
    this.sentIn = undefined;
  }

  /** Returns the error for a passed deadline, which says how far the request got. */
  toTimeoutError(code: EtcdCode): EtcdError {
    if (this.sentIn !== undefined) return new EtcdError(code);
    // A leader's own decision is no write of a client, although a lease renewal may report its error.
    return this.wasLost || this.onlyIn !== undefined ? asUnsent(new EtcdError(code)) : new UnproposedTimeout(code);
  }
}

/** Requests by sequence number. */
export class Waiters<R> {
  readonly #bySequence = new NumberMap<Waiter<R>>();
  readonly #max: number;
  #next = 1;
  /** Counts the requests that ended without an outcome: they timed out, were cancelled, or were dropped with their leader. */
  failed = 0;

  constructor(max: number) {
    this.#max = max;
  }

  get size(): number {
    return this.#bySequence.size;
  }
  get isFull(): boolean {
    return this.#bySequence.size >= this.#max;
  }
  get lastSequence(): number {
    return this.#next - 1;
  }
  /** True if Raft has a request whose entry is not applied yet. */
  get hasSent(): boolean {
    return this.#bySequence.values().some((waiter) => waiter.sentIn !== undefined);
  }
  nextSequence(): number {
    return this.#next++;
  }
  add(waiter: Waiter<R>): void {
    if (this.#bySequence.has(waiter.sequence)) throw new Bug(`sequence ${waiter.sequence} waits already`);
    this.#bySequence.set(waiter.sequence, waiter);
  }
  get(sequence: number): Waiter<R> | undefined {
    return this.#bySequence.get(sequence);
  }
  take(sequence: number): Waiter<R> | undefined {
    const waiter = this.#bySequence.get(sequence);
    if (waiter !== undefined) this.#bySequence.delete(sequence);
    return waiter;
  }

  /** Rejects a request that will get no outcome. */
  fail(waiter: Waiter<R>, error: EtcdError): void {
    if (this.take(waiter.sequence) === undefined) return;
    this.failed++;
    waiter.reject(error);
  }

  /** Entries of `term` are being applied: what was sent in an earlier term and is not applied yet never will be, because terms only
   *  grow along the log and a stale forwarded proposal is dropped by its term. It may be proposed again: exactly once, not at least.
   *  Oldest first. */
  lostBefore(term: Term): readonly Waiter<R>[] {
    const lost = this.#bySequence.values().filter((w) => w.sentIn !== undefined && w.sentIn < term);
    lost.sort((a, b) => a.sequence - b.sequence);
    for (const w of lost) {
      w.sentIn = undefined;
      w.wasLost = true;
    }
    return lost;
  }

  /** A snapshot jumped over entries of `term` and before: whether those held a waiting request cannot be told here any more. */
  unknownUpTo(term: Term, code: EtcdCode): void {
    for (const waiter of this.#bySequence.values()) {
      if (waiter.sentIn !== undefined && waiter.sentIn <= term) this.fail(waiter, new EtcdError(code));
    }
  }

  /** Rejects requests that have passed their deadline. An entry that was sent may still be applied later, so its outcome is unknown. */
  expire(nowMs: number, code: EtcdCode): void {
    for (const waiter of this.#bySequence.values()) {
      if (waiter.deadlineMs <= nowMs) this.fail(waiter, waiter.toTimeoutError(code));
    }
  }

  rejectAll(code: EtcdCode): void {
    for (const waiter of this.#bySequence.values()) waiter.reject(new EtcdError(code));
    this.#bySequence.clear();
  }
}
