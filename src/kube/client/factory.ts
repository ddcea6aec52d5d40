import { listKey } from "../../lib/base/index.ts";
import { pause, TimeSlicer } from "../../lib/host/index.ts";
import type { ApiObject, Resource, TypedResource } from "../api/index.ts";
import { checkOptions } from "./arguments.ts";
import { type Context, resolveOptions, type WithDefaults } from "./context.ts";
import { Informer, type SyncOptions } from "./informer.ts";
import { CATCH_UP_CHECK_MS, CATCH_UP_MS_MAX } from "./limits.ts";
import type { Selection } from "./resource-client.ts";
import type { RestClient } from "./rest.ts";
import type { Declared } from "./typed.ts";

export interface InformerFactoryOptions extends Context {
  readonly client: RestClient;
}
export interface InformerScope extends Selection {
  readonly namespace?: string;
}

/** Creates one informer per resource and scope, which all loops share. */
export class InformerFactory {
  readonly #options: InformerFactoryOptions;
  readonly #informers = new Map<string, Informer<ApiObject>>();
  #started = false;
  #isResting = false;
  constructor(options: WithDefaults<InformerFactoryOptions>) {
    this.#options = resolveOptions("InformerFactory", options);
  }
  /** The object type is inferred from the resource, unless a type argument or the declared result type overrides it. */
  of<R extends TypedResource<ApiObject>, T extends ApiObject = R["~type"]>(of: R, scope?: InformerScope): Informer<Declared<R, T>>;
  of<T extends ApiObject>(of: Resource, scope?: InformerScope): Informer<T>;
  of<T extends ApiObject>(of: Resource, scope: InformerScope = {}): Informer<T> {
    const error = checkOptions("scope", "of: scope", scope);
    if (error !== undefined) throw error;
    const { namespace = "", ...selection } = scope;
    const key = listKey([of.group, of.version, of.resource, namespace, selection.labelSelector ?? "", selection.fieldSelector ?? ""]);
    const known = this.#informers.get(key);
    if (known !== undefined) return known as unknown as Informer<T>;
    const { client, clock, random, log } = this.#options;
    const informer = new Informer<T>({
      client: client.resource<T>(of, namespace),
      selection,
      clock,
      random: random.fork(key),
      log,
    });
    this.#informers.set(key, informer as unknown as Informer<ApiObject>);
    if (this.#isResting) informer.rest();
    if (this.#started) informer.start();
    return informer;
  }
  /** Starts the existing informers; those that are created later start at once. */
  start(): void {
    if (this.#started) return;
    this.#started = true;
    for (const informer of this.#informers.values()) informer.start();
  }
  /** Standby: informers store events undecoded until `wake()`. */
  rest(): void {
    this.#isResting = true;
    for (const informer of this.#informers.values()) informer.rest();
  }
  /** Resolves when the pending events are processed. Other work gets turns in between. */
  async wake(): Promise<void> {
    this.#isResting = false;
    const turns = new TimeSlicer(this.#options.clock);
    for (const informer of this.#informers.values()) {
      informer.wake();
      await turns.next();
    }
  }
  /** Resolves when each informer has read its first whole state. Rejects if one stops before, the signal aborts or the timeout passes. */
  async synced(options?: SyncOptions): Promise<void> {
    await Promise.all([...this.#informers.values()].map((informer) => informer.synced(options)));
  }
  /** @internal Trimast's own components check for themselves whether they were stopped. */
  async syncedOrStopped(): Promise<void> {
    await Promise.all([...this.#informers.values()].map((informer) => informer.syncedOrStopped()));
  }
  /**
   * @internal Waits until the caches show every write from before this call, so that a new leader knows what the former one did.
   * `sendBookmarks` makes the server send its current revision on each watch, and returns that revision.
   * It does not wait for a kind whose watch the server refuses, because that would delay the loops of all other kinds.
   */
  async catchUp(sendBookmarks: () => Promise<number | undefined>, signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#options;
    const endMs = clock.monotonicMs() + CATCH_UP_MS_MAX;
    let revision = Number.POSITIVE_INFINITY;
    while (!signal.aborted) {
      // A watch that is being reopened or is still replaying gets no bookmark, so each round sends them again.
      revision = Math.min(revision, (await sendBookmarks()) ?? revision);
      await new Promise<void>((resolve) => clock.soon(resolve));
      const behind = [...this.#informers.values()].filter((informer) => Number(informer.revision) < revision);
      if (behind.length === 0) return;
      if (behind.every(({ isRefused }) => isRefused) || clock.monotonicMs() >= endMs)
        return log.warn("taking over with caches that may be stale", { resources: behind.map(({ of }) => of.resource).join() });
      await pause(clock, CATCH_UP_CHECK_MS, signal);
    }
  }
  async stop(): Promise<void> {
    await Promise.all([...this.#informers.values()].map((i) => i.stop()));
  }
  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}
