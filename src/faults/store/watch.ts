import {
  type CallContext,
  type EtcdCode,
  EtcdError,
  type WatchCreateRequest,
  type WatchEvent,
  type WatchResponse,
  type WatchSink,
  type WatchStream,
} from "../../store/etcd/api/index.ts";
import type { WatchGate } from "../injector/index.ts";
import {
  isCheckUser,
  type ObjectVersion,
  type RequestAttributes,
  type WatchEnd,
  type WatchStart,
  type WatchSubject,
} from "../table/index.ts";
import { identifyUser, type StoreFaultDependencies, takeNoLeaderFault } from "./calls.ts";
import { describeStoreCall, formatRange, type StoreCaller, toObjectVersion, toScope } from "./subjects.ts";

// Injects faults into the store's etcd watch streams, to test how clients cope with them. As in etcd, one stream carries many watchers.
//
// The fault injector holds the faults that are currently set, and keeps a journal of what each client did and received. It matches
// faults against the "subject" of a client's call: the user, the method and the keys.
//
// The injector creates a `WatchGate` for each watcher, and events flow from the store through that gate to the client. The gate records
// in the journal which object versions the client was shown. A fault can make the gate delay the events or end the watch.
//
// While the injector is inactive, no fault is set and nothing is recorded, so the gates are bypassed.

/** A create request to which the store has not responded yet. */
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

/** Describes a new watch for the journal: the store's present revision, the watched keys, and the event types that the watch omits. */
function describeWatchStart({ request, subject }: PendingCreate, presentRevision: number): WatchStart {
  const keyRange = toScope(request);
  const omits = request.filters.map((filter) => (filter === "noPut" ? "put" : "delete"));
  return {
    present: presentRevision,
    ...(subject.agent && { client: subject.agent }),
    ...(keyRange && { scope: omits.length > 0 ? { ...keyRange, omits } : keyRange }),
    ...(request.fragment && { acceptsFragments: true }),
  };
}

/** A watch stream in which each watcher has its own gate. As in etcd, one watcher may lag while the others are up to date. */
export class FaultInjectingWatchStream implements WatchStream {
  readonly #deps: StoreFaultDependencies;
  readonly #caller: StoreCaller;
  /** Sends responses to the client. */
  readonly #sink: WatchSink;
  /** The store's real watch stream, which this class wraps. */
  readonly #source: WatchStream;
  /** The store responds to create requests in order. */
  readonly #pendingCreates: PendingCreate[] = [];
  readonly #watchers = new Map<bigint, Watcher>();
  /** A fault has canceled these watchers as compacted. The store's own cancel response for them must not reach the client. */
  readonly #expired = new Set<bigint>();
  readonly #unsubscribeFromNoLeader: (() => void) | undefined;
  #isClosed = false;
  /** The client stopped reading at this time, and its watchers have not all caught up since. */
  #behindSinceMs: number | undefined;

  constructor(deps: StoreFaultDependencies, context: CallContext, sink: WatchSink) {
    const { api, injector } = deps;
    this.#deps = deps;
    this.#caller = { user: identifyUser(deps, context), context, instance: deps.instance };
    this.#sink = sink;

    // The `no-leader` fault imitates an etcd member without a leader, which rejects streams that require one.
    if (context.requireLeader && takeNoLeaderFault(injector, describeStoreCall(this.#caller, "watch"))) throw new EtcdError("noLeader");

    this.#source = api.watch(context, {
      deliver: (response) => this.#deliver(response),
      // `deliverAlike` is an optional fast path that sends one response to many watchers.
      ...(sink.deliverAlike && { deliverAlike: (response, ids) => this.#deliverToMany(response, ids) }),
      closed: (error) => {
        const wasOpen = this.#markClosed("reset");
        if (wasOpen) sink.closed(error);
      },
    });
    if (context.requireLeader && !this.#isClosed)
      this.#unsubscribeFromNoLeader = onNoLeader(deps, describeStoreCall(this.#caller, "watch"), () =>
        this.#closeWithError("noLeader", "reset"),
      );
  }

  create(request: WatchCreateRequest): void {
    const subject = {
      ...describeStoreCall(this.#caller, "watch", formatRange(request)),
      // The filters let the journal tell apart watches of the same keys.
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
    if (this.#behindSinceMs === undefined || !this.#source.revisionsBehind?.()) this.#behindSinceMs = this.#deps.clock.monotonicMs();
    this.#source.pause();
  }
  resume(): void {
    this.#source.resume();
  }
  close(): void {
    this.#markClosed(this.#deps.isLeaving?.() ? "cleanly" : "by the client");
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

    if (this.#expired.has(response.watchId)) return;
    // A response that belongs to no watcher is a progress notification for the whole stream.
    this.#deliverStreamProgress(response);
  }

  /** A progress notification promises that no older event follows, so it is dropped while any gate holds events back. */
  #deliverStreamProgress(response: WatchResponse): void {
    if ([...this.#watchers.values()].some(({ gate }) => gate.isHolding)) return;
    if (response.events.length === 0) for (const { gate } of this.#watchers.values()) gate.noteProgress(response.header.revision);
    this.#sink.deliver(response);
  }

  #onCreated(response: WatchResponse): void {
    const pending = this.#pendingCreates.shift();
    this.#sink.deliver(response);
    const { injector } = this.#deps;
    // A test may set this hook to count the responses that clients receive.
    if (!isCheckUser(this.#caller.user)) injector.onResponse?.({ kind: "response", isWrite: false, isError: false });
    if (pending === undefined || response.canceled || this.#isClosed) return;

    // The gate uses these callbacks when a fault ends the watch.
    const gate = injector.openWatch(pending.subject, {
      // To the client, `end` and `reset` both look like a stopped server. They differ only in the reason that the journal records.
      end: () => this.#closeWithError("stopped", "cleanly"),
      reset: () => this.#closeWithError("stopped", "reset"),
      expire: (revision) => this.#expire(response, revision),
      // The number of bytes that the client has yet to read is not known at this layer.
      unreadBytes: () => 0,
      backlog: () => this.#findBacklog(response.watchId),
    });
    this.#watchers.set(response.watchId, { gate, acceptsFragments: pending.request.fragment });
    // `begin` records the watch in the journal, and applies any matching faults that were set before the watch was opened.
    if (injector.isActive) injector.begin(gate, describeWatchStart(pending, response.header.revision));
  }
  /** A watcher that only replays the history which it asked for has no slow client. */
  #findBacklog(watchId: bigint): { readonly revisions: number; readonly sinceMs: number } | undefined {
    const [revisions = 0, sinceMs] = [this.#source.revisionsBehind?.(watchId), this.#behindSinceMs];
    return revisions === 0 || sinceMs === undefined ? undefined : { revisions, sinceMs };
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
      // The `watch-fragments` fault splits a response into one fragment for each event.
      const isSplit = acceptsFragments && events.length > 1 && gate.isHitBy("watch-fragments");
      if (!isSplit) return this.#sink.deliver(response);
      for (const [i, event] of events.entries())
        this.#sink.deliver({ ...response, events: [event], fragment: response.fragment || i < events.length - 1 });
    };
    const bytes = events.reduce((sum, event) => sum + estimateBytes(event), EVENT_BYTES);
    const progress = events.length === 0 ? response.header.revision : undefined;
    // The gate calls `send` now, or later if a fault delays the watch.
    gate.pass({ shown: events.map(toEventVersion), isInitial: false, progress, bytes, send });
  }

  /** Cancels one watcher with the response that etcd sends if the history before `revision` has been compacted. */
  #expire(created: WatchResponse, revision: number): void {
    const { watchId, header } = created;
    this.#watchers.delete(watchId);
    this.#expired.add(watchId);
    this.#sink.deliver({ ...created, header: { ...header, revision: 0 }, created: false, canceled: true, compactRevision: revision });
    // Defer the cancellation, because this method may run inside the store's call that creates the watcher.
    this.#deps.clock.soon(() => {
      if (!this.#isClosed) this.#source.cancel(watchId);
    });
  }
  /** Closes the stream with the etcd error `code`. */
  #closeWithError(code: EtcdCode, reason: WatchEnd): void {
    if (!this.#markClosed(reason)) return;
    this.#sink.closed(new EtcdError(code));
    this.#deps.clock.soon(() => this.#source.close());
  }
  /**
   * Marks the stream as closed, and closes the gates of all watchers. The journal records `reason` as the way in which each watch
   * ended, such as "cleanly" or "by the client". Returns false if the stream was already closed.
   */
  #markClosed(reason: WatchEnd): boolean {
    if (this.#isClosed) return false;
    this.#isClosed = true;
    this.#unsubscribeFromNoLeader?.();
    for (const { gate } of this.#watchers.values()) gate.close(reason);
    this.#watchers.clear();
    return true;
  }
}

/** Calls `closeStream` whenever a `no-leader` fault is set for this user. Returns a function that unsubscribes. */
export const onNoLeader = ({ injector }: StoreFaultDependencies, stream: RequestAttributes, closeStream: () => void): (() => void) =>
  injector.onSet((activeFault) => {
    const subject = { ...stream, verb: "stream" };
    const appliesToStream = activeFault.fault.kind === "no-leader" && activeFault.isDue(subject);
    if (!appliesToStream) return;
    // Count this use of the fault, and record it in the journal.
    injector.hit(activeFault, subject);
    closeStream();
  });
