import { type CallContext, type Caller, type EtcdCode, EtcdError, hasEnded } from "../../api/index.js";
import type { Health } from "../upkeep/health.js";

export interface InterceptorDeps {
  /** A member is "left behind" if it is cut off from its leader, or lags behind it. */
  readonly health: Pick<Health, "isLeftBehind">;
  readonly isLearner: boolean;
  /** True if no leader has been known for an election timeout. */
  readonly leaderless: boolean;
  /** Calls `run` repeatedly while this member is left behind. */
  whileLeftBehind(run: () => void): void;
}

/** How the interceptor treats one API method. A method without a policy is unary, and is rejected on a learner. */
export interface MethodPolicy {
  /** A `stream` method returns a stream object synchronously. A `chunks` method returns an async generator. */
  readonly shape?: "stream" | "chunks";
  /** Whether a learner serves the method: always, or only for serializable reads. */
  readonly learner?: "serves" | "servesSerializable";
  /** The error with which a pending call fails when the member is left behind. */
  readonly endsWith?: EtcdCode;
}

type Method = (context: CallContext, firstArg?: unknown, secondArg?: unknown) => unknown;

/** Makes a request look cancelled once the interceptor has failed it, so that work on it stops even if the client stays connected. */
class FailableCaller implements Caller {
  readonly #context: CallContext;
  #isFailed = false;

  constructor(context: CallContext) {
    this.#context = context;
  }
  get hasEnded(): boolean {
    return this.#isFailed || hasEnded(this.#context);
  }
  markFailed(): void {
    this.#isFailed = true;
  }
}

/**
 * Applies the checks that etcd makes before every call (v3rpc/interceptor.go), in the same order. A learner rejects
 * almost all calls. With `require-leader`, a member that cannot serve fails the call instead of letting it wait. Open
 * watch streams are closed separately, by `WatchStreams`.
 */
export class RequireLeaderInterceptor {
  readonly #member: InterceptorDeps;
  /** Each function fails one pending call. */
  readonly #pendingCalls = new Set<() => void>();
  /** If true, a learner serves every method. It is set for calls from the control plane in the same process. */
  readonly #skipsLearnerCheck: boolean;

  constructor(member: InterceptorDeps, { servesAsLearner } = { servesAsLearner: false }) {
    this.#member = member;
    this.#skipsLearnerCheck = servesAsLearner;
    member.whileLeftBehind(() => {
      const failCalls = [...this.#pendingCalls];
      this.#pendingCalls.clear();
      for (const failCall of failCalls) failCall();
    });
  }

  /** Wraps every method of `prototype` with the checks, and installs the wrappers on `api`. */
  guard(api: object, prototype: object, policies: Readonly<Record<string, MethodPolicy>> = {}): void {
    const member = this.#member;
    for (const name of Object.getOwnPropertyNames(prototype)) {
      if (name === "constructor") continue;
      const method = (Reflect.get(api, name) as Method).bind(api);
      const intercepted = this.#wrapMethod(method, policies[name] ?? {});
      const value: Method = (context, firstArg, secondArg) =>
        (context.requireLeader || member.isLearner ? intercepted : method)(context, firstArg, secondArg);
      Object.defineProperty(api, name, { value, writable: true, configurable: true });
    }
  }

  /** Calls `failCall` once when the member is left behind, unless `stop` was called first. */
  monitor(failCall: () => void): { stop(): void } {
    this.#pendingCalls.add(failCall);
    return { stop: () => this.#pendingCalls.delete(failCall) };
  }

  #wrapMethod(method: Method, policy: MethodPolicy): Method {
    // A pending write may still be committed, so the default error is a timeout, which does not imply that it was rejected.
    const { shape, endsWith: errorCode = "timeoutConnectionLost" } = policy;
    const checked: Method = (context, firstArg, secondArg) => {
      this.#assertCanServe(policy, context, firstArg);
      if (!context.requireLeader || shape === "stream") return method(context, firstArg, secondArg);
      if (shape === "chunks") return this.#interceptChunks(method(context, firstArg, secondArg) as AsyncGenerator<unknown>, errorCode);
      const caller = new FailableCaller(context);
      return this.#rejectIfLeftBehind(method({ ...context, caller }, firstArg, secondArg), errorCode, caller);
    };
    return shape === undefined ? async (context, firstArg, secondArg) => checked(context, firstArg, secondArg) : checked;
  }

  #assertCanServe({ learner }: MethodPolicy, context: CallContext, request: unknown): void {
    const { isLearner, leaderless, health } = this.#member;
    const isAllowedOnLearner =
      learner === "servesSerializable" ? (request as { readonly serializable: boolean }).serializable : learner === "serves";
    if (isLearner && !isAllowedOnLearner && !this.#skipsLearnerCheck) throw new EtcdError("notForLearner");
    if (context.requireLeader && (leaderless || health.isLeftBehind)) throw new EtcdError("noLeader");
  }

  #rejectIfLeftBehind<T>(result: T | PromiseLike<T>, code: EtcdCode, caller?: FailableCaller): Promise<T> {
    return new Promise((resolve, reject) => {
      const { stop } = this.monitor(() => {
        caller?.markFailed();
        reject(new EtcdError(code));
      });
      Promise.resolve(result).then(resolve, reject).finally(stop);
    });
  }

  async *#interceptChunks<T>(source: AsyncGenerator<T>, code: EtcdCode): AsyncGenerator<T> {
    try {
      for (;;) {
        const next = await this.#rejectIfLeftBehind(source.next(), code);
        if (next.done) return;
        yield next.value;
      }
    } finally {
      // This is not awaited, because it queues behind the chunk that the source is still waiting for.
      source.return(undefined).catch(() => {});
    }
  }
}
