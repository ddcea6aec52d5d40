import { signal } from "@preact/signals";
import { ask } from "../api.js";

export interface Beat {
  readonly atMs: number;
  /** How long a write took, including earlier failed attempts. It is undefined if this attempt failed. */
  readonly ms: number | undefined;
  /** When the first of the failed attempts began. */
  readonly failedSinceMs?: number;
}

/** How far the chart reaches back. */
export const SHOWN_MS = 60_000;
/** Between two writes: usually, and for a while after something was done to a master. */
const CALM_MS = 500;
const CLOSE_MS = 25;
const CLOSE_FOR_MS = 10_000;
/** A write without an answer for this long counts as failed. */
const LOST_MS = 1_000;

export const beats = signal<readonly Beat[]>([]);
let closeUntilMs = 0;

/** Something was done to a master: measure closely. */
export const lookClosely = (): void => {
  closeUntilMs = Date.now() + CLOSE_FOR_MS;
};

const write = (): Promise<boolean> =>
  ask("/trimast/pulse", { method: "POST", signal: AbortSignal.timeout(LOST_MS) }).then(
    () => true,
    () => false,
  );

/**
 * Writes through the log again and again, and measures how long clients like this page have to wait. The entries change nothing, not even the
 * revision.
 */
export function measure(): () => void {
  let isOver = false;
  // Nothing was measured while another page was open, and a line across that gap would be misleading.
  beats.value = [];
  const turn = async (): Promise<void> => {
    let failedSinceMs: number | undefined;
    // Discard the first write, whose latency would reflect the loading of the page.
    await write();
    while (!isOver) {
      const began = Date.now();
      const isGood = await write();
      const atMs = Date.now();
      // Consecutive failed attempts are merged into one beat.
      const kept = beats.value.filter((beat) => beat.atMs > atMs - SHOWN_MS && beat.ms !== undefined);
      if (!isGood) failedSinceMs ??= began;
      const ms = isGood ? atMs - (failedSinceMs ?? began) : undefined;
      beats.value = [...kept, { atMs, ms, ...(failedSinceMs !== undefined && { failedSinceMs }) }];
      if (isGood) failedSinceMs = undefined;
      await new Promise((resolve) => setTimeout(resolve, atMs < closeUntilMs || !isGood ? CLOSE_MS : CALM_MS));
      if (!document.hidden) continue;
      // A hidden page is slowed down by the browser: what it measures then says nothing.
      await new Promise<void>((seen) => document.addEventListener("visibilitychange", () => seen(), { once: true }));
      failedSinceMs = undefined;
    }
  };
  void turn();
  return () => {
    isOver = true;
  };
}
