/**
 * A route is an opaque ID of the server that serves an API group and version. This route stands for the local API server, which
 * serves everything that no APIService delegates.
 */
export const LOCAL_ROUTE = "";

interface Subscriber {
  readonly name: string;
  readonly route: string;
  readonly onChange: () => void;
}

/**
 * Tracks which server serves each API group and version, for API aggregation. Open watches subscribe so that they can
 * be closed when the route changes, because a watch on the former server would never receive another event.
 */
export class Routes {
  #byName: ReadonlyMap<string, string> = new Map();
  readonly #subscribers = new Set<Subscriber>();

  /** Returns the route for an APIService name, which has the form "VERSION.GROUP". */
  routeFor(name: string): string {
    return this.#byName.get(name) ?? LOCAL_ROUTE;
  }
  set(byName: ReadonlyMap<string, string>): void {
    const previous = this.#byName;
    this.#byName = byName;
    const isUnchanged = previous.size === byName.size && [...previous].every(([name, route]) => byName.get(name) === route);
    if (isUnchanged) return;

    for (const subscriber of [...this.#subscribers]) {
      if (this.routeFor(subscriber.name) === subscriber.route) continue;
      const wasSubscribed = this.#subscribers.delete(subscriber);
      if (wasSubscribed) subscriber.onChange();
    }
  }
  /** Calls `onChange` once when the route of `name` changes, or immediately if it already has. Returns a function that unsubscribes. */
  onRouteChange(name: string, route: string, onChange: () => void): () => void {
    const subscriber = { name, route, onChange };
    if (this.routeFor(name) === route) this.#subscribers.add(subscriber);
    else onChange();
    return () => {
      this.#subscribers.delete(subscriber);
    };
  }
}
