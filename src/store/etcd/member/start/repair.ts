import { listQuarantined, removeQuarantined } from "../../../disposal/index.js";
import type { Raft } from "../../../raft/types.js";
import { EtcdError } from "../../api/index.js";
import type { Backoff } from "../backoff.js";
import type { MemberCounters } from "../counters.js";
import type { Loop } from "../loop.js";
import type { MemberDeps } from "../options.js";
import { isCorruptionError, type StateStore } from "../state-store.js";
import type { HardStateFile } from "./hard-state-file.js";
import { CannotRecover } from "./refusals.js";

export interface RepairDeps {
  readonly parts: Pick<MemberDeps, "host" | "config" | "walDirectory" | "onRule">;
  readonly store: StateStore;
  readonly raft: Pick<Raft, "floor" | "status">;
  /** The file with the Raft term and vote, which also records whether there are other members. */
  readonly promise: Pick<HardStateFile, "record">;
  readonly loop: Pick<Loop, "enqueue" | "isStopped">;
  readonly counters: MemberCounters;
  readonly backoff: Backoff;
  /** Called when the state can no longer be read or updated. */
  readonly onStateLost: (error: EtcdError) => void;
  readonly fatal: (error: unknown) => void;
}

/** This range covers every key of the backend. */
const ALL_KEYS = { from: "", to: "\u0100" };

/** Repairs a running member by discarding its damaged state and fetching a new one. Damaged files are removed once the new ones are verified. */
export class Repair {
  readonly #deps: RepairDeps;
  /** The commit index at startup. A replayed state must reach it before it can replace the damaged one. */
  readonly #commitAtStart: number;
  #mayHaveDamagedFiles = true;
  #isCleaning = false;

  constructor(deps: RepairDeps) {
    this.#deps = deps;
    this.#commitAtStart = deps.raft.status().commit;
  }

  /** Handles every error from the stored state. Corruption is repaired if there are other members. Any other error is fatal. */
  handleStateError(error: unknown): void {
    const { parts, store, promise: hardStateFile, loop, counters, backoff, onStateLost, fatal } = this.#deps;
    if (!isCorruptionError(error)) return fatal(error);
    if (store.isDamaged || loop.isStopped) return;
    // "onlyStateLost" means that this was the only copy of the state.
    if (!hardStateFile.record.hasPeers)
      return fatal(new CannotRecover("onlyStateLost", `the stored state is damaged: ${error.message}`, parts.config));
    parts.host.log.error("rebuilding the stored state from the other members", { why: `the stored state is damaged: ${error.message}` });
    counters.statesLost++;
    parts.onRule?.("stateGivenUp");
    backoff.recordFailure();
    this.#mayHaveDamagedFiles = true;
    store.markDamaged();
    loop.enqueue({ kind: "stateLost" });
    // Defer the call, which closes all watches, because the failed read may have come from one of them.
    parts.host.clock.soon(() => onStateLost(new EtcdError("unhealthy")));
  }

  /** Removes the quarantined copies of the damaged files once the repair is complete. It is called periodically. */
  async cleanUp(): Promise<void> {
    if (!this.#mayHaveDamagedFiles || this.#isCleaning || !this.#isFullyRepaired()) return;
    const { host, walDirectory } = this.#deps.parts;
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
    const { parts, store, raft } = this.#deps;
    for await (const _ of store.scan(ALL_KEYS)) {
      // Reading a record verifies its checksum, so there is nothing else to do.
    }
    for (const directory of directories) {
      if (!this.#isFullyRepaired()) throw new EtcdError("unhealthy");
      // A "sound" store has a usable state. `raft.floor()` is defined while the log may lack acknowledged entries.
      const proof = { isStateVerified: store.condition === "sound", isLogComplete: raft.floor() === undefined };
      const paths = await removeQuarantined(parts.host.disk, directory, proof);
      if (paths.length === 0) continue;
      parts.onRule?.("repairVerified");
      parts.host.log.info("the repair is complete: removed the damaged files", { files: paths.join() });
    }
  }

  /** True if the new state is on disk and the log has regained all acknowledged entries. Until it has, `raft.floor()` is defined. */
  #isFullyRepaired(): boolean {
    const { store, raft, loop } = this.#deps;
    const isDurable = (store.checkpointed?.appliedIndex ?? -1) >= this.#commitAtStart;
    return !loop.isStopped && store.condition === "sound" && isDurable && raft.floor() === undefined;
  }
}
