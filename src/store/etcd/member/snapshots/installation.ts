import { type Bytes, type MemberId, NO_MEMBER } from "../../../../lib/base/index.ts";
import { removeFailedRepairs } from "../../../disposal/index.ts";
import type { LogPosition, Message, Raft } from "../../../raft/types.ts";
import type { Wal } from "../../../wal/types.ts";
import type { State } from "../applier.ts";
import type { MemberCounters } from "../counters.ts";
import type { Leadership } from "../leadership.ts";
import type { LogWriter } from "../log-writer.ts";
import type { Loop } from "../loop.ts";
import { localLimits } from "../membership/cluster-limits.ts";
import { ClusterMembers } from "../membership/membership.ts";
import type { MemberDeps } from "../options.ts";
import type { Waiters } from "../requests/waiters.ts";
import type { HardStateFile } from "../start/hard-state-file.ts";
import { loadState, type StateHooks } from "../start/load.ts";
import type { StateStore } from "../state-store.ts";
import type { Turn } from "../turn.ts";
import { REPLICATED_LIMITS_VERSION } from "../versions.ts";
import { type Checkpoints, checkpointMeta } from "./checkpoints.ts";
import type { ReceivedSnapshot } from "./snapshot-receiver.ts";

export interface InstallationParts {
  readonly parts: MemberDeps;
  readonly store: StateStore;
  readonly promise: Pick<HardStateFile, "update">;
  readonly wal: Pick<Wal, "reset">;
  readonly raft: Pick<Raft, "status" | "stepAll" | "firstIndex" | "floor">;
  readonly state: State;
  readonly hooks: StateHooks;
  readonly loop: Loop;
  readonly leadership: Pick<Leadership, "status">;
  readonly writer: Pick<LogWriter, "idle">;
  readonly turn: Pick<Turn, "perform" | "hardState">;
  readonly checkpoints: Pick<Checkpoints, "idle" | "stateReplaced">;
  readonly waiters: Pick<Waiters<unknown>, "unknownUpTo">;
  readonly counters: MemberCounters;
  /** `state` holds another store, other users and other members now. */
  readonly stateReplaced: () => void;
  /** Called for an error in the new state. Damage triggers a repair. */
  readonly failed: (error: unknown) => void;
  readonly fatal: (error: unknown) => void;
}

/** Makes a received snapshot the state of this member. No turn runs meanwhile. */
export class Installation {
  readonly #with: InstallationParts;

  constructor(parts: InstallationParts) {
    this.#with = parts;
  }

  /** Asks raft whether the snapshot helps, and installs it if so. False when it is not needed. */
  async offer(snapshot: ReceivedSnapshot): Promise<boolean> {
    const { loop, fatal } = this.#with;
    if (loop.isStopped || loop.isPaused) return false;
    loop.pause();
    try {
      return await this.#offerToRaft(snapshot);
    } catch (error) {
      fatal(error);
      // The replacement may have been committed, so it must not be abandoned.
      return true;
    } finally {
      loop.resume();
    }
  }

  async #offerToRaft(snapshot: ReceivedSnapshot): Promise<boolean> {
    const { writer, checkpoints, raft, turn, parts, store, loop } = this.#with;
    await writer.idle();
    await checkpoints.idle();
    // The snapshot was written into a backend that has turned out damaged since.
    if (store.isDamaged || loop.isStopped) return false;
    const proof = { readableUpTo: snapshot.meta.index, logStartsAfter: raft.firstIndex() - 1 };
    const effects = raft.stepAll([{ kind: "receive", message: this.#message(snapshot) }]);
    // A snapshot that the log already holds moves the commit instead: entries to apply come with it and must not be dropped.
    turn.perform(effects, [], parts.host.clock.monotonicMs());
    if (effects.installSnapshot === null) return false;
    store.setCondition("replacing");
    await writer.idle();
    // With a floor, a damaged state may have applied entries that the log has lost.
    const removed = raft.floor() === undefined ? await removeFailedRepairs(parts.host.disk, ".", proof) : [];
    if (removed.length > 0) parts.onRule?.("failedRepairRemoved");
    await this.#install(snapshot, effects.keepsLog === true);
    return true;
  }
  #message({ meta }: ReceivedSnapshot): Message {
    const { leadership, raft, parts } = this.#with;
    const self: MemberId = parts.config.id;
    const { leader } = leadership.status;
    return { kind: "snapshot", from: leader === NO_MEMBER ? self : leader, to: self, term: raft.status().term, snapshot: meta };
  }

  /**
   * Writes a marker, then the state, then the log. A crash in between leaves the state ahead of the log, and the marker shows that this is
   * no loss.
   */
  async #install({ meta, replacement, state: encoded }: ReceivedSnapshot, keepsLog: boolean): Promise<void> {
    const { wal, turn, promise, waiters, loop, failed } = this.#with;
    const applied = { index: meta.index, term: meta.term };
    const members = this.#membersOf(encoded);
    if (!keepsLog) await promise.update({ installingSnapshot: applied });
    await replacement.commit(checkpointMeta({ appliedIndex: applied.index, appliedTerm: applied.term, members }));
    if (!keepsLog) await wal.reset(applied, { ...turn.hardState, commit: applied.index });
    loop.add({ kind: "snapshotInstalled", snapshot: meta });
    waiters.unknownUpTo(meta.term, "timeoutLeaderFail");
    await this.#load(members, applied).catch(failed);
  }

  /** A snapshot from an earlier release has no limits. The current ones then stay in force until the log sets others. */
  #membersOf(encoded: Bytes): ClusterMembers {
    const { state, parts } = this.#with;
    const members = ClusterMembers.decode(encoded);
    if (members.version < REPLICATED_LIMITS_VERSION) members.limits ??= state.members.limits ?? localLimits(parts.config);
    return members;
  }

  async #load(members: ClusterMembers, applied: LogPosition): Promise<void> {
    const { parts, store, hooks, state, checkpoints, counters, stateReplaced } = this.#with;
    const replaced = state.mvcc;
    Object.assign(state, await loadState(parts, { store, hooks, members, applied }));
    state.mvcc.adoptRanges(replaced);
    store.setCondition("sound");
    checkpoints.stateReplaced();
    stateReplaced();
    counters.snapshotsInstalled++;
  }
}
