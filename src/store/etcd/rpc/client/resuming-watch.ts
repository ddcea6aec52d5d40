import type { Clock, Timer } from "../../../../lib/host/index.js";
import { isUnavailable, type WatchCreateRequest, type WatchResponse, type WatchSink, type WatchStream } from "../../api/index.js";
import { REWATCH_FAST_ATTEMPTS, REWATCH_PAUSE_MS, REWATCH_SLOW_PAUSE_MS, WATCH_STABLE_MS } from "./limits.js";

/** The watch ID of responses that belong to no particular watcher. */
const NO_WATCHER = -1n;
const DUPLICATE_ID = "mvcc: duplicate watch ID provided on the WatchStream";

export interface ResumingWatchOptions {
  readonly clock: Pick<Clock, "after" | "monotonicMs">;
  /** Opens a stream to the currently best endpoint. */
  readonly open: (sink: WatchSink) => WatchStream;
  /** Returns the maximum number of consecutive failed attempts, given the error of the last one. */
  readonly maxAttempts: (error: Error) => number;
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
  isAnnounced: boolean;
  isCancelled: boolean;
  /** Fragments are buffered until the last one arrives. Otherwise a broken stream would deliver half a revision. */
  fragments: WatchResponse[];
}

/** A watch stream that resumes at another endpoint after a failover, without missing or repeating events. */
export class ResumingWatch implements WatchStream {
  readonly #options: ResumingWatchOptions;
  readonly #sink: WatchSink;
  readonly #watchers = new Map<bigint, Watcher>();
  /** Watchers by the IDs that the current server has assigned. */
  readonly #created = new Map<bigint, Watcher>();
  /** Watchers that await confirmation. A server responds to create requests in order. */
  #creating: Watcher[] = [];
  #stream: WatchStream | undefined;
  #timer: Timer | undefined;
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
    const isDuplicate = this.#watchers.has(id);
    const watcher = {
      id,
      request,
      isDuplicate,
      nextRevision: request.startRevision,
      isAnnounced: false,
      isCancelled: false,
      fragments: [],
    };
    if (!isDuplicate) this.#watchers.set(id, watcher);
    this.#creating.push(watcher);
    this.#sendCreateRequest(watcher);
  }
  cancel(watchId: bigint): void {
    const watcher = this.#watchers.get(watchId);
    if (watcher === undefined) return;
    this.#watchers.delete(watchId);
    watcher.isCancelled = true;
    for (const [serverId, candidate] of this.#created) if (candidate === watcher) this.#cancelOnServer(serverId);
    if (watcher.isAnnounced) queueMicrotask(() => this.#confirmCancel(watcher));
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
    this.#timer?.cancel();
    this.#stream?.close();
    this.#stream = undefined;
  }

  #pickId(): bigint {
    while (this.#watchers.has(this.#nextId)) this.#nextId++;
    return this.#nextId++;
  }

  #open(): void {
    const openedMs = this.#options.clock.monotonicMs();
    const stream = this.#options.open({
      deliver: (response) => this.#receive(response),
      closed: (error) => {
        if (this.#created.size > 0 && this.#options.clock.monotonicMs() - openedMs >= WATCH_STABLE_MS) this.#failedAttempts = 0;
        this.#onStreamClosed(error);
      },
    });
    this.#stream = stream;
    for (const watcher of this.#creating) this.#sendCreateRequest(watcher);
    if (this.#wantsProgress) stream.requestProgress();
    if (this.#isPaused) stream.pause();
  }

  /**
   * Creates the watcher on the current server, from the first revision that the caller has not seen. It always requests progress
   * notifications, so that an idle watcher's `nextRevision` advances and has not been compacted when the watcher must resume.
   */
  #sendCreateRequest({ request, nextRevision }: Watcher): void {
    this.#stream?.create({ ...request, watchId: 0n, startRevision: nextRevision, progressNotify: true });
  }

  #onStreamClosed(error: Parameters<WatchSink["closed"]>[0]): void {
    if (this.#isClosed) return;
    this.#stream = undefined;
    if (!isUnavailable(error)) return this.#fail(error);
    this.#failedAttempts++;
    if (this.#failedAttempts > this.#options.maxAttempts(error)) return this.#fail(error);
    this.#creating = [...this.#created.values(), ...this.#creating];
    this.#created.clear();
    for (const watcher of this.#creating) watcher.fragments = [];
    this.#timer = this.#options.clock.after(this.#failedAttempts > REWATCH_FAST_ATTEMPTS ? REWATCH_SLOW_PAUSE_MS : REWATCH_PAUSE_MS, () => {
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
    if (response.created) return this.#onCreated(response);
    if (response.watchId === NO_WATCHER) {
      this.#wantsProgress = false;
      if (!response.canceled) for (const watcher of this.#created.values()) advanceNextRevision(watcher, response);
      return this.#deliver(response);
    }
    const watcher = this.#created.get(response.watchId);
    if (watcher === undefined) return;
    if (response.fragment) {
      watcher.fragments.push(response);
      return;
    }
    if (response.canceled) {
      this.#created.delete(response.watchId);
      this.#watchers.delete(watcher.id);
    } else advanceNextRevision(watcher, response);
    const shouldDeliver = response.canceled || response.events.length > 0 || watcher.request.progressNotify;
    if (shouldDeliver) for (const part of [...watcher.fragments.splice(0), response]) this.#deliver({ ...part, watchId: watcher.id });
  }

  #onCreated(response: WatchResponse): void {
    const watcher = this.#creating.shift();
    if (watcher === undefined) return;
    const { id, isAnnounced, isCancelled, isDuplicate } = watcher;
    watcher.isAnnounced = true;
    if (response.canceled) {
      if (this.#watchers.get(id) === watcher) this.#watchers.delete(id);
      if (!isAnnounced) this.#deliver(response);
      else if (!isCancelled) this.#deliver({ ...response, watchId: id, created: false });
      return;
    }
    if (isCancelled || isDuplicate) this.#cancelOnServer(response.watchId);
    else this.#created.set(response.watchId, watcher);
    if (isDuplicate) return this.#deliver({ ...response, watchId: NO_WATCHER, canceled: true, cancelReason: DUPLICATE_ID });
    if (isAnnounced) return;
    watcher.nextRevision ||= response.header.revision + 1;
    this.#deliver({ ...response, watchId: id });
    if (isCancelled) this.#confirmCancel(watcher);
  }

  #cancelOnServer(serverId: bigint): void {
    this.#created.delete(serverId);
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
