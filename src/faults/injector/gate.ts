import { omitUndefined } from "../../lib/base/index.ts";
import type { Clock, Timer } from "../../lib/host/index.ts";
import type { EventDetails, ObjectVersion, RequestAttributes, WatchEnd, WatchSubject, WatchView } from "../table/index.ts";
import type { ActiveFault } from "./active-fault.ts";
import { BUFFERED_BYTES_MAX, OBJECTS_PER_EVENT_MAX } from "./limits.ts";

// Applies injected faults to watches. Both the API server and the etcd-compatible store pass all events of a watch
// through a `WatchGate`, which also records what the client was sent, so that tests can check it afterwards.

/** Both servers implement these controls. `end`, `reset` and `expire` also stop the source of the watch's events. */
export interface WatchControls {
  /** Ends the watch cleanly. */
  end(): void;
  /** Ends the watch abruptly, with a connection reset or an error. */
  reset(): void;
  /** Reports that the history before this revision has been compacted. */
  expire(revision: number): void;
  /** Returns how many bytes are waiting for the client to read them. */
  unreadBytes(): number;
  /** The store keeps no bytes for a slow client. It knows instead how far the watcher is behind, and since when. */
  backlog?(): { readonly revisions: number; readonly sinceMs: number } | undefined;
}

/** A batch of complete events on its way to a client. */
export interface EventBatch {
  /** The objects in these events, with their revisions. It is empty for bookmarks and progress notifications. */
  readonly shown: readonly ObjectVersion[];
  /** Initial events show the state at the start of the watch, and are not ordered by revision. */
  readonly isInitial: boolean;
  /** The revision of a bookmark or a progress notification. */
  readonly progress?: number | undefined;
  readonly bytes: number;
  send(): void;
}

/** The injector that owns the gates implements this interface. */
export interface GateHost {
  readonly clock: Clock;
  /** Adds an entry to the injector's log of client activity. `subject` identifies the client and its request. */
  record(subject: RequestAttributes, details: EventDetails): void;
  /** Called once when the gate's watch has ended. */
  onClosed(gate: WatchGate): void;
}

interface BufferedBatch {
  readonly batch: EventBatch;
  readonly atMs: number;
}

/** Sits between one watch and its client. It can delay events, which it buffers and later sends in order, and can end the watch. */
export class WatchGate {
  readonly id: number;
  /** Identifies the watch's user and what it watches. */
  readonly subject: WatchSubject;
  readonly #controls: WatchControls;
  readonly #host: GateHost;
  readonly #openedMs: number;
  /** Maps each fault that currently affects this watch, such as a delay, to a function that stops listening for the fault's end. */
  #ongoingFaults: Map<ActiveFault, () => void> | undefined;
  /** At this time, the client had last read all that it was sent. */
  #caughtUpMs: number | undefined;
  /** The batches that are held back, oldest first. It is undefined while there are none. */
  #buffered: BufferedBatch[] | undefined;
  #bufferedBytes = 0;
  #timer: Timer | undefined;
  #lastSentRevision: number | undefined;
  #isClosed = false;

  constructor(id: number, subject: WatchSubject, controls: WatchControls, host: GateHost) {
    this.id = id;
    this.subject = subject;
    this.#controls = controls;
    this.#host = host;
    this.#openedMs = host.clock.monotonicMs();
  }

  get isOver(): boolean {
    return this.#isClosed;
  }
  /** True if the gate is holding back events in its buffer. */
  get isHolding(): boolean {
    return this.#buffered !== undefined;
  }
  /** Returns whether a fault of this kind is currently applied to the watch. Faults that end the watch immediately are never reported. */
  isHitBy(kind: ActiveFault["fault"]["kind"]): boolean {
    return [...(this.#ongoingFaults?.keys() ?? [])].some(({ fault }) => fault.kind === kind);
  }

  /** Sends a batch to the client, or buffers it while a fault delays the watch. */
  pass(batch: EventBatch): void {
    if (this.#isClosed) return;
    if (this.#controls.unreadBytes() === 0) this.#caughtUpMs = this.#host.clock.monotonicMs();
    if (!this.isHolding && this.#delayMsFor(batch) === 0) return this.#send(batch);

    this.#buffered ??= [];
    this.#buffered.push({ batch, atMs: this.#host.clock.monotonicMs() });
    this.#bufferedBytes += batch.bytes;
    if (this.#bufferedBytes > BUFFERED_BYTES_MAX) this.#terminate("reset", () => this.#controls.reset());
    else if (this.#buffered.length === 1) this.#flushDue();
  }

  /** Records that the client was sent a bookmark or a progress notification. */
  noteProgress(revision: number): void {
    this.#host.record(this.subject, { kind: "progress", watch: this.id, revision });
  }

  /** Applies a fault, which either ends the watch or delays its events for as long as the fault lasts. */
  apply(activeFault: ActiveFault): void {
    const { kind, revision = 0 } = activeFault.fault;
    if (this.#isClosed) return;
    // Both faults end the watch cleanly. With "watch-gone", the client also gets HTTP 410 later, when it tries to resume the watch.
    if (kind === "watch-end" || kind === "watch-gone") return this.#terminate("cleanly", () => this.#controls.end());
    if (kind === "watch-reset") return this.#terminate("reset", () => this.#controls.reset());
    if (kind === "watch-expire") return this.#terminate("expired", () => this.#controls.expire(revision));

    const onFaultEnded = (): void => {
      this.#ongoingFaults?.delete(activeFault);
      this.#flushDue();
    };
    this.#ongoingFaults ??= new Map();
    this.#ongoingFaults.set(activeFault, activeFault.whenEnded(onFaultEnded));
  }

  /** Records that the watch has ended, and drops any buffered events. This does not notify the client. */
  close(how: WatchEnd, { isTimeout = false } = {}): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#timer?.cancel();
    for (const unsubscribe of this.#ongoingFaults?.values() ?? []) unsubscribe();

    const firstUnsentChanges = this.#buffered?.find(({ batch }) => !batch.isInitial && batch.shown.length > 0);
    const firstUnsentRevision = firstUnsentChanges?.batch.shown[0]?.revision;
    this.#buffered = undefined;
    this.#ongoingFaults = undefined;
    this.#host.onClosed(this);

    const { selection } = this.subject;
    this.#host.record(this.subject, {
      kind: "watch ended",
      watch: this.id,
      selection,
      how,
      ...omitUndefined({ sent: this.#lastSentRevision, unsent: firstUnsentRevision, isTimeout: isTimeout || undefined }),
    });
  }

  /** Returns the watch's current state for status reports. */
  view(): WatchView {
    const { side, user, resource, selection } = this.subject;
    const nowMs = this.#host.clock.monotonicMs();
    const heldBatches = this.#buffered?.filter(({ batch }) => batch.shown.length > 0) ?? [];
    const [backlog, unreadBytes] = [this.#controls.backlog?.(), this.#controls.unreadBytes()];
    this.#caughtUpMs ??= nowMs;
    const behindSinceMs = backlog?.sinceMs ?? (unreadBytes > 0 ? this.#caughtUpMs : nowMs);
    return {
      side,
      user,
      resource,
      selection,
      openMs: Math.round(nowMs - this.#openedMs),
      lagMs: Math.round(nowMs - Math.min(behindSinceMs, heldBatches[0]?.atMs ?? nowMs)),
      heldEvents: heldBatches.reduce((sum, { batch }) => sum + batch.shown.length, 0),
      ...(backlog && { revisionsBehind: backlog.revisions }),
      unreadBytes,
    };
  }

  #terminate(how: WatchEnd, notifyClient: () => void): void {
    this.close(how);
    notifyClient();
  }

  /**
   * Returns how long to delay a batch. The faults "watch-silent" and "no-leader" hold back all events until the fault ends. Other
   * faults do not delay initial events, because even a server with a lagging cache has an initial state to send.
   */
  #delayMsFor({ isInitial }: EventBatch): number {
    let delayMs = 0;
    for (const { fault } of this.#ongoingFaults?.keys() ?? []) {
      if (fault.kind === "watch-silent" || fault.kind === "no-leader") return Number.POSITIVE_INFINITY;
      if (!isInitial) delayMs = Math.max(delayMs, fault.delayMs ?? 0);
    }
    return delayMs;
  }

  /** Sends the buffered events that are due, and sets a timer for the next. */
  #flushDue(): void {
    this.#timer?.cancel();
    for (let next = this.#buffered?.[0]; next !== undefined; next = this.#buffered?.[0]) {
      const leftMs = next.atMs + this.#delayMsFor(next.batch) - this.#host.clock.monotonicMs();
      if (leftMs === Number.POSITIVE_INFINITY) return;
      if (leftMs > 0) {
        this.#timer = this.#host.clock.after(leftMs, () => this.#flushDue());
        return;
      }
      this.#buffered?.shift();
      this.#bufferedBytes -= next.batch.bytes;
      this.#send(next.batch);
    }
    this.#buffered = undefined;
  }

  #send({ shown, isInitial, progress, send }: EventBatch): void {
    if (!isInitial) this.#lastSentRevision = shown.at(-1)?.revision ?? this.#lastSentRevision;
    // An entry in the injector's log holds a limited number of objects. A large batch gets several entries, so that no object looks unsent.
    for (let offset = 0; offset < shown.length; offset += OBJECTS_PER_EVENT_MAX)
      this.#host.record(this.subject, {
        kind: "sent",
        watch: this.id,
        shown: shown.slice(offset, offset + OBJECTS_PER_EVENT_MAX),
        ...(isInitial && { isInitial }),
      });
    if (progress !== undefined) this.noteProgress(progress);
    send();
  }
}
