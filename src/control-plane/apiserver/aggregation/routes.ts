/** The route of a group and version that no APIService sends elsewhere. */
export const LOCAL = "";

interface Follower {
  readonly name: string;
  readonly route: string;
  readonly moved: () => void;
}

/** Which server has each group and version. A watch that stayed with the former one would never hear of another change. */
export class Routes {
  #byName: ReadonlyMap<string, string> = new Map();
  readonly #followers = new Set<Follower>();

  /** `name`: "VERSION.GROUP". Equal texts mean the same server. */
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
  /** Calls `moved` once, when `name` has another route; at once if it has. Returns what unsubscribes. */
  follow(name: string, route: string, moved: () => void): () => void {
    const follower = { name, route, moved };
    if (this.of(name) === route) this.#followers.add(follower);
    else moved();
    return () => void this.#followers.delete(follower);
  }
}
