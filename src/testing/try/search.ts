import type { Plan } from "../../faults/search/index.ts";
import { PlanJudge } from "./plan-judge.ts";
import type { PreparedSearch } from "./prepare.ts";
import type { SearchOptions } from "./search-config.ts";
import type { PlanResult } from "./types.ts";

// `trimast try` searches for bugs in a controller by running a test once for each plan of faults. This file distributes the plans among
// parallel workers.

/**
 * Runs the plans in order, within the limits of `options`. If the user interrupts the search (`config.signal`), all plans in progress
 * are stopped, and the results so far are returned.
 */
export async function runPlans(prepared: PreparedSearch, plans: readonly Plan[], options: SearchOptions): Promise<readonly PlanResult[]> {
  const { signal: interruptSignal } = prepared.config;
  const results: PlanResult[] = [];
  const judge = new PlanJudge(prepared, options);
  const queue = plans.map((plan, i) => ({ number: i + 1, plan }));

  const countFailures = (): number => results.filter(({ verdict }) => verdict === "failed").length;
  const mayContinue = (): boolean => !interruptSignal.aborted && !options.timeLimitSignal.aborted && countFailures() < options.failuresMax;
  const runWorker = async (): Promise<void> => {
    for (let next = queue.shift(); next !== undefined && mayContinue(); next = queue.shift()) {
      const result = await judge.judge(next);
      results.push(result);
      options.onFinished(result);
      await judge.waitForConfirmations();
    }
  };
  // After an error in one worker, the others finish their plans, so that no cluster or process is leaked.
  const onWorkerError = (error: unknown): void => {
    queue.length = 0;
    if (error !== options.timeLimitSignal.reason) throw error;
  };

  const workers = await Promise.allSettled(Array.from({ length: options.jobs }, () => runWorker().catch(onWorkerError)));
  const failed = workers.find((worker) => worker.status === "rejected");
  if (failed !== undefined && !interruptSignal.aborted) throw failed.reason;
  return results.sort((a, b) => a.number - b.number);
}
