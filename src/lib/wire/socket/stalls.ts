import { LATE_PERIODS_MAX, STALL_CHECK_MS } from "./limits.ts";

let checkedMs: number | undefined;
let totalMs = 0;

/** Returns for how long in all this thread has stood still since the first call, for example because its process was paused. */
export function totalStalledMs(): number {
  if (checkedMs === undefined) setInterval(totalStalledMs, STALL_CHECK_MS).unref();
  const nowMs = performance.now();
  const gapMs = nowMs - (checkedMs ?? nowMs);
  if (gapMs > LATE_PERIODS_MAX * STALL_CHECK_MS) totalMs += gapMs;
  checkedMs = nowMs;
  return totalMs;
}
