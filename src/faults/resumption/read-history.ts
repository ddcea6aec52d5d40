import type { ReadCoverage } from "../table/index.ts";
import { READ_AFTER_OPEN_MS, RECENT_READS_MAX } from "./limits.ts";

/** A get, list or range request for the watched keys. It is partial if it may have returned only some of them. */
export interface Read extends Pick<ReadCoverage, "revision" | "isPartial"> {
  readonly atMs: number;
}

/**
 * Holds a client's latest reads of keys that it also watches, for the check that it misses no events when a fault breaks its watch.
 *
 * A client may catch up by reading the keys again, just before or after it opens a new watch. But if it polls the keys anyway, such a
 * read may be a coincidence, so this class also detects polling. A read is a poll if it happens while a watch is open, and the client
 * opens no watch within READ_AFTER_OPEN_MS before or after it.
 */
export class ReadHistory {
  readonly recent: Read[] = [];
  /** Reads up to this time were removed from `recent` to limit its size. */
  droppedUntilMs = Number.NEGATIVE_INFINITY;
  lastPollMs = Number.NEGATIVE_INFINITY;
  #lastWatchOpenedMs = 0;
  /** The time of a read that will count as polling, unless a watch is opened right after it. */
  #possiblePollMs: number | undefined;

  add(read: Read, hasOpenWatch: boolean): void {
    this.#confirmPoll(read.atMs);
    if (hasOpenWatch && read.atMs - this.#lastWatchOpenedMs > READ_AFTER_OPEN_MS) this.#possiblePollMs ??= read.atMs;

    this.recent.push(read);
    if (this.recent.length <= RECENT_READS_MAX) return;
    const dropped = this.recent.splice(0, RECENT_READS_MAX / 2);
    this.droppedUntilMs = dropped.at(-1)?.atMs ?? read.atMs;
  }

  onWatchOpened(atMs: number): void {
    this.#confirmPoll(atMs);
    this.#possiblePollMs = undefined;
    this.#lastWatchOpenedMs = atMs;
  }

  #confirmPoll(nowMs: number): void {
    if (this.#possiblePollMs === undefined || nowMs - this.#possiblePollMs <= READ_AFTER_OPEN_MS) return;
    this.lastPollMs = this.#possiblePollMs;
    this.#possiblePollMs = undefined;
  }
}
