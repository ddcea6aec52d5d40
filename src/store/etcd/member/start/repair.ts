import { listQuarantined, removeQuarantined } from "../../../disposal/index.ts";
import type { Raft } from "../../../raft/types.ts";
import { EtcdError } from "../../api/index.ts";
import type { Backoff } from "../backoff.ts";
import type { MemberCounters } from "../counters.ts";
import type { Loop } from "../loop.ts";
import type { MemberDeps } from "../options.ts";
import { isCorruptionError, type StateStore } from "../state-store.ts";
import type { HardStateFile } from "./hard-state-file.ts";
import { CannotRecover } from "./refusals.ts";

// Repairs a running store member whose state turns out to be corrupt. The state is the database that results from applying the Raft log.
// 1. `handleStateError` marks the state as damaged, and tells Raft that the state is lost.
// 2. Outside this module, the member quarantines (renames) the damaged files, and installs a snapshot from the leader.
// 3. `cleanUp` verifies the new state, and only then deletes the quarantined files. That includes any files that the member
//    quarantined during its startup.

export interface RepairDeps {
  /** The member's environment and configuration. `onRule` is a hook through which tests observe the recovery actions. */
  readonly parts: Pick<MemberDeps, "host" | "config" | "walDirectory" | "onRule">;
  readonly store: StateStore;
  readonly raft: Pick<Raft, "floor" | "status">;
  /** This file is separate from the state. It records, among other things, whether the member has peers. */
  readonly hardStateFile: Pick<HardStateFile, "record">;
  /** The loop that feeds events to Raft. */
  readonly loop: Pick<Loop, "enqueue" | "isStopped">;
  readonly counters: MemberCounters;
  /** Delays accepting the next snapshot if the state is damaged repeatedly, as it would be on a failing disk. */
  readonly backoff: Backoff;
  /** Called when the state can no longer be read or updated. */
  readonly onStateLost: (error: EtcdError) => void;
  /** Stops the member because of an error that it cannot recover from. */
  readonly fatal: (error: unknown) => void;
}

/** This range covers every key of the database, because a key is a string with one character (at most \u00ff) per byte. */
const ALL_KEYS = { from: "", to: "\u0100" };

/** Starts a repair when the state is found to be corrupt, and removes the damaged files when the repair is complete. */
export class Repair {
  readonly #deps: RepairDeps;
  /**
   * The commit index at startup. A member may rebuild a damaged state at startup by replaying its log. The damaged files are
   * kept until the rebuilt state has been saved with all entries up to this index.
   */
  readonly #commitAtStart: number;
  /** This is initially true, because files may have been quarantined before this object was created. */
  #mayHaveDamagedFiles = true;
  #isCleaning = false;

  constructor(deps: RepairDeps) {
    this.#deps = deps;
    this.#commitAtStart = deps.raft.status().commit;
  }

  /** Handles every error from the stored state. Corruption is repaired if there are other members. Any other error is fatal. */
  handleStateError(error: unknown): void {
    const { parts, store, hardStateFile, loop, counters, backoff, onStateLost, fatal } = this.#deps;
    if (!isCorruptionError(error)) return fatal(error);
    if (store.isDamaged || loop.isStopped) return;
    // A member without peers has the only copy of the state, so there is nowhere to fetch a new one from.
    if (!hardStateFile.record.hasPeers)
      return fatal(new CannotRecover("onlyStateLost", `the stored state is damaged: ${error.message}`, parts.config));

    parts.host.log.error("rebuilding the stored state from the other members", { why: `the stored state is damaged: ${error.message}` });
    counters.statesLost++;
    parts.onRule?.("stateGivenUp");
    backoff.recordFailure();
    this.#mayHaveDamagedFiles = true;
    store.markDamaged();
    loop.enqueue({ kind: "stateLost" });
    // `onStateLost` closes all watches. Defer it, because one of those watches may have made the failed read and still be on the stack.
    parts.host.clock.soon(() => onStateLost(new EtcdError("unhealthy")));
  }

  /** Removes the quarantined copies of the damaged files once the repair is complete. It is called periodically. */
  async cleanUp(): Promise<void> {
    if (!this.#mayHaveDamagedFiles || this.#isCleaning || !this.#isFullyRepaired()) return;
    const { host, walDirectory } = this.#deps.parts;
    // "." is the root of `host.disk`, which holds the member's data.
    const directories = [".", walDirectory];
    this.#isCleaning = true;
    this.#mayHaveDamagedFiles = false;
    try {
      const paths = (await Promise.all(directories.map((directory) => listQuarantined(host.disk, directory)))).flat();
      if (paths.length > 0) await this.#verifyAndRemove(directories);
    } catch (error) {
      this.#mayHaveDamagedFiles = true;
      if (this.#isFullyRepaired()) host.log.warn("cannot remove damaged files yet", { why: String(error) });
    } finally {
      this.#isCleaning = false;
    }
  }

  async #verifyAndRemove(directories: readonly string[]): Promise<void> {
    const { parts, store } = this.#deps;
    for await (const _ of store.scan(ALL_KEYS)) {
      // Reading a record verifies its checksum, so there is nothing else to do.
    }
    for (const directory of directories) {
      // The member may have stopped, or found new damage, in the meantime.
      if (!this.#isFullyRepaired()) throw new EtcdError("unhealthy");
      // As a safeguard, `removeQuarantined` asserts that both fields of `proof` are true before it deletes anything.
      const proof = { isStateVerified: this.#isStateUsable(), isLogComplete: this.#isLogComplete() };
      const paths = await removeQuarantined(parts.host.disk, directory, proof);
      if (paths.length === 0) continue;
      parts.onRule?.("repairVerified");
      parts.host.log.info("the repair is complete: removed the damaged files", { files: paths.join() });
    }
  }

  /** True if the new state is on disk and the log has regained all acknowledged entries. */
  #isFullyRepaired(): boolean {
    const { store, loop } = this.#deps;
    const lastCheckpoint = store.checkpointed;
    const isDurable = lastCheckpoint !== undefined && lastCheckpoint.appliedIndex >= this.#commitAtStart;
    return !loop.isStopped && this.#isStateUsable() && isDurable && this.#isLogComplete();
  }

  /** The state is usable ("sound") unless it is lost or a snapshot is being installed. */
  #isStateUsable(): boolean {
    return this.#deps.store.condition === "sound";
  }

  /**
   * If the member may have lost log entries that it had acknowledged, Raft records the position that the log must reach again
   * (the floor). Raft clears the floor when the log has caught up.
   */
  #isLogComplete(): boolean {
    return this.#deps.raft.floor() === undefined;
  }
}
