import type { ClientEvent, WatchEnd } from "../table/index.ts";
import { IDLE_PERIOD_MS_MIN, IDLE_PERIODS_MAX, REFUSAL_MS, REOPEN_TIMEOUT_AFTER_BACKOFF_MS, REOPEN_TIMEOUT_MS } from "./limits.ts";

// `trimast run --chaos` kills, pauses and partitions masters (control-plane processes) while the user's program runs. If such a fault
// ends a watch, the program must resume it by opening a new watch, the successor. A checker verifies that the successor starts at the
// right revision. For that, each master logs when a watch is opened, what it sends, and when it ends. This file holds the state of one
// watch, as reconstructed from that log.
//
// The log can show more than the client has received. For example:
// 1. A master sends revision 5, and is then paused.
// 2. The client gives up, and opens the successor on another master. It correctly asks for the events after revision 5.
// 3. The first master continues, and sends revision 9 on the old connection before it notices that the client is gone.
//
// The successor must be compared with revision 5, not 9. So a watch remembers its recent idle periods, in which it sent nothing, and
// how far it had got before each of them.

/** The log entry for a newly opened watch. */
export type WatchOpening = Extract<ClientEvent, { readonly kind: "watch opened" }>;

/** The period of a fault (a kill, pause or partition of a master), from its start until all masters accept writes again. */
export interface FaultSpan {
  readonly startMs: number;
  /** The time at which all masters accepted writes again. It is Infinity until then. */
  readonly healedMs: number;
  /**
   * True if the fault paused a master's process. A paused master cannot see a client disconnect, so its log does not show when the
   * client gave up a watch.
   */
  readonly isPause: boolean;
  /** True if the fault left no majority, so that no client could resume a watch. */
  readonly isOutage: boolean;
  /** The time at which the healing began. It is Infinity until then. */
  readonly endMs: number;
  /** Returns whether the fault holds back the events of the watches in this journal. */
  stalls(journal: string): boolean;
}

/** Describes when and why a watch ended. */
export interface WatchTermination {
  /** The time at which the watch ended, as seen by its master. */
  readonly atMs: number;
  /** Says how the server or the client ended the watch. "killed" means that its master died. */
  readonly how: WatchEnd | "killed";
  /** The index, in the run's list of faults, of the fault that may have ended the watch. Undefined if no fault is a possible cause. */
  readonly faultIndex: number | undefined;
  /** The start and end of that fault, if there is one. */
  readonly faultSpan: FaultSpan | undefined;
  /**
   * The earliest time at which the client may have opened the successor. It can be long before `atMs`, because a paused master notices
   * only later that its client has disconnected.
   */
  readonly earliestReopenMs: number;
}

/** An event, with the time for which a watch waited for it. */
export interface LateEvent {
  readonly watch: WatchOpening;
  /** This identifies the master that held the event back. It is undefined if the client had to open a new watch. */
  readonly journal: string | undefined;
  readonly dueMs: number;
  /** Until this time, the client's watch was open and silent. After that, it was up to the client to open a new one. */
  readonly heldUntilMs: number;
  readonly sentMs: number;
  /** This is false if the client may have closed the watch long before the event was sent. */
  readonly isCertain: boolean;
}

/** Describes how much of the store's history a watch has sent to its client. */
interface Progress {
  /** The revision of the last event that was sent to the client, or 0 if there was none. */
  readonly lastEventRevision: number;
  /** The revision up to which the client has missed nothing. Unlike `lastEventRevision`, progress notifications advance it too. */
  readonly caughtUpRevision: number;
}

/** A period in which a watch sent nothing, with the progress that the watch had made before that period. */
type IdlePeriod = Progress & { readonly untilMs: number; readonly fromMs: number };

/** One watch at one master. */
export class Watch {
  readonly opening: WatchOpening;
  /** The name of the journal, which identifies the master process. */
  readonly journal: string;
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
   * The revision up to which the client was already caught up when it opened this watch, through the previous watch or by reading the
   * keys again. The checker sets this on a successor.
   */
  priorCaughtUpRevision = 0;
  /** The newest revision that any watch of the same user and keys had been sent when this one was opened. */
  newestSentInGroup = 0;
  /** Maps each fault's index to the event that took longest from its commit to its delivery during that fault. */
  readonly lateEventsByFault = new Map<number, LateEvent>();
  #progress: Progress;
  #lastDeliveryMs: number;
  readonly #idlePeriods: IdlePeriod[] = [];

  constructor(opening: WatchOpening, journal: string) {
    this.journal = journal;
    this.opening = opening;
    this.#progress = { lastEventRevision: 0, caughtUpRevision: this.startRevision };
    this.#lastDeliveryMs = opening.atMs;
  }

  /** The client asked for the events after this revision. It is undefined if the client gave none. */
  get requestedRevision(): number | undefined {
    return this.opening.after;
  }

  /** The watch's events come after this revision. */
  get startRevision(): number {
    const storeRevisionAtOpening = this.opening.present;
    return this.requestedRevision ?? storeRevisionAtOpening ?? 0;
  }

  recordEvent(revision: number, atMs: number): void {
    this.#recordDelivery(/* lastEventRevision */ revision, /* caughtUpRevision */ revision, atMs);
  }

  recordProgressNotification(revision: number, atMs: number): void {
    this.#recordDelivery(this.#progress.lastEventRevision, /* caughtUpRevision */ revision, atMs);
  }

  #recordDelivery(lastEventRevision: number, caughtUpRevision: number, atMs: number): void {
    const wasIdle = atMs - this.#lastDeliveryMs >= IDLE_PERIOD_MS_MIN;
    if (wasIdle) this.#idlePeriods.push({ ...this.#progress, fromMs: this.#lastDeliveryMs, untilMs: atMs });
    if (this.#idlePeriods.length > IDLE_PERIODS_MAX) this.#idlePeriods.shift();

    this.#progress = { lastEventRevision, caughtUpRevision: Math.max(this.#progress.caughtUpRevision, caughtUpRevision) };
    this.#lastDeliveryMs = atMs;
  }

  /**
   * Returns how much a client that disconnected at `atMs` may have received. If the watch was idle at that time, later deliveries do
   * not count. For any other time no history is kept, so the result is the latest progress.
   */
  progressAt(atMs: number): Progress {
    const idlePeriod = this.#idlePeriods.find(({ fromMs, untilMs }) => fromMs <= atMs && atMs < untilMs);
    const { lastEventRevision, caughtUpRevision } = idlePeriod ?? this.#progress;
    return { lastEventRevision, caughtUpRevision: Math.max(caughtUpRevision, this.priorCaughtUpRevision) };
  }
}

export type EndedWatch = Watch & { readonly end: WatchTermination };

/** Returns whether a fault ended the watch, or held back its events until its client closed it. */
export const isEndedByFault = ({ end }: EndedWatch): boolean => end.how === "killed" || end.faultIndex !== undefined;

/** Returns whether the server refused the watch, because the history at its start is gone. */
export const isRefused = ({ end, opening, firstEvent }: EndedWatch): boolean =>
  end.how === "expired" && opening.after !== undefined && firstEvent === undefined && end.atMs - opening.atMs < REFUSAL_MS;

/** Returns the time by which the client must have reopened the watch. An outage does not count, and lets the client's backoff grow. */
export function findReopenDeadlineMs({ end, isResumedAfterFault }: EndedWatch, faults: readonly FaultSpan[]): number {
  let timeoutMs = isResumedAfterFault ? REOPEN_TIMEOUT_AFTER_BACKOFF_MS : REOPEN_TIMEOUT_MS;
  let outageMs = 0;
  for (const { isOutage, startMs, healedMs } of faults) {
    if (!isOutage || healedMs < end.atMs || startMs > end.atMs + outageMs + timeoutMs) continue;
    outageMs += healedMs - Math.max(startMs, end.atMs);
    timeoutMs = REOPEN_TIMEOUT_AFTER_BACKOFF_MS;
  }
  return end.atMs + outageMs + timeoutMs;
}
