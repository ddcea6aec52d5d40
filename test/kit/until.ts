import type { Clock } from "../../src/lib/host/index.ts";
import { isViolation } from "./violation.ts";

/** Long enough for a machine that has little time for each of many processes. */
const UNTIL_MS_MAX = 60_000;
const TURN_MS = 50;
const PAUSE_MS_MIN = 25;
const PAUSE_MS_MAX = 500;
/** Of the time that a probe takes: one that starts a program would take the processor from what it waits for. */
const PAUSE_FACTOR = 3;
/** The factor grows by one in this time, so that a long wait does not take a quarter of a core from the tests beside it. */
const PAUSE_GROWTH_MS = 1_000;

let turns = 0;
setInterval(() => turns++, TURN_MS).unref();
/** How long this process has run. While the machine stands still, or gives its processors to others, no time passes here either. */
export const awakeMs = (): number => turns * TURN_MS;

export interface UntilOptions {
  readonly timeoutMs?: number;
  /** Pauses for this long after each probe. By default the pauses grow, which would distort a measurement of the wait. */
  readonly everyMs?: number;
  /** By default, a probe that throws is repeated. */
  readonly endsAtError?: boolean;
  /** A wait in a simulation needs its virtual time, and `everyMs` as well, because the growing pauses depend on real time. */
  readonly time?: Time;
}
interface Time {
  nowMs(): number;
  sleep(ms: number): Promise<void>;
}
const REAL_TIME: Time = { nowMs: awakeMs, sleep: (ms) => new Promise((resolve) => setTimeout(resolve, ms)) };

export const timeOf = (clock: Clock): Time => ({
  nowMs: () => clock.monotonicMs(),
  sleep: (ms) => new Promise((resolve) => clock.after(ms, resolve)),
});
export class WaitTimeout extends Error {}

/** Waits for a condition, not for luck: fails with `what` and the last thing seen when the deadline passes. */
export async function until<T>(
  what: string,
  probe: () => Promise<T | undefined | false> | T | undefined | false,
  options: number | UntilOptions = {},
): Promise<T> {
  const settings: UntilOptions = typeof options === "number" ? { timeoutMs: options } : options;
  const { timeoutMs = UNTIL_MS_MAX, everyMs, endsAtError, time = REAL_TIME } = settings;
  const fromMs = time.nowMs();
  const deadline = fromMs + timeoutMs;
  let last: unknown;
  for (;;) {
    const beganMs = performance.now();
    try {
      const value = await probe();
      if (value !== undefined && value !== false) return value;
    } catch (error) {
      // A later probe may succeed, and that would hide a finding.
      if (endsAtError || isViolation(String(error))) throw error;
      last = error;
    }
    if (time.nowMs() > deadline)
      throw new WaitTimeout(`not in ${timeoutMs} ms: ${what}${last === undefined ? "" : ` (last: ${String(last)})`}`, { cause: last });
    const pauseMs = (PAUSE_FACTOR + (time.nowMs() - fromMs) / PAUSE_GROWTH_MS) * (performance.now() - beganMs);
    await time.sleep(everyMs ?? Math.min(Math.max(pauseMs, PAUSE_MS_MIN), PAUSE_MS_MAX));
  }
}

/** Waits as `until` does, but returns the last result at the deadline, so that the caller can report it. An error ends the wait. */
export async function lastSeen<T>(look: () => Promise<T> | T, isDone: (seen: T) => boolean, options: UntilOptions): Promise<T> {
  const { timeoutMs = UNTIL_MS_MAX, time = REAL_TIME } = options;
  const deadline = time.nowMs() + timeoutMs;
  const probe = async () => {
    const seen = await look();
    return (isDone(seen) || time.nowMs() > deadline) && { seen };
  };
  return (await until("the last result", probe, { ...options, timeoutMs: Number.POSITIVE_INFINITY, endsAtError: true })).seen;
}
