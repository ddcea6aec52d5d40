import type { Finding } from "../../faults/search/index.ts";
import type { CauseClues } from "./ci/causes.ts";
import { evidenceFilePaths, saveEvidence, saveLog } from "./evidence.ts";
import { type PlanRunInputs, type PlanRunOptions, runPlanOnce } from "./play.ts";
import { choosePlanBasePath } from "./saved-plans.ts";
import type { SearchOptions } from "./search-config.ts";
import type { Testbed } from "./testbed.ts";
import type { PlanResult } from "./types.ts";

// `trimast try` tests a controller once for each plan of faults. A plan that fails is replayed to confirm the failure, but only its
// first attempt saves files for the user. Each attempt has its own `Testbed`: a cluster, the controller's processes and a log.

export type NumberedPlan = Pick<PlanResult, "number" | "plan">;
/** What went wrong (`finding`), and in which of the user's test steps. */
export type Failure = { readonly finding: Finding; readonly step: number };
type FailureVerdict = Pick<PlanResult, "verdict" | "files">;

interface FirstAttemptOptions extends Pick<PlanRunOptions, "isWorthWaiting" | "timeLimitSignal"> {
  /** If this returns false, the verdict is "unconfirmed" and no files are saved. */
  readonly isReportable?: (testbed: Testbed, failure: Failure) => boolean;
}

/**
 * Runs a plan for the first time. If the controller fails or recovers late, this saves the log and a recording of the cluster's history.
 * It also returns clues about the cause, such as the request that the fault hit, which are used to group failures.
 */
export async function runFirstAttempt(
  inputs: PlanRunInputs,
  { number, plan }: NumberedPlan,
  { basePathFor, onStopped, acceptedFindings }: SearchOptions,
  { isReportable = () => true, ...runOptions }: FirstAttemptOptions,
): Promise<{ readonly result: PlanResult; readonly clues: CauseClues }> {
  const basePath = choosePlanBasePath(basePathFor(number), { scenario: inputs.config.scenario, plan });
  const startMs = performance.now();

  const handleFailure = async (testbed: Testbed, kind: "failed" | "late", failure: Failure): Promise<FailureVerdict> => {
    const { finding } = failure;
    if (!isReportable(testbed, failure)) return { verdict: "unconfirmed" };
    const isListedInAcceptFile = acceptedFindings.accept(plan, finding);
    if (isListedInAcceptFile) return { verdict: "accepted" };
    await saveEvidence(testbed, basePath, kind === "late" ? `late: ${finding.text}` : finding.text);
    return { verdict: kind, files: evidenceFilePaths(basePath) };
  };

  // These are set in `onEnded`, because the run's cluster is gone by the time that `runPlanOnce` returns.
  let failureVerdict: FailureVerdict | undefined;
  let clues: CauseClues = { failedCall: undefined, log: "" };
  const { firstFaultText, ...playedPlan } = plan;
  const outcome = await runPlanOnce(inputs, plan, {
    ...runOptions,
    onEnded: async (testbed, ended) => {
      clues = { failedCall: testbed.failedCall, log: testbed.log.text, persistentFinding: testbed.persistentFinding };
      if (firstFaultText !== undefined && "finding" in ended && !testbed.hasLastFaultHit) playedPlan.text = firstFaultText;
      if (ended.kind === "failed" || ended.kind === "late") failureVerdict = await handleFailure(testbed, ended.kind, ended);
    },
    onStopped: (testbed) => {
      saveLog(testbed, basePath, "no verdict, because the plan was stopped");
      onStopped({ number, plan, log: evidenceFilePaths(basePath).log });
    },
  });
  return {
    result: {
      number,
      plan: playedPlan,
      outcome,
      verdict: outcome.kind,
      tookMs: Math.round(performance.now() - startMs),
      ...failureVerdict,
    },
    clues,
  };
}
