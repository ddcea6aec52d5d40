import { SearchAbortedError } from "../../testing/try/types.ts";
import { TRY_BASELINE_GRACE_MS, TRY_CONFIRMATION_GRACE_MS, TRY_LIMIT_CHECK_MS } from "../limits.ts";

/**
 * Enforces the `--time-limit` of `trimast try`, which tests a controller by injecting faults. The time counts from this object's
 * construction. The command has two stages, and each may exceed the limit by its own grace period:
 * - Baseline: it sets up a cluster and runs the user's test steps without faults, to record the expected behavior.
 * - Plans: it runs the steps again once for each plan. A plan says which faults to inject and when.
 */
export class TimeLimit {
  readonly #graceExpired = new AbortController();
  readonly #limitReached = new AbortController();
  /** This signal is aborted when the current stage's grace period has expired too. All remaining work must then stop. */
  readonly graceExpiredSignal: AbortSignal = this.#graceExpired.signal;
  /** This signal is aborted when the limit is reached during the plans. No further plan starts, and running plans are cut short. */
  readonly limitReachedSignal: AbortSignal = this.#limitReached.signal;
  readonly #deadlineMs: number;
  readonly #logPath: string;

  /** `logPath` is the log of the baseline stage. The error message refers to it if that stage times out. */
  constructor(limitMs: number, logPath: string) {
    this.#deadlineMs = performance.now() + limitMs;
    this.#logPath = logPath;
  }

  get leftMs(): number {
    return this.#deadlineMs - performance.now();
  }

  /**
   * Runs `work`, which executes the plans. The grace period leaves time to confirm a failure that was detected before the limit, by
   * running its plan again.
   */
  enforceDuringPlans<T>(work: () => Promise<T>): Promise<T> {
    const workUntilLimit = (): Promise<T> => this.#runWithDeadline(this.#limitReached, work, 0);
    return this.#runWithDeadline(this.#graceExpired, workUntilLimit, TRY_CONFIRMATION_GRACE_MS);
  }

  /** Runs `work`, and aborts `controller` if `work` is still running `graceMs` after the limit. */
  #runWithDeadline<T>(controller: AbortController, work: () => Promise<T>, graceMs: number): Promise<T> {
    const check = (): void => {
      if (this.leftMs + graceMs <= 0) controller.abort();
    };
    const timer = setInterval(check, TRY_LIMIT_CHECK_MS);
    check();
    return work().finally(() => clearInterval(timer));
  }

  /**
   * Runs `work`, which is part of the baseline stage. Without this limit, a step could wait forever for a cluster whose objects never
   * stop changing. Throws SearchAbortedError, which ends the command, if `work` fails after the grace period has expired.
   */
  async enforceDuringBaseline<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await this.#runWithDeadline(this.#graceExpired, work, TRY_BASELINE_GRACE_MS);
    } catch (error) {
      if (!this.graceExpiredSignal.aborted) throw error;
      const fix = `increase --time-limit, or check ${this.#logPath} for a step that never finishes`;
      throw new SearchAbortedError("baseline failed", "the setup and the runs without faults did not finish within --time-limit", fix);
    }
  }
}
