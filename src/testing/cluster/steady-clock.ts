import type { Clock, Timer } from "../../lib/host/index.ts";

const POLL_MS = 20;
/** A stall of this process advances the cluster's clock by at most this much, so that the stall causes no Raft election. */
const STALL_ELAPSED_MS_MAX = 50;

/**
 * A clock that omits the time in which this process is stalled. In a test cluster all masters share the
 * process, so they would mistake a stall for each other's failure, elect another leader and drop the connections of the
 * program under test. That would be a fault that the test did not plan.
 */
export class SteadyClock implements Clock {
  readonly #clock: Clock;
  #lastReadMs: number;
  #stalledMs = 0;
  #heartbeatTimer: Timer | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#lastReadMs = clock.monotonicMs();
    this.#heartbeat();
  }

  monotonicMs(): number {
    const nowMs = this.#clock.monotonicMs();
    // The heartbeat reads this clock every POLL_MS, so a much longer gap is a stall. At most STALL_ELAPSED_MS_MAX of a gap count as time.
    this.#stalledMs += Math.max(0, nowMs - this.#lastReadMs - STALL_ELAPSED_MS_MAX);
    this.#lastReadMs = nowMs;
    return nowMs - this.#stalledMs;
  }

  wallMs(): number {
    return this.#clock.wallMs();
  }

  after(delayMs: number, run: () => void): Timer {
    const dueMs = this.monotonicMs() + delayMs;
    const runIfDue = (): void => {
      const leftMs = dueMs - this.monotonicMs();
      if (leftMs <= 0) run();
      else timer = this.#clock.after(leftMs, runIfDue);
    };
    let timer = this.#clock.after(delayMs, runIfDue);
    return { cancel: () => timer.cancel() };
  }

  soon(run: () => void): void {
    this.#clock.soon(run);
  }

  stop(): void {
    this.#heartbeatTimer?.cancel();
  }

  /** Reads the clock regularly, to distinguish an idle process from a stalled one. */
  #heartbeat(): void {
    this.monotonicMs();
    this.#heartbeatTimer = this.#clock.after(POLL_MS, () => this.#heartbeat());
  }
}
