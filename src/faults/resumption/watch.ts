import type { ClientEvent, WatchEnd } from "../table/index.js";
import { DELIVERY_PAUSE_MS, DELIVERY_PAUSES_MAX, REOPEN_TIMEOUT_AFTER_BACKOFF_MS, REOPEN_TIMEOUT_MS } from "./limits.js";

// Tracks how far one watch has progressed, based on its master's journal. A chaos run uses this to check that the
// watch's successor (the watch with which the client resumes it after a fault) starts at the right revision.

export type WatchOpening = Extract<ClientEvent, { readonly kind: "watch opened" }>;

/** The period of a master fault, from its start until all masters accept writes again. */
export interface FaultSpan {
  readonly startMs: number;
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
  /** The index of the fault that may have ended the watch. */
  readonly fault: number | undefined;
  /** A watch opened from this time on may be the successor. A client can disconnect long before a paused master notices. */
  readonly fromMs: number;
  /** The period of that fault. Its end is not known yet when the watch ends. */
  readonly span: FaultSpan | undefined;
}

/** `sent` is the revision of the last event, and `position` is the revision up to which the client has missed nothing. */
interface Progress {
  readonly sent: number;
  readonly position: number;
}

/** One watch at one master. */
export class Watch {
  readonly opening: WatchOpening;
  end: WatchTermination | undefined;
  successor: Watch | undefined;
  /** This watch resumes one that a fault ended, so its client's backoff may have grown. */
  followsFault = false;
  /** This watch has no successor, but its user has since opened a watch with overlapping keys that does not resume an earlier one. */
  mayBeContinued = false;
  firstEvent: { readonly revision: number; readonly atMs: number } | undefined;
  /**
   * The client had received everything up to this revision before it opened this watch. On a master that lags, the
   * watch may start at an earlier revision.
   */
  priorPosition = 0;
  /** Maps each fault's index to the longest time from an event's commit to its delivery. */
  readonly gapsMs = new Map<number, number>();
  #progress: Progress;
  #lastDeliveryMs: number;
  readonly #deliveryPauses: (Progress & { readonly untilMs: number; readonly fromMs: number })[] = [];

  constructor(opening: WatchOpening) {
    this.opening = opening;
    this.#progress = { sent: 0, position: this.startRevision };
    this.#lastDeliveryMs = opening.atMs;
  }

  /** The watch's events come after this revision: the one that the client requested, or else the master's current one. */
  get startRevision(): number {
    return this.opening.after ?? this.opening.present ?? 0;
  }

  /** Returns how long the client may take to reopen this watch after it ends. */
  get reopenTimeoutMs(): number {
    return this.followsFault ? REOPEN_TIMEOUT_AFTER_BACKOFF_MS : REOPEN_TIMEOUT_MS;
  }

  /**
   * Records that an event, or else a progress notification, was sent at this revision. Long pauses are remembered for
   * `progressAt`.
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
