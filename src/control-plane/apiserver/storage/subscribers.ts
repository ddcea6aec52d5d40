import { Bug } from "../../../lib/base/index.ts";
import type { CacheChange } from "./history.ts";
import { type FieldMatch, type IndexedField, UNKNOWN } from "./indexed-fields.ts";

/** Receives the changes of a resource in revision order. The methods are called from the store's watch. */
export interface Subscriber {
  change(change: CacheChange): void;
  /** Called when the subscription must end because changes were missed: the cache was reloaded, or a change could not be decrypted. */
  broken(): void;
  /** Called instead of `broken` if the objects that were delivered so far may be wrong, so that resuming would not be enough. */
  invalidated?(): void;
  /** Called when a client in this process wants to know how far its watches have come. */
  progress?(): void;
}

/** The subscribers that filter on one indexed field, grouped by the value that they want. */
interface FieldSubscribers {
  readonly field: IndexedField;
  readonly byValue: Map<string, Set<Subscriber>>;
}

/** A subscriber without a filter is registered under this dummy field, which has the same value in all objects. */
const MATCH_ALL: FieldMatch = { field: { id: "any", read: () => "" }, value: "" };

/**
 * Routes each change in the watch cache to the watches that it concerns: among the watches of 5,000 nodes, a pod's
 * change reaches only one. A subscriber registers for one value of an indexed field, such as a label or `spec.nodeName`.
 * Fields are read without decoding the object. If that is not possible, the value is UNKNOWN, and all subscribers of that field get
 * the change.
 */
export class Subscribers {
  /** Groups subscribers by the store key prefix of the resource or namespace that they watch, and then by the ID of the field. */
  readonly #byPrefix = new Map<string, Map<string, FieldSubscribers>>();
  readonly #onFailure: (change: CacheChange, error: unknown) => void;

  /** A subscriber throws if a client of the store has written a value that cannot be decoded. That must not end the master. */
  constructor(onFailure: (change: CacheChange, error: unknown) => void) {
    this.#onFailure = onFailure;
  }

  /** Returns a function that unsubscribes. */
  add(prefix: string, subscriber: Subscriber, { field, value } = MATCH_ALL): () => void {
    const byField = this.#byPrefix.get(prefix) ?? new Map<string, FieldSubscribers>();
    const group = byField.get(field.id) ?? { field, byValue: new Map<string, Set<Subscriber>>() };
    const subscribers = group.byValue.get(value) ?? new Set();
    subscribers.add(subscriber);
    group.byValue.set(value, subscribers);
    byField.set(field.id, group);
    this.#byPrefix.set(prefix, byField);

    return () => {
      const wasSubscribed = subscribers.delete(subscriber);
      if (!wasSubscribed || subscribers.size > 0) return;
      group.byValue.delete(value);
      if (group.byValue.size === 0) byField.delete(field.id);
      if (byField.size === 0) this.#byPrefix.delete(prefix);
    };
  }

  /** Delivers a change to the subscribers of the whole resource and of the object's namespace. */
  dispatch(resourcePrefix: string, change: CacheChange): void {
    this.#dispatchTo(resourcePrefix, change);
    const namespaceEnd = change.key.indexOf("/", resourcePrefix.length);
    if (namespaceEnd >= 0) this.#dispatchTo(change.key.slice(0, namespaceEnd + 1), change);
  }

  #dispatchTo(prefix: string, change: CacheChange): void {
    for (const { field, byValue } of this.#byPrefix.get(prefix)?.values() ?? []) {
      const newValue = change.object && field.read(change.object);
      const oldValue = change.previous && field.read(change.previous);
      if (newValue === UNKNOWN || oldValue === UNKNOWN) {
        for (const subscribers of byValue.values()) this.#deliver(subscribers, change);
        continue;
      }
      if (newValue !== undefined) this.#deliver(byValue.get(newValue), change);
      if (oldValue !== undefined && oldValue !== newValue) this.#deliver(byValue.get(oldValue), change);
    }
  }

  /** Terminates the subscribers of the resource with this key prefix, or of all resources by default. */
  terminate(resourcePrefix = ""): void {
    for (const subscriber of this.#below(resourcePrefix)) subscriber.broken();
  }

  invalidate(resourcePrefix: string): void {
    for (const subscriber of this.#below(resourcePrefix)) (subscriber.invalidated ?? subscriber.broken).call(subscriber);
  }

  announceProgress(): void {
    for (const subscriber of this.#below("")) subscriber.progress?.();
  }

  #below(resourcePrefix: string): readonly Subscriber[] {
    const groups = [...this.#byPrefix].flatMap(([prefix, byField]) => (prefix.startsWith(resourcePrefix) ? [...byField.values()] : []));
    return groups.flatMap(({ byValue }) => [...byValue.values()]).flatMap((set) => [...set]);
  }

  #deliver(subscribers: ReadonlySet<Subscriber> | undefined, change: CacheChange): void {
    for (const subscriber of subscribers ?? []) {
      try {
        subscriber.change(change);
      } catch (error) {
        if (error instanceof Bug) throw error;
        this.#onFailure(change, error);
      }
    }
  }
}
