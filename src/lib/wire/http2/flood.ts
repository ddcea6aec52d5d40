import {
  BACKLOG_MS_MAX,
  BYTES_PER_REPLY,
  CONNECTION_WINDOW_BYTES,
  FLOOD_BUDGET,
  FLOOD_PERIOD_MS,
  IDLE_FRAMES_MAX,
  INVITED_FRAMES_MAX,
  REFUND_PER_RESPONSE,
  REPLIES_PER_FRAME,
  RESETS_MAX,
  STREAM_ERRORS_MAX,
} from "./limits.ts";

/** What each kind of wasted work takes from the budget. */
export const COST = {
  unservedStream: FLOOD_BUDGET / RESETS_MAX,
  uninvitedFrame: FLOOD_BUDGET / IDLE_FRAMES_MAX,
  streamError: FLOOD_BUDGET / STREAM_ERRORS_MAX,
} as const;
const BUDGET_PER_MS = FLOOD_BUDGET / FLOOD_PERIOD_MS;

/**
 * Judges a peer by the work that it causes beyond the work that it is served. Whatever our own output invited is free, whichever
 * type of frame it is and however late it comes. Everything else is charged to one budget, which responses and each new period refill.
 *
 * The methods that run for every request only add to a number. Limits and the clock are applied when something is charged.
 */
export class FloodGuard {
  readonly #nowMs: () => number;
  #periodStartMs: number;
  #balance = FLOOD_BUDGET;
  #responses = 0;
  #invitedFrames = 0;
  #invitedBytes = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
    this.#periodStartMs = nowMs();
  }

  /** Call this for a new stream, and for a frame that we send of our own accord. Acknowledgements invite nothing. */
  inviteReplies(dataBytes = 0): void {
    this.#invitedFrames += REPLIES_PER_FRAME + ((dataBytes / BYTES_PER_REPLY) | 0);
  }

  /** A peer may fill the window of a stream before it learns that we have reset the stream. */
  inviteLateData(windowBytes: number): void {
    this.#invitedBytes = Math.min(this.#invitedBytes + Math.max(0, windowBytes), CONNECTION_WINDOW_BYTES);
  }

  noteResponse(): void {
    this.#responses++;
  }

  /** After a stall, each call that expired meanwhile arrives together with its reset, so the budget of that time is added for one period. */
  expectBacklog(stalledMs: number): void {
    this.#periodStartMs = this.#nowMs();
    this.#balance = Math.max(this.#balance, FLOOD_BUDGET + Math.min(stalledMs, BACKLOG_MS_MAX) * BUDGET_PER_MS);
  }

  /** Accounts for a frame that carries no part of a request or response. Returns false if the peer is flooding. */
  admitFrame(): boolean {
    if (this.#invitedFrames === 0) return this.charge(COST.uninvitedFrame);
    this.#invitedFrames = Math.min(this.#invitedFrames, INVITED_FRAMES_MAX) - 1;
    return true;
  }

  /** Accounts for DATA on a closed stream. Returns false if the peer is flooding. */
  admitLateData(bytes: number): boolean {
    if (bytes === 0 || bytes > this.#invitedBytes) return this.admitFrame();
    this.#invitedBytes -= bytes;
    return true;
  }

  /** Returns false if the budget is used up. */
  charge(cost: number): boolean {
    this.#refill();
    this.#balance -= cost;
    return this.#balance >= 0;
  }

  #refill(): void {
    const nowMs = this.#nowMs();
    if (nowMs - this.#periodStartMs >= FLOOD_PERIOD_MS) {
      this.#periodStartMs = nowMs;
      this.#balance = FLOOD_BUDGET;
    }
    if (this.#balance < FLOOD_BUDGET) this.#balance = Math.min(this.#balance + this.#responses * REFUND_PER_RESPONSE, FLOOD_BUDGET);
    this.#responses = 0;
  }
}
