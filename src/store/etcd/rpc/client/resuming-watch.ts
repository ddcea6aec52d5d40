import type { Clock, Timer } from "../../../../lib/host/index.ts";
import { isUnavailable, type WatchCreateRequest, type WatchResponse, type WatchSink, type WatchStream } from "../../api/index.ts";
import { REWATCH_FAST_ATTEMPTS, REWATCH_PAUSE_MS, REWATCH_SLOW_PAUSE_MS, WATCH_STABLE_MS } from "./limits.ts";

/** The watch ID of responses that belong to no particular watcher. */
const NO_WATCHER = -1n;
/** In a create request, this watch ID lets the server choose one. */
const AUTO_WATCH_ID = 0n;
const DUPLICATE_ID = "mvcc: duplicate watch ID provided on the WatchStream";

export interface ResumingWatchOptions {
  readonly clock: Pick<Clock, "after" | "monotonicMs">;
  /** Opens a stream to the currently best endpoint. */
  readonly open: (sink: WatchSink) => WatchStream;
  /** Returns the maximum number of consecutive failed attempts, given the error of the last one. */
  readonly maxAttempts: (error: Error, wasCreated: boolean) => number;
}

interface Watcher {
  /** The ID that the caller knows. Each server assigns its own. */
  readonly id: bigint;
  readonly request: WatchCreateRequest;
  /** True if the caller chose an ID that is in use. The request is still sent, so that its rejection is delivered in order. */
  readonly isDuplicate: boolean;
  /** The first revision that the caller has not seen; without a start revision it is 0 until the server confirms the watcher. */
  nextRevision: number;
  /** True once the caller has received the "created" response, which is not repeated after a failover. */
  isCreationReported: boolean;
  isCancelled: boolean;
  /** Fragments are buffered until the last one arrives. Otherwise a broken stream would deliver half a revision. */
  fragments: WatchResponse[];
}

/**
 * A watch stream that resumes at another endpoint after a failover, without missing or repeating events.
 *
 * It tracks the next revision of each watcher. When the underlying stream breaks, it opens a new one and creates all watchers again from
 * those revisions. The new server assigns new watch IDs, so the IDs in responses are translated to those that the caller knows.
 */
export class ResumingWatch implements WatchStream {
  readonly #options: ResumingWatchOptions;
  readonly #sink: WatchSink;
  readonly #byCallerId = new Map<bigint, Watcher>();
  readonly #byServerId = new Map<bigint, Watcher>();
  /** Watchers whose create request has no response yet. A server responds to these requests in order. */
  #pendingCreates: Watcher[] = [];
  #stream: WatchStream | undefined;
  #reopenTimer: Timer | undefined;
  #lastResponse: WatchResponse | undefined;
  #nextId = 0n;
  #failedAttempts = 0;
  #isPaused = false;
  #isClosed = false;
  #wantsProgress = false;

  constructor(sink: WatchSink, options: ResumingWatchOptions) {
    this.#sink = sink;
    this.#options = options;
    this.#open();
  }

  create(request: WatchCreateRequest): void {
    const id = request.watchId || this.#pickId();
    const isDuplicate = this.#byCallerId.has(id);
    const watcher = {
      id,
      request,
      isDuplicate,
      nextRevision: request.startRevision,
      isCreationReported: false,
      isCancelled: false,
      fragments: [],
    };
    if (!isDuplicate) this.#byCallerId.set(id, watcher);
    this.#pendingCreates.push(watcher);
    this.#sendCreateRequest(watcher);
  }

  cancel(watchId: bigint): void {
    const watcher = this.#byCallerId.get(watchId);
    if (watcher === undefined) return;
    this.#byCallerId.delete(watchId);
    watcher.isCancelled = true;
    for (const [serverId, candidate] of this.#byServerId) if (candidate === watcher) this.#cancelOnServer(serverId);
    if (watcher.isCreationReported) queueMicrotask(() => this.#confirmCancel(watcher));
  }

  requestProgress(): void {
    this.#wantsProgress = true;
    this.#stream?.requestProgress();
  }
  pause(): void {
    this.#isPaused = true;
    this.#stream?.pause();
  }
  resume(): void {
    this.#isPaused = false;
    this.#stream?.resume();
  }
  close(): void {
    this.#isClosed = true;
    this.#reopenTimer?.cancel();
    this.#stream?.close();
    this.#stream = undefined;
  }

  #pickId(): bigint {
    while (this.#byCallerId.has(this.#nextId)) this.#nextId++;
    return this.#nextId++;
  }

  #open(): void {
    const openedMs = this.#options.clock.monotonicMs();
    const stream = this.#options.open({
      deliver: (response) => this.#receive(response),
      closed: (error) => {
        const wasStable = this.#byServerId.size > 0 && this.#options.clock.monotonicMs() - openedMs >= WATCH_STABLE_MS;
        if (wasStable) this.#failedAttempts = 0;
        this.#onStreamClosed(error);
      },
    });
    this.#stream = stream;
    for (const watcher of this.#pendingCreates) this.#sendCreateRequest(watcher);
    if (this.#wantsProgress) stream.requestProgress();
    if (this.#isPaused) stream.pause();
  }

  /**
   * Creates the watcher on the current server, from the first revision that the caller has not seen. It always requests progress
   * notifications, which advance an idle watcher's `nextRevision`. Otherwise that revision might be compacted before the watcher resumes.
   */
  #sendCreateRequest({ request, nextRevision }: Watcher): void {
    this.#stream?.create({ ...request, watchId: AUTO_WATCH_ID, startRevision: nextRevision, progressNotify: true });
  }

  #onStreamClosed(error: Parameters<WatchSink["closed"]>[0]): void {
    if (this.#isClosed) return;
    this.#stream = undefined;
    if (!isUnavailable(error)) return this.#fail(error);
    this.#failedAttempts++;
    if (this.#failedAttempts > this.#options.maxAttempts(error, this.#lastResponse !== undefined)) return this.#fail(error);

    this.#pendingCreates = [...this.#byServerId.values(), ...this.#pendingCreates];
    this.#byServerId.clear();
    for (const watcher of this.#pendingCreates) watcher.fragments = [];

    const pauseMs = this.#failedAttempts > REWATCH_FAST_ATTEMPTS ? REWATCH_SLOW_PAUSE_MS : REWATCH_PAUSE_MS;
    this.#reopenTimer = this.#options.clock.after(pauseMs, () => {
      try {
        this.#open();
      } catch (thrown) {
        this.#fail(thrown instanceof Error ? thrown : error);
      }
    });
  }

  #fail(error: Parameters<WatchSink["closed"]>[0]): void {
    this.close();
    this.#sink.closed(error);
  }

  #receive(response: WatchResponse): void {
    this.#lastResponse = response;
    if (response.created) this.#onCreateResponse(response);
    else if (response.watchId === NO_WATCHER) this.#onStreamWideResponse(response);
    else this.#onWatcherResponse(response);
  }

  /** The response to a progress request applies to all watchers. */
  #onStreamWideResponse(response: WatchResponse): void {
    this.#wantsProgress = false;
    if (!response.canceled) for (const watcher of this.#byServerId.values()) advanceNextRevision(watcher, response);
    this.#deliver(response);
  }

  #onWatcherResponse(response: WatchResponse): void {
    const watcher = this.#byServerId.get(response.watchId);
    if (watcher === undefined) return;
    if (response.fragment) {
      watcher.fragments.push(response);
      return;
    }

    if (response.canceled) {
      this.#byServerId.delete(response.watchId);
      this.#byCallerId.delete(watcher.id);
    } else {
      advanceNextRevision(watcher, response);
    }

    const isProgressNotification = !response.canceled && response.events.length === 0;
    if (isProgressNotification && !watcher.request.progressNotify) return;
    for (const part of [...watcher.fragments.splice(0), response]) this.#deliver({ ...part, watchId: watcher.id });
  }

  #onCreateResponse(response: WatchResponse): void {
    const watcher = this.#pendingCreates.shift();
    if (watcher === undefined) return;
    const isResuming = watcher.isCreationReported;
    watcher.isCreationReported = true;

    if (response.canceled) this.#onCreateRejected(watcher, response, isResuming);
    else if (watcher.isDuplicate) this.#rejectDuplicate(response);
    else this.#onCreateAccepted(watcher, response, isResuming);
  }

  #onCreateRejected(watcher: Watcher, response: WatchResponse, isResuming: boolean): void {
    if (this.#byCallerId.get(watcher.id) === watcher) this.#byCallerId.delete(watcher.id);
    if (!isResuming) return this.#deliver(response);
    // To the caller this watcher is already running, so the rejection is delivered as a cancellation.
    if (!watcher.isCancelled) this.#deliver({ ...response, watchId: watcher.id, created: false });
  }

  /** The server never sees the caller's IDs, so it has accepted the duplicate. Undo that, and deliver the error that etcd would send. */
  #rejectDuplicate(response: WatchResponse): void {
    this.#cancelOnServer(response.watchId);
    this.#deliver({ ...response, watchId: NO_WATCHER, canceled: true, cancelReason: DUPLICATE_ID });
  }

  #onCreateAccepted(watcher: Watcher, response: WatchResponse, isResuming: boolean): void {
    const wasCancelledMeanwhile = watcher.isCancelled;
    if (wasCancelledMeanwhile) this.#cancelOnServer(response.watchId);
    else this.#byServerId.set(response.watchId, watcher);
    if (isResuming) return;

    watcher.nextRevision ||= response.header.revision + 1;
    this.#deliver({ ...response, watchId: watcher.id });
    if (wasCancelledMeanwhile) this.#confirmCancel(watcher);
  }

  #cancelOnServer(serverId: bigint): void {
    this.#byServerId.delete(serverId);
    this.#stream?.cancel(serverId);
  }

  /** Confirms the cancellation locally, because the server may be gone before it responds. */
  #confirmCancel({ id }: Watcher): void {
    const emptyFields = { created: false, compactRevision: 0, cancelReason: "", fragment: false, events: [] };
    if (this.#lastResponse !== undefined) this.#deliver({ ...emptyFields, header: this.#lastResponse.header, watchId: id, canceled: true });
  }

  #deliver(response: WatchResponse): void {
    if (!this.#isClosed) this.#sink.deliver(response);
  }
}

/** Prefers the last event's revision, because the header may be ahead of the events while the watcher catches up. */
function advanceNextRevision(watcher: Watcher, { events, header }: WatchResponse): void {
  watcher.nextRevision = Math.max(watcher.nextRevision, (events.at(-1)?.kv.modRevision ?? header.revision) + 1);
}
