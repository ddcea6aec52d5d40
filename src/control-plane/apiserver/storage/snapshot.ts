import type { CachedObject } from "./cached-object.ts";
import type { CacheChange } from "./history.ts";

/** Holds objects in key order, and can be iterated only once. Later changes do not affect it. */
export interface Snapshot {
  readonly objects: Iterable<CachedObject>;
  readonly count: number;
}
export const EMPTY: Snapshot = { objects: [], count: 0 };

/** What was there before these changes, which are in the order of their revisions and lead to `now`. */
export function before(now: Snapshot, changes: readonly CacheChange[]): Snapshot {
  if (changes.length === 0) return now;
  const earlier = new Map<string, CachedObject | undefined>();
  let { count } = now;
  for (const { key, object, previous } of changes) {
    if (!earlier.has(key)) earlier.set(key, previous);
    count += Number(previous !== undefined) - Number(object !== undefined);
  }
  const replaced = [...earlier.values()].filter((object) => object !== undefined).sort((a, b) => (a.key < b.key ? -1 : 1));
  return { objects: merged(without(now.objects, earlier), replaced), count };
}

/** The two snapshots must have no key in common. */
export const union = (a: Snapshot, b: Snapshot): Snapshot =>
  b.count === 0 ? a : { objects: merged(a.objects, b.objects), count: a.count + b.count };

function* without(objects: Iterable<CachedObject>, keys: ReadonlyMap<string, unknown>): Generator<CachedObject> {
  for (const object of objects) if (!keys.has(object.key)) yield object;
}
function* merged(some: Iterable<CachedObject>, others: Iterable<CachedObject>): Generator<CachedObject> {
  const rest = others[Symbol.iterator]();
  let other = rest.next();
  for (const object of some) {
    for (; !other.done && other.value.key < object.key; other = rest.next()) yield other.value;
    yield object;
  }
  for (; !other.done; other = rest.next()) yield other.value;
}
