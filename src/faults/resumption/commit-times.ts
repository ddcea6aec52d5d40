import { COMMIT_TIMES_MAX } from "./limits.js";

/**
 * Estimates when each revision of the store was committed, from the masters' journals of client requests. A revision
 * was committed no later than when it, or a later one, first appeared there. The checker of watch resumptions uses
 * these times to decide whether a client missed changes.
 */
export class CommitTimes {
  #samples: { revision: number; readonly atMs: number }[] = [];

  get newestRevision(): number {
    return this.#samples.at(-1)?.revision ?? 0;
  }
  /** Calls must be made in chronological order. */
  record(revision: number, atMs: number): void {
    const last = this.#samples.at(-1);
    if (revision <= this.newestRevision) return;
    if (last?.atMs === atMs) last.revision = revision;
    else this.#samples.push({ revision, atMs });
    if (this.#samples.length > COMMIT_TIMES_MAX) this.#samples = this.#samples.slice(COMMIT_TIMES_MAX / 2);
  }
  /** Returns infinity for a revision that has not been seen yet. */
  estimateCommitMs(revision: number): number {
    let [low, high] = [0, this.#samples.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#samples[middle]?.revision ?? 0) < revision) low = middle + 1;
      else high = middle;
    }
    return this.#samples[low]?.atMs ?? Number.POSITIVE_INFINITY;
  }
}
