import { type StatusError, timeout } from "../../../kube/meta/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import { Terminated } from "./terminated.ts";
import type { ApiRequest, RequestWork } from "./types.ts";

type Client = Pick<ApiRequest, "signal" | "isGone">;
type MonotonicClock = Pick<Clock, "monotonicMs">;

/** `Terminated` marks a request that the server aborted to protect itself. */
export const requestTimeoutError = (): StatusError => new Terminated(timeout("request did not complete within the allotted timeout"));
/** Only logs and metrics see this error. They show 504, as in Kubernetes. */
const clientGoneError = (): StatusError => timeout("the client went away before its request was complete");

/**
 * Tracks whether the work on one API request should go on. A request ends early at its deadline, when the client disconnects, or
 * when the server calls `end`. The context also counts the request's writes to the store, so that an error can report whether
 * anything may have been stored.
 */
export class RequestContext implements RequestWork {
  /** The deadline, on the monotonic clock. It is infinite until `endAt` is called. */
  dueMs = Number.POSITIVE_INFINITY;
  readonly #client: Client;
  #clock: MonotonicClock | undefined;
  #endReason: StatusError | undefined;
  #controller: AbortController | undefined;
  /** Counts the writes that were sent and are not known to have failed. */
  #possiblyStoredWrites = 0;

  constructor(client: Client) {
    this.#client = client;
  }

  get mayHaveStored(): boolean {
    return this.#possiblyStoredWrites > 0;
  }

  /** Call this when a write is sent to the store. From then on, the write may be stored even if the request ends early. */
  sent(): void {
    this.#possiblyStoredWrites++;
  }

  /** Call this when a write that was reported with `sent` has failed and is certain not to be stored. */
  refused(): void {
    this.#possiblyStoredWrites--;
  }

  endAt(dueMs: number, clock: MonotonicClock): void {
    this.dueMs = dueMs;
    this.#clock = clock;
  }

  /** If this is called several times, the first reason wins. */
  end(reason: StatusError): void {
    this.#endReason ??= reason;
    this.#controller?.abort(this.#endReason);
  }

  get hasEnded(): boolean {
    this.#endIfDisconnectedOrOverdue();
    return this.#endReason !== undefined;
  }

  /** Throws if the request has ended. */
  check(): void {
    if (this.hasEnded) throw this.#endReason;
  }

  /** Aborts when the request ends. To save allocations, the signal is only created on first use. */
  get signal(): AbortSignal {
    this.#endIfDisconnectedOrOverdue();
    if (this.#controller !== undefined) return this.#controller.signal;

    this.#controller = new AbortController();
    if (this.#endReason !== undefined) this.#controller.abort(this.#endReason);
    else this.#client.signal.addEventListener("abort", () => this.end(clientGoneError()), { once: true });
    return this.#controller.signal;
  }

  /**
   * The server also has a timer that calls `end` at the deadline, but that is not enough. If this process was paused past the
   * deadline, the event loop may deliver a response from the store before it runs the timer.
   */
  #endIfDisconnectedOrOverdue(): void {
    if (this.#endReason !== undefined) return;
    const isDisconnected = this.#client.isGone ?? this.#client.signal.aborted;
    if (isDisconnected) this.end(clientGoneError());
    else if (this.#clock !== undefined && this.#clock.monotonicMs() >= this.dueMs) this.end(requestTimeoutError());
  }
}
