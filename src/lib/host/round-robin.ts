import type { Steps } from "../base/index.ts";
import type { Clock } from "./clock.ts";

/**
 * All jobs together get this much time per event loop iteration, although a single step may take longer. It is small
 * because an etcd write spans several iterations, and each of them can be delayed by this much.
 */
const BUDGET_MS = 2;
/** The same budget as a number of steps, for clocks that do not advance within an iteration, such as the simulated clock of tests. */
const BUDGET_STEPS = 32;

/**
 * Runs long jobs in short steps, in turn, so that the event loop stays responsive. All jobs share one time budget per
 * iteration, so the delay for other work does not grow with their number.
 */
export class RoundRobin {
  readonly #clock: Pick<Clock, "monotonicMs" | "soon">;
  readonly #jobs = new Set<() => boolean>();
  #isScheduled = false;

  constructor(clock: Pick<Clock, "monotonicMs" | "soon">) {
    this.#clock = clock;
  }

  /** Calls `step`, which must not throw, until it returns false. Adding it again while it is queued changes nothing. */
  add(step: () => boolean): void {
    this.#jobs.add(step);
    this.#schedule();
  }

  /** Resolves with the result of the work, or rejects with what it throws. */
  runToCompletion<T>(steps: Iterator<void, T, void>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.add(() => {
        try {
          const next = steps.next();
          if (next.done) resolve(next.value);
          return next.done !== true;
        } catch (error) {
          reject(error);
          return false;
        }
      });
    });
  }

  /** Like `runToCompletion`, for work that has a single step. */
  runOnce<T>(work: () => T): Promise<T> {
    return this.runToCompletion({ next: () => ({ done: true, value: work() }) });
  }

  #schedule(): void {
    if (this.#isScheduled || this.#jobs.size === 0) return;
    this.#isScheduled = true;
    // Like `setImmediate`, `soon` runs the callback after pending I/O has been handled.
    this.#clock.soon(this.#run);
  }
  readonly #run = (): void => {
    const deadlineMs = this.#clock.monotonicMs() + BUDGET_MS;
    let stepsLeft = BUDGET_STEPS;
    // A job that is added again goes to the end, where this loop finds it.
    for (const step of this.#jobs) {
      this.#jobs.delete(step);
      if (step()) this.#jobs.add(step);
      stepsLeft--;
      if (stepsLeft === 0 || this.#clock.monotonicMs() >= deadlineMs) break;
    }
    this.#isScheduled = false;
    this.#schedule();
  };
}

/** Admits a few jobs at a time to a `RoundRobin`, for work whose memory grows while it runs. The others wait in order. */
export class JobQueue {
  readonly #roundRobin: RoundRobin;
  readonly #limits: { readonly runningMax: number; readonly waitingMax: number };
  readonly #waiting: (() => void)[] = [];
  #running = 0;

  constructor(clock: Pick<Clock, "monotonicMs" | "soon">, limits: { readonly runningMax: number; readonly waitingMax: number }) {
    this.#roundRobin = new RoundRobin(clock);
    this.#limits = limits;
  }

  /** True if the caller must refuse further jobs. */
  get isFull(): boolean {
    return this.#waiting.length >= this.#limits.waitingMax;
  }

  async runToCompletion<T>(steps: Steps<T>): Promise<T> {
    if (this.#running < this.#limits.runningMax) this.#running++;
    else await new Promise<void>((admit) => this.#waiting.push(admit));
    try {
      return await this.#roundRobin.runToCompletion(steps);
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#running--;
      else next();
    }
  }
}
