/** How far the plans of `trimast try` have come. */
export interface Pace {
  readonly jobs: number;
  readonly selectedPlanCount: number;
  readonly finishedCount: number;
  /** The time since the first plan began. Unlike the durations of finished plans, it includes confirmations and running plans. */
  readonly elapsedMs: number;
  /** For each unfinished plan that has begun a long wait, the time that is left of it. */
  readonly longWaitsLeftMs: readonly number[];
}

/** Estimates the time for the current long waits and for this many further plans. Returns undefined while there is nothing to go by. */
export function estimateMs(
  { jobs, selectedPlanCount, finishedCount, elapsedMs, longWaitsLeftMs }: Pace,
  plans: number,
): number | undefined {
  const measuredCount = finishedCount + longWaitsLeftMs.length;
  if (measuredCount === 0) return undefined;
  const waitsMs = longWaitsLeftMs.reduce((sum, ms) => sum + ms, 0);
  const planMs = (elapsedMs * Math.min(jobs, selectedPlanCount) + waitsMs) / measuredCount;
  return Math.round(Math.max((waitsMs + plans * planMs) / jobs, ...longWaitsLeftMs));
}
