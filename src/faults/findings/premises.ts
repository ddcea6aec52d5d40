import type { Period } from "../calls/index.ts";
import { formatShortDuration } from "../table/index.ts";

// Every verdict assumes that the machine ran, and most assume that a quorum served. This file keeps the times in which they did not.

/** A probe of the quorum that is answered later than this has waited for an election, or for a busy machine. */
const PROBE_MS_MAX = 500;
/** This much stalling can break the shortest deadline by which a client is judged. */
const STALLED_MS_MAX = 1_500;
/** An election takes far less. This is below the margin that an outage has when it is said to last through a long fault. */
const NO_QUORUM_MS_MAX = 7_000;
const PERIODS_MAX = 100_000;

/** Returns how much of `whole` lies in any of the periods, which may overlap. */
export function measureOverlap(periods: readonly Period[], whole: Period): number {
  let [sumMs, countedUntilMs] = [0, whole.startMs];
  for (const { startMs, endMs } of periods.toSorted((a, b) => a.startMs - b.startMs)) {
    const untilMs = Math.max(countedUntilMs, Math.min(endMs, whole.endMs));
    sumMs += Math.max(0, untilMs - Math.max(startMs, countedUntilMs));
    countedUntilMs = untilMs;
  }
  return sumMs;
}

const append = (periods: Period[], period: Period): void => void (periods.push(period) > PERIODS_MAX && periods.shift());

export class Premises {
  probeCount = 0;
  readonly #stalls: Period[] = [];
  readonly #quorumLosses: Period[] = [];
  readonly #slowProbes: Period[] = [];
  #lastAnswerMs: number | undefined;

  /** No client is to blame for a wait in these periods. */
  get excused(): readonly Period[] {
    return [...this.#stalls, ...this.#quorumLosses, ...this.#slowProbes];
  }

  addStall(stall: Period): void {
    append(this.#stalls, stall);
  }

  /** The quorum may have been lost at any time since the last answer. */
  addProbe({ startMs, endMs }: Period, isAnswered: boolean): void {
    this.probeCount++;
    if (!isAnswered) append(this.#quorumLosses, { startMs: this.#lastAnswerMs ?? startMs, endMs });
    else if (endMs - startMs > PROBE_MS_MAX) append(this.#slowProbes, { startMs, endMs });
    if (isAnswered) this.#lastAnswerMs = endMs;
  }

  /** Says why a fault that was played in this period proves nothing. */
  findBreach(period: Period, needsQuorum: boolean): string | undefined {
    const [stalledMs, lostMs] = [measureOverlap(this.#stalls, period), measureOverlap(this.#quorumLosses, period)];
    if (stalledMs >= STALLED_MS_MAX) return `the machine stalled for ${formatShortDuration(stalledMs)}`;
    return needsQuorum && lostMs >= NO_QUORUM_MS_MAX ? `no quorum served for ${formatShortDuration(lostMs)}` : undefined;
  }
}
