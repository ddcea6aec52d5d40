import type { ClientEvent, WatchEnd } from "../table/index.js";
import { DELIVERY_PAUSE_MS, DELIVERY_PAUSES_MAX, REOPEN_TIMEOUT_AFTER_BACKOFF_MS, REOPEN_TIMEOUT_MS } from "./limits.js";

// A chaos run kills, pauses and partitions masters (control-plane processes) while the user's program runs, and checks that the program
// resumes its watches at the right revision. Each master logs when a watch is opened, what it sends, and when it ends. This file holds
// the state of one watch, as reconstructed from that log. The new watch with which a client resumes an ended one is called its
// successor.

/** The log entry for a newly opened watch. */
export type WatchOpening = Extract<ClientEvent, { readonly kind: "watch opened" }>;

/** The period of a master fault, from its start until all masters accept writes again. */
export interface FaultSpan {
  readonly startMs: number;
  /** This is Infinity while the fault lasts, and is updated afterwards. */
  readonly healedMs: number;
  /**
   * True if the fault paused a master. When that master later ends a watch, it is unknown whether the client was still
   * connected.
   */
  readonly isPause: boolean;
}

export interface WatchTermination {
  readonly atMs: number;
  /** Says how the server or the client ended the watch. "killed" means that its master died. */
  readonly how: WatchEnd | "killed";
  /** The fault that may have ended the watch, as an index into the run's list of faults. */
  readonly fault: number | undefined;
  /**
   * The earliest time at which the client may have opened the successor. It can be long before `atMs`, because a paused master notices
   * only later that its client has disconnected.
   */
  readonly fromMs: number;
  /** The period of the fault that `fault` refers to. */
  readonly span: FaultSpan | undefined;
}

interface Progress {
  /** The revision of the last event that was sent to the client, or 0 if there was none. */
  readonly sent: number;
  /** The revision up to which the client has missed nothing. Unlike `sent`, it also advances with progress notifications. */
  readonly position: number;
}

/** One watch at one master. */
export class Watch {
  readonly opening: WatchOpening;
  end: WatchTermination | undefined;
  successor: Watch | undefined;
  /** True if this watch is the successor of a watch that a fault ended. The client's reconnect backoff may then have grown. */
  isResumedAfterFault = false;
  /**
   * True if this watch ended without a successor, but the same user then opened a new watch on overlapping keys. The client may have
   * replaced this watch with the new one, so it must not be reported for failing to resume.
   */
  mayHaveBeenReplaced = false;
  firstEvent: { readonly revision: number; readonly atMs: number } | undefined;
  /**
   * If this watch is a successor, the revision up to which the client had already received everything when it opened the watch. This
   * can be higher than `startRevision` if the watch was opened on a master that lags.
   */
  priorPosition = 0;
  /** Maps each fault's index to the longest delivery gap during that fault: the time from an event's commit to its delivery. */
  readonly gapsMs = new Map<number, number>();
  #progress: Progress;
  #lastDeliveryMs: number;
  /** Recent periods in which the watch sent nothing, each with the progress that it had during that period. */
  readonly #deliveryPauses: (Progress & { readonly untilMs: number; readonly fromMs: number })[] = [];

  constructor(opening: WatchOpening) {
    this.opening = opening;
    this.#progress = { sent: 0, position: this.startRevision };
    this.#lastDeliveryMs = opening.atMs;
  }

  /**
   * The watch's events come after this revision. It is the revision that the client requested (`after`), or else the master's revision
   * at the time when the watch was opened (`present`).
   */
  get startRevision(): number {
    return this.opening.after ?? this.opening.present ?? 0;
  }

  /** Returns how long the client may take to reopen this watch after it ends. */
  get reopenTimeoutMs(): number {
    return this.isResumedAfterFault ? REOPEN_TIMEOUT_AFTER_BACKOFF_MS : REOPEN_TIMEOUT_MS;
  }

  /**
   * Records that the master sent an event at this revision, or a progress notification if `isEvent` is false. If the watch had sent
   * nothing for a long time, that period is saved for `progressAt`.
   */
  advance(revision: number, atMs: number, isEvent: boolean): void {
    if (atMs - this.#lastDeliveryMs >= DELIVERY_PAUSE_MS)
      this.#deliveryPauses.push({ ...this.#progress, fromMs: this.#lastDeliveryMs, untilMs: atMs });
    if (this.#deliveryPauses.length > DELIVERY_PAUSES_MAX) this.#deliveryPauses.shift();
    const { sent, position } = this.#progress;
    this.#progress = { sent: isEvent ? revision : sent, position: Math.max(position, revision) };
    this.#lastDeliveryMs = atMs;
  }

  /**
   * Returns the watch's progress at the given time. A master that resumes after a pause may send events to a client
   * that has already reconnected elsewhere, and those must not count as received.
   */
  progressAt(atMs: number): Progress {
    const { sent, position } = this.#deliveryPauses.find(({ fromMs, untilMs }) => fromMs <= atMs && atMs < untilMs) ?? this.#progress;
    return { sent, position: Math.max(position, this.priorPosition) };
  }
}

export type EndedWatch = Watch & { readonly end: WatchTermination };

/** Returns whether the server ended the watch because of a fault, so that the client has to reopen it. */
export const isEndedByFault = ({ end: { how, fault } }: EndedWatch): boolean =>
  how === "killed" || (fault !== undefined && how !== "by the client");
