import type { Baseline, Finding, Invariants, Plan } from "../../faults/search/index.ts";
import { Run } from "./run.ts";
import type { SearchConfig } from "./search-config.ts";
import { Testbed } from "./testbed.ts";
import type { Outcome } from "./types.ts";

// Runs one fault plan of `trimast try` against the controller under test on a new cluster, and stops that cluster
// afterwards. The outcome is compared with the baseline, which is the same test recorded without faults.

/** Holds everything that is needed to run a plan. */
export interface PlanRunInputs {
  readonly config: SearchConfig;
  readonly baseline: Baseline;
  readonly invariants: Invariants | undefined;
}

/** Optional controls for one run. The callbacks are called before the run's cluster (the `Testbed`) is closed. */
export interface PlanRunOptions {
  /**
   * Signals that the time limit for the whole set of plans has expired. It stops a run only before the run has detected a failure.
   * In contrast, `config.signal` reports an interruption such as Ctrl-C, and stops any run.
   */
  readonly timeLimitSignal?: AbortSignal;
  /** Decides whether a wrong state gets extra time to be corrected. */
  readonly isWorthWaiting?: (testbed: Testbed, finding: Finding) => boolean;
  /** Called when the run has produced an outcome. */
  readonly onEnded?: (testbed: Testbed, outcome: Outcome) => Promise<void>;
  /** Called instead of `onEnded` if the run was interrupted or reached the time limit. */
  readonly onStopped?: (testbed: Testbed) => void;
}

export async function runPlanOnce(
  { config, baseline, invariants }: PlanRunInputs,
  plan: Plan,
  options: PlanRunOptions = {},
): Promise<Outcome> {
  const { timeLimitSignal, isWorthWaiting, onEnded, onStopped } = options;
  const testbed = await Testbed.open(config, invariants);
  testbed.timeLimitSignal = timeLimitSignal;
  try {
    const outcome = await new Run(testbed, {
      plan,
      baseline,
      isWorthWaiting: (finding) => isWorthWaiting?.(testbed, finding) === true,
    }).execute();
    await onEnded?.(testbed, outcome);
    return outcome;
  } catch (error) {
    const hasReachedTimeLimit = error === timeLimitSignal?.reason;
    if (config.signal.aborted || hasReachedTimeLimit) onStopped?.(testbed);
    throw error;
  } finally {
    await testbed.close();
  }
}
