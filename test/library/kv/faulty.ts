import type { Clock } from "../../../src/lib/host/index.ts";
import { createNodeClock, createNodeRandom } from "../../../src/lib/host/node/index.ts";
import { type EtcdApi, EtcdError, type WatchSink } from "../../../src/store/etcd/api/index.ts";
import { createKv, type Kv, Session } from "../../../src/store/kv/index.ts";

/** Runs twenty times as fast, so that a TTL of "10s" takes half a second. The store uses real time, so it never expires a lease first. */
export function fastClock(): Clock {
  const clock = createNodeClock();
  return { ...clock, monotonicMs: () => clock.monotonicMs() * 20, after: (ms, run) => clock.after(ms / 20, run) };
}

/** A `Kv` client of a real member, over a connection into which the test injects faults. */
export class FaultyLink {
  readonly kv: Kv;
  /** Methods whose next response is lost, after the store has carried the call out. */
  readonly loses = new Set<keyof EtcdApi>();
  readonly calls: string[] = [];
  /** Hooks by method, which run after the store has responded and before the client gets the response. */
  readonly after = new Map<keyof EtcdApi, () => Promise<unknown>>();
  /** Calls of these methods fail with the given error, without reaching the store. */
  readonly fails = new Map<keyof EtcdApi, () => Error>();
  pauses = 0;
  #isCut = false;
  readonly #streams = new Set<() => void>();

  constructor(api: EtcdApi, clock: Clock = createNodeClock()) {
    const call = (name: keyof EtcdApi) => async (_context: unknown, request: unknown) => {
      this.calls.push(name);
      if (this.#isCut) throw new EtcdError("timeoutConnectionLost");
      const failure = this.fails.get(name)?.();
      if (failure !== undefined) throw failure;
      const response: unknown = await Reflect.apply(api[name] as () => unknown, api, [{}, request]);
      await this.after.get(name)?.();
      if (this.loses.delete(name)) throw new EtcdError("timeoutConnectionLost");
      return response;
    };
    const watch = (_context: unknown, sink: WatchSink) => this.#watch(api, sink);
    const link = new Proxy(api, { get: (_, name: keyof EtcdApi) => (name === "watch" ? watch : call(name)) });
    this.kv = createKv(new Session({ api: link, clock, random: createNodeRandom() }), () => {});
  }

  get openStreams(): number {
    return this.#streams.size;
  }

  #watch(api: EtcdApi, sink: WatchSink) {
    const stream = api.watch({}, { deliver: (response) => this.#isCut || sink.deliver(response), closed: () => {} });
    const close = (): void => {
      this.#streams.delete(cut);
      stream.close();
    };
    const cut = (): void => {
      close();
      sink.closed(new EtcdError("timeoutConnectionLost"));
    };
    this.#streams.add(cut);
    if (this.#isCut) queueMicrotask(cut);
    const pause = (): void => {
      this.pauses++;
      stream.pause();
    };
    return { create: stream.create.bind(stream), resume: () => stream.resume(), pause, close };
  }

  cut(): void {
    this.#isCut = true;
    for (const cut of [...this.#streams]) cut();
  }
  heal(): void {
    this.#isCut = false;
  }
}
