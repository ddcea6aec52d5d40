import type { Clock } from "../../../lib/host/index.ts";
import { EXPECTATIONS_MS } from "./limits.ts";
import type { Enqueue, Watch } from "./types.ts";

interface Expected {
  adds: number;
  readonly deletions: Set<string>;
  readonly sinceMs: number;
}

/**
 * Tracks a controller's own writes that its cache does not show yet, because acting earlier would repeat them. A cache may never show a
 * write, for example of a pod that was created and deleted between two lists. So this is also a watch, which enqueues a key when its
 * expectations expire.
 */
export class Expectations implements Watch {
  readonly #clock: Clock;
  readonly #of = new Map<string, Expected>();
  #enqueue: Enqueue | undefined;
  constructor(clock: Clock) {
    this.#clock = clock;
  }
  start(enqueue: Enqueue): () => void {
    this.#enqueue = enqueue;
    return () => {};
  }
  expect(key: string, what: { readonly adds?: number; readonly deletions?: Iterable<string> }): void {
    this.#of.set(key, { adds: what.adds ?? 0, deletions: new Set(what.deletions ?? []), sinceMs: this.#clock.monotonicMs() });
    this.#enqueue?.after(key, EXPECTATIONS_MS);
  }
  added(key: string, count = 1): void {
    const expected = this.#of.get(key);
    if (expected !== undefined) expected.adds = Math.max(0, expected.adds - count);
  }
  deleted(key: string, uid: string): void {
    this.#of.get(key)?.deletions.delete(uid);
  }
  forget(key: string): void {
    this.#of.delete(key);
  }
  satisfied(key: string): boolean {
    const expected = this.#of.get(key);
    if (expected === undefined) return true;
    if (expected.adds === 0 && expected.deletions.size === 0) return true;
    const leftMs = expected.sinceMs + EXPECTATIONS_MS - this.#clock.monotonicMs();
    // The queue keeps only a key's earliest delay, so the one that `expect` requested may have been dropped.
    if (leftMs > 0) this.#enqueue?.after(key, leftMs);
    return leftMs <= 0;
  }
}
