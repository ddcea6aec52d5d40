import { readFileSync } from "node:fs";
import { constants } from "node:os";

const STOP_SIGNALS = ["SIGTERM", "SIGINT"] as const;
type StopSignal = (typeof STOP_SIGNALS)[number];

/** This is the code that shells report for a process that a signal has ended. */
const exitBy = (signal: StopSignal): never => process.exit(128 + constants.signals[signal]);

/**
 * The kernel drops a signal for which PID 1, a container's first process, has no handler. This gives that process the default action of
 * all others: it exits, unless the program has a handler of its own. In a worker thread, which gets no signals, it has no effect.
 */
export function exitOnSignalsAsInit(): void {
  if (process.pid !== 1) return;
  const missed = findMissedSignal();
  if (missed !== undefined) exitBy(missed);
  for (const signal of STOP_SIGNALS) process.on(signal, () => process.listenerCount(signal) === 1 && exitBy(signal));
}

/**
 * While Node.js starts, it has a handler for each stop signal that removes itself and raises the signal again, which PID 1 survives. If
 * only one of the two handlers is left, the other signal has therefore arrived. Other runtimes have no such handlers.
 */
function findMissedSignal(): StopSignal | undefined {
  if ("Bun" in globalThis || "Deno" in globalThis) return undefined;
  const caught = readCaughtSignals();
  const missing = STOP_SIGNALS.filter((signal) => (caught & (1 << (constants.signals[signal] - 1))) === 0);
  return missing.length === 1 ? missing[0] : undefined;
}

/** Returns a mask of the first 16 signals that have a handler, or 0 if the system does not report them. */
function readCaughtSignals(): number {
  try {
    const [, mask = "0"] = /^SigCgt:\t([0-9a-f]+)$/m.exec(readFileSync("/proc/self/status", "utf8")) ?? [];
    return Number.parseInt(mask.slice(-4), 16);
  } catch {
    return 0;
  }
}

/** Call this before `execve`, which would discard a signal that has been caught but not yet handled. */
export async function handlePendingSignals(): Promise<void> {
  if (process.pid !== 1) return;
  // The event loop polls for signals between two of these, but not always before the first.
  await new Promise(setImmediate);
  await new Promise(setImmediate);
}
