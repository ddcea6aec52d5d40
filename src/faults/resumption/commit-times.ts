import { COMMIT_TIMES_MAX } from "./limits.js";

/** Estimates commit times from the journals: a revision was committed no later than when it, or a later one, was first seen. */
export class CommitTimes {
  #marks: { revision: number; readonly atMs: number }[] = [];

  get newest(): number {
    return this.#marks.at(-1)?.revision ?? 0;
  }
  /** Calls must be made in chronological order. */
  note(revision: number, atMs: number): void {
    const last = this.#marks.at(-1);
    if (revision <= this.newest) return;
    if (last?.atMs === atMs) last.revision = revision;
    else this.#marks.push({ revision, atMs });
    if (this.#marks.length > COMMIT_TIMES_MAX) this.#marks = this.#marks.slice(COMMIT_TIMES_MAX / 2);
  }
  /** Returns infinity for a revision that has not been seen yet. */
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
