/** The route of a group and version that no APIService sends elsewhere. */
export const LOCAL = "";

interface Subscriber {
  readonly name: string;
  readonly route: string;
  readonly onMoved: () => void;
}

/** Tracks which server serves each group and version. A watch that stayed on the former server would never receive another change. */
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
    for (const subscriber of [...this.#subscribers])
      if (this.of(subscriber.name) !== subscriber.route && this.#subscribers.delete(subscriber)) subscriber.onMoved();
  }
  /** Calls `onMoved` once when the route of `name` changes, or immediately if it already has. Returns a function that unsubscribes. */
  follow(name: string, route: string, onMoved: () => void): () => void {
    const subscriber = { name, route, onMoved };
    if (this.of(name) === route) this.#subscribers.add(subscriber);
    else onMoved();
    return () => void this.#subscribers.delete(subscriber);
  }
}
