import type { Finding, Invariants, Plan, Reference } from "../../faults/search/index.js";
import { Run } from "./run.js";
import { type SearchInputs, Stage } from "./stage.js";
import type { Outcome } from "./types.js";

// Runs one fault plan of `trimast try` against the controller under test on a new cluster, and stops that cluster
// afterwards. The outcome is compared with the baseline, which is the same test recorded without faults.

/** Holds everything that is needed to run a plan. */
export interface PlayInputs {
  readonly base: SearchInputs;
  readonly reference: Reference;
  readonly invariants: Invariants | undefined;
}

/** The functions are called while the run's cluster still exists. */
export interface PlayOptions {
  /** Signals the search's time limit, which stops a run only before it has detected a failure. */
  readonly stop?: AbortSignal;
  /** Decides whether a wrong state gets extra time to be corrected. */
  readonly isWorthWaiting?: (stage: Stage, finding: Finding) => boolean;
  readonly onEnded?: (stage: Stage, outcome: Outcome) => Promise<void>;
  readonly onStopped?: (stage: Stage) => void;
}

export async function playOnce({ base, reference, invariants }: PlayInputs, plan: Plan, options: PlayOptions = {}): Promise<Outcome> {
  const { stop, isWorthWaiting, onEnded, onStopped } = options;
  const stage = await Stage.open(base, invariants);
  stage.stop = stop;
  try {
    const outcome = await new Run(stage, {
      plan,
      reference,
      isWorthWaiting: (finding) => isWorthWaiting?.(stage, finding) === true,
    }).play();
    await onEnded?.(stage, outcome);
    return outcome;
  } catch (error) {
    if (base.signal.aborted || error === stop?.reason) onStopped?.(stage);
    throw error;
  } finally {
    await stage.close();
  }
}
