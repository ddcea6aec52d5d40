import type { Clock } from "../../../lib/host/index.js";
import type { Enqueue, Watch } from "../framework/types.js";

/** This is about the least time that a pod takes to terminate on a real node. */
const HOLD_MS = 1_000;

/**
 * Keeps a pod's name unused for a moment after a client has begun to delete the pod. `kubectl delete` checks the UID once and then watches
 * the name, so it waits for ever if the successor appears between the two requests. Hollow pods terminate quickly enough for that.
 */
export class HeldNames implements Watch {
  readonly #clock: Clock;
  readonly #podKeys = new Set<string>();
  #enqueue: Enqueue | undefined;
  constructor(clock: Clock) {
    this.#clock = clock;
  }
  start(enqueue: Enqueue): () => void {
    this.#enqueue = enqueue;
    return () => {
      this.#enqueue = undefined;
    };
  }
  hold(setKey: string, podKey: string): void {
    this.#podKeys.add(podKey);
    this.#clock.after(HOLD_MS, () => {
      this.#podKeys.delete(podKey);
      this.#enqueue?.(setKey);
    });
  }
  has(podKey: string): boolean {
    return this.#podKeys.has(podKey);
  }
}
