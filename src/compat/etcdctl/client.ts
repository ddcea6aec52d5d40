import { setTimeout as sleep } from "node:timers/promises";
import { backoffMs } from "../../lib/base/index.ts";
import { type CallContext, GRPC, isUnavailable, outcomeOf, RemoteError } from "../../store/etcd/api/index.ts";
import { RemoteEtcd, type RemoteOptions } from "../../store/etcd/rpc/client/index.ts";
import type { ClientMethod } from "../../store/etcd/rpc/stub/index.ts";
import { CommandFailure, EXIT, messageOf } from "./failure.ts";
import { isTimeout } from "./keep-alive.ts";
import { RETRY_PAUSE_MS_MAX, RETRY_PAUSE_MS_MIN } from "./limits.ts";

export interface ClientSettings {
  readonly token: string | undefined;
  readonly commandTimeoutMs: number;
  readonly requestBytesMax: number;
  readonly warn: (message: string) => void;
}

/** A connection with the patience of etcd's Go client: a call waits for a server to come up until its deadline. */
export class Client {
  readonly api: RemoteEtcd;
  /** This context has no deadline. */
  readonly context: CallContext;
  readonly #settings: ClientSettings;

  constructor(options: RemoteOptions, settings: ClientSettings) {
    this.api = new RemoteEtcd(options, { keepsWatches: true });
    this.context = settings.token === undefined ? {} : { token: settings.token };
    this.#settings = settings;
  }

  /** Returns a context whose deadline begins now. */
  timed(timeoutMs = this.#settings.commandTimeoutMs): CallContext {
    return { ...this.context, deadlineMonotonicMs: performance.now() + timeoutMs };
  }

  /** Authenticates, if the connection has a user. */
  logIn(context: CallContext): Promise<void> {
    return this.retry(context, isUnavailable, () => this.api.calls.asSomebody(context, async () => {}));
  }

  /** Sends a request that may be repeated. */
  read<Q, A>(method: ClientMethod<Q, A>, request: NoInfer<Q>, context = this.timed()): Promise<A> {
    return this.retry(context, isUnavailable, () => this.api.calls.unary(this.#limited(method), context, request, true));
  }

  /** Sends a request that is repeated only if it certainly had no effect. */
  write<Q, A>(method: ClientMethod<Q, A>, request: NoInfer<Q>, context = this.timed()): Promise<A> {
    const isSafe = (error: unknown): boolean => isUnavailable(error) && outcomeOf(error) === "notStored";
    return this.retry(context, isSafe, () => this.api.calls.unary(this.#limited(method), context, request, false));
  }

  async retry<A>(context: CallContext, isSafe: (error: unknown) => boolean, attempt: () => Promise<A>): Promise<A> {
    const { deadlineMonotonicMs = Number.POSITIVE_INFINITY, signal } = context;
    let lastRefusal: unknown;
    for (let failures = 0; ; failures++) {
      try {
        if (performance.now() >= deadlineMonotonicMs) throw new RemoteError(GRPC.deadlineExceeded, "the timeout is not positive");
        return await attempt();
      } catch (error) {
        if (signal?.aborted) throw new CommandFailure(EXIT.error, "context canceled");
        if (!isSafe(error) && !isTimeout(error)) throw error;
        if (!isTimeout(error)) lastRefusal = error;
        const pauseMs = backoffMs(failures, RETRY_PAUSE_MS_MIN, RETRY_PAUSE_MS_MAX);
        if (!isTimeout(error)) await sleep(Math.max(0, Math.min(pauseMs, deadlineMonotonicMs - performance.now())));
        if (!isTimeout(error) && performance.now() + 1 < deadlineMonotonicMs) continue;
        // Scripts look for etcdctl's words, and people need the cause, which an attempt that the deadline cut short does not have.
        if (lastRefusal !== undefined && lastRefusal !== error) this.#settings.warn(`an earlier attempt failed: ${messageOf(lastRefusal)}`);
        this.#settings.warn(`the last attempt failed: ${messageOf(error)}`);
        throw new CommandFailure(EXIT.error, "context deadline exceeded", { cause: error });
      }
    }
  }

  #limited<Q, A>(method: ClientMethod<Q, A>): ClientMethod<Q, A> {
    const { requestBytesMax } = this.#settings;
    const bytes = (request: Q): Uint8Array => {
      const encoded = method.request.bytes(request);
      if (encoded.length <= requestBytesMax) return encoded;
      throw new CommandFailure(EXIT.error, `trying to send message larger than max (${encoded.length} vs. ${requestBytesMax})`);
    };
    return { ...method, request: { bytes } };
  }
}
