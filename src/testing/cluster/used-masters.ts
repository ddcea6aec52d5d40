import type { StoreRoute } from "./proxies.ts";

// Clients choose among their endpoints in their own ways. A test that kills the wrong master passes whatever the client does, so
// `kill`, `pause` and `partition` accept "used" or "used:USER" for the master that a client really chose.

const USED = /^used(?::(.+))?$/s;

interface Use {
  readonly watches: Set<{ readonly master: string }>;
  lastCalled?: string;
}

/** Records which masters' own store addresses each user calls. */
export class UsedMasters {
  readonly #byUser = new Map<string, Use>();

  /** Returns a route that behaves like `route`, and records its calls. */
  follow(route: StoreRoute, user: string, master: string): StoreRoute {
    const use = this.#byUser.get(user) ?? { watches: new Set() };
    this.#byUser.set(user, use);
    return {
      ...route,
      onLost: (instance, callback, isWatch) => {
        const watch = { master };
        use.lastCalled = master;
        if (isWatch) use.watches.add(watch);
        const unregister = route.onLost(instance, () => {
          use.watches.delete(watch);
          callback();
        });
        return () => {
          use.watches.delete(watch);
          unregister();
        };
      },
    };
  }

  /** Replaces "used" with a master's name, and returns any other name or role unchanged. Shared addresses lead to `serving`. */
  resolve(nameOrRole: string, serving: string | undefined): string {
    const match = USED.exec(nameOrRole);
    if (match === null) return nameOrRole;
    const user = match[1];
    if (this.#byUser.size === 0 && user === undefined && serving !== undefined) return serving;
    const choices = [...this.#byUser].flatMap(([name, { watches, lastCalled }]) => {
      const master = [...watches].at(-1)?.master ?? lastCalled;
      return master === undefined || (user !== undefined && name !== user) ? [] : [{ name, master }];
    });
    const [first] = choices;
    if (first === undefined)
      throw new Error(`"${nameOrRole}": no such client has called a master's own store address; wait for its first call with until()`);
    if (choices.every(({ master }) => master === first.master)) return first.master;
    throw new Error(`"used": the clients use different masters; choose one of ${choices.map(({ name }) => `"used:${name}"`).join(", ")}`);
  }
}
