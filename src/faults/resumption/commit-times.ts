import { COMMIT_TIMES_MAX } from "./limits.js";

/** When revisions were committed, as far as the journals show: at the latest when that revision or a later one was first seen. */
export class CommitTimes {
  #marks: { revision: number; readonly atMs: number }[] = [];

  get newest(): number {
    return this.#marks.at(-1)?.revision ?? 0;
  }
  /** Calls come in the order of their times. */
  note(revision: number, atMs: number): void {
    const last = this.#marks.at(-1);
    if (revision <= this.newest) return;
    if (last?.atMs === atMs) last.revision = revision;
    else this.#marks.push({ revision, atMs });
    if (this.#marks.length > COMMIT_TIMES_MAX) this.#marks = this.#marks.slice(COMMIT_TIMES_MAX / 2);
  }
  /** Infinite for a revision that was not seen yet. */
  msOf(revision: number): number {
    let [low, high] = [0, this.#marks.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#marks[middle]?.revision ?? 0) < revision) low = middle + 1;
      else high = middle;
    }
    return this.#marks[low]?.atMs ?? Number.POSITIVE_INFINITY;
  }
}
