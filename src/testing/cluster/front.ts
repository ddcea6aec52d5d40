import { type ApiRequest, type ApiResponse, whenEnded } from "../../control-plane/apiserver/index.js";
import {
  type CallContext,
  type EtcdApi,
  EtcdError,
  type WatchResponse,
  type WatchSink,
  type WatchStream,
} from "../../store/etcd/api/index.js";
import type { MasterLife } from "./master.js";
import type { Masters } from "./masters.js";
import type { World } from "./world.js";

/** No client sees this response, because its request has already been reset. */
const NO_ANSWER: ApiResponse = { kind: "bytes", code: 503, headers: new Map(), body: [] };

/** Gives the API a single address. A request goes to the serving master, and is reset if that master dies or steps aside. */
export function apiFront(masters: Masters): (request: ApiRequest) => Promise<ApiResponse> {
  return (request) =>
    new Promise((resolve, reject) => {
      let isBrokenOff = false;
      const breakOff = (): void => {
        isBrokenOff = true;
        late?.cancel();
        request.reset?.();
        resolve(NO_ANSWER);
      };
      const life = masters.serving;
      const late = life !== undefined && life.api === undefined ? life.whenOverdue(breakOff) : undefined;
      if (life === undefined) return breakOff();
      const forget = life.track(breakOff);
      const answered = (response: ApiResponse): void => {
        if (response.kind === "bytes") forget();
        resolve(response.kind === "stream" ? whenEnded(response, forget) : response);
      };
      const whenReady = async (): Promise<ApiResponse> => {
        const api = await life.serve();
        late?.cancel();
        // A request that was reset before it started must not be executed long after its client gave up.
        return isBrokenOff ? NO_ANSWER : api.server.handle(request);
      };
      (life.api?.server.handle(request) ?? whenReady()).then(answered, reject);
    });
}

/** Gives the store a single address. A call whose master dies fails as if its connection were lost. */
export function storeFront(masters: Masters, { during }: World): EtcdApi {
  const serving = (): MasterLife => {
    if (masters.serving === undefined) throw new EtcdError("stopped");
    return masters.serving;
  };
  const unary = async (call: (life: MasterLife) => unknown): Promise<unknown> => {
    const life = serving();
    return new Promise((resolve, reject) => {
      const forget = life.track(() => reject(new EtcdError("timeoutConnectionLost")));
      Promise.resolve(call(life)).then(resolve, reject).finally(forget);
    });
  };
  /** Forwards every method that `own` lacks as a unary call. A proxy avoids listing them all again. */
  const forward = <T extends object>(pick: (life: MasterLife) => T, own: Partial<T>): T =>
    new Proxy(own as T, {
      get: (target, name) => {
        if (name in target) return Reflect.get(target, name);
        if (typeof name === "symbol" || name === "then") return undefined;
        return (...args: readonly unknown[]) =>
          during(unary((life) => Reflect.apply(Reflect.get(pick(life), name) as () => unknown, pick(life), args)));
      },
    });
  return forward<EtcdApi>(({ store }) => store.api, {
    auth: forward(({ store }) => store.api.auth, {}),
    rangeStream: (context, request) => serving().store.api.rangeStream(context, request),
    snapshot: (context) => serving().store.api.snapshot(context),
    watch: (context, sink) => watchOn(serving(), context, sink),
    openKeepAlive: (context, end) => keepAliveOn(serving(), context, end),
  });
}

function watchOn(life: MasterLife, context: CallContext, sink: WatchSink): WatchStream {
  const forget = life.track(() => {
    stream.close();
    sink.closed(new EtcdError("stopped"));
  });
  const stream = life.store.api.watch(context, {
    deliver: (response) => sink.deliver(response),
    closed: (error) => {
      forget();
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
      forget();
      stream.close();
    },
  };
}

function keepAliveOn(life: MasterLife, context: CallContext, end: (error: Error) => void): { stop(): void } {
  const monitor = life.store.api.openKeepAlive(context, end);
  const forget = life.track(() => end(new EtcdError("stopped")));
  return {
    stop: () => {
      forget();
      monitor?.stop();
    },
  };
}

const ALL_KEYS = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
const RESUME_MS = 5;

/** Delivers every change after a revision exactly once and in order, even if masters die. */
export function followStore(
  etcd: EtcdApi,
  { clock }: Pick<World, "clock">,
  after: number,
  take: (events: WatchResponse["events"]) => void,
): { stop(): void } {
  let last = after;
  let end: () => void;
  const later = (): void => {
    const timer = clock.after(RESUME_MS, open);
    end = () => timer.cancel();
  };
  const deliver = ({ events }: WatchResponse): void => {
    last = events.at(-1)?.kv.modRevision ?? last;
    if (events.length > 0) take(events);
  };
  function open(): void {
    try {
      const stream = etcd.watch({}, { deliver, closed: later });
      end = () => stream.close();
      stream.create({
        ...ALL_KEYS,
        startRevision: last + 1,
        progressNotify: false,
        filters: [],
        prevKv: false,
        watchId: 0n,
        fragment: false,
      });
    } catch {
      // All masters are down, so retry later.
      later();
    }
  }
  open();
  return { stop: () => end() };
}
