import { setTimeout as sleep } from "node:timers/promises";
import { type FaultRecord, formatVictims, type Nemesis, toFlagName } from "../../faults/chaos/index.ts";
import { formatShortDuration } from "../../faults/table/index.ts";
import { pluralize } from "../../lib/base/words/index.ts";

// A long fault stalls the command for minutes, so the user needs to see what the run is waiting for.

const POLL_MS = 1_000;
/** A wait is first mentioned after this time, so that short faults take one line each. */
const FIRST_NOTICE_MS = 5_000;
const REPEAT_MS = 15_000;

export interface ProgressSource {
  readonly faults: readonly FaultRecord[];
  /** Returns how many faults may still come, or undefined if there is no such limit. */
  countRemaining(): number | undefined;
  /** Describes what the run waits for, or returns undefined. */
  describeWait(): string | undefined;
}

export const formatRemaining = (count: number): string => `at most ${count} more`;

export function formatPlan({ playsMax, typicalMs }: Nemesis["plan"], endsWhenCovered: boolean): string {
  const size = `at most ${playsMax} faults, replays included, in about ${pluralize(Math.max(1, Math.round(typicalMs / 60_000)), "minute")}`;
  return endsWhenCovered ? `the run plays ${size}` : `trying each fault takes ${size}; then they repeat until the command ends`;
}

/** Prints whole lines instead of redrawing one, because the command writes to the same terminal. */
export async function announceWaits(source: ProgressSource, announce: (text: string) => void, signal: AbortSignal): Promise<void> {
  let last = { faultCount: 0, dueMs: Date.now() + FIRST_NOTICE_MS };
  while (!signal.aborted) {
    await sleep(POLL_MS, undefined, { signal }).catch(() => {});
    const fault = source.faults.at(-1);
    if (fault !== undefined && source.faults.length > last.faultCount)
      last = { faultCount: source.faults.length, dueMs: fault.startMs + FIRST_NOTICE_MS };
    const wait = source.describeWait();
    if (wait === undefined || Date.now() < last.dueMs || signal.aborted) continue;
    last = { ...last, dueMs: Date.now() + REPEAT_MS };
    const remaining = source.countRemaining();
    announce(`  ${describeFault(fault)}: waiting for ${wait}${remaining === undefined ? "" : `; ${formatRemaining(remaining)}`}`);
  }
}

function describeFault(fault: FaultRecord | undefined): string {
  if (fault === undefined) return "before the first fault";
  const subject = [toFlagName(fault.name), formatVictims(fault)].filter(Boolean).join(" of ");
  return Number.isFinite(fault.endMs) ? `after ${subject}` : `${subject}, for ${formatShortDuration(Date.now() - fault.startMs)} now`;
}
