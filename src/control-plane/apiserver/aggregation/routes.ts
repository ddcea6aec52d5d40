/** The route of a group and version that this API server serves itself, because no APIService delegates it. */
export const LOCAL = "";

interface Subscriber {
  readonly name: string;
  readonly route: string;
  readonly onMoved: () => void;
}

/**
 * Tracks which server serves each API group and version, for API aggregation. Watches subscribe so that they can end
 * when it changes, because a watch on the former server would never receive another event.
 */
export class Routes {
  #byName: ReadonlyMap<string, string> = new Map();
  readonly #subscribers = new Set<Subscriber>();

  /** `name` has the form "VERSION.GROUP". Equal results mean the same server. */
  of(name: string): string {
    return this.#byName.get(name) ?? LOCAL;
  }
  set(byName: ReadonlyMap<string, string>): void {
    const before = this.#byName;
    this.#byName = byName;
    if (before.size === byName.size && [...before].every(([name, route]) => byName.get(name) === route)) return;
    for (const subscriber of [...this.#subscribers]) {
      if (this.of(subscriber.name) === subscriber.route) continue;
      const wasSubscribed = this.#subscribers.delete(subscriber);
      if (wasSubscribed) subscriber.onMoved();
    }
  }
  /** Calls `onMoved` once when the route of `name` changes, or immediately if it already has. Returns a function that unsubscribes. */
  follow(name: string, route: string, onMoved: () => void): () => void {
    const subscriber = { name, route, onMoved };
    if (this.of(name) === route) this.#subscribers.add(subscriber);
    else onMoved();
    return () => {
      this.#subscribers.delete(subscriber);
    };
  }
}
