/** The route of a group and version that no APIService sends elsewhere. */
export const LOCAL = "";

interface Follower {
  readonly name: string;
  readonly route: string;
  readonly moved: () => void;
}

/** Tracks which server serves each group and version. A watch that stayed on the former server would never receive another change. */
export class Routes {
  #byName: ReadonlyMap<string, string> = new Map();
  readonly #followers = new Set<Follower>();

  /** `name` has the form "VERSION.GROUP". Equal results mean the same server. */
  of(name: string): string {
    return this.#byName.get(name) ?? LOCAL;
  }
  set(byName: ReadonlyMap<string, string>): void {
    const before = this.#byName;
    this.#byName = byName;
    if (before.size === byName.size && [...before].every(([name, route]) => byName.get(name) === route)) return;
    for (const follower of [...this.#followers])
      if (this.of(follower.name) !== follower.route && this.#followers.delete(follower)) follower.moved();
  }
  /** Calls `moved` once when the route of `name` changes, or immediately if it already has. Returns a function that unsubscribes. */
  follow(name: string, route: string, moved: () => void): () => void {
    const follower = { name, route, moved };
    if (this.of(name) === route) this.#followers.add(follower);
    else moved();
    return () => void this.#followers.delete(follower);
  }
}
