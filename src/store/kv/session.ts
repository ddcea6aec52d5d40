import type { Bytes, Random } from "../../lib/base/index.ts";
import { type Clock, unlessAborted } from "../../lib/host/index.ts";
import { type CallContext, EtcdError, GRPC, outcomeOf, RemoteError, UnproposedTimeout } from "../etcd/api/index.ts";
import { hasCode, isActionableStoreError, isTransient, OutcomeUnknown, StoreClosed, StoreUnavailable } from "./errors.ts";
import { ATTEMPT_MS_MAX, CALL_MS_MAX, CLOSE_MS_MAX, DEADLINE_MARGIN_MS, RETRY_PAUSE_MS } from "./limits.ts";
import { type SessionApi, withKeyPrefix } from "./prefixed-api.ts";
import { AbortScope, sleep } from "./scope.ts";

export interface SessionOptions {
  readonly api: SessionApi;
  readonly clock: Clock;
  readonly random: Random;
  /** The clock that `api` uses for deadlines, if it differs from this session's. */
  readonly nowMs?: (() => number) | undefined;
  /** Wraps each wait that has a timeout, because a virtual clock advances only during wrapped waits. */
  readonly whileWaiting?: <T>(work: Promise<T>) => Promise<T>;
}

type Send<T> = (context: CallContext) => Promise<T>;
interface Call {
  /** Appears in error messages, such as `put "a"`. */
  readonly description: string;
  readonly signal: AbortSignal | undefined;
  /** The total timeout, across all attempts. With Infinity, the call is retried until the signal aborts. */
  readonly timeoutMs?: number;
  /** Applies only to `retry`. */
  readonly attemptTimeoutMs?: number;
  /** Set for cleanup calls, such as lease revocations. */
  readonly continuesWhileClosing?: boolean;
}

/**
 * Sends the etcd calls of one `trimast/kv` handle, with timeouts and retries, and tracks the handle's lifetime. A write is
 * retried only if that is safe; otherwise the caller learns that its outcome is unknown. Unlike a session in etcd's concurrency
 * package, this is not tied to a lease.
 */
export class Session {
  readonly api: SessionApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly #nowMs: () => number;
  /** Aborting this scope cancels every call, including cleanup calls. */
  readonly #allCalls: AbortScope;
  /** Aborting this scope cancels every call except cleanup calls. */
  readonly #ordinaryCalls: AbortScope;
  readonly #cleanups: Set<Promise<unknown>>;
  readonly #startingWatches: Set<Promise<unknown>>;
  readonly whileWaiting: NonNullable<SessionOptions["whileWaiting"]>;

  /** A session with a `parent` shares its lifetime. */
  constructor({ api, clock, random, nowMs, whileWaiting = (work) => work }: SessionOptions, parent?: Session) {
    this.#allCalls = parent ? parent.#allCalls : new AbortScope();
    this.#ordinaryCalls = parent ? parent.#ordinaryCalls : new AbortScope(this.#allCalls.signal);
    this.#cleanups = parent ? parent.#cleanups : new Set();
    this.#startingWatches = parent ? parent.#startingWatches : new Set();
    this.whileWaiting = whileWaiting;
    this.api = api;
    this.clock = clock;
    this.random = random;
    this.#nowMs = nowMs ?? (() => clock.monotonicMs());
  }

  withKeyPrefix(prefix: Bytes): Session {
    const { clock, random, whileWaiting } = this;
    return new Session({ api: withKeyPrefix(this.api, prefix), clock, random, nowMs: this.#nowMs, whileWaiting }, this);
  }

  /** Aborts when the handle begins to close, or its store fails. */
  get closing(): AbortSignal {
    return this.#ordinaryCalls.signal;
  }

  /** Retries a read or a lease call. These write no key, and are harmless if they are applied twice. */
  retry<T>(call: Call, send: Send<T>): Promise<T> {
    return this.#retryLoop(call, call.attemptTimeoutMs ?? ATTEMPT_MS_MAX, (signal, endMs) => this.#send(send, signal, endMs));
  }

  /** Retries an idempotent write. On timeout it throws `OutcomeUnknown` if an attempt may have been applied, or else `StoreUnavailable`. */
  async retryIdempotentWrite<T>(call: Call, send: Send<T>): Promise<T> {
    let mayBeApplied = false;
    try {
      return await this.#retryLoop(call, ATTEMPT_MS_MAX, (signal, endMs) =>
        this.#send(send, signal, endMs - DEADLINE_MARGIN_MS).catch((error: unknown) => {
          if (isOutcomeUnknown(error, signal)) mayBeApplied = true;
          throw error;
        }),
      );
    } catch (error) {
      throw mayBeApplied && error instanceof StoreUnavailable ? new OutcomeUnknown(call.description, error.cause) : error;
    }
  }

  /** Sends a write that must not be applied twice. It is retried only if the previous attempt was certainly not applied. */
  write<T>(call: Pick<Call, "description" | "signal">, send: Send<T>): Promise<T> {
    let unproposed: UnproposedTimeout | undefined;
    return this.#retryLoop(call, Number.POSITIVE_INFINITY, async (signal, endMs) => {
      // Wait for watches that are still starting, so that they see this write.
      if (this.#startingWatches.size > 0) await unlessAborted(Promise.allSettled(this.#startingWatches), signal);
      signal.throwIfAborted();

      // Nothing has been written so far. With too little time left for a response, sending would only make the outcome unknown.
      if (endMs - this.clock.monotonicMs() <= DEADLINE_MARGIN_MS) throw new EtcdError("contextDeadline");

      try {
        return await this.#send(send, signal, endMs - DEADLINE_MARGIN_MS);
      } catch (error) {
        // The caller needs to see errors such as a full or corrupt store unchanged, to fix their cause.
        if (isActionableStoreError(error)) throw error;
        if (error instanceof UnproposedTimeout) unproposed = error;
        throw isOutcomeUnknown(error, signal) ? new OutcomeUnknown(call.description, explainDeadline(error, unproposed)) : error;
      }
    });
  }

  /**
   * Repeats `attempt` after transient errors. Fails with `StoreUnavailable` when the call's timeout has passed. Each step has one signal
   * and one timer for both timeouts, because creating them is most of what the handle adds to a small call.
   */
  async #retryLoop<T>(
    { description, signal, timeoutMs = CALL_MS_MAX, continuesWhileClosing }: Call,
    attemptTimeoutMs: number,
    attempt: (signal: AbortSignal, endMs: number) => Promise<T>,
  ): Promise<T> {
    const callEndMs = this.clock.monotonicMs() + timeoutMs;
    let lastError: unknown;
    const unavailable = (): Error => new StoreUnavailable(description, lastError ?? new EtcdError("timeout"));
    const step = async <R>(stepTimeoutMs: number, work: (signal: AbortSignal, endMs: number) => Promise<R>): Promise<R> => {
      const nowMs = this.clock.monotonicMs();
      const remainingMs = callEndMs - nowMs;
      const scope = new AbortScope(signal, continuesWhileClosing ? this.#allCalls.signal : this.closing);
      if (remainingMs <= 0) scope.abort(scope.signal.reason ?? unavailable());
      else if (stepTimeoutMs < remainingMs) scope.abortAfter(this.clock, stepTimeoutMs, () => new EtcdError("contextDeadline"));
      else if (Number.isFinite(remainingMs)) scope.abortAfter(this.clock, remainingMs, unavailable);
      try {
        scope.signal.throwIfAborted();
        return await work(scope.signal, nowMs + (Number.isFinite(stepTimeoutMs) ? stepTimeoutMs : remainingMs));
      } finally {
        scope.detach();
      }
    };

    for (;;) {
      try {
        return await step(attemptTimeoutMs, attempt);
      } catch (error) {
        if (!isTransient(error)) throw error;
        // An attempt's own timeout says nothing about the cause, so it does not replace an earlier error.
        if (!hasCode(error, "contextDeadline")) lastError = error;
      }
      const pause = step(Number.POSITIVE_INFINITY, (stepSignal) => sleep(this.clock, RETRY_PAUSE_MS, stepSignal));
      await (Number.isFinite(timeoutMs) ? this.whileWaiting(pause) : pause);
    }
  }

  /** Sends the call once. `deadlineMs` is the store's deadline, as a time of this session's clock. */
  #send<T>(send: Send<T>, signal: AbortSignal, deadlineMs: number): Promise<T> {
    const deadlineMonotonicMs = this.#nowMs() + (deadlineMs - this.clock.monotonicMs());
    return unlessAborted(Promise.try(send, { signal, deadlineMonotonicMs }), signal);
  }

  /** Holds writes back until a new watch has its first revision, so that `watch(k); put(k)` sees the put. */
  delayWritesUntil(start: Promise<unknown>): void {
    keepWhilePending(this.#startingWatches, start);
  }

  /** Makes `close` wait for `cleanup`. */
  delayCloseUntil(cleanup: Promise<unknown>): void {
    keepWhilePending(this.#cleanups, cleanup);
  }

  /**
   * Closes gracefully: aborts ordinary calls, gives cleanup calls such as lease revocations up to `CLOSE_MS_MAX` to
   * finish, and then aborts those too.
   */
  async close(): Promise<void> {
    this.#ordinaryCalls.abort(new StoreClosed());
    const closeTimeout = new AbortScope(this.#allCalls.signal).abortAfter(this.clock, CLOSE_MS_MAX, () => new StoreClosed());
    while (this.#cleanups.size > 0 && !closeTimeout.signal.aborted)
      await unlessAborted(Promise.allSettled(this.#cleanups), closeTimeout.signal).catch(() => {});
    this.abortAll(new StoreClosed());
  }

  /** Aborts all calls immediately, including cleanup calls. Leases are left to expire. */
  abortAll(reason: Error): void {
    this.#allCalls.abort(reason);
  }
}

function isOutcomeUnknown(error: unknown, signal: AbortSignal): boolean {
  const wasAbortedBeforeResponse = error === signal.reason;
  return wasAbortedBeforeResponse || outcomeOf(error) === "unknown";
}

function keepWhilePending(set: Set<Promise<unknown>>, promise: Promise<unknown>): void {
  const remove = (): void => void set.delete(promise);
  set.add(promise);
  promise.then(remove, remove);
}

/** A retry has less time than the store needs to report why it cannot propose, so the reason of the earlier attempt stands in. */
function explainDeadline(error: unknown, earlier: UnproposedTimeout | undefined): unknown {
  const isDeadline = hasCode(error, "contextDeadline") || (error instanceof RemoteError && error.code === GRPC.deadlineExceeded);
  return isDeadline && earlier !== undefined ? new EtcdError(earlier.code, { cause: error }) : error;
}
