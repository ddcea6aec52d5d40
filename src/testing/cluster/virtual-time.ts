import type { Clock, Timer } from "../../lib/host/index.ts";
import { requireRealTimers } from "../../lib/host/node/index.ts";
import { Schedule, SimClock } from "../../lib/host/sim/index.ts";

/** Real time between two looks at a request that left the process. */
const ELSEWHERE_LOOK_MS = 1;
/** Real time for which a request that left the process holds up the clock: followed logs do not end. */
const ELSEWHERE_MS_MAX = 2_000;

/** Node's own: tests replace the global ones to move `Date` and timers of their program. */
const REAL = { setImmediate, setTimeout, performance };

/** A caller that waits for a moment: called at the end of each one, when all work that was due has been done. */
interface Waiter {
  /** Time may pass up to here for it. */
  readonly untilMs: number;
  /** True: it has seen what it waited for. */
  isDone(): boolean;
  resume(): void;
}

/**
 * The one clock of everything in a simulated cluster. What is due now runs by itself. Time moves to the next event only when nothing due is
 * left, each promise that could settle has settled, no request is on its way out of the process, and a caller waits for a later moment.
 *
 * That all promises have settled is known without counting them: nothing in the cluster waits for the disk, a thread or a socket, so after one
 * turn of the event loop, in which Node empties the queues of promises and ticks, whatever still waits does so for the clock.
 */
export class VirtualTime {
  readonly clock: Clock;
  readonly #schedule = new Schedule();
  readonly #sim: SimClock;
  readonly #waiters = new Set<Waiter>();
  #awaited = 0;
  #isRunning = false;
  /** Requests that left the process. */
  #elsewhere: () => number = () => 0;
  /** How many of them are not waited for any more. */
  #ignored = 0;

  constructor(startWallMs: number) {
    requireRealTimers(REAL.setImmediate);
    const sim = new SimClock(this.#schedule, 1, startWallMs);
    this.#sim = sim;
    const scheduled = (timer: Timer): Timer => {
      this.#wake();
      return timer;
    };
    this.clock = {
      monotonicMs: () => sim.monotonicMs(),
      wallMs: () => sim.wallMs(),
      after: (delayMs, run) => scheduled(sim.after(delayMs, run)),
      soon: (run) => {
        sim.soon(run);
        this.#wake();
      },
    };
  }
  get nowMs(): number {
    return this.#schedule.nowMs;
  }

  /** `count` says how many requests are on their way to servers outside of the process. */
  watchElsewhere(count: () => number): void {
    this.#elsewhere = count;
  }

  /** Time passes as far as this needs it. */
  async during<T>(work: Promise<T>): Promise<T> {
    this.#awaited++;
    this.#wake();
    try {
      return await work;
    } finally {
      this.#awaited--;
    }
  }

  /** Resolves at the end of the first moment in which `isDone`, or of `untilMs`. */
  reach(untilMs: number, isDone: () => boolean = () => false): Promise<void> {
    return new Promise((resume) => {
      this.#schedule.at(untilMs, () => undefined);
      this.#waiters.add({ untilMs, isDone, resume });
      this.#wake();
    });
  }

  /** Nothing that is still scheduled runs any more. */
  end(): void {
    this.#sim.die();
  }

  #wake(): void {
    if (this.#isRunning) return;
    this.#isRunning = true;
    void this.#run();
  }
  async #run(): Promise<void> {
    for (;;) {
      await loopTurn();
      const { nextMs } = this.#schedule;
      if (nextMs === undefined || nextMs > this.nowMs) {
        if (await this.#isBusyElsewhere()) continue;
        if (this.#resumeWaiters()) continue;
        if (nextMs === undefined || !this.#mayPassTo(nextMs)) break;
      }
      this.#schedule.step();
    }
    this.#isRunning = false;
  }

  /** True: a caller goes on, and may make more work that is due now. */
  #resumeWaiters(): boolean {
    const over = [...this.#waiters].filter((waiter) => waiter.untilMs <= this.nowMs || waiter.isDone());
    for (const waiter of over) {
      this.#waiters.delete(waiter);
      waiter.resume();
    }
    return over.length > 0;
  }
  #mayPassTo(nextMs: number): boolean {
    if (this.#awaited > 0) return true;
    for (const waiter of this.#waiters) if (waiter.untilMs >= nextMs) return true;
    return false;
  }

  /** Waits for requests that left the process. True: there were some, and their answers may have made work. */
  async #isBusyElsewhere(): Promise<boolean> {
    this.#ignored = Math.min(this.#ignored, this.#elsewhere());
    if (this.#elsewhere() === this.#ignored) return false;
    const untilMs = REAL.performance.now() + ELSEWHERE_MS_MAX;
    while (this.#elsewhere() > this.#ignored) {
      if (REAL.performance.now() > untilMs) this.#ignored = this.#elsewhere();
      else await new Promise((resolve) => REAL.setTimeout(resolve, ELSEWHERE_LOOK_MS));
    }
    return true;
  }
}

const loopTurn = (): Promise<void> => new Promise((resolve) => REAL.setImmediate(resolve));
