import { type ApiRequest, type ApiResponse, whenEnded } from "../../control-plane/apiserver/index.js";
import {
  type CallContext,
  type EtcdApi,
  EtcdError,
  type WatchResponse,
  type WatchSink,
  type WatchStream,
} from "../../store/etcd/api/index.js";
import type { MasterInstance } from "./master.js";
import type { Masters } from "./masters.js";
import type { World } from "./world.js";

// These proxies play the part of the load balancer in an in-process test cluster. One master at a time serves all
// clients, and the proxies forward each API or store call to it, so that clients keep one address across failovers.
// `World` supplies the clock, which is either real or simulated.

/** No client sees this response, because its request has already been reset. */
const ABORTED_RESPONSE: ApiResponse = { kind: "bytes", code: 503, headers: new Map(), body: [] };

/** Gives the API a single address. A request goes to the serving master, and is reset if that master dies or another one takes over. */
export function createApiProxy(masters: Masters): (request: ApiRequest) => Promise<ApiResponse> {
  return (request) =>
    new Promise((resolve, reject) => {
      let isAborted = false;
      const abort = (): void => {
        isAborted = true;
        startTimer?.cancel();
        request.reset?.();
        resolve(ABORTED_RESPONSE);
      };
      const instance = masters.serving;
      // `instance.api` is undefined until the master's API server is ready. Abort the request if the server takes too long to
      // start.
      const startTimer = instance !== undefined && instance.api === undefined ? instance.callIfStartTimesOut(abort) : undefined;
      if (instance === undefined) return abort();
      // `trackCall` registers a callback that runs if this master dies or another one takes over. `untrack` unregisters it.
      const untrack = instance.trackCall(abort);
      const onResponse = (response: ApiResponse): void => {
        if (response.kind === "bytes") untrack();
        resolve(response.kind === "stream" ? whenEnded(response, untrack) : response);
      };
      const handleWhenReady = async (): Promise<ApiResponse> => {
        // `serve` starts the API server if necessary, and resolves once it is ready.
        const api = await instance.serve();
        startTimer?.cancel();
        // A request that was reset before it started must not be executed long after its client gave up.
        return isAborted ? ABORTED_RESPONSE : api.server.handle(request);
      };
      (instance.api?.server.handle(request) ?? handleWhenReady()).then(onResponse, reject);
    });
}

/** Gives the store a single address. A call whose master dies fails as if its connection were lost. */
export function createStoreProxy(masters: Masters, world: World): EtcdApi {
  const serving = (): MasterInstance => {
    if (masters.serving === undefined) throw new EtcdError("stopped");
    return masters.serving;
  };
  // Runs one call on the serving master, and fails it if that master dies first.
  const unary = async (call: (instance: MasterInstance) => unknown): Promise<unknown> => {
    const instance = serving();
    return new Promise((resolve, reject) => {
      const untrack = instance.trackCall(() => reject(new EtcdError("timeoutConnectionLost")));
      Promise.resolve(call(instance)).then(resolve, reject).finally(untrack);
    });
  };
  /**
   * Creates a proxy that forwards every method that is not in `overrides` as a unary call. With a simulated clock, time has to be
   * advanced while the call is pending, or the call would never finish.
   */
  const forward = <T extends object>(pick: (instance: MasterInstance) => T, overrides: Partial<T>): T =>
    new Proxy(overrides as T, {
      get: (target, name) => {
        if (name in target) return Reflect.get(target, name);
        // A `then` method would make `await` mistake the proxy for a promise.
        if (typeof name === "symbol" || name === "then") return undefined;
        return (...args: readonly unknown[]) =>
          world.advanceTimeUntilSettled(
            unary((instance) => Reflect.apply(Reflect.get(pick(instance), name) as () => unknown, pick(instance), args)),
          );
      },
    });
  return forward<EtcdApi>(({ store }) => store.api, {
    auth: forward(({ store }) => store.api.auth, {}),
    rangeStream: (context, request) => serving().store.api.rangeStream(context, request),
    snapshot: (context) => serving().store.api.snapshot(context),
    watch: (context, sink) => openWatch(serving(), context, sink),
    openKeepAlive: (context, onEnd) => openKeepAliveStream(serving(), context, onEnd),
  });
}

function openWatch(instance: MasterInstance, context: CallContext, sink: WatchSink): WatchStream {
  const untrack = instance.trackCall(() => {
    stream.close();
    sink.closed(new EtcdError("stopped"));
  });
  const stream = instance.store.api.watch(context, {
    deliver: (response) => sink.deliver(response),
    closed: (error) => {
      untrack();
      sink.closed(error);
    },
  });
  return {
    create: (request) => stream.create(request),
    cancel: (id) => stream.cancel(id),
    requestProgress: () => stream.requestProgress(),
    pause: () => stream.pause(),
    resume: () => stream.resume(),
    close: () => {
      untrack();
      stream.close();
    },
  };
}

/** Opens a lease keep-alive stream, and calls `onEnd` if its master dies or stops serving. */
function openKeepAliveStream(instance: MasterInstance, context: CallContext, onEnd: (error: Error) => void): { stop(): void } {
  const stream = instance.store.api.openKeepAlive(context, onEnd);
  const untrack = instance.trackCall(() => onEnd(new EtcdError("stopped")));
  return {
    stop: () => {
      untrack();
      stream?.stop();
    },
  };
}

const ALL_KEYS = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
const RETRY_MS = 5;

/** Delivers every change after a revision exactly once and in order, even if masters die. */
export function followStore(
  etcd: EtcdApi,
  { clock }: Pick<World, "clock">,
  after: number,
  onEvents: (events: WatchResponse["events"]) => void,
): { stop(): void } {
  let lastRevision = after;
  let stopFollowing: () => void;
  const scheduleRetry = (): void => {
    const timer = clock.after(RETRY_MS, open);
    stopFollowing = () => timer.cancel();
  };
  const deliver = ({ events }: WatchResponse): void => {
    lastRevision = events.at(-1)?.kv.modRevision ?? lastRevision;
    if (events.length > 0) onEvents(events);
  };
  function open(): void {
    try {
      const stream = etcd.watch({}, { deliver, closed: scheduleRetry });
      stopFollowing = () => stream.close();
      stream.create({
        ...ALL_KEYS,
        startRevision: lastRevision + 1,
        progressNotify: false,
        filters: [],
        prevKv: false,
        watchId: 0n,
        fragment: false,
      });
    } catch {
      // All masters are down, so retry later.
      scheduleRetry();
    }
  }
  open();
  return { stop: () => stopFollowing() };
}
