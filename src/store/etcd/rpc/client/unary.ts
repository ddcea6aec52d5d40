import type { Clock, Timer } from "../../../../lib/host/index.ts";
import { asUnsent, type CallContext, EtcdError, GRPC, hasEnded, isUnavailable, RemoteError } from "../../api/index.ts";
import type { Endpoint, Endpoints } from "./endpoints.ts";
import { ATTEMPTS_PER_ENDPOINT, UNANSWERED_PROBE_MS_MAX, WAIT_AFTER_FAILOVER_MS, WRITE_DELAY_MS_MAX } from "./limits.ts";

export type Outcome<Response> = { readonly response: Response } | { readonly error: unknown };

export interface UnaryOptions<Channel extends { close(): void }, Response> {
  readonly endpoints: Endpoints<Channel>;
  readonly clock: Pick<Clock, "after">;
  /** True for reads. A write is retried only if it was certainly never sent. */
  readonly isIdempotent: boolean;
  /** Tells whether the caller has cancelled or disconnected. It is checked before each attempt. To abort a running one, call `cancel`. */
  readonly context: Pick<CallContext, "signal" | "caller">;
  /** The time left until the call's deadline. */
  readonly remainingMs: number | undefined;
  /** Makes one attempt to send the request. It must call `done` exactly once, and asynchronously. */
  readonly send: (channel: Channel, done: (outcome: Outcome<Response>) => void) => { cancel(): void };
}

/** Recognizes the errors with which grpc-js reports that it could not connect, so that the request was never sent. */
export const wasNeverSent = (error: unknown): boolean =>
  error instanceof RemoteError && /No connection established|ECONNREFUSED/.test(error.message);

/**
 * One unary call of the etcd client. The call consists of one or more attempts, each of which sends the request to the current endpoint.
 * `Endpoints` chooses that endpoint. It probes the servers' health, and fails over if the current one stops responding.
 *
 * A read is retried after an Unavailable error or a failover. After a failover, the earlier attempt keeps running too, and the first
 * response wins.
 *
 * A write must not be applied twice, so it is retried only if it never reached a server. To avoid sending it to a dead server, it is
 * held back while the endpoint's health is in doubt, for up to WRITE_DELAY_MS_MAX.
 */
export class UnaryCall<Channel extends { close(): void }, Response> {
  readonly #options: UnaryOptions<Channel, Response>;
  readonly #settle: (outcome: Outcome<Response>) => void;
  /** One cancel function for each running attempt. */
  readonly #runningAttempts = new Set<() => void>();
  /** Enforces the call's deadline while a write is held back. gRPC does so only once the request is sent. */
  #heldWriteTimer: Timer | undefined;
  #attempts = 0;
  /** The number of attempts that failed to connect. */
  #unsentAttempts = 0;
  #isSettled = false;

  constructor(options: UnaryOptions<Channel, Response>, settle: (outcome: Outcome<Response>) => void) {
    this.#options = options;
    this.#settle = settle;
    this.#scheduleAttempt();
  }

  cancel(): void {
    this.#finish({ error: new RemoteError(GRPC.cancelled, "Cancelled on client") });
  }

  get #hasAttemptsLeft(): boolean {
    return this.#attempts < this.#options.endpoints.count * ATTEMPTS_PER_ENDPOINT;
  }

  #scheduleAttempt(): void {
    const { endpoints, isIdempotent, remainingMs, clock } = this.#options;
    const isCancelled = hasEnded(this.#options.context);
    if (isCancelled) return this.cancel();
    if (isIdempotent) return this.#send();

    endpoints.whenSafeToWrite(() => this.#send());

    // If the endpoint is healthy, the callback has already run and started an attempt.
    const isHeld = this.#runningAttempts.size === 0 && !this.#isSettled;
    const mayExpireWhileHeld = isHeld && remainingMs !== undefined && remainingMs <= WRITE_DELAY_MS_MAX;
    if (!mayExpireWhileHeld) return;
    this.#heldWriteTimer ??= clock.after(remainingMs, () =>
      this.#finish({ error: new RemoteError(GRPC.deadlineExceeded, "Deadline exceeded") }),
    );
  }

  #send(): void {
    if (this.#isSettled) return;
    const isCancelled = hasEnded(this.#options.context);
    if (isCancelled) return this.cancel();
    this.#heldWriteTimer?.cancel();
    this.#heldWriteTimer = undefined;
    try {
      this.#startAttempt();
    } catch (error) {
      this.#finish({ error });
    }
  }

  #startAttempt(): void {
    const { endpoints, isIdempotent, clock, send } = this.#options;
    const endpoint = endpoints.current;
    const attemptNumber = ++this.#attempts;
    let giveUpTimer: Timer | undefined;

    // The callback runs asynchronously, so `cleanUp` below is defined by then.
    const call = send(endpoint.channel, (outcome) => {
      cleanUp();
      if ("response" in outcome) this.#finish(outcome);
      else this.#onAttemptFailed(attemptNumber, endpoint, outcome.error);
    });

    const onFailover = (): void => {
      if (this.#isSuperseded(attemptNumber)) return;
      if (isIdempotent && this.#hasAttemptsLeft) return this.#scheduleAttempt();
      // The call cannot be retried, so wait a little longer for this attempt. Then give up if its endpoint still appears unhealthy.
      giveUpTimer ??= clock.after(this.#waitAfterFailoverMs(endpoint), () => {
        giveUpTimer = undefined;
        if (endpoints.isSuspect(endpoint)) this.#finish({ error: new EtcdError("timeoutConnectionLost") });
      });
    };
    const unregister = endpoints.registerCall(onFailover);

    const cleanUp = (): void => {
      unregister();
      giveUpTimer?.cancel();
      this.#runningAttempts.delete(stop);
    };
    const stop = (): void => {
      cleanUp();
      call.cancel();
    };
    this.#runningAttempts.add(stop);
  }

  #onAttemptFailed(attemptNumber: number, endpoint: Endpoint<Channel>, error: unknown): void {
    if (this.#isSettled) return;
    if (wasNeverSent(error)) this.#unsentAttempts++;
    if (this.#isSuperseded(attemptNumber)) return;

    const isSafeToRetry = this.#options.isIdempotent || wasNeverSent(error);
    const shouldRetry = this.#hasAttemptsLeft && isUnavailable(error) && isSafeToRetry;
    if (!shouldRetry) return this.#finish({ error });
    this.#options.endpoints.reportUnavailable(endpoint);
    this.#scheduleAttempt();
  }

  /** Only the latest attempt may fail the call or cause a retry. */
  #isSuperseded(attemptNumber: number): boolean {
    return attemptNumber < this.#attempts;
  }

  /** The wait is shorter if the endpoint has already left its health probe unanswered for a long time. A replaced leader gets none. */
  #waitAfterFailoverMs(endpoint: Endpoint<Channel>): number {
    if (this.#options.endpoints.isReplaced(endpoint)) return 0;
    const probeTimeLeftMs = UNANSWERED_PROBE_MS_MAX - this.#options.endpoints.pendingProbeMs(endpoint);
    return Math.max(0, Math.min(WAIT_AFTER_FAILOVER_MS, probeTimeLeftMs));
  }

  #finish(outcome: Outcome<Response>): void {
    if (this.#isSettled) return;
    this.#isSettled = true;
    this.#heldWriteTimer?.cancel();
    for (const stop of [...this.#runningAttempts]) stop();
    // Mark a write that never reached a server, so that the caller knows that it is safe to retry.
    const isUnsent = "error" in outcome && !this.#options.isIdempotent && this.#unsentAttempts === this.#attempts;
    this.#settle(isUnsent ? { error: asUnsent(outcome.error) } : outcome);
  }
}
