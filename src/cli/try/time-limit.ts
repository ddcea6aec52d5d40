import { SearchAbortedError } from "../../testing/try/types.js";
import { TRY_LEARNING_GRACE_MS, TRY_LIMIT_CHECK_MS, TRY_VERDICT_GRACE_MS } from "../limits.js";

/**
 * Enforces the `--time-limit` of `trimast try`, which counts from this object's construction. The command first runs
 * the user's test without faults, and then once for each plan (fault scenario). Both parts get a grace period after the
 * limit.
 */
export class TimeLimit {
  readonly #graceExpired = new AbortController();
  readonly #limitReached = new AbortController();
  /** This aborts everything that still runs when the grace period after the limit is over. */
  readonly signal: AbortSignal = this.#graceExpired.signal;
  /** This aborts the plans when the limit is reached. */
  readonly stop: AbortSignal = this.#limitReached.signal;
  readonly #deadlineMs: number;
  readonly #logPath: string;

  /** `logPath` is the log file that the error message points to if a run without faults times out. */
  constructor(limitMs: number, logPath: string) {
    this.#deadlineMs = performance.now() + limitMs;
    this.#logPath = logPath;
  }
  get leftMs(): number {
    return this.#deadlineMs - performance.now();
  }
  /**
   * Runs the plans. `stop` aborts at the limit, and `signal` after a grace period in which detected failures can still
   * be confirmed.
   */
  duringPlans<T>(work: () => Promise<T>): Promise<T> {
    return this.#runWithDeadline(this.#graceExpired, () => this.#runWithDeadline(this.#limitReached, work, 0), TRY_VERDICT_GRACE_MS);
  }
  #runWithDeadline<T>(controller: AbortController, work: () => Promise<T>, graceMs: number): Promise<T> {
    const check = (): void => {
      if (this.leftMs + graceMs <= 0) controller.abort();
    };
    const timer = setInterval(check, TRY_LIMIT_CHECK_MS);
    check();
    return work().finally(() => clearInterval(timer));
  }
  /**
   * Limits the runs without faults, whose steps otherwise have no deadline while the cluster keeps changing. Throws
   * SearchAbortedError.
   */
  async beforePlans<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await this.#runWithDeadline(this.#graceExpired, work, TRY_LEARNING_GRACE_MS);
    } catch (error) {
      if (!this.signal.aborted) throw error;
      const fix = `raise it, or look for a step that does not end in ${this.#logPath}`;
      // The category "reference" means that the runs without faults could not be completed.
      throw new SearchAbortedError("reference", "the setup and the runs without faults did not end within --time-limit", fix);
    }
  }
}
