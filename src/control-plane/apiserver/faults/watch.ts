import type { Injector, WatchGate } from "../../../faults/injector/index.ts";
import type { ObjectVersion, WatchSubject } from "../../../faults/table/index.ts";
import { expired } from "../../../kube/meta/index.ts";
import type { Bytes } from "../../../lib/base/index.ts";
import type { ByteSink } from "../chain/index.ts";
import type { Exchange, InterceptedWatch, InterceptedWatchSink } from "../verbs/index.ts";
import { describeWatchStart, objectNameFromKey, toWatchSubject } from "./subjects.ts";

/** Returns the message with which kube-apiserver rejects a watch whose resourceVersion has been compacted. */
export const tooOldMessage = ({ after: requestedVersion = 0 }: WatchSubject, revision: number): string =>
  `too old resource version: ${requestedVersion} (${revision})`;

/**
 * Wraps the response stream (the sink) of a watch, so that injected faults can delay the watch's events or end the watch. An event
 * reaches the client in three steps:
 * 1. The watch calls `announce` with the event's key and revision, because this class does not decode the bytes that it forwards.
 * 2. The watch calls `write` with the encoded event.
 * 3. The write is passed to a `WatchGate`, the injector's queue for this watch, which sends it immediately or after a fault's delay.
 *
 * The injector holds the faults, and can record what each client was sent. While it has nothing to do, writes bypass the gate.
 */
export class FaultInjectingSink implements InterceptedWatchSink {
  /**
   * A faster alternative to `write`, for an event that several watches send and can therefore share. It is defined only if the wrapped
   * sink defines it.
   */
  readonly share?: NonNullable<ByteSink["share"]>;
  readonly #injector: Injector;
  /** The watch request and its context. */
  readonly #exchange: Exchange;
  readonly #sink: ByteSink;
  readonly #gate: WatchGate;
  /** The events that the next write will contain. */
  #pendingEvents: ObjectVersion[] = [];
  /** True if the next write contains synthetic events for the objects that existed when the watch started. */
  #hasInitialEvents = false;
  /** True if the watch is ending because the timeout that the client requested has expired. */
  #hasTimedOut = false;
  #hasExpired = false;
  /** The revision of the bookmark that the next write will contain, if any. */
  #bookmarkRevision: number | undefined;

  constructor(injector: Injector, exchange: Exchange, { sink, stop, errorFrame }: InterceptedWatch) {
    this.#injector = injector;
    this.#exchange = exchange;
    this.#sink = sink;
    const watchParameters = toWatchSubject(exchange);
    const endWith = (finish: () => void): void => {
      stop();
      finish();
    };
    // The gate calls `end`, `reset` or `expire` when a fault ends the watch: normally, with a connection reset, or with 410 Gone.
    this.#gate = injector.openWatch(watchParameters, {
      end: () => endWith(() => sink.end()),
      // Defer the reset, so that the response headers are sent first.
      reset: () => endWith(() => exchange.api.clock.soon(() => (exchange.request.reset ? exchange.request.reset() : sink.end()))),
      expire: (revision) =>
        endWith(() => {
          sink.write(errorFrame(expired(tooOldMessage(watchParameters, revision))));
          sink.end();
        }),
      unreadBytes: () => sink.queuedBytes,
    });
    const { share } = sink;
    if (share !== undefined)
      this.share = (event) => (injector.isActive ? this.#sendThroughGate(event.length, () => share(event)) : share(event));
  }

  get queuedBytes(): number {
    return this.#sink.queuedBytes;
  }
  /** Called before the first event. The injector records the start of the watch and applies existing faults, which may end the watch. */
  begin(): void {
    if (this.#injector.isActive) this.#injector.begin(this.#gate, describeWatchStart(this.#exchange));
  }
  announce(key: string, revision: number, type: string, isInitial: boolean): void {
    if (!this.#injector.isActive) return;
    this.#pendingEvents.push({ name: objectNameFromKey(this.#exchange, key), revision, ...(type === "DELETED" && { isGone: true }) });
    this.#hasInitialEvents ||= isInitial;
  }
  announceBookmark(revision: number): void {
    if (this.#injector.isActive) this.#bookmarkRevision = revision;
  }
  announceTimeout(): void {
    this.#hasTimedOut = true;
  }
  announceExpiry(): void {
    this.#hasExpired = true;
  }
  write(bytes: Bytes): boolean {
    return this.#injector.isActive ? this.#sendThroughGate(bytes.length, () => this.#sink.write(bytes)) : this.#sink.write(bytes);
  }
  end(): void {
    const send = (): void => {
      this.#gate.close(this.#hasExpired ? "expired" : "cleanly", { isTimeout: this.#hasTimedOut });
      this.#sink.end();
    };
    // Queue the end as an empty batch, in which no objects are shown to the client, so that it does not overtake delayed events.
    this.#gate.pass({ shown: [], isInitial: false, bytes: 0, send });
  }
  /** Called when the client has disconnected, or when the server has closed the watch to make the client reconnect to another server. */
  closed(): void {
    this.#gate.close(this.#exchange.request.isEndedByServer ? "cleanly" : "by the client");
  }

  /**
   * Hands a write to the gate, which performs it now or later. Returns false to signal backpressure. Events that the gate delays
   * count as accepted, because the gate has its own buffer limit.
   */
  #sendThroughGate(bytes: number, write: () => boolean): boolean {
    let isAccepted = true;
    const send = (): void => {
      isAccepted = write();
    };
    // The gate also serves etcd watches, so a bookmark is passed as a progress notification.
    const batch = { shown: this.#pendingEvents, isInitial: this.#hasInitialEvents, progress: this.#bookmarkRevision, bytes, send };
    [this.#pendingEvents, this.#hasInitialEvents, this.#bookmarkRevision] = [[], false, undefined];
    this.#gate.pass(batch);
    return isAccepted;
  }
}
