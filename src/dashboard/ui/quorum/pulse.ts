import { signal } from "@preact/signals";
import { NO_WRITE, SLOW_WRITE } from "../../server/feed/index.ts";
import { fetchJson, Refused } from "../api.ts";
import { failedRead, isTemporary, known, LOADING, type Read } from "../parts/read.ts";
import { sleep } from "../parts/sleep.ts";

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
/** A master reports a failed write sooner, so only one that is paused or overloaded takes this long. */
const RESPONSE_MS_MAX = 2_000;

export const samples = signal<readonly LatencySample[]>([]);
/** Says whether the last attempt found out if the cluster takes writes. */
export const probeState = signal<Read<true>>(LOADING);
let fastUntilMs = 0;

/**
 * Switches to the fast interval for FAST_PERIOD_MS. The dashboard calls this when the user acts on a control-plane member, for example
 * by killing it, so that the chart shows the effect in detail.
 */
export const speedUpWriteProbe = (): void => {
  fastUntilMs = Date.now() + FAST_PERIOD_MS;
};

/**
 * Resolves with the time that the acknowledged write took in the master, or with false if the cluster took none. A master that does not
 * respond, or refuses the request, says nothing about that.
 */
const sendProbeWrite = (): Promise<{ readonly ms: number } | false | Error> =>
  fetchJson<{ readonly ms: number }>("/trimast/pulse", { method: "POST", signal: AbortSignal.timeout(RESPONSE_MS_MAX) }).catch(
    (error: Error) =>
      error instanceof Refused ? error.reason !== NO_WRITE && error : new Error("The master of this page did not respond."),
  );

/** Starts the probe, and returns a function that stops it. The probe's writes change neither the store's data nor its revision. */
export function startWriteProbe(): () => void {
  let isStopped = false;
  // Discard old samples. The probe does not run on the dashboard's other pages, and a chart line across that gap would be misleading.
  samples.value = [];
  probeState.value = LOADING;
  const probeLoop = async (): Promise<void> => {
    let failedSinceMs: number | undefined;
    // Discard the first write, whose latency would reflect the loading of the page.
    await sendProbeWrite();
    while (!isStopped) {
      const startMs = Date.now();
      const succeeded = await sendProbeWrite();
      const atMs = Date.now();
      if (isStopped) return;
      if (succeeded instanceof Refused && succeeded.reason === SLOW_WRITE) continue;
      probeState.value = succeeded instanceof Error ? failedRead(succeeded) : known(true);
      if (succeeded instanceof Error) {
        if (!isTemporary(succeeded)) return;
        failedSinceMs = undefined;
        await sleep(atMs < fastUntilMs ? FAST_INTERVAL_MS : NORMAL_INTERVAL_MS);
        continue;
      }
      // Drop samples that are too old for the chart. Also drop the sample of the previous attempt if it failed, because the new sample
      // covers the whole outage through `failedSinceMs`.
      const recent = samples.value.filter(
        (sample) => sample.atMs > atMs - CHART_SPAN_MS && (sample.ms !== undefined || sample.failedSinceMs !== failedSinceMs),
      );
      if (!succeeded) failedSinceMs ??= startMs;
      // In a slow cluster, the acknowledged write may be older than this request.
      const ms = succeeded ? Math.max(Math.round(succeeded.ms), atMs - (failedSinceMs ?? startMs)) : undefined;
      samples.value = [...recent, { atMs, ms, ...(failedSinceMs !== undefined && { failedSinceMs }) }];
      if (succeeded) failedSinceMs = undefined;
      await sleep(atMs < fastUntilMs || !succeeded ? FAST_INTERVAL_MS : NORMAL_INTERVAL_MS);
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
