import { NEW_WORK, type NewWork } from "../../chaos/loops/new-work.ts";
import type { Handle } from "../masters.ts";
import { Violation } from "../record.ts";
import type { Stage } from "../stage.ts";

const LOST_PODS = 5;
/** Late caches cause conflicts, and decide how many changes share one update of a status. */
const COST_FACTOR_MAX = 2;
/** One conflict makes the scheduler back off for a second, and a Job's pods are counted once a second. */
const EXTRA_MS_MAX = 3_000;

/** Compares the cost of the same work before and after faults: in virtual time, and in requests of the scheduler and the controllers. */
export class WorkMeter {
  readonly #stage: Stage;
  #requests = 0;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  /** Wraps the handler through which a master's scheduler and controllers reach the API. */
  counting(handle: Handle): Handle {
    return (request) => {
      // Events are rate limited, so those of earlier work may still be on their way.
      if (request.url.includes(NEW_WORK) && !request.url.includes("/events")) this.#requests++;
      return handle(request);
    };
  }

  /** Call this before any fault. The function that it returns repeats the work, and rejects if that costs much more. */
  async takeBaseline(work: NewWork): Promise<() => Promise<void>> {
    await work.deploy();
    const before = await this.#measure(work);
    return async () => {
      const after = await this.#measure(work);
      const text = `new work took ${after.requests} requests and ${after.ms} ms; without faults, ${before.requests} and ${before.ms} ms`;
      this.#stage.world.note(text);
      if (after.requests > before.requests * COST_FACTOR_MAX || after.ms > before.ms * COST_FACTOR_MAX + EXTRA_MS_MAX)
        throw new Violation(text);
    };
  }

  async #measure(work: NewWork) {
    this.#requests = 0;
    const ms = await work.playRound(LOST_PODS);
    return { ms: Math.round(ms), requests: this.#requests };
  }
}
