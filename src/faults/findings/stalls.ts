import type { EntryOf } from "./entries.js";
import { BACKLOG_MS, STALL_MS, WAKE_MS } from "./limits.js";

export interface FaultyMaster {
  readonly name: string;
  readonly isPaused: boolean;
  /** The fault ended at this time, which is Infinity while it lasts. */
  readonly endMs: number;
  /** The master recorded its first entry after the fault at this time. */
  readonly wokeMs: number;
}

/** Counts how many of one client's calls stall at a faulty master, and how many the other masters serve meanwhile. */
export class StallCounter {
  stalled = 0;
  served = 0;
  /** The latest stalled call began at this time. A paused master cannot record that. */
  lastStallMs = 0;

  add(call: EntryOf<"call">, { name, isPaused, endMs, wokeMs }: FaultyMaster): void {
    const beganMs = call.atMs - call.tookMs;
    if (call.master !== name) {
      if (!call.isError && beganMs < endMs) this.served++;
    } else if (isPaused) {
      if (call.atMs >= endMs && beganMs < wokeMs + (call.isAbandoned ? WAKE_MS : BACKLOG_MS)) this.stalled++;
    } else if (beganMs < endMs && (call.tookMs >= STALL_MS || call.isAbandoned)) {
      this.stalled++;
      this.lastStallMs = Math.max(this.lastStallMs, beganMs);
    }
  }

  formatShare(noun: string): string {
    const total = this.stalled + this.served;
    return `${this.stalled} of ${total} ${noun} (${Math.ceil((100 * this.stalled) / total)}%)`;
  }
}
