import type { CacheChange } from "./history.js";
import { type Facet, type Term, UNKNOWN } from "./terms.js";

/** Receives changes of a resource, in revision order, called from the store's watch. Must not throw. */
export interface Subscriber {
  change(change: CacheChange): void;
  /** The cache was filled again, so changes in between are missing. */
  broken(): void;
}

interface Group {
  readonly facet: Facet;
  readonly byValue: Map<string, Set<Subscriber>>;
}
/** Of subscribers that want every change. */
const ANY: Term = { facet: { id: "any", read: () => "" }, value: "" };

/** Finds those that a change concerns: among the watches of 5,000 nodes, a pod's change reaches one. */
export class Subscribers {
  /** By resource, then by facet. */
  readonly #groups = new Map<string, Map<string, Group>>();

  /** Returns what ends the subscription. */
  add(resource: string, subscriber: Subscriber, { facet, value } = ANY): () => void {
    const groups = this.#groups.get(resource) ?? new Map<string, Group>();
    const group = groups.get(facet.id) ?? { facet, byValue: new Map<string, Set<Subscriber>>() };
    const all = group.byValue.get(value) ?? new Set();
    group.byValue.set(value, all.add(subscriber));
    this.#groups.set(resource, groups.set(facet.id, group));
    return () => {
      if (!all.delete(subscriber) || all.size > 0) return;
      group.byValue.delete(value);
      if (group.byValue.size === 0) groups.delete(facet.id);
      if (groups.size === 0) this.#groups.delete(resource);
    };
  }

  dispatch(resource: string, change: CacheChange): void {
    for (const { facet, byValue } of this.#groups.get(resource)?.values() ?? []) {
      const is = change.object && facet.read(change.object);
      const was = change.previous && facet.read(change.previous);
      if (is === UNKNOWN || was === UNKNOWN) {
        for (const all of byValue.values()) deliver(all, change);
        continue;
      }
      if (is !== undefined) deliver(byValue.get(is), change);
      if (was !== undefined && was !== is) deliver(byValue.get(was), change);
    }
  }

  /** Without a resource: those of all. */
  terminate(resource?: string): void {
    const resources = resource === undefined ? [...this.#groups.keys()] : [resource];
    const groups = resources.flatMap((one) => [...(this.#groups.get(one)?.values() ?? [])]);
    for (const subscriber of groups.flatMap(({ byValue }) => [...byValue.values()].flatMap((all) => [...all]))) subscriber.broken();
  }
}

function deliver(subscribers: ReadonlySet<Subscriber> | undefined, change: CacheChange): void {
  if (subscribers !== undefined) for (const subscriber of subscribers) subscriber.change(change);
}
