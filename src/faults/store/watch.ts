import {
  type CallContext,
  type EtcdCode,
  EtcdError,
  type WatchCreateRequest,
  type WatchEvent,
  type WatchResponse,
  type WatchSink,
  type WatchStream,
} from "../../store/etcd/api/index.js";
import type { WatchGate } from "../injector/index.js";
import type { ObjectVersion, WatchEnd, WatchStart, WatchSubject } from "../table/index.js";
import { identifyUser, type StoreFaultDependencies } from "./calls.js";
import { describeStoreCall, formatRange, toObjectVersion, toScope } from "./subjects.js";

// Injects faults into the store's etcd watch streams. Each watcher's events pass through a `WatchGate`, with which the
// fault injector records or delays them, or ends the watch.

interface PendingCreate {
  readonly subject: WatchSubject;
  readonly request: WatchCreateRequest;
}
interface Watcher {
  readonly gate: WatchGate;
  readonly acceptsFragments: boolean;
}

/** Estimates the size of an event without its key and values. */
const EVENT_BYTES = 64;
const toEventVersion = (event: WatchEvent): ObjectVersion => ({
  ...toObjectVersion(event.kv),
  ...(event.type === "delete" && { isGone: true }),
});
const estimateBytes = ({ kv, prevKv }: WatchEvent): number => EVENT_BYTES + kv.key.length + kv.value.length + (prevKv?.value.length ?? 0);

function describeWatchStart(request: WatchCreateRequest, currentRevision: number): WatchStart {
  const keys = toScope(request);
  const omits = request.filters.map((filter) => (filter === "noPut" ? "put" : "delete"));
  return {
    present: currentRevision,
    ...(keys && { scope: omits.length > 0 ? { ...keys, omits } : keys }),
    ...(request.fragment && { acceptsFragments: true }),
  };
}

/** A watch stream in which each watcher has its own gate. As in etcd, one watcher may lag while the others are up to date. */
export class FaultInjectingWatchStream implements WatchStream {
  readonly #deps: StoreFaultDependencies;
  readonly #user: string;
  readonly #sink: WatchSink;
  readonly #source: WatchStream;
  /** The store responds to create requests in order. */
  readonly #pendingCreates: PendingCreate[] = [];
  readonly #watchers = new Map<bigint, Watcher>();
  /** A fault canceled these watchers, so the store's own confirmation must not reach the client. */
  readonly #expired = new Set<bigint>();
  readonly #stopListening: (() => void) | undefined;
  #isClosed = false;

  constructor(deps: StoreFaultDependencies, context: CallContext, sink: WatchSink) {
    const { api, injector } = deps;
    this.#deps = deps;
    this.#user = identifyUser(deps, context);
    this.#sink = sink;
    const subject = describeStoreCall(this.#user, "watch");
    // Reject the stream if a `no-leader` fault applies. `take` returns such a fault and counts it as used.
    if (context.requireLeader && injector.isActive && injector.take("call", subject)) throw new EtcdError("noLeader");
    this.#source = api.watch(context, {
      deliver: (response) => this.#deliver(response),
      // `deliverAlike` is an optional fast path that sends one response to many watchers.
      ...(sink.deliverAlike && { deliverAlike: (response, ids) => this.#deliverToMany(response, ids) }),
      closed: (error) => {
        const wasOpen = this.#finish("reset");
        if (wasOpen) sink.closed(error);
      },
    });
    if (context.requireLeader && !this.#isClosed) this.#stopListening = onNoLeader(deps, this.#user, () => this.#fail("noLeader", "reset"));
  }

  create(request: WatchCreateRequest): void {
    const subject = {
      ...describeStoreCall(this.#user, "watch", formatRange(request)),
      selection: request.filters.join(),
      ...(request.startRevision > 0 && { after: request.startRevision - 1 }),
    };
    this.#pendingCreates.push({ subject, request });
    this.#source.create(request);
  }
  cancel(watchId: bigint): void {
    this.#source.cancel(watchId);
  }
  requestProgress(): void {
    this.#source.requestProgress();
  }
  pause(): void {
    this.#source.pause();
  }
  resume(): void {
    this.#source.resume();
  }
  close(): void {
    this.#finish("by the client");
    this.#source.close();
  }

  /** Delivers the same response to several watchers. */
  #deliverToMany(response: WatchResponse, ids: readonly bigint[]): void {
    if (!this.#deps.injector.isActive) return this.#sink.deliverAlike?.(response, ids);
    for (const watchId of ids) this.#deliver({ ...response, watchId });
  }
  #deliver(response: WatchResponse): void {
    if (this.#isClosed) return;
    if (response.created) return this.#onCreated(response);
    if (response.canceled) return this.#onCanceled(response);
    if (!this.#deps.injector.isActive) return this.#sink.deliver(response);
    const watcher = this.#watchers.get(response.watchId);
    if (watcher !== undefined) return this.#sendThroughGate(watcher, response);
    // Drop late responses for an expired watcher. Also drop a progress notification for the whole stream while a gate
    // holds events back, because it would promise that no older event follows.
    const isBehind = this.#expired.has(response.watchId) || [...this.#watchers.values()].some(({ gate }) => gate.isHolding);
    if (isBehind) return;
    if (response.events.length === 0) for (const { gate } of this.#watchers.values()) gate.noteProgress(response.header.revision);
    this.#sink.deliver(response);
  }

  #onCreated(response: WatchResponse): void {
    const pending = this.#pendingCreates.shift();
    this.#sink.deliver(response);
    const { injector } = this.#deps;
    injector.onResponse?.({ kind: "response", isWrite: false, isError: false });
    if (pending === undefined || response.canceled || this.#isClosed) return;
    const gate = injector.openWatch(pending.subject, {
      // The client gets etcd's "server stopped" error either way. The second argument only says how the end is
      // recorded.
      end: () => this.#fail("stopped", "cleanly"),
      reset: () => this.#fail("stopped", "reset"),
      expire: (revision) => this.#expire(response, revision),
      unreadBytes: () => 0,
    });
    this.#watchers.set(response.watchId, { gate, acceptsFragments: pending.request.fragment });
    if (injector.isActive) injector.begin(gate, describeWatchStart(pending.request, response.header.revision));
  }
  #onCanceled(response: WatchResponse): void {
    if (this.#expired.delete(response.watchId)) return;
    this.#watchers.get(response.watchId)?.gate.close(response.compactRevision > 0 ? "expired" : "by the client");
    this.#watchers.delete(response.watchId);
    this.#sink.deliver(response);
  }

  #sendThroughGate({ gate, acceptsFragments }: Watcher, response: WatchResponse): void {
    const { events } = response;
    const send = (): void => {
      const isSplit = acceptsFragments && events.length > 1 && gate.isHitBy("watch-fragments");
      if (!isSplit) return this.#sink.deliver(response);
      for (const [i, event] of events.entries())
        this.#sink.deliver({ ...response, events: [event], fragment: response.fragment || i < events.length - 1 });
    };
    const bytes = events.reduce((sum, event) => sum + estimateBytes(event), EVENT_BYTES);
    const progress = events.length === 0 ? response.header.revision : undefined;
    gate.pass({ shown: events.map(toEventVersion), isInitial: false, progress, bytes, send });
  }

  #expire(created: WatchResponse, revision: number): void {
    const { watchId, header } = created;
    this.#watchers.delete(watchId);
    this.#expired.add(watchId);
    this.#sink.deliver({ ...created, header: { ...header, revision: 0 }, created: false, canceled: true, compactRevision: revision });
    // Cancel later, because the store's current call is still creating the watcher.
    this.#deps.clock.soon(() => {
      if (!this.#isClosed) this.#source.cancel(watchId);
    });
  }
  #fail(code: EtcdCode, how: WatchEnd): void {
    if (!this.#finish(how)) return;
    this.#sink.closed(new EtcdError(code));
    this.#deps.clock.soon(() => this.#source.close());
  }
  /** Closes the gates of all watchers. Returns false if the stream was already closed. */
  #finish(how: WatchEnd): boolean {
    if (this.#isClosed) return false;
    this.#isClosed = true;
    this.#stopListening?.();
    for (const { gate } of this.#watchers.values()) gate.close(how);
    this.#watchers.clear();
    return true;
  }
}

/** Calls `end` when a `no-leader` fault is set for this user. Returns a function that unsubscribes. */
export const onNoLeader = ({ injector }: StoreFaultDependencies, user: string, end: () => void): (() => void) =>
  injector.onSet((activeFault) => {
    const subject = describeStoreCall(user, "stream");
    if (activeFault.fault.kind !== "no-leader" || !activeFault.isDue(subject)) return;
    injector.hit(activeFault, subject);
    end();
  });
