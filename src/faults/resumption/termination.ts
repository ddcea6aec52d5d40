import { CLOSE_DELAY_MS, FAULT_AFTERMATH_MS } from "./limits.js";
import type { FaultSpan, Watch, WatchTermination } from "./watch.js";

// A chaos run kills, pauses and partitions masters (control-plane processes), one fault at a time. This file decides which of these
// faults, if any, ended a client's watch.

export interface ObservedEnd extends Pick<WatchTermination, "how" | "atMs"> {
  /** The watch reached the timeout that its client had requested. */
  readonly isTimeout?: true;
  /** If the master died, the exact time is unknown. It is between `atMs` and this time. */
  readonly noticedMs?: number;
}

export function describeTermination(watch: Watch, end: ObservedEnd, faults: readonly FaultSpan[]): WatchTermination {
  const faultIndex = findCause(watch, end, faults);
  const faultSpan = faultIndex === undefined ? undefined : faults[faultIndex];
  const atMs = Math.max(end.atMs, faultSpan?.startMs ?? 0);
  return { how: end.how, faultIndex, faultSpan, earliestReopenMs: findEarliestReopenMs(end.how, atMs, faultSpan), atMs };
}

/** Returns the index of the fault that may have ended the watch. */
function findCause(
  watch: Watch,
  { how, atMs, noticedMs = atMs, isTimeout }: ObservedEnd,
  faults: readonly FaultSpan[],
): number | undefined {
  const index = faultIndexesDuring(faults, atMs, noticedMs).at(-1);
  if (index === undefined || isTimeout) return undefined;

  // A client that opens and closes a watch within one fault closes its watches routinely.
  const isRoutineClose = how === "by the client" && watch.opening.atMs > (faults[index]?.startMs ?? 0);
  return isRoutineClose ? undefined : index;
}

/** A client may reopen its watch on another master before the old master has recorded the end. */
function findEarliestReopenMs(how: WatchTermination["how"], endMs: number, fault: FaultSpan | undefined): number {
  if (how === "killed") return endMs;
  // A paused master notices only after the pause that its client has disconnected.
  if (fault?.isPause) return fault.startMs;
  return endMs - CLOSE_DELAY_MS;
}

/** `faults` must be in chronological order. */
export function faultIndexesDuring(faults: readonly FaultSpan[], fromMs: number, toMs: number): readonly number[] {
  const first = faults.findLastIndex(({ healedMs }) => healedMs + FAULT_AFTERMATH_MS < fromMs) + 1;
  return faults.slice(first).flatMap(({ startMs }, i) => (startMs <= toMs ? [first + i] : []));
}
