import { type CallContext, type Caller, type EtcdCode, EtcdError, hasEnded } from "../../api/index.ts";
import type { Health } from "../upkeep/health.ts";

// Applies the checks that etcd makes before every call (v3rpc/interceptor.go), in the same order:
//
// 1. A learner rejects almost all calls.
// 2. A call with etcd's `require-leader` option fails instead of waiting if the member has no leader, or is left behind: cut off from its
//    leader, or lagging. Being left behind also fails the pending calls, so that their clients can move to another member.

export interface InterceptorDeps {
  readonly health: Pick<Health, "isLeftBehind">;
  readonly isLearner: boolean;
  /** True if no leader has been known for an election timeout. */
  readonly leaderless: boolean;
  /** Calls `run` repeatedly while this member is left behind. */
  whileLeftBehind(run: () => void): void;
}

/** How the interceptor treats one API method. */
export interface MethodPolicy {
  /** The default is "promise". */
  readonly returns?: "promise" | "stream" | "asyncGenerator";
  /** By default, a learner rejects the method. */
  readonly allowedOnLearner?: "always" | "ifSerializable";
  /** The error for a pending call. The default is a timeout, because a pending write may still be committed. */
  readonly errorIfLeftBehind?: EtcdCode;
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

export class RequireLeaderInterceptor {
  readonly #member: InterceptorDeps;
  /** Each function fails one pending call. */
  readonly #pendingCalls = new Set<() => void>();
  /** If true, a learner serves every method. It is set for calls from the control plane in the same process. */
  readonly #skipsLearnerCheck: boolean;

  constructor(member: InterceptorDeps, { skipsLearnerCheck } = { skipsLearnerCheck: false }) {
    this.#member = member;
    this.#skipsLearnerCheck = skipsLearnerCheck;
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
      const wrapper: Method = (context, firstArg, secondArg) => {
        const needsChecks = context.requireLeader || member.isLearner;
        return needsChecks ? intercepted(context, firstArg, secondArg) : method(context, firstArg, secondArg);
      };
      Object.defineProperty(api, name, { value: wrapper, writable: true, configurable: true });
    }
  }

  /** Calls `failCall` once when the member is left behind, unless `stop` was called first. */
  monitor(failCall: () => void): { stop(): void } {
    this.#pendingCalls.add(failCall);
    return { stop: () => this.#pendingCalls.delete(failCall) };
  }

  #wrapMethod(method: Method, policy: MethodPolicy): Method {
    const { returns = "promise", errorIfLeftBehind = "timeoutConnectionLost" } = policy;
    const checked: Method = (context, firstArg, secondArg) => {
      this.#assertCanServe(policy, context, firstArg);
      // A stream is only checked when it is opened. `WatchStreams` closes the open watches of a member that is left behind.
      if (!context.requireLeader || returns === "stream") return method(context, firstArg, secondArg);

      if (returns === "asyncGenerator") {
        const chunks = method(context, firstArg, secondArg) as AsyncGenerator<unknown>;
        return this.#interceptChunks(chunks, errorIfLeftBehind);
      }

      const caller = new FailableCaller(context);
      return this.#rejectIfLeftBehind(method({ ...context, caller }, firstArg, secondArg), errorIfLeftBehind, caller);
    };

    if (returns !== "promise") return checked;
    // The async wrapper turns a failed check into a rejected promise.
    return async (context, firstArg, secondArg) => checked(context, firstArg, secondArg);
  }

  #assertCanServe(policy: MethodPolicy, context: CallContext, request: unknown): void {
    const { isLearner, leaderless, health } = this.#member;
    const mayLearnerServe = isAllowedOnLearner(policy, request) || this.#skipsLearnerCheck;
    if (isLearner && !mayLearnerServe) throw new EtcdError("notForLearner");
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

function isAllowedOnLearner({ allowedOnLearner }: MethodPolicy, request: unknown): boolean {
  if (allowedOnLearner === "ifSerializable") return (request as { readonly serializable: boolean }).serializable;
  return allowedOnLearner === "always";
}
