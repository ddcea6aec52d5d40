import type { PlanResult } from "../../testing/try/types.ts";
import { collectRaces, countVerdict, hasRecovered, isPartial, listOpenAlarms, summarizeBaseline, type TryReport } from "./report.ts";

/**
 * Builds the output of `trimast try -o json`. That command runs a controller first without faults (the baseline), and then once for each
 * plan of faults. Scripts depend on these keys.
 */
export function reportJson(report: TryReport) {
  const { results, tookMs, baseline } = report;
  return {
    verdict: decideOverallVerdict(report),
    partial: isPartial(report),
    reference: { ...summarizeBaseline(baseline), fromFile: report.isBaselineCached },
    plans: report.selectedPlanCount,
    allPlans: report.totalPlanCount,
    stopped: report.stoppedPlans.map(({ number, plan, log }) => ({ number, fault: plan.kind, plan: plan.text, log })),
    played: results.length,
    passed: countVerdict(report, "passed"),
    failed: countVerdict(report, "failed"),
    accepted: countVerdict(report, "accepted"),
    // The controller recovered, but only after the timeout.
    late: countVerdict(report, "late"),
    // The controller reached the expected states, but through a different sequence of changes than in the baseline.
    anotherTrace: countVerdict(report, "another trace"),
    races: collectRaces(report),
    denied: report.deniedRequests,
    tookMs: Math.round(tookMs),
    medianPlanMs: medianMs(results) ?? null,
    allPlansMs: report.allPlansMs ?? null,
    results: results.map(resultJson),
  };
}

/** Returns "none" if no plan had a conclusive result, or an alarm is still open. A known failure that the user has accepted counts as a pass. */
function decideOverallVerdict(report: TryReport): "failed" | "passed" | "none" {
  if (countVerdict(report, "failed") > 0) return "failed";
  if (listOpenAlarms(report).length > 0) return "none";
  return report.results.some((result) => hasRecovered(result) || result.verdict === "accepted") ? "passed" : "none";
}

function resultJson({ number, plan, verdict, outcome, tookMs, files, sameAs }: PlanResult) {
  const { kind: _, ...details } = outcome;
  return {
    number,
    fault: plan.kind,
    plan: plan.text,
    verdict,
    tookMs,
    ...details,
    ...(files && { files }),
    // The number of an earlier plan that had the same verdict and cause.
    ...(sameAs && { sameAs }),
  };
}

function medianMs(results: readonly PlanResult[]): number | undefined {
  const times = results.map(({ tookMs }) => tookMs).sort((a, b) => a - b);
  return times[Math.floor(times.length / 2)];
}
