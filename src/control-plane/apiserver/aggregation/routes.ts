/** The route of a group and version that this API server serves itself, because no APIService delegates it. */
export const LOCAL_ROUTE = "";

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
  routeFor(name: string): string {
    return this.#byName.get(name) ?? LOCAL_ROUTE;
  }
  set(byName: ReadonlyMap<string, string>): void {
    const previous = this.#byName;
    this.#byName = byName;
    if (previous.size === byName.size && [...previous].every(([name, route]) => byName.get(name) === route)) return;
    for (const subscriber of [...this.#subscribers]) {
      if (this.routeFor(subscriber.name) === subscriber.route) continue;
      const wasSubscribed = this.#subscribers.delete(subscriber);
      if (wasSubscribed) subscriber.onMoved();
    }
  }
  /** Calls `onMoved` once when the route of `name` changes, or immediately if it already has. Returns a function that unsubscribes. */
  onRouteChange(name: string, route: string, onMoved: () => void): () => void {
    const subscriber = { name, route, onMoved };
    if (this.routeFor(name) === route) this.#subscribers.add(subscriber);
    else onMoved();
    return () => {
      this.#subscribers.delete(subscriber);
    };
  }
}
