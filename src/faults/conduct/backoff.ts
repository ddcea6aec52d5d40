// Decides whether a client retries without backoff. `trimast try`, `trimast clients` and `trimast run --chaos` all use this judge.

/** This many failures form a burst. client-go's work queue, whose backoff starts at 5 ms, makes eight attempts in a second. */
export const RETRIES_MAX = 20;
/** A client that pauses this long between its attempts is never reported. */
const PAUSE_MS_MIN = 100;
const BURST_MS = (RETRIES_MAX - 1) * PAUSE_MS_MIN;
/** A slower burst may come from a short pause or from a slow machine, so it is only a suspicion. */
const PROOF_MS = 1_000;

interface Burst {
  readonly durationMs: number;
  readonly isProven: boolean;
}

export class BackoffJudge {
  readonly #timesByKey = new Map<string, readonly number[]>();

  /**
   * Failures with the same key count as attempts at the same thing. Those that are less than `spacingMs` apart count as one. Returns the
   * burst that this failure completes, if any.
   */
  addFailure(key: string, atMs: number, spacingMs = 0): Burst | undefined {
    const earlier = this.#timesByKey.get(key)?.filter((earlierMs) => Math.round(atMs - earlierMs) < BURST_MS) ?? [];
    if (earlier.some((earlierMs) => Math.abs(atMs - earlierMs) < spacingMs)) return undefined;
    const times = [...earlier, atMs].slice(-RETRIES_MAX);
    this.#timesByKey.delete(key);
    this.#timesByKey.set(key, times);
    this.#dropOldKeys(atMs);
    const durationMs = atMs - Math.min(...times);
    return times.length < RETRIES_MAX ? undefined : { durationMs, isProven: durationMs < PROOF_MS };
  }

  /** Call this after reporting a burst, so that its failures are reported only once. */
  forget(key: string): void {
    this.#timesByKey.delete(key);
  }

  /** The map is ordered by each key's latest failure, so the search can stop at the first recent one. */
  #dropOldKeys(nowMs: number): void {
    for (const [key, times] of this.#timesByKey) {
      if (nowMs - Math.max(...times) < BURST_MS) return;
      this.#timesByKey.delete(key);
    }
  }
}
