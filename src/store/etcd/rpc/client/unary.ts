import type { Clock, Timer } from "../../../../lib/host/index.js";
import { asUnsent, type CallContext, EtcdError, GRPC, hasEnded, isUnavailable, RemoteError } from "../../api/index.js";
import type { Endpoints } from "./endpoints.js";
import { LINGER_MS, TRIES_PER_ENDPOINT, WRITE_HOLD_MS_MAX, WRITE_SILENCE_MS_MAX } from "./limits.js";

export type Outcome<A> = { readonly answer: A } | { readonly error: unknown };

export interface UnaryOptions<Channel extends { close(): void }, A> {
  readonly endpoints: Endpoints<Channel>;
  readonly clock: Pick<Clock, "after">;
  /** True for reads. A write is retried only if it was certainly never sent. */
  readonly isRepeatable: boolean;
  /** Checked before each attempt. If the request ends during an attempt, that is reported through `cancel`. */
  readonly context: Pick<CallContext, "signal" | "caller">;
  /** The time left until the call's deadline. */
  readonly leftMs: number | undefined;
  /** Sends the request once. `done` is called later, once. */
  readonly send: (channel: Channel, done: (outcome: Outcome<A>) => void) => { cancel(): void };
}

/** Recognizes the errors with which grpc-js reports that it could not connect, so that the request was never sent. */
export const neverSent = (error: unknown): boolean =>
  error instanceof RemoteError && /No connection established|ECONNREFUSED/.test(error.message);

/**
 * One unary call of the etcd client, with its retries on other endpoints. After a failover, a read stays open at the
 * previous endpoint too, and the first response wins.
 */
export class UnaryCall<Channel extends { close(): void }, A> {
  readonly #options: UnaryOptions<Channel, A>;
  readonly #settle: (outcome: Outcome<A>) => void;
  /** One function for each running attempt, which ends it. */
  readonly #running = new Set<() => void>();
  #deadline: Timer | undefined;
  #tries = 0;
  /** The number of attempts that were never sent. */
  #unsent = 0;
  #isOver = false;

  constructor(options: UnaryOptions<Channel, A>, settle: (outcome: Outcome<A>) => void) {
    this.#options = options;
    this.#settle = settle;
    this.#next();
  }

  cancel(): void {
    this.#end({ error: new RemoteError(GRPC.cancelled, "Cancelled on client") });
  }

  get #mayTryAgain(): boolean {
    return this.#tries < this.#options.endpoints.count * TRIES_PER_ENDPOINT;
  }

  #next(): void {
    const { endpoints, isRepeatable, leftMs, clock } = this.#options;
    if (isRepeatable || hasEnded(this.#options.context)) return this.#send();
    endpoints.whenVetted(() => this.#send());
    // gRPC enforces the deadline only for a request that was sent, not for one that is held back.
    if (this.#running.size > 0 || this.#isOver || leftMs === undefined || leftMs > WRITE_HOLD_MS_MAX) return;
    this.#deadline ??= clock.after(leftMs, () => this.#end({ error: new RemoteError(GRPC.deadlineExceeded, "Deadline exceeded") }));
  }

  #send(): void {
    if (this.#isOver) return;
    if (hasEnded(this.#options.context)) return this.cancel();
    this.#deadline?.cancel();
    this.#deadline = undefined;
    try {
      this.#try();
    } catch (error) {
      this.#end({ error });
    }
  }

  #try(): void {
    const { endpoints, isRepeatable, clock, send } = this.#options;
    const endpoint = endpoints.current;
    const number = ++this.#tries;
    let linger: Timer | undefined;
    const call = send(endpoint.channel, (outcome) => {
      forget();
      if (this.#isOver || "answer" in outcome) return this.#end(outcome);
      if (neverSent(outcome.error)) this.#unsent++;
      // A later attempt determines the outcome.
      if (number < this.#tries) return;
      const isSafeToRetry = isRepeatable || neverSent(outcome.error);
      if (!this.#mayTryAgain || !isUnavailable(outcome.error) || !isSafeToRetry) return this.#end(outcome);
      endpoints.failed(endpoint);
      this.#next();
    });
    const giveUp = (): void => {
      linger = undefined;
      if (endpoints.isSuspect(endpoint)) this.#end({ error: new EtcdError("timeoutConnectionLost") });
    };
    // On a failover a read is retried at once. A write cannot be, so it waits a little longer for its response and then
    // fails.
    const release = endpoints.use(() => {
      if (number < this.#tries) return;
      if (isRepeatable && this.#mayTryAgain) this.#next();
      else linger ??= clock.after(Math.max(0, Math.min(LINGER_MS, WRITE_SILENCE_MS_MAX - endpoints.silentMs(endpoint))), giveUp);
    });
    const forget = (): void => {
      release();
      linger?.cancel();
      this.#running.delete(stop);
    };
    const stop = (): void => {
      forget();
      call.cancel();
    };
    this.#running.add(stop);
  }

  #end(outcome: Outcome<A>): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#deadline?.cancel();
    for (const stop of [...this.#running]) stop();
    const isUnsent = "error" in outcome && !this.#options.isRepeatable && this.#unsent === this.#tries;
    this.#settle(isUnsent ? { error: asUnsent(outcome.error) } : outcome);
  }
}
