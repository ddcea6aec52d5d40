import { type ApiRequest, type ApiResponse, whenEnded } from "../../control-plane/apiserver/index.ts";
import type { Timer } from "../../lib/host/index.ts";
import { type CallContext, type EtcdApi, EtcdError, type WatchSink, type WatchStream } from "../../store/etcd/api/index.ts";
import type { MasterInstance } from "./master.ts";
import type { Masters } from "./masters.ts";
import type { World } from "./world.ts";

// These proxies play the part of the load balancer in an in-process test cluster. One master at a time serves all
// clients, and the proxies forward each API or store call to it, so that clients keep one address across failovers.

/** No client sees this response, because its request has already been reset. */
const ABORTED_RESPONSE: ApiResponse = { kind: "bytes", code: 503, headers: new Map(), body: [] };

/** Gives the API a single address. A request goes to the serving master, and is reset if that master dies or another one takes over. */
export function createApiProxy(masters: Masters): (request: ApiRequest) => Promise<ApiResponse> {
  return (request) =>
    new Promise((resolve, reject) => {
      let isAborted = false;
      let startTimer: Timer | undefined;
      const abort = (): void => {
        isAborted = true;
        startTimer?.cancel();
        request.reset?.();
        resolve(ABORTED_RESPONSE);
      };

      const instance = masters.serving;
      if (instance === undefined) return abort();
      const { readyApi } = instance;
      if (readyApi === undefined) startTimer = instance.callIfStartTimesOut(abort);
      const unregister = instance.onServingEnd(abort);

      const handleWhenReady = async (): Promise<ApiResponse> => {
        const api = await instance.serve();
        startTimer?.cancel();
        // A request that was reset before it started must not be executed long after its client gave up.
        return isAborted ? ABORTED_RESPONSE : api.server.handle(request);
      };
      const handling = readyApi === undefined ? handleWhenReady() : readyApi.server.handle(request);

      handling.then((response) => {
        if (response.kind === "bytes") unregister();
        // A streaming response, such as a watch, can be aborted until it ends.
        resolve(response.kind === "stream" ? whenEnded(response, unregister) : response);
      }, reject);
    });
}

type SelectApi<T> = (instance: MasterInstance) => T;

/** Decides which master gets the calls of a store proxy, and when its open calls fail. */
export interface StoreRoute {
  findInstance(): MasterInstance | undefined;
  /** Returns a function that unregisters the callback. */
  onLost(instance: MasterInstance, callback: () => void, isWatch?: boolean): () => void;
}

export const routeToServing = (masters: Masters): StoreRoute => ({
  findInstance: () => masters.serving,
  onLost: (instance, callback) => instance.onServingEnd(callback),
});

export const routeToMaster = (masters: Masters, name: string): StoreRoute => ({
  findInstance: () => masters.instanceOf(name),
  onLost: (instance, callback) => instance.onKill(callback),
});

export function requireInstance(route: StoreRoute): MasterInstance {
  const instance = route.findInstance();
  if (instance === undefined) throw new EtcdError("stopped");
  return instance;
}

/**
 * Gives the store an address that outlives a master. A call whose master dies fails as if its connection were lost. `world` provides the
 * cluster's clock, which is real or simulated.
 */
export function createStoreProxy(route: StoreRoute, world: World): EtcdApi {
  // Runs one call on the route's master, and fails it if that master dies first.
  const callUnary = async (selectApi: SelectApi<object>, methodName: string, args: readonly unknown[]): Promise<unknown> => {
    const instance = requireInstance(route);
    return new Promise((resolve, reject) => {
      const unregister = route.onLost(instance, () => reject(new EtcdError("timeoutConnectionLost")));
      const api = selectApi(instance);
      const method = Reflect.get(api, methodName) as () => unknown;
      const result = Reflect.apply(method, api, args);
      Promise.resolve(result).then(resolve, reject).finally(unregister);
    });
  };

  // Forwards every method that is not in `overrides` as a unary call.
  const forward = <T extends object>(selectApi: SelectApi<T>, overrides: Partial<T>): T =>
    new Proxy(overrides as T, {
      get: (target, name) => {
        if (name in target) return Reflect.get(target, name);
        // A `then` method would make `await` mistake the proxy for a promise.
        if (typeof name === "symbol" || name === "then") return undefined;
        // If the clock is simulated, the call finishes only if time is advanced meanwhile.
        return (...args: readonly unknown[]) => world.advanceTimeUntilSettled(callUnary(selectApi, name, args));
      },
    });

  return forward<EtcdApi>(({ store }) => store.api, {
    auth: forward(({ store }) => store.api.auth, {}),
    rangeStream: (context, request) => requireInstance(route).store.api.rangeStream(context, request),
    snapshot: (context) => requireInstance(route).store.api.snapshot(context),
    watch: (context, sink) => openWatch(route, context, sink),
    openKeepAlive: (context, onEnd) => openKeepAliveStream(route, context, onEnd),
  });
}

function openWatch(route: StoreRoute, context: CallContext, sink: WatchSink): WatchStream {
  const instance = requireInstance(route);
  let unregister = (): void => {};
  const stream = instance.store.api.watch(context, {
    deliver: (response) => sink.deliver(response),
    closed: (error) => {
      unregister();
      sink.closed(error);
    },
  });
  // This comes after `watch`, which throws if the client requires a leader and there is none.
  unregister = route.onLost(
    instance,
    () => {
      stream.close();
      sink.closed(new EtcdError("stopped"));
    },
    true,
  );
  return {
    create: (request) => stream.create(request),
    cancel: (id) => stream.cancel(id),
    requestProgress: () => stream.requestProgress(),
    pause: () => stream.pause(),
    resume: () => stream.resume(),
    revisionsBehind: (id) => stream.revisionsBehind?.(id) ?? 0,
    close: () => {
      unregister();
      stream.close();
    },
  };
}

/** Opens a lease keep-alive stream, and calls `onEnd` if the route loses its master. */
function openKeepAliveStream(route: StoreRoute, context: CallContext, onEnd: (error: Error) => void): { stop(): void } {
  const instance = requireInstance(route);
  const stream = instance.store.api.openKeepAlive(context, onEnd);
  const unregister = route.onLost(instance, () => onEnd(new EtcdError("stopped")));
  return {
    stop: () => {
      unregister();
      stream?.stop();
    },
  };
}
