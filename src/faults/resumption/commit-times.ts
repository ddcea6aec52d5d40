import { COMMIT_TIMES_MAX } from "./limits.ts";

/**
 * Estimates when each revision of the store was committed. The fault tests use these times to decide whether a client missed
 * changes when it resumed a watch.
 *
 * The input comes from the masters' journals of client requests. If a journal mentions revision R at time T, then R and all
 * earlier revisions were committed by T, so the estimate is an upper bound.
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
