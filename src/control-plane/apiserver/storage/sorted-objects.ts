import type { CachedObject } from "./cached-object.ts";
import { prefixRangeEnd } from "./keys.ts";
import { SORTED_RUN_MAX } from "./limits.ts";
import type { Snapshot } from "./snapshot.ts";

type Run = CachedObject[];
/** A snapshot may still read these runs, so they are copied on write. */
const SHARED = new WeakSet<Run>();

/** Objects in key order, in runs that are split when full: an insertion moves only the rest of one run, however many objects there are. */
export class SortedObjects {
  /** None is empty. */
  readonly #runs: Run[] = [];

  get isEmpty(): boolean {
    return this.#runs.length === 0;
  }
  set(object: CachedObject): void {
    if (this.isEmpty) return void this.#runs.push([object]);
    const at = this.#runOf(object.key);
    const run = this.#own(at);
    const place = firstFrom(run, object.key);
    if (run[place]?.key === object.key) run[place] = object;
    else run.splice(place, 0, object);
    if (run.length <= SORTED_RUN_MAX) return;
    // If keys only grow, full runs stay full instead of being halved.
    const grows = at === this.#runs.length - 1 && run.at(-1) === object;
    this.#runs.splice(at + 1, 0, run.splice(grows ? run.length - 1 : run.length >>> 1));
  }
  delete(key: string): void {
    if (this.isEmpty) return;
    const at = this.#runOf(key);
    const run = this.#own(at);
    const place = firstFrom(run, key);
    if (run[place]?.key === key) run.splice(place, 1);
    if (run.length === 0) this.#runs.splice(at, 1);
  }
  #own(at: number): Run {
    const run = this.#runs[at] as Run;
    if (!SHARED.has(run)) return run;
    const copy = run.slice();
    this.#runs[at] = copy;
    return copy;
  }

  /** Returns the objects whose keys start with `prefix`, optionally beginning at a key. The result is valid until the next change. */
  below(prefix: string, from = prefix): Iterable<CachedObject> {
    const first = from < prefix ? prefix : from;
    return objectsOf(this.#runs, this.#runOf(first), { prefix, first });
  }
  /** Like `below`, but unaffected by later changes. It costs a pointer for each run. */
  snapshot(prefix: string, from = prefix): Snapshot {
    const first = from < prefix ? prefix : from;
    const { runs, count } = this.#between(first, prefixRangeEnd(prefix));
    for (const run of runs) SHARED.add(run);
    return { objects: objectsOf(runs, 0, { prefix, first }), count };
  }
  count(prefix: string): number {
    return this.#between(prefix, prefixRangeEnd(prefix)).count;
  }
  #between(first: string, end: string): { readonly runs: readonly Run[]; readonly count: number } {
    const runs = first < end ? this.#runs.slice(this.#runOf(first), this.#runOf(end) + 1) : [];
    const last = runs.at(-1) ?? [];
    let count = firstFrom(last, end) - last.length - firstFrom(runs[0] ?? [], first);
    for (const run of runs) count += run.length;
    return { runs, count };
  }

  /** The last run that begins at or before the key; the first when none does. */
  #runOf(key: string): number {
    let [low, high] = [0, this.#runs.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (((this.#runs[middle] as Run)[0] as CachedObject).key <= key) low = middle + 1;
      else high = middle;
    }
    return Math.max(0, low - 1);
  }
}

function* objectsOf(runs: readonly Run[], firstRun: number, { prefix, first }: { prefix: string; first: string }): Generator<CachedObject> {
  for (let at = firstRun; at < runs.length; at++) {
    const run = runs[at] as Run;
    // To read each key would wait for memory most of the time.
    const last = run.at(-1)?.key.startsWith(prefix) ? run.at(-1) : undefined;
    for (let i = firstFrom(run, first); i < run.length; i++) {
      const object = run[i] as CachedObject;
      if (last !== run[run.length - 1] && !object.key.startsWith(prefix)) return;
      yield object;
    }
  }
}

/** The place of the first that is not before the key. */
function firstFrom(run: readonly CachedObject[], key: string): number {
  let [low, high] = [0, run.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((run[middle] as CachedObject).key < key) low = middle + 1;
    else high = middle;
  }
  return low;
}
