import type { Json } from "../../../src/kube/meta/index.ts";
import type { Random } from "../../../src/lib/base/index.ts";
import { pick } from "../weather.ts";
import { type Surroundings, sleep } from "./client.ts";
import { type History, KIND_NAMES } from "./history.ts";
import { Readers, SELECTORS } from "./readers.ts";
import { Writers } from "./writers.ts";

/** Up to this many calls run concurrently, so that calls stuck on an unhealthy master do not take the load off the others. */
const OPEN_CALLS_MAX = 40;
/** The number of writes for each one-off list or watch. */
const WRITES_PER_READ = 4;
/** After the last call, the watchers get this long to reach the last revision. */
const CATCH_UP_MS_MAX = 60_000;

/** Runs clients that write, list and watch until `stop`, and records their history. */
export class Workload {
  readonly #around: Surroundings;
  readonly #readers: Readers;
  readonly #writers: Writers;
  #isStopping = false;
  #end: { readonly revision: number; readonly dueMs: number } | undefined;

  constructor(around: Surroundings) {
    this.#around = around;
    this.#readers = new Readers(around);
    this.#writers = new Writers(around, this.#readers);
  }
  get record(): Omit<History, "changes" | "reviewLagMs"> {
    const [{ calls, reviews }, { gets, lists, watches }] = [this.#writers, this.#readers];
    return { calls, reviews, gets, lists, watches };
  }
  review(path: string, body: Json): Promise<Json> {
    return this.#writers.review(path, body);
  }
  /** See `Writers.volley`. It must have ended before `stop`. */
  volley(random: Random, master: number): Promise<void> {
    return this.#writers.volley(random, master);
  }
  stop(): void {
    this.#isStopping = true;
  }

  /** Resolves after `stop`, once all calls have ended and all watchers have caught up. `pauseMs` is the mean time between calls. */
  async run(random: Random, pauseMs: number): Promise<void> {
    const watchers = SELECTORS.map((selectorOf, i) => {
      const own = random.fork(`watcher ${i}`);
      return this.#readers.follow(own, { kind: pick(own, KIND_NAMES), selector: selectorOf(own) }, (reached) => this.#isCaughtUp(reached));
    });
    await Promise.all([this.#call(random, pauseMs), ...watchers]);
  }

  async #call(random: Random, pauseMs: number): Promise<void> {
    const open = new Set<Promise<void>>();
    const failures: unknown[] = [];
    for (let i = 0; !this.#isStopping && failures.length === 0; i++) {
      await sleep(this.#around, random.below(2 * pauseMs));
      if (open.size >= OPEN_CALLS_MAX) continue;
      const work = this.#callAnyhow(random.fork(`call ${i}`));
      const call: Promise<void> = work.catch((error: unknown) => void failures.push(error)).finally(() => open.delete(call));
      open.add(call);
    }
    await Promise.all(open);
    for (const kind of KIND_NAMES) await this.#readers.listCurrent(random, kind, {});
    this.#end = { revision: this.#readers.newest, dueMs: this.#around.clock.monotonicMs() + CATCH_UP_MS_MAX };
    if (failures.length > 0) throw failures[0];
  }

  #callAnyhow(random: Random): Promise<void> {
    if (!random.chance(1, WRITES_PER_READ + 1)) return this.#writers.callAnyhow(random);
    const kind = pick(random, KIND_NAMES);
    return random.chance(1, 4) ? this.#readers.watchFromState(random, kind) : this.#readers.listAnyhow(random, kind);
  }

  #isCaughtUp(reached: number): boolean {
    if (this.#end === undefined) return false;
    const { revision, dueMs } = this.#end;
    if (reached < revision && this.#around.clock.monotonicMs() > dueMs) throw new Error(`a watcher stays at ${reached} of ${revision}`);
    return reached >= revision;
  }
}
