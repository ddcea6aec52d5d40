import type { Finding, Plan } from "../../faults/search/index.js";
import type { PreparedSearch } from "./prepare.js";
import { Run } from "./run.js";
import { Stage } from "./stage.js";
import type { Outcome } from "./types.js";

// Runs ("plays") one plan of `trimast try` on a new cluster, and stops that cluster afterwards. A plan is one fault
// scenario for the controller under test, the reference records the same test without faults, and the `Stage` holds the
// run's cluster.

/** Holds everything that is needed to play a plan. */
export type PlayInputs = Pick<PreparedSearch, "base" | "reference" | "invariants">;

/** The functions are called while the run's cluster still exists. */
export interface PlayOptions {
  /** Signals the search's time limit, which stops a run only before it has detected a failure. */
  readonly stop?: AbortSignal;
  /** Decides whether a wrong state gets extra time to heal. */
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
