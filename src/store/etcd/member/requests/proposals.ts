import { type Bytes, type MemberId, NO_MEMBER, type Term } from "../../../../lib/base/index.ts";
import { type Clock, IdleWriteDelay } from "../../../../lib/host/index.ts";
import type { Effects, Proposal, Raft, RaftEvent, RaftStatus } from "../../../raft/types.ts";
import { asUnsent, type CallContext, type EtcdCode, EtcdError, hasEnded, Later } from "../../api/index.ts";
import type { Applied } from "../applier.ts";
import { encodeCommand, headOf, type LogCommand } from "../commands.ts";
import { PROPOSAL_BATCH_BYTES, PROPOSAL_BATCH_ENTRIES, PROPOSALS_BEFORE_TURN, PROPOSALS_WAITING_MAX, TICK_MS } from "../limits.ts";
import type { Loop } from "../loop.ts";
import type { QuotaGate } from "./quota-gate.ts";
import { Waiter, Waiters } from "./waiters.ts";

export interface ProposalsOptions {
  /** Names this run of this member in its log entries. */
  readonly origin: number;
  /** The cluster's version. Entries are stamped with it, so that members of an earlier release can read them. */
  readonly version: () => number;
  readonly requestBytesMax: number;
  readonly clock: Clock;
  readonly loop: Pick<Loop, "wake" | "runNow">;
  /** True if a proposal can reach the leader now: it is this member, or the link to it is up. */
  readonly reaches: (leader: MemberId) => boolean;
  /** Only an embedded store has one. */
  readonly quotaGate?: Pick<QuotaGate, "admit"> | undefined;
}

/** Requests on their way into the log: from the call until their entry is applied, or certainly never will be. */
export class Proposals {
  readonly waiters = new Waiters<Applied>(PROPOSALS_WAITING_MAX);
  readonly #options: ProposalsOptions;
  readonly #silence: IdleWriteDelay;
  /** What the commands of this run begin with. */
  #head: { readonly version: number; readonly bytes: Bytes };
  #queue: Waiter<Applied>[] = [];
  /** Decisions of this member as the leader. */
  #leaderQueue: Waiter<Applied>[] = [];

  constructor(options: ProposalsOptions) {
    this.#options = options;
    this.#silence = new IdleWriteDelay(options.clock);
    this.#head = { version: 1, bytes: headOf(options.origin, 1) };
  }

  // ---------------------------------------------------------------- from callers

  submit(command: LogCommand, context: CallContext, deadlineMs: number): Later<Applied> {
    if (this.waiters.isFull) return Later.failed(new EtcdError("tooManyRequests"));
    const waiter = this.#waiter(command, context, deadlineMs, undefined);
    if (waiter.data.length > this.#options.requestBytesMax) return Later.failed(new EtcdError("requestTooLarge"));
    this.waiters.add(waiter);
    if (context.caller !== undefined && this.#silence.mustWait()) this.#silence.defer(() => this.#enqueue(waiter));
    else this.#enqueue(waiter);
    return waiter;
  }

  #enqueue(waiter: Waiter<Applied>): void {
    if (this.waiters.get(waiter.sequence) !== waiter) return;
    this.#queue.push(waiter);
    // Under load the followers start on the first of many requests while the rest are still being read from sockets.
    if (this.#queue.length >= PROPOSALS_BEFORE_TURN) this.#options.loop.runNow();
    else this.#options.loop.wake();
  }

  /** Only for the log of a leader in `term`. */
  submitInTerm(term: Term, command: LogCommand, context: CallContext, deadlineMs: number): Later<Applied> {
    if (this.waiters.isFull) return Later.failed(new EtcdError("tooManyRequests"));
    const waiter = this.#waiter(command, context, deadlineMs, term);
    this.waiters.add(waiter);
    this.#leaderQueue.push(waiter);
    this.#options.loop.wake();
    return waiter;
  }

  #waiter(command: LogCommand, context: CallContext, deadlineMs: number, onlyIn: Term | undefined): Waiter<Applied> {
    const sequence = this.waiters.nextSequence();
    // The entry that raises the version is stamped with the new version, so that a member of an earlier release stops there.
    const version = command.kind === "clusterVersion" ? command.version : this.#options.version();
    if (version !== this.#head.version) this.#head = { version, bytes: headOf(this.#options.origin, version) };
    return new Waiter(sequence, command, encodeCommand(command, this.#head.bytes, sequence, context), context, deadlineMs, onlyIn);
  }

  // ---------------------------------------------------------------- from the turn

  get isWaiting(): boolean {
    return this.#queue.length > 0;
  }

  /**
   * Adds the next batch to the events of a turn and returns it. Requests go on waiting while there is no leader, or no link to it:
   * a forwarded proposal is sent only once, so its client would wait for the whole deadline.
   */
  addBatch(events: RaftEvent[], { leader }: RaftStatus): readonly Waiter<Applied>[] {
    if (this.#queue.length === 0 || leader === NO_MEMBER || !this.#options.reaches(leader)) return [];
    let bytes = 0;
    let count = 0;
    let isHeld = false;
    const refused = new Set<Waiter<Applied>>();
    const hasWritesInFlight = (): boolean => count > refused.size || this.waiters.hasSent;
    for (const waiter of this.#queue) {
      if (count >= PROPOSAL_BATCH_ENTRIES || bytes >= PROPOSAL_BATCH_BYTES) break;
      const admission = this.#options.quotaGate?.admit(waiter, hasWritesInFlight);
      isHeld = admission === "wait";
      if (isHeld) break;
      if (admission === "refuse") refused.add(waiter);
      bytes += waiter.data.length;
      count++;
    }
    const nowMs = this.#options.clock.monotonicMs();
    const batch = this.#queue.splice(0, count).filter((waiter) => !refused.has(waiter) && !this.#dropIfEnded(waiter, nowMs));
    for (const waiter of refused) this.waiters.take(waiter.sequence)?.reject(new EtcdError("noSpace"));
    const entries: Proposal[] = batch.map((w) => ({ kind: w.command.kind === "membership" ? "membership" : "command", data: w.data }));
    if (entries.length > 0) events.push({ kind: "propose", entries });
    // Writes that the quota holds back are tried again after the next apply.
    if (this.#queue.length > 0 && (!isHeld || batch.length < count)) this.#options.loop.wake();
    return batch;
  }

  /** Drops a request that has ended. That is safe here: every proposal and retry passes through the queue, and a queued one is in no log. */
  #dropIfEnded(waiter: Waiter<Applied>, nowMs: number): boolean {
    const isLate = waiter.deadlineMs <= nowMs;
    if (!isLate && !hasEnded(waiter.context)) return false;
    this.waiters.fail(waiter, isLate ? waiter.toTimeoutError("timeout") : asUnsent(new EtcdError("requestCanceled")));
    return true;
  }

  /** The decisions of this member as the leader, where it still leads in their term; the others are rejected. */
  takeDecisions(raft: Pick<Raft, "status">): readonly Waiter<Applied>[] {
    if (this.#leaderQueue.length === 0) return [];
    const { role, term } = raft.status();
    const queue = this.#leaderQueue;
    this.#leaderQueue = [];
    const isCurrent = (waiter: Waiter<Applied>): boolean => role === "leader" && waiter.onlyIn === term;
    for (const waiter of queue) if (!isCurrent(waiter)) this.#reject(waiter, "leaderChanged");
    return queue.filter(isCurrent);
  }

  /** Notes in which term a batch went to raft, and what raft refused of it. */
  settle(batch: readonly Waiter<Applied>[], { refused }: Effects, term: Term): void {
    for (const waiter of batch) waiter.sentIn = term;
    for (const { entry, why } of refused) {
      const waiter = batch.find((w) => w.data === entry.data);
      if (!waiter) continue;
      waiter.sentIn = undefined;
      if (why === "tooLarge") this.#reject(waiter, "requestTooLarge");
      else this.#retryLater(waiter);
    }
  }

  /** It is certainly in no log: proposed again after a short pause, until its deadline. */
  #retryLater(waiter: Waiter<Applied>): void {
    if (waiter.onlyIn !== undefined) return this.#reject(waiter, "leaderChanged");
    this.#options.clock.after(TICK_MS, () => {
      if (this.waiters.get(waiter.sequence) !== waiter) return;
      this.#queue.push(waiter);
      this.#options.loop.wake();
    });
  }

  /** Called at the first entry of `term`. Proposals of earlier terms that were not applied never will be, so they are queued again. */
  retryLost(term: Term): void {
    for (const waiter of this.waiters.lostBefore(term)) {
      if (waiter.onlyIn === undefined) this.#queue.push(waiter);
      else this.#reject(waiter, "leaderChanged");
    }
  }

  expire(nowMs: number, code: EtcdCode): void {
    this.waiters.expire(nowMs, code);
    // A rejection may submit the next request, so the queue is not replaced before all are done.
    for (const waiter of [...this.#queue]) this.#dropIfEnded(waiter, nowMs);
    this.#queue = this.#queue.filter((w) => this.waiters.get(w.sequence) === w);
  }

  #reject(waiter: Waiter<Applied>, code: EtcdCode): void {
    this.waiters.fail(waiter, new EtcdError(code));
  }
}
