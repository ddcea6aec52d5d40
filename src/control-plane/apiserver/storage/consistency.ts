import { CounterVec, type Family } from "../../../lib/base/index.ts";
import { type Clock, type Log, pause, type Timer } from "../../../lib/host/index.ts";
import type { Cacher, CacheState } from "./cacher.ts";
import { ROOT, resourceOf, spanOf } from "./keys.ts";
import { CONSISTENCY_EVERY_MS, CONSISTENCY_FIRST_MS, CONSISTENCY_PAGE_PAUSE_MS, REQUEST_SERIES_MAX } from "./limits.ts";
import { readPages } from "./pages.ts";
import type { ObjectStore } from "./store.ts";

export interface StoredResource {
  readonly group: string;
  readonly resource: string;
  /** The key prefix of its objects. */
  readonly prefix: string;
}
interface CheckerParts {
  readonly cacher: Cacher;
  readonly store: ObjectStore;
  readonly clock: Clock;
  readonly log: Log;
  /** Returns the resources that are served now. They only label the metric: keys of other resources are compared too. */
  resources(): readonly StoredResource[];
}

/** Holds the revisions of one key. A side that lacks the key has none. */
interface Difference {
  readonly key: string;
  readonly cached?: number;
  readonly stored?: number;
}

/**
 * Compares the cache with the store in the background, as kube-apiserver does, and loads a resource again if they differ. A cache that
 * has lost an object cannot notice that itself, and would serve wrong lists until the master restarts.
 */
export class ConsistencyChecker {
  readonly #parts: CheckerParts;
  readonly #checks = new CounterVec(REQUEST_SERIES_MAX);
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(parts: CheckerParts) {
    this.#parts = parts;
  }

  /** The first check comes early, because a start is the likeliest cause of a difference. */
  start(delayMs = CONSISTENCY_FIRST_MS): void {
    if (this.#isStopped) return;
    this.#timer = this.#parts.clock.after(delayMs, () => void this.check().then(() => this.start(CONSISTENCY_EVERY_MS)));
  }
  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }
  families(): readonly Family[] {
    return [this.#checks.family("apiserver_storage_consistency_checks_total", "Comparisons of the cache with the store, by their result.")];
  }

  /** Compares all resources at the cache's revision, and reloads those that differ. It never rejects. */
  async check(): Promise<void> {
    const { cacher, log } = this.#parts;
    const state = cacher.state();
    if (state === undefined) return;
    const differences = await this.#findDifferences(state).catch((error: Error) => {
      log.debug("cannot compare the cache with the store", { why: error.message });
    });
    if (this.#isStopped) return;
    if (differences === undefined) return this.#count(state, () => "error");
    const byResource = Map.groupBy(differences, ({ key }) => resourceOf(key));
    this.#count(state, (prefix) => (byResource.has(prefix) ? "failure" : "success"));
    for (const [resource, { length: objects, 0: example }] of byResource) {
      log.error("the cache differs from the store, reloading the resource", { resource, revision: state.revision, objects, ...example });
      await cacher.reload(resource).catch((error: Error) => {
        log.warn("cannot reload a resource, retrying after the next check", { resource, why: error.message });
      });
    }
  }

  #count({ loading }: CacheState, statusOf: (prefix: string) => "success" | "failure" | "error"): void {
    for (const { group, resource, prefix } of this.#parts.resources()) {
      if (loading.has(prefix)) continue;
      const status = statusOf(prefix);
      this.#checks.add(`${group} ${resource} ${status}`, () => ({ group, resource, status }));
    }
  }

  /** Reads keys and revisions only, and keeps no more of them than one page and the differences. */
  async #findDifferences({ revision, objects, loading, skipped }: CacheState): Promise<readonly Difference[]> {
    const { store, clock } = this.#parts;
    // The two sides are matched by key and not by position, because strings and UTF-8 bytes sort differently.
    const unmatched = new Map<string, Difference>();
    const add = (key: string, side: "cached" | "stored", modRevision: number): void => {
      const both = { ...unmatched.get(key), key, [side]: modRevision };
      if (both.cached === both.stored) unmatched.delete(key);
      else unmatched.set(key, both);
    };
    const cached = Iterator.from(objects);
    for await (const { items } of readPages(store, spanOf(ROOT), revision, { keysOnly: true, isBackground: true })) {
      for (const item of items) {
        add(item.key, "stored", item.revision);
        const { value: object } = cached.next();
        if (object !== undefined) add(object.key, "cached", object.revision);
      }
      await pause(clock, CONSISTENCY_PAGE_PAUSE_MS);
      if (this.#isStopped) return [];
    }
    for (const object of cached) add(object.key, "cached", object.revision);
    const isCompared = (key: string): boolean => resourceOf(key).startsWith(ROOT) && !loading.has(resourceOf(key)) && !skipped.has(key);
    return [...unmatched.values()].filter(({ key }) => isCompared(key));
  }
}
