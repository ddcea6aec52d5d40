import { type StatusError, timeout } from "../../../kube/meta/index.js";
import type { Clock } from "../../../lib/host/index.js";
import { Terminated } from "./terminated.js";
import type { ApiRequest, RequestWork } from "./types.js";

type Client = Pick<ApiRequest, "signal" | "isGone">;
type MonotonicClock = Pick<Clock, "monotonicMs">;

/** `Terminated` marks a request that the server aborted to protect itself. */
export const requestTimeoutError = (): StatusError => new Terminated(timeout("request did not complete within the allotted timeout"));
/** Only logs and metrics see this error. They show 504, as in Kubernetes. */
const clientGoneError = (): StatusError => timeout("the client went away before its request was complete");

/**
 * The cancellation state of one API request, like Go's context: it is cancelled at the deadline, or when the client
 * disconnects. It also counts the request's writes to the store, so that an error can report whether anything may have
 * been stored. To save allocations, the AbortSignal is only created on first use.
 *
 * Request handlers use it through the public interface `RequestWork`. Compared with Go, `end` is the cancel function, `endAt` is
 * WithDeadline, and `check` throws what Err would return.
 */
export class RequestContext implements RequestWork {
  /** The deadline, on the monotonic clock. It is infinite until `endAt` is called. */
  dueMs = Number.POSITIVE_INFINITY;
  readonly #client: Client;
  #clock: MonotonicClock | undefined;
  #cancelReason: StatusError | undefined;
  #controller: AbortController | undefined;
  /** Counts the writes that were sent and are not known to have failed. */
  #possiblyStoredWrites = 0;

  constructor(client: Client) {
    this.#client = client;
  }

  get mayHaveStored(): boolean {
    return this.#possiblyStoredWrites > 0;
  }
  /** Call this when a write is sent to the store. From then on, the write may be stored even if the request is cancelled. */
  sent(): void {
    this.#possiblyStoredWrites++;
  }
  /** Call this when a write that was reported with `sent` has failed and is certain not to be stored. */
  refused(): void {
    this.#possiblyStoredWrites--;
  }

  /** Sets the deadline at which the request is cancelled. */
  endAt(dueMs: number, clock: MonotonicClock): void {
    this.dueMs = dueMs;
    this.#clock = clock;
  }
  /** Cancels the request. The first reason wins. */
  end(reason: StatusError): void {
    this.#cancelReason ??= reason;
    this.#controller?.abort(this.#cancelReason);
  }
  /** True if the request was cancelled or its deadline has passed. */
  get hasEnded(): boolean {
    return this.#findCancelReason() !== undefined;
  }
  /** Throws if the request was cancelled or its deadline has passed. */
  check(): void {
    const reason = this.#findCancelReason();
    if (reason !== undefined) throw reason;
  }
  get signal(): AbortSignal {
    const reason = this.#findCancelReason();
    if (this.#controller !== undefined) return this.#controller.signal;
    this.#controller = new AbortController();
    if (reason === undefined) this.#client.signal.addEventListener("abort", () => this.end(clientGoneError()), { once: true });
    else this.#controller.abort(reason);
    return this.#controller.signal;
  }

  /**
   * Checks the clock too, instead of waiting for the timer that calls `end` at the deadline. If this process was paused past the
   * deadline, the event loop may deliver a response from the store before it runs that timer.
   */
  #findCancelReason(): StatusError | undefined {
    if (this.#cancelReason !== undefined) return this.#cancelReason;
    // `isGone` tells whether the client has disconnected. If the request does not provide it, the client's signal is read instead.
    if (this.#client.isGone ?? this.#client.signal.aborted) this.end(clientGoneError());
    else if (this.#clock !== undefined && this.#clock.monotonicMs() >= this.dueMs) this.end(requestTimeoutError());
    return this.#cancelReason;
  }
}
