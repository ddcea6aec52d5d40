import { check, type Index, type MemberId, NO_MEMBER } from "../../../lib/base/index.ts";
import type { Effects, Entry, HardState, Raft, RaftEvent, RaftStatus } from "../../raft/types.ts";
import type { Peers } from "../peer/index.ts";
import type { Applied, Applier, State } from "./applier.ts";
import type { MemberCounters } from "./counters.ts";
import type { Leadership } from "./leadership.ts";
import type { Lessor } from "./lessor.ts";
import type { LogWriter } from "./log-writer.ts";
import type { Loop } from "./loop.ts";
import type { RaftHistory } from "./raft-history.ts";
import type { Proposals } from "./requests/proposals.ts";
import type { Reads } from "./requests/reads.ts";
import type { Waiter } from "./requests/waiters.ts";
import type { WatchStreams } from "./requests/watch-streams.ts";
import type { WriteTraces } from "./requests/write-traces.ts";
import type { Checkpoints } from "./snapshots/checkpoints.ts";
import { isCorruptionError, type StateStore } from "./state-store.ts";

export interface TurnParts {
  readonly raft: Raft;
  readonly writer: Pick<LogWriter, "write">;
  readonly peers: Pick<Peers, "send">;
  readonly applier: Applier;
  readonly state: State;
  readonly store: Pick<StateStore, "condition">;
  readonly loop: Pick<Loop, "add" | "wake">;
  readonly leadership: Leadership;
  readonly proposals: Proposals;
  readonly reads: Reads;
  readonly lessor: Lessor;
  readonly watches: Pick<WatchStreams, "changed" | "catchUp">;
  readonly checkpoints: Pick<Checkpoints, "applied" | "startIfDue">;
  readonly counters: MemberCounters;
  readonly history: Pick<RaftHistory, "record">;
  readonly traces: Pick<WriteTraces, "isTracing" | "observe">;
  /** Starts a stream to a member that is too far behind for the log. */
  readonly sendSnapshot: (peer: MemberId) => void;
  /** Called if the leader has a different entry at an index that is committed here. */
  readonly contradicted: (at: Index) => void;
}

/** One turn: everything that happened goes through raft in one step, and its effects are carried out: one write, one send, one apply. */
export class Turn {
  readonly #parts: TurnParts;
  #hardState: HardState;

  constructor(parts: TurnParts, hardState: HardState) {
    this.#parts = parts;
    this.#hardState = hardState;
  }

  /** Term, vote and commit as they were last given to the log. */
  get hardState(): HardState {
    return this.#hardState;
  }

  run(events: RaftEvent[], nowMs: number): void {
    const { raft, proposals, reads, leadership, checkpoints, counters, traces } = this.#parts;
    counters.turns++;
    const batch = proposals.addBatch(events, leadership.status);
    const round = reads.nextRound(nowMs);
    if (round !== undefined) events.push({ kind: "readIndex", context: round });
    if (events.length > 0) {
      const effects = raft.stepAll(events);
      check(effects.installSnapshot === null, "snapshots are offered to raft by the installation alone");
      if (traces.isTracing) traces.observe(effects, batch);
      this.perform(effects, batch, nowMs);
    }
    this.#proposeDecisions(nowMs);
    this.#catchUpWatchers();
    checkpoints.startIfDue(nowMs);
  }

  #catchUpWatchers(): void {
    const { store, watches } = this.#parts;
    try {
      if (store.condition === "sound") watches.catchUp();
    } catch (error) {
      this.#surviveDamage(error);
    }
  }

  /** The store has reported the damage, and the rest of the turn must still be carried out. */
  #surviveDamage(error: unknown): void {
    if (!isCorruptionError(error) || this.#parts.store.condition === "sound") throw error;
  }

  /** In a step of its own, after the messages of this turn: they may say that another member leads. */
  #proposeDecisions(nowMs: number): void {
    const { raft, proposals } = this.#parts;
    const decisions = proposals.takeDecisions(raft);
    if (decisions.length === 0) return;
    const effects = raft.stepAll([{ kind: "propose", entries: decisions.map((w) => ({ kind: "command", data: w.data })) }]);
    this.perform(effects, decisions, nowMs);
  }

  /** Carries out what raft decided. `batch`: the requests that were proposed in the same step. */
  perform(effects: Effects, batch: readonly Waiter<Applied>[], nowMs: number): void {
    const { raft, writer, peers, proposals, reads, state, loop, sendSnapshot } = this.#parts;
    // This comes first: a request that Raft has accepted must never be reported as not stored.
    proposals.settle(batch, effects, raft.status().term);
    if (effects.contradicted !== undefined) return this.#parts.contradicted(effects.contradicted);
    if (effects.persist?.hardState) this.#hardState = effects.persist.hardState;
    writer.write(effects.persist, effects.sendAfterPersist);
    if (effects.sendNow.length > 0) peers.send(effects.sendNow);
    if (effects.decisions !== undefined) this.#parts.history.record(effects.decisions);
    if (effects.status !== null) this.#updateStatus(effects.status, nowMs);
    if (effects.apply.length > 0) this.#apply(effects.apply, nowMs);
    for (const read of effects.reads) reads.answered(read.context, read.index, state.appliedIndex);
    // Reads that arrived during this round need the next one: it starts now.
    if (effects.reads.length > 0 && reads.isAsking) loop.wake();
    for (const context of effects.readsRefused) reads.refused(context, nowMs);
    for (const peer of effects.sendSnapshots) sendSnapshot(peer);
  }

  #updateStatus(status: RaftStatus, nowMs: number): void {
    const { leadership, lessor, proposals, loop, state } = this.#parts;
    if (status.leader !== NO_MEMBER && proposals.isWaiting) loop.wake();
    leadership.update(status, nowMs, (isLeader) => {
      if (isLeader) lessor.promote(state.mvcc);
      else lessor.demote();
    });
  }

  #apply(entries: readonly Entry[], nowMs: number): void {
    const { raft, applier, state, store, loop, leadership, reads, lessor, watches, checkpoints, counters } = this.#parts;
    if (store.condition !== "sound") return;
    const isTakingOver = state.appliedTerm < leadership.status.term;
    try {
      applier.apply(entries);
    } catch (error) {
      return this.#surviveDamage(error);
    }
    counters.proposalsApplied += entries.length;
    counters.proposalsCommitted = Math.max(counters.proposalsCommitted, leadership.status.commit);
    lessor.follow(state.mvcc, isTakingOver);
    reads.applied(state.appliedIndex);
    checkpoints.applied(entries, nowMs);
    loop.add({ kind: "applied", index: state.appliedIndex });
    watches.changed();
    if (raft.status().commit > state.appliedIndex) loop.wake();
  }
}
