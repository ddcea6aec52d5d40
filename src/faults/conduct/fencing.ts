import { concernsLeaseOrEvent, type RequestAttributes, toRequestKey } from "../table/index.ts";

// Decides whether a client wrote after it had lost its lock. `trimast try`, `trimast clients` and `trimast run --chaos` all use this
// judge. They differ only in how they learn of a loss.

/** At most this many requests are remembered as having been made without a lock. */
const UNLOCKED_WRITES_MAX = 10_000;

/** A lock that a rival has "taken" proves a conflict. One that has only "expired" supports a suspicion. */
type Loss = "taken" | "expired";

interface Write extends RequestAttributes {
  readonly isStored: boolean;
  /** The write is an etcd transaction with a comparison, which may be the fence. */
  readonly isGuarded?: boolean;
  readonly isDryRun?: boolean;
}

/** Judges the writes of one client. */
export class FencingJudge<Lock> {
  /** The client has acquired these locks and has not released them. The keys are their names. */
  readonly locks = new Map<string, Lock>();
  readonly #unlockedWrites = new Set<string>();

  /** Call this for each write. Returns the name of a lost lock if the write needed one. */
  judge(write: Write, findLoss: (lock: Lock, name: string) => Loss | undefined): string | undefined {
    if (concernsLeaseOrEvent(write) || write.isGuarded || write.isDryRun) return undefined;
    const [firstName] = this.locks.keys();
    if (firstName === undefined && this.#unlockedWrites.size < UNLOCKED_WRITES_MAX) this.#unlockedWrites.add(toRequestKey(write));

    // A client with several locks, one for each shard, may write as long as it holds any of them.
    const losses = [...this.locks].map(([name, lock]) => findLoss(lock, name));
    if (losses.includes(undefined)) return undefined;
    // Every replica may try to create its namespace, for example. Repeating that is harmless unless it is stored while a rival leads.
    const isConflict = write.isStored && losses.includes("taken");
    return this.#unlockedWrites.has(toRequestKey(write)) && !isConflict ? undefined : firstName;
  }
}
