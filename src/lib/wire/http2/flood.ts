import { BACKLOG_MS_MAX, BACKLOG_RESETS_PER_MS, FLOOD_PERIOD_MS, IDLE_FRAMES_MAX, RESETS_MAX, STREAM_ERRORS_MAX } from "./limits.js";

/** Frames that answer one of ours: for about every DATA frame, gRPC clients send a PING to measure bandwidth and a WINDOW_UPDATE. */
const ECHOES_A_DATA_FRAME = 4;

/** Counts per period the frames that cost us work without serving a request. */
export class FloodGuard {
  readonly #nowMs: () => number;
  #periodStartMs: number;
  #idleFrames = 0;
  #resets = 0;
  #streamErrors = 0;
  #echoes = 0;
  /** DATA frames that we sent in this period, and responses without any. */
  dataFramesSent = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
    this.#periodStartMs = nowMs();
  }

  #newPeriod(): void {
    const now = this.#nowMs();
    if (now - this.#periodStartMs >= FLOOD_PERIOD_MS) this.#startPeriod(now);
  }

  #startPeriod(now: number): void {
    this.#periodStartMs = now;
    this.#idleFrames = 0;
    this.#resets = 0;
    this.#streamErrors = 0;
    this.#echoes = 0;
    this.dataFramesSent = 0;
  }

  /** After a stall, each call that expired meanwhile arrives together with its reset. They are allowed for one period. */
  expectBacklog(stalledMs: number): void {
    const unused = Math.min(0, this.#resets);
    this.#startPeriod(this.#nowMs());
    this.#resets = Math.min(unused, -Math.min(stalledMs, BACKLOG_MS_MAX) * BACKLOG_RESETS_PER_MS);
  }

  /** Counts a frame that does no useful work; returns true when there are too many. */
  idle(): boolean {
    this.#newPeriod();
    return ++this.#idleFrames > IDLE_FRAMES_MAX;
  }

  /**
   * Counts a PING, a WINDOW_UPDATE, or the reset of a closed stream. Only frames beyond those that the sent DATA frames explain count as
   * idle. Otherwise a busy client would look like a flood.
   */
  echo(): boolean {
    return ++this.#echoes > this.dataFramesSent * ECHOES_A_DATA_FRAME && this.idle();
  }

  /** Counts a stream that the peer reset before its response began; returns true when there are too many. */
  reset(): boolean {
    this.#newPeriod();
    return ++this.#resets > RESETS_MAX;
  }

  /** Counts a stream that we reset after a protocol error of the peer; returns true when there are too many. */
  streamError(): boolean {
    this.#newPeriod();
    return ++this.#streamErrors > STREAM_ERRORS_MAX;
  }
}
