import { setMaxListeners } from "node:events";
import { pause, TimeSlicer } from "../../lib/host/index.ts";
import type { ApiObject } from "../api/index.ts";
import { StatusError, type StatusReason, sharing } from "../meta/index.ts";
import { Backlog } from "./backlog.ts";
import { Backoff } from "./backoff.ts";
import { type Context, resolveOptions, type WithDefaults } from "./context.ts";
import { isExpired, isNotFound } from "./errors.ts";
import { HEALTHY_WATCH_MS, RELIST_MS_MAX, RELIST_MS_MIN, WATCH_SECONDS_MIN } from "./limits.ts";
import { keyOf } from "./objects.ts";
import { RefusalLog } from "./refusals.ts";
import type { ResourceClient, Selection } from "./resource-client.ts";
import { ClientClosed } from "./transport.ts";
import { INITIAL_EVENTS_END, type WatchEvent } from "./watch.ts";

/** A server that refuses for another reason cannot send its state as events: over an old etcd, an apiserver says so with an internal error. */
const LATER: ReadonlySet<StatusReason | undefined> = new Set([
  "TooManyRequests",
  "ServiceUnavailable",
  "Timeout",
  "ServerTimeout",
  "Unauthorized",
  "Forbidden",
]);
/** The kind is no longer served, or its objects cannot be read. A server that is busy or has no leader uses other codes. */
const REFUSALS: ReadonlySet<number | undefined> = new Set([404, 500]);

/** Where a reflector writes what the server has. */
export interface ReflectorStore<T> {
  /** Replaces the whole contents, by key; objects that are missing here were deleted. */
  replace(objects: ReadonlyMap<string, T>): void;
  has(key: string): boolean;
  set(object: T): void;
  delete(object: T): void;
}
export interface ReflectorOptions<T extends ApiObject> extends Context {
  readonly client: ResourceClient<T>;
  readonly selection: Selection;
  readonly store: ReflectorStore<T>;
  /** Makes objects smaller before they are kept. */
  readonly transform?: ((object: T) => T) | undefined;
  /** @internal The resource may be removed from the server at any time, so that is no cause for a warning. */
  readonly mayVanish?: boolean | undefined;
}

/**
 * Keeps a store equal to the server's state: reads the state once, then follows its changes. After an interruption it continues where it
 * was.
 */
export class Reflector<T extends ApiObject> {
  readonly #o: ReflectorOptions<T>;
  readonly #refusals: RefusalLog;
  readonly #stop = new AbortController();
  readonly #backoff: Backoff;
  #revision = "";
  #watchList = true;
  #isResting = false;
  #isRefused = false;
  #newest: T | undefined;
  readonly #backlog = new Backlog<T>(
    (event) => this.#apply(event),
    (key) => this.#o.store.has(key),
  );
  #running: Promise<void> | undefined;
  readonly #abort = (): void => {
    this.#o.client.closed.removeEventListener("abort", this.#abort);
    this.#stop.abort();
  };

  constructor(options: WithDefaults<ReflectorOptions<T>> & { readonly client: ResourceClient<T> }) {
    this.#o = resolveOptions("Reflector", options);
    this.#refusals = new RefusalLog(this.#o, options.client.of, ["list", "watch"]);
    this.#backoff = new Backoff({ minMs: RELIST_MS_MIN, maxMs: RELIST_MS_MAX, random: this.#o.random });
  }
  /** The version of the last change that the store has; "" before there is any. */
  get revision(): string {
    return this.#revision;
  }
  /** @internal The last attempt failed with an error that waiting does not cure, and no watch has been opened since. */
  get isRefused(): boolean {
    return this.#isRefused;
  }
  /** @internal Says why the server refuses the resource, and what would help. */
  get refusal(): string | undefined {
    return this.#refusals.description;
  }
  /** @internal Resolves when the reflector has stopped, or its client has been closed. */
  get ended(): Promise<void> | undefined {
    return this.#running;
  }
  /** Standby: changes may wait until `wake`. */
  rest(): void {
    this.#isResting = true;
  }
  wake(): void {
    this.#isResting = false;
    this.#backlog.catchUp();
  }
  start(): void {
    if (this.#running !== undefined) return;
    const { closed } = this.#o.client;
    setMaxListeners(0, closed);
    closed.addEventListener("abort", this.#abort);
    this.#running = this.#run();
  }
  async stop(): Promise<void> {
    this.#abort();
    await this.#running;
  }
  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop;
    let known = false;
    while (!signal.aborted) {
      const startedMs = this.#o.clock.monotonicMs();
      let failed = false;
      try {
        await this.#follow(known, () => (known = true));
      } catch (error) {
        if (signal.aborted || error instanceof ClientClosed) return;
        failed = true;
        known = this.#afterFailure(error, known);
      }
      if (this.#o.clock.monotonicMs() - startedMs >= HEALTHY_WATCH_MS) this.#backoff.reset();
      else if (failed || !known) await pause(this.#o.clock, this.#backoff.next(), signal);
      else await pause(this.#o.clock, RELIST_MS_MIN, signal);
    }
  }

  /** Reads the state if it is unknown, then follows changes until the stream ends. */
  async #follow(known: boolean, synced: () => void): Promise<void> {
    try {
      if (!known && this.#watchList) return await this.#stateAndChanges(synced);
      if (!known) await this.#list();
      synced();
      await this.#changes();
    } finally {
      // The next watch starts at the store's revision, so process the pending events first.
      if (!this.#stop.signal.aborted) this.#backlog.catchUp();
    }
  }

  /** The state stays valid, unless the server no longer has the history after our revision. */
  #afterFailure(error: unknown, known: boolean): boolean {
    this.#isRefused = error instanceof StatusError && REFUSALS.has(error.status.code);
    if (isExpired(error)) {
      this.#revision = "";
      return false;
    }
    if (!known && this.#watchList && error instanceof StatusError && !LATER.has(error.status.reason)) {
      this.#watchList = false;
      return false;
    }
    if (!(this.#o.mayVanish && isNotFound(error))) this.#refusals.failed(error);
    return known;
  }

  async #list(): Promise<void> {
    const { client, selection } = this.#o;
    const list = await client.listAll({ ...selection, resourceVersion: this.#revision, signal: this.#stop.signal });
    this.#o.store.replace(new Map(list.items.map((item) => [keyOf(item), this.#slim(item)])));
    this.#revision = list.resourceVersion;
  }

  /** Receives the state as events, and replaces the store when the closing bookmark arrives: an interruption before it changes nothing. */
  async #stateAndChanges(synced: () => void): Promise<void> {
    const state = new Map<string, T>();
    let initial = true;
    const take = (event: WatchEvent<T>): void => {
      if (!initial) this.#take(event);
      else if (event.type === "DELETED") state.delete(keyOf(event.object));
      else if (event.type !== "BOOKMARK") state.set(keyOf(event.object), this.#slim(event.object));
      else if (event.object.metadata.annotations?.[INITIAL_EVENTS_END] === "true") {
        initial = false;
        this.#o.store.replace(state);
        this.#revision = event.object.metadata.resourceVersion;
        this.#backoff.reset();
        synced();
      }
    };
    // In the server's own process, events arrive without any waiting. Decoding them all at once would starve requests.
    const slicer = new TimeSlicer(this.#o.clock);
    for await (const events of await this.#watch(true)) {
      for (const event of events) {
        if (initial) await slicer.next();
        take(event);
      }
    }
  }
  async #changes(): Promise<void> {
    for await (const events of await this.#watch(false)) for (const event of events) this.#take(event);
  }
  async #watch(sendInitialEvents: boolean): Promise<AsyncIterable<readonly WatchEvent<T>[]>> {
    const { client, selection, random } = this.#o;
    const events = await client.watchTogether({
      ...selection,
      resourceVersion: this.#revision,
      timeoutSeconds: WATCH_SECONDS_MIN + random.below(WATCH_SECONDS_MIN),
      sendInitialEvents,
      signal: this.#stop.signal,
      shared: true,
      isLate: () => this.#isResting,
    });
    this.#isRefused = false;
    this.#refusals.succeeded();
    return events;
  }
  #take(event: WatchEvent<T>): void {
    if (this.#isResting) this.#backlog.hold(event);
    else this.#apply(event);
  }
  #apply(event: WatchEvent<T>): void {
    if (event.type === "DELETED") this.#o.store.delete(event.object);
    else if (event.type !== "BOOKMARK") this.#o.store.set(this.#slim(event.object));
    this.#revision = event.object.metadata.resourceVersion;
  }
  /** Shares equal parts with the previous object. Objects from the server's cache already do. */
  #slim(object: T): T {
    this.#newest = sharing(this.#o.transform?.(object) ?? object, this.#newest);
    return this.#newest;
  }
}
