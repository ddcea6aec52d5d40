import type { EtcdApi, EtcdErrorLike, WatchSink, WatchStream } from "../api/index.ts";
import type { Lifetime } from "./lifetime.ts";
import * as requests from "./requests.ts";
import type { KvApi, KvWatchStream } from "./types.ts";
import { callback as requireFunction, requireId, requireObject } from "./validators.ts";

/**
 * Wraps `api.watch` for programs that embed the store, and validates its arguments. `watch` and the methods of its stream are
 * synchronous, so they throw if an argument is invalid.
 */
export function checkedWatch(api: EtcdApi, lifetime: Lifetime): KvApi["watch"] {
  return (context, sink) => {
    const checkedContext = requests.context(context, "watch: context");
    const { deliver, deliverAlike, closed } = requireObject(sink, "watch: sink");
    requireFunction(deliver, "watch: sink.deliver");
    requireFunction(closed, "watch: sink.closed");
    if (deliverAlike !== undefined) requireFunction(deliverAlike, "watch: sink.deliverAlike");
    return new CheckedStream(sink, lifetime, (guarded) => api.watch(checkedContext, guarded));
  };
}

/**
 * A watch stream that closes with an error if the store stops or a callback of the sink throws. It calls `sink.closed`
 * at most once.
 */
class CheckedStream implements KvWatchStream {
  readonly #sink: WatchSink;
  readonly #stream: WatchStream | undefined;
  readonly #removeEndListener: () => void = () => {};
  #isOpen = true;
  #isCloseReported = false;

  constructor(sink: WatchSink, lifetime: Lifetime, open: (sink: WatchSink) => WatchStream) {
    this.#sink = sink;
    // The store may have stopped or failed already.
    if (lifetime.error !== undefined) {
      this.#fail(lifetime.error);
      return;
    }

    // A sink may have this optional callback, to receive one response for several watchers in a single call.
    const deliverAlike: WatchSink["deliverAlike"] = (response, watchIds) => this.#deliver(() => sink.deliverAlike?.(response, watchIds));
    this.#stream = open({
      deliver: (response) => this.#deliver(() => sink.deliver(response)),
      ...(sink.deliverAlike === undefined ? {} : { deliverAlike }),
      closed: (error) => this.#reportClosed(error),
    });
    this.#removeEndListener = lifetime.onEnd((error) => this.#fail(error));
  }

  create(request: unknown): void {
    const checked = requests.watchCreate(request, "create: request");
    this.#streamIfOpen?.create(checked);
  }
  cancel(watchId: unknown): void {
    const checked = requireId(watchId, "cancel: watchId");
    this.#streamIfOpen?.cancel(checked);
  }
  requestProgress(): void {
    this.#streamIfOpen?.requestProgress();
  }
  pause(): void {
    this.#streamIfOpen?.pause();
  }
  resume(): void {
    this.#streamIfOpen?.resume();
  }
  close(): void {
    this.#isOpen = false;
    this.#removeEndListener();
    this.#stream?.close();
  }

  get #streamIfOpen(): WatchStream | undefined {
    return this.#isOpen ? this.#stream : undefined;
  }

  #deliver(run: () => void): void {
    if (!this.#isOpen) return;
    try {
      run();
    } catch (error) {
      this.#fail(error instanceof Error ? error : new Error(String(error)));
    }
  }

  /**
   * Closes the stream with an error. The sink is notified in a microtask, because the store may be in the middle of delivering events, or
   * `watch` may not have returned the stream to its caller yet.
   */
  #fail(error: Error): void {
    this.#isOpen = false;
    queueMicrotask(() => {
      this.#reportClosed(error);
      this.#stream?.close();
    });
  }

  #reportClosed(error: EtcdErrorLike | undefined): void {
    if (this.#isCloseReported) return;
    this.#isCloseReported = true;
    this.#isOpen = false;
    this.#removeEndListener();
    try {
      this.#sink.closed(error);
    } catch (thrown) {
      process.emitWarning(`watch: sink.closed threw ${String(thrown)}`, "TrimastWarning");
    }
  }
}
