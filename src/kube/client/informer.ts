import { type Duration, toMilliseconds } from "../../lib/base/index.ts";
import { resolvesWithin, type Timer, unlessAborted } from "../../lib/host/index.ts";
import type { ApiObject } from "../api/index.ts";
import { checkOptions } from "./arguments.ts";
import { type Context, resolveOptions, type WithDefaults } from "./context.ts";
import { Indexer, type IndexFunction } from "./indexer.ts";
import { deepFreeze, keyOf } from "./objects.ts";
import { Reflector } from "./reflector.ts";
import type { ResourceClient, Selection } from "./resource-client.ts";

/** Called in the order of the changes, and only enqueues: what throws here is a bug that is logged. */
export interface Handlers<T> {
  add?(object: T, initial: boolean): void;
  update?(old: T, now: T): void;
  delete?(last: T): void;
}
/** What reads an informer's objects. */
export type Lister<T extends ApiObject> = Pick<Indexer<T>, "get" | "named" | "list" | "inNamespace" | "by" | "valuesOf" | "size" | "keys">;

export interface SyncOptions {
  readonly signal?: AbortSignal | undefined;
  /** Without a timeout, the call waits until the signal aborts or the informer stops. */
  readonly timeout?: Duration | undefined;
}

export interface InformerOptions<T extends ApiObject> extends Context {
  readonly client: ResourceClient<T>;
  readonly selection?: Selection;
  /** @internal The resource may be removed from the server at any time, so that is no cause for a warning. */
  readonly mayVanish?: boolean;
  /** Makes objects smaller before they are kept. */
  readonly transform?: (object: T) => T;
}

/** A local copy of a collection that follows the server, with handlers for its changes. */
export class Informer<T extends ApiObject> {
  readonly of: ResourceClient<T>["of"];
  readonly #options: InformerOptions<T>;
  readonly #indexer = new Indexer<T>();
  readonly #handlers = new Set<Handlers<T>>();
  readonly #reflector: Reflector<T>;
  readonly #resyncs: Timer[] = [];
  #synced = false;
  #stopped = false;
  #onSynced: (() => void)[] = [];

  constructor(options: WithDefaults<InformerOptions<T>> & { readonly client: ResourceClient<T> }) {
    this.#options = resolveOptions("Informer", options);
    this.of = options.client.of;
    const { client, clock, random, log, mayVanish } = this.#options;
    this.#reflector = new Reflector<T>({
      client,
      selection: options.selection ?? {},
      clock,
      random,
      log,
      mayVanish,
      transform: options.transform,
      store: {
        replace: (objects) => this.#replace(objects),
        has: (key) => this.#indexer.get(key) !== undefined,
        set: (object) => this.#set(object, false),
        delete: (object) => this.#delete(keyOf(object), object),
      },
    });
  }

  get lister(): Lister<T> {
    return this.#indexer;
  }
  get hasSynced(): boolean {
    return this.#synced;
  }
  /** The version up to which the copy is complete. */
  get revision(): string {
    return this.#reflector.revision;
  }
  /** @internal The server refuses the watch, so the copy cannot catch up. */
  get isRefused(): boolean {
    return this.#reflector.isRefused;
  }
  addIndex(name: string, of: IndexFunction<T>): void {
    this.#indexer.addIndex(name, of);
  }
  /**
   * Handlers that are added late get `add` for the existing objects. `resyncMs`: interval at which `update` is called for every object,
   * unchanged.
   */
  addHandlers(handlers: Handlers<T>, resyncMs = 0): () => void {
    this.#handlers.add(handlers);
    if (this.#synced) for (const object of this.#indexer.list()) this.#tell([handlers], (h) => h.add?.(object, true));
    if (resyncMs > 0) this.#resyncLater(handlers, resyncMs);
    return () => this.#handlers.delete(handlers);
  }
  start(): void {
    this.#reflector.start();
    // The reflector ends by itself when its client is closed.
    void this.#reflector.ended?.then(() => this.stop());
  }
  /** Standby: the store may fall behind until `wake`. */
  rest(): void {
    this.#reflector.rest();
  }
  /** Processes the pending events; when it returns, the store is current and the handlers were called. */
  wake(): void {
    this.#reflector.wake();
  }
  /** Resolves when the first whole state has been read. Rejects if the informer stops before, the signal aborts or the timeout passes. */
  async synced(options: SyncOptions = {}): Promise<void> {
    const error = checkOptions("synced", "synced: options", options);
    if (error !== undefined) throw error;
    const { signal, timeout } = options;
    const timeoutMs = timeout === undefined ? undefined : toMilliseconds(timeout, "synced: options.timeout");
    signal?.throwIfAborted();
    const waiting = signal === undefined ? this.syncedOrStopped() : unlessAborted(this.syncedOrStopped(), signal);
    await (timeoutMs === undefined
      ? waiting.catch(() => {})
      : resolvesWithin(
          waiting.catch(() => {}),
          timeoutMs,
          this.#options.clock,
        ));
    if (this.#synced) return;
    const why = this.#reflector.refusal ?? (this.#stopped ? "the informer has stopped" : "the server has not sent them in time");
    throw new Error(`${this.of.resource} have not been read: ${why}`, { cause: signal?.reason });
  }
  /** @internal Trimast's own components check for themselves whether they were stopped. */
  syncedOrStopped(): Promise<void> {
    if (this.#synced || this.#stopped) return Promise.resolve();
    return new Promise((resolve) => this.#onSynced.push(resolve));
  }
  async stop(): Promise<void> {
    this.#stopped = true;
    for (const timer of this.#resyncs) timer.cancel();
    await this.#reflector.stop();
    for (const resolve of this.#onSynced.splice(0)) resolve();
  }
  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  #replace(objects: ReadonlyMap<string, T>): void {
    // Handle deletions first: an object that was deleted and created again under its name is a different one.
    for (const key of [...this.#indexer.keys()]) if (!objects.has(key)) this.#delete(key, undefined);
    for (const object of objects.values()) this.#set(object, !this.#synced);
    this.#synced = true;
    for (const resolve of this.#onSynced.splice(0)) resolve();
  }
  #set(given: T, initial: boolean): void {
    const object = deepFreeze(given);
    const key = keyOf(object);
    const old = this.#indexer.get(key);
    if (old !== undefined && old.metadata.uid !== object.metadata.uid) {
      this.#delete(key, undefined);
      this.#set(given, initial);
      return;
    }
    if (old?.metadata.resourceVersion === object.metadata.resourceVersion) return;
    this.#indexer.set(object, key);
    if (old === undefined) this.#tell(this.#handlers, (h) => h.add?.(object, initial));
    else this.#tell(this.#handlers, (h) => h.update?.(old, object));
  }
  #delete(key: string, last: T | undefined): void {
    const old = this.#indexer.delete(key);
    const object = last === undefined ? old : deepFreeze(this.#options.transform?.(last) ?? last);
    if (old !== undefined && object !== undefined) this.#tell(this.#handlers, (h) => h.delete?.(object));
  }
  #resyncLater(handlers: Handlers<T>, everyMs: number): void {
    const timer = this.#options.clock.after(everyMs, () => {
      if (this.#stopped || !this.#handlers.has(handlers)) return;
      this.#resyncs.splice(this.#resyncs.indexOf(timer), 1);
      for (const object of this.#indexer.list()) this.#tell([handlers], (h) => h.update?.(object, object));
      this.#resyncLater(handlers, everyMs);
    });
    this.#resyncs.push(timer);
  }
  #tell(handlers: Iterable<Handlers<T>>, call: (h: Handlers<T>) => void): void {
    for (const handler of handlers) {
      try {
        call(handler);
      } catch (error) {
        this.#options.log.error("informer handler failed", {
          resource: this.of.resource,
          why: (error as Error).stack ?? String(error),
        });
      }
    }
  }
}
