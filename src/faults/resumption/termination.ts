import { CLOSE_DELAY_MS, FAULT_AFTERMATH_MS } from "./limits.ts";
import type { FaultSpan, Watch, WatchTermination } from "./watch.ts";

// A chaos run kills, pauses and partitions masters (control-plane processes), one fault at a time. This file decides which of these
// faults, if any, ended a client's watch. It also computes the earliest time at which the client may have reopened the watch, which is
// needed to pair the ended watch with the one that resumes it.

/** The end of a watch as seen on its master, before a cause is assigned. `how` is "killed" if the master died. */
export interface ObservedEnd extends Pick<WatchTermination, "how" | "atMs"> {
  /** The watch reached the timeout that its client had requested. */
  readonly isTimeout?: true;
  /** If the master died, this is when its death was noticed. The watch ended at an unknown time between `atMs` and this one. */
  readonly noticedMs?: number;
}

export function describeTermination(watch: Watch, end: ObservedEnd, faults: readonly FaultSpan[]): WatchTermination {
  const isVoluntary =
    end.how === "by the client" && !faultIndexesDuring(faults, end.atMs, end.atMs).some((i) => faults[i]?.stalls(watch.journal));
  const faultIndex = isVoluntary ? undefined : findCause(watch, end, faults);
  const faultSpan = faultIndex === undefined ? undefined : faults[faultIndex];
  // If the master died, `end.atMs` is only a lower bound. The watch cannot have ended before the fault that ended it began.
  const atMs = Math.max(end.atMs, faultSpan?.startMs ?? 0);
  return { how: end.how, faultIndex, faultSpan, earliestReopenMs: findEarliestReopenMs(end.how, atMs, faultSpan), atMs };
}

/** Returns the index of the latest fault that may have ended the watch, or undefined if the end is unrelated to any fault. */
function findCause(
  watch: Watch,
  { how, atMs, noticedMs = atMs, isTimeout }: ObservedEnd,
  faults: readonly FaultSpan[],
): number | undefined {
  const index = faultIndexesDuring(faults, atMs, noticedMs).at(-1);
  if (index === undefined || isTimeout) return undefined;

  // If the client opened the watch after the fault began and then closed it itself, the watch was just short-lived.
  const isRoutineClose = how === "by the client" && watch.opening.atMs > (faults[index]?.startMs ?? 0);
  return isRoutineClose ? undefined : index;
}

/**
 * Returns the earliest time at which the client may have reopened the watch on another master. That can be before `endMs`, because the
 * old master records a disconnection up to `CLOSE_DELAY_MS` late.
 */
function findEarliestReopenMs(how: WatchTermination["how"], endMs: number, fault: FaultSpan | undefined): number {
  // For a killed master, `endMs` is already the earliest possible end.
  if (how === "killed") return endMs;
  // A paused master notices only after the pause that its client has disconnected.
  if (fault?.isPause) return fault.startMs;
  return endMs - CLOSE_DELAY_MS;
}

/**
 * Returns the indexes of the faults that overlap the period. A fault counts until `FAULT_AFTERMATH_MS` after it was healed, because
 * clients notice the recovery late. `faults` must be in chronological order.
 */
export function faultIndexesDuring(faults: readonly FaultSpan[], fromMs: number, toMs: number): readonly number[] {
  const lastEndedBeforePeriod = faults.findLastIndex(({ healedMs }) => healedMs + FAULT_AFTERMATH_MS < fromMs);
  const first = lastEndedBeforePeriod + 1;
  return faults.slice(first).flatMap(({ startMs }, i) => (startMs <= toMs ? [first + i] : []));
}
