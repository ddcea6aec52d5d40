import type { Bytes } from "../../../lib/base/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import { ElectionService } from "../../../lib/wire/gen/etcd-election.ts";
import { HealthService } from "../../../lib/wire/gen/grpc-health.ts";
import { type CallContext, EtcdError } from "../api/index.ts";
import { OPEN_ENDED_GRACE_MS } from "./limits.ts";
import type { RpcMethod, RpcStream, RpcStreamHandlers } from "./method.ts";

type Method<Kind> = Extract<RpcMethod, { readonly kind: Kind }>;

/** Other server streams, such as a snapshot, end by themselves. */
const ENDLESS_SERVER_STREAMS: readonly string[] = [ElectionService.observe.path, HealthService.watch.path];

/**
 * Tracks the calls that wait by design: watches, keep-alives, locks and campaigns. A member that stops cannot wait for them, so it ends
 * them with UNAVAILABLE, and their clients continue at another member.
 */
export class OpenEndedCalls {
  readonly #clock: Pick<Clock, "after">;
  readonly #endings = new Set<() => void>();
  #isEnding = false;

  constructor(clock: Pick<Clock, "after">) {
    this.#clock = clock;
  }

  /** Returns the same methods. Those that are not open-ended are left untouched, so that they cost nothing more. */
  track(methods: readonly RpcMethod[]): readonly RpcMethod[] {
    return methods.map((method): RpcMethod => {
      if (method.kind === "bidi") return { ...method, open: (context, stream) => this.#open(method, context, stream) };
      if (method.kind === "unary")
        return method.cancellable ? { ...method, handle: (context, request) => this.#call(method, context, request) } : method;
      if (!ENDLESS_SERVER_STREAMS.includes(method.path)) return method;
      return { ...method, handle: (context, request) => this.#stream(method, context, request) };
    });
  }

  /** Ends the current calls and all later ones. Each gets a moment first, in which a free lock or a single renewal completes. */
  endAll(): void {
    this.#isEnding = true;
    const current = [...this.#endings];
    if (current.length > 0) this.#endSoon(current);
  }

  #endSoon(endings: readonly (() => void)[]): void {
    this.#clock.after(OPEN_ENDED_GRACE_MS, () => {
      for (const end of endings) if (this.#endings.delete(end)) end();
    });
  }

  /** Returns the function to call when the call is over. */
  #register(end: () => void): () => void {
    this.#endings.add(end);
    if (this.#isEnding) this.#endSoon([end]);
    return () => void this.#endings.delete(end);
  }

  #open(method: Method<"bidi">, context: CallContext, stream: RpcStream): RpcStreamHandlers {
    const handlers = method.open(context, stream);
    const forget = this.#register(() => stream.fail(new EtcdError("stopped")));
    return {
      message: (bytes) => handlers.message(bytes),
      ended: () => handlers.ended(),
      drained: () => handlers.drained(),
      closed: () => {
        forget();
        handlers.closed();
      },
    };
  }

  /** The handler sees a cancellation, so it gives up its place in the queue before the client is told to try again. */
  async #call(method: Method<"unary">, context: CallContext, request: Bytes): Promise<Bytes> {
    const { signal, isStopped, forget } = this.#cancelOnStop(context);
    try {
      return await method.handle({ ...context, signal }, request);
    } catch (error) {
      throw isStopped() ? new EtcdError("stopped") : error;
    } finally {
      forget();
    }
  }

  async *#stream(method: Method<"serverStream">, context: CallContext, request: Bytes): AsyncGenerator<Bytes> {
    const { signal, isStopped, forget } = this.#cancelOnStop(context);
    try {
      yield* method.handle({ ...context, signal }, request);
    } catch (error) {
      if (!isStopped()) throw error;
    } finally {
      forget();
    }
    if (isStopped()) throw new EtcdError("stopped");
  }

  #cancelOnStop({ signal: callerSignal }: CallContext) {
    const controller = new AbortController();
    const cancel = (): void => controller.abort();
    let isStopped = false;
    const unregister = this.#register(() => {
      isStopped = true;
      cancel();
    });
    if (callerSignal?.aborted) cancel();
    callerSignal?.addEventListener("abort", cancel, { once: true });
    const forget = (): void => {
      unregister();
      callerSignal?.removeEventListener("abort", cancel);
    };
    return { signal: controller.signal, isStopped: () => isStopped, forget };
  }
}
