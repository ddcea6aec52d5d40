import { type Index, index } from "../../../../lib/base/index.ts";
import type { CheckpointMeta } from "../../../backend/types.ts";
import type { Entry, Raft } from "../../../raft/types.ts";
import type { Wal } from "../../../wal/types.ts";
import type { State } from "../applier.ts";
import type { MemberCounters } from "../counters.ts";
import { CHECKPOINT_BYTES, KEEP_BYTES } from "../limits.ts";
import type { Loop } from "../loop.ts";
import type { StateStore } from "../state-store.ts";
import { REPLICATED_LIMITS_VERSION } from "../versions.ts";
import { KeptEntries } from "./kept.ts";
import { LateFollowers } from "./late-followers.ts";

export function checkpointMeta({
  appliedIndex,
  appliedTerm,
  members,
}: Pick<State, "appliedIndex" | "appliedTerm" | "members">): CheckpointMeta {
  return { appliedIndex, appliedTerm, state: members.encode(), barsOlderReleases: members.version >= REPLICATED_LIMITS_VERSION };
}

export interface CheckpointsOptions {
  readonly store: Pick<StateStore, "checkpoint" | "pendingBytes" | "condition">;
  readonly wal: Pick<Wal, "cut">;
  readonly raft: Pick<Raft, "termAt" | "firstIndex" | "progress">;
  readonly state: State;
  readonly loop: Pick<Loop, "add" | "wake" | "isPaused">;
  readonly counters: MemberCounters;
  /** Entries that stay in memory behind a checkpoint. */
  readonly keepEntries: number;
  /** Applied entries are written after this time at the latest. */
  readonly periodMs: number;
  readonly failed: (error: unknown) => void;
}

/** Writes the applied state to the backend now and then, one checkpoint at a time, and cuts the log behind it. */
export class Checkpoints {
  readonly #options: CheckpointsOptions;
  /** Index and bytes of entries held in memory behind the checkpoint. */
  readonly #kept = new KeptEntries();
  readonly #late = new LateFollowers();
  #dirtySinceMs = Number.POSITIVE_INFINITY;
  #running: Promise<void> | undefined;

  constructor(options: CheckpointsOptions) {
    this.#options = options;
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }
  /** When the next one is due. One in flight wakes the loop when it ends: a deadline in the past would spin until then. */
  get dueMs(): number {
    return this.isRunning ? Number.POSITIVE_INFINITY : this.#dirtySinceMs + this.#options.periodMs;
  }

  applied(entries: readonly Entry[], nowMs: number): void {
    for (const e of entries) this.#kept.add(e.index, e.data.length);
    this.changed(nowMs);
  }
  /** The backend has something to write. */
  changed(nowMs: number): void {
    this.#dirtySinceMs = Math.min(this.#dirtySinceMs, nowMs);
  }
  /** A snapshot took the place of the state and of the log. */
  stateReplaced(): void {
    this.#kept.clear();
  }

  startIfDue(nowMs: number): void {
    if (this.isRunning) return;
    if (nowMs - this.#dirtySinceMs < this.#options.periodMs && this.#options.store.pendingBytes() < CHECKPOINT_BYTES) return;
    this.start();
  }

  start(): void {
    const { store, loop, state, failed } = this.#options;
    if (loop.isPaused) return;
    this.#dirtySinceMs = Number.POSITIVE_INFINITY;
    // A state that ran into damage may hold a partially applied entry.
    if (store.condition !== "sound") return;
    const meta = checkpointMeta(state);
    this.#running = store
      .checkpoint(meta)
      .then(() => this.#finish(meta.appliedIndex))
      .catch((error: unknown) => {
        this.#running = undefined;
        failed(error);
      });
  }

  async #finish(at: Index): Promise<void> {
    const { raft, wal, loop, state, counters, keepEntries } = this.#options;
    counters.checkpoints++;
    const cutMax = this.#late.cutMax({
      checkpoint: at,
      base: index(raft.firstIndex() - 1),
      followers: raft.progress(),
      storeBytes: state.mvcc.sizeInUseBytes(),
      bytesAfter: (after) => this.#kept.bytesAfter(after),
    });
    const keepFrom = this.#kept.compactTo(cutMax, { entries: keepEntries, bytes: KEEP_BYTES });
    const keepTerm = raft.termAt(keepFrom);
    if (keepTerm !== undefined && keepFrom >= raft.firstIndex()) {
      await wal.cut({ index: keepFrom, term: keepTerm });
      loop.add({ kind: "compact", index: keepFrom });
    }
    this.#running = undefined;
    loop.wake();
  }

  /** Resolves when none is being written. */
  async idle(): Promise<void> {
    while (this.#running) await this.#running;
  }
  /** Makes everything applied so far durable in the backend. */
  async now(): Promise<void> {
    await this.idle();
    // If several callers were waiting, the first one starts the checkpoint for all of them.
    if (!this.isRunning) this.start();
    await this.#running;
  }
}
