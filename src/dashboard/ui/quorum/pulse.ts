import { signal } from "@preact/signals";
import { fetchApi } from "../api.js";

// The write probe behind the dashboard's latency chart. The page keeps posting to /trimast/pulse, which commits an empty write through
// Raft, and records how long each request takes.

export interface LatencySample {
  /** The time at which the attempt finished. */
  readonly atMs: number;
  /** How long a write took, including earlier failed attempts. It is undefined if this attempt failed. */
  readonly ms: number | undefined;
  /** If this attempt or the attempts directly before it failed, the time at which the first of them began. */
  readonly failedSinceMs?: number;
}

/** The chart shows at most this much history. */
export const CHART_SPAN_MS = 60_000;
/** The probe usually writes at the normal interval. It uses the fast interval after a failed write, and after `speedUpWriteProbe`. */
const NORMAL_INTERVAL_MS = 500;
const FAST_INTERVAL_MS = 25;
const FAST_PERIOD_MS = 10_000;
/** A write without an answer for this long counts as failed. */
const WRITE_TIMEOUT_MS = 1_000;

export const samples = signal<readonly LatencySample[]>([]);
let fastUntilMs = 0;

/**
 * Switches to the fast interval for FAST_PERIOD_MS. The dashboard calls this when the user acts on a control-plane member, for example
 * by killing it, so that the chart shows the effect in detail.
 */
export const speedUpWriteProbe = (): void => {
  fastUntilMs = Date.now() + FAST_PERIOD_MS;
};

const sendProbeWrite = (): Promise<boolean> =>
  fetchApi("/trimast/pulse", { method: "POST", signal: AbortSignal.timeout(WRITE_TIMEOUT_MS) }).then(
    () => true,
    () => false,
  );

/** Starts the probe, and returns a function that stops it. The probe's writes change neither the store's data nor its revision. */
export function startWriteProbe(): () => void {
  let isStopped = false;
  // Discard old samples. The probe does not run on the dashboard's other pages, and a chart line across that gap would be misleading.
  samples.value = [];
  const probeLoop = async (): Promise<void> => {
    let failedSinceMs: number | undefined;
    // Discard the first write, whose latency would reflect the loading of the page.
    await sendProbeWrite();
    while (!isStopped) {
      const startMs = Date.now();
      const succeeded = await sendProbeWrite();
      const atMs = Date.now();
      // Drop samples that are too old for the chart. Also drop the sample of the previous attempt if it failed, because the new sample
      // covers the whole outage through `failedSinceMs`.
      const recent = samples.value.filter((sample) => sample.atMs > atMs - CHART_SPAN_MS && sample.ms !== undefined);
      if (!succeeded) failedSinceMs ??= startMs;
      const ms = succeeded ? atMs - (failedSinceMs ?? startMs) : undefined;
      samples.value = [...recent, { atMs, ms, ...(failedSinceMs !== undefined && { failedSinceMs }) }];
      if (succeeded) failedSinceMs = undefined;
      await new Promise((resolve) => setTimeout(resolve, atMs < fastUntilMs || !succeeded ? FAST_INTERVAL_MS : NORMAL_INTERVAL_MS));
      if (!document.hidden) continue;
      // Browsers throttle hidden pages, which would distort the samples, so wait until the page is visible.
      await new Promise<void>((resolve) => document.addEventListener("visibilitychange", () => resolve(), { once: true }));
      failedSinceMs = undefined;
    }
  };
  void probeLoop();
  return () => {
    isStopped = true;
  };
}
