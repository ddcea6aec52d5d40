import type { ClientEvent, WatchEnd } from "../table/index.js";
import { DEAF_AFTER_BACKOFF_MS, DEAF_MS, SILENCE_MS, SILENCES_MAX } from "./limits.js";

export type Opening = Extract<ClientEvent, { readonly kind: "watch opened" }>;

/** A fault of the masters, from its start until all take writes again. */
export interface FaultSpan {
  readonly startMs: number;
  readonly healedMs: number;
  /** A paused master cannot tell whether a client was still there when it ended that client's watch. */
  readonly isPause: boolean;
}

export interface End {
  readonly atMs: number;
  readonly how: WatchEnd | "killed";
  /** The index of the fault that may have ended it. */
  readonly fault: number | undefined;
  /** A watch that is opened from then on may be its successor. A client can leave long before a paused master notices. */
  readonly fromMs: number;
  /** The times of that fault. Its end is not known yet when the watch ends. */
  readonly span: FaultSpan | undefined;
}

/** `sent`: the last event. `position`: the revision up to which the client lacks nothing. */
interface Progress {
  readonly sent: number;
  readonly position: number;
}

/** One watch at one master. */
export class Watch {
  readonly opening: Opening;
  end: End | undefined;
  successor: Watch | undefined;
  /** It continues a watch that a fault ended, so its client's backoff may have grown. */
  followsFault = false;
  /** It has no successor, but its user has opened a watch since that shares keys with it and continues no other. */
  mayBeContinued = false;
  firstEvent: { readonly revision: number; readonly atMs: number } | undefined;
  /** The revision up to which the client had everything before this watch. A master that lags may begin the watch earlier. */
  priorPosition = 0;
  /** By the index of a fault, the longest time from an event's commit to its delivery. */
  readonly gapsMs = new Map<number, number>();
  #progress: Progress;
  #lastMs: number;
  readonly #silences: (Progress & { readonly untilMs: number; readonly fromMs: number })[] = [];

  constructor(opening: Opening) {
    this.opening = opening;
    this.#progress = { sent: 0, position: this.start };
    this.#lastMs = opening.atMs;
  }

  /** Its events come after this revision. */
  get start(): number {
    return this.opening.after ?? this.opening.present ?? 0;
  }

  /** How long its client may stay away after its end. */
  get patienceMs(): number {
    return this.followsFault ? DEAF_AFTER_BACKOFF_MS : DEAF_MS;
  }

  advance(revision: number, atMs: number, isEvent: boolean): void {
    if (atMs - this.#lastMs >= SILENCE_MS) this.#silences.push({ ...this.#progress, fromMs: this.#lastMs, untilMs: atMs });
    if (this.#silences.length > SILENCES_MAX) this.#silences.shift();
    const { sent, position } = this.#progress;
    this.#progress = { sent: isEvent ? revision : sent, position: Math.max(position, revision) };
    this.#lastMs = atMs;
  }

  /** A paused master goes on sending to a client that has left. Those events do not count for a successor that was opened before. */
  progressAt(atMs: number): Progress {
    const { sent, position } = this.#silences.find(({ fromMs, untilMs }) => fromMs <= atMs && atMs < untilMs) ?? this.#progress;
    return { sent, position: Math.max(position, this.priorPosition) };
  }
}

export type EndedWatch = Watch & { readonly end: End };

/** The server ended it because of a fault, so the client has to come back. */
export const isEndedByFault = ({ end: { how, fault } }: EndedWatch): boolean =>
  how === "killed" || (fault !== undefined && how !== "by the client");
