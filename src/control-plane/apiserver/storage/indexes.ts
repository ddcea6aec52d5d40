import { utf8, utf8Text } from "../../../lib/base/index.ts";
import { type Clock, TimeSlicer } from "../../../lib/host/index.ts";
import type { CachedObject } from "./cached-object.ts";
import { type FieldMatch, type IndexedField, UNKNOWN } from "./indexed-fields.ts";
import { INDEX_BUILD_BATCH_SIZE, INDEXES_MAX } from "./limits.ts";
import { EMPTY, type Snapshot, union } from "./snapshot.ts";
import { SortedObjects } from "./sorted-objects.ts";

// Secondary indexes of the watch cache, which speed up lists with selectors. Each index covers one field,
// such as one label or `spec.nodeName`, which can usually be read without decoding the object. If it cannot, the value
// is UNKNOWN, and the object is returned for every lookup.

/** Indexes the objects of one resource, or of one of its namespaces, by the value of one field. */
class Index {
  readonly prefix: string;
  readonly #field: IndexedField;
  readonly #byValue = new Map<string, SortedObjects>();
  readonly #unknown = new SortedObjects();
  /** This is set until the index contains all objects. */
  building: Promise<void> | undefined;

  constructor(prefix: string, field: IndexedField) {
    this.prefix = prefix;
    this.#field = field;
  }

  add(object: CachedObject): void {
    const value = this.#field.read(object);
    if (value === undefined) return;
    const bucket = value === UNKNOWN ? this.#unknown : (this.#byValue.get(value) ?? this.#createBucket(value));
    bucket.set(object);
  }

  #createBucket(value: string): SortedObjects {
    const objects = new SortedObjects();
    // Copy the string, because a slice would keep the whole object's JSON alive.
    this.#byValue.set(utf8Text(utf8(value)), objects);
    return objects;
  }

  remove(object: CachedObject): void {
    const value = this.#field.read(object);
    if (value === undefined) return;
    if (value === UNKNOWN) return this.#unknown.delete(object.key);
    const objects = this.#byValue.get(value);
    objects?.delete(object.key);
    if (objects?.isEmpty) this.#byValue.delete(value);
  }

  snapshot(value: string, prefix: string, from: string): Snapshot {
    return union(this.#byValue.get(value)?.snapshot(prefix, from) ?? EMPTY, this.#unknown.snapshot(prefix, from));
  }
}

interface IndexSource {
  readonly clock: Clock;
  all(prefix: string): Iterable<CachedObject>;
  /** Whether this is still the cache's newest version of the object. */
  isCurrent(object: CachedObject): boolean;
}

/** Builds indexes on demand for the selectors that clients use, and evicts the least recently used one. */
export class Indexes {
  readonly #source: IndexSource;
  /** The indexes, least recently used first. */
  readonly #byId = new Map<string, Index>();

  constructor(source: IndexSource) {
    this.#source = source;
  }

  /**
   * Builds the index if necessary, and returns a promise while it is incomplete. `prefix` is the key prefix of a
   * resource or of a namespace in it.
   */
  prepare(prefix: string, field: IndexedField): Promise<void> | undefined {
    const id = prefix + field.id;
    const index = this.#byId.get(id) ?? this.#startBuild(prefix, field);
    // Inserting the index again moves it to the end of the map, as the most recently used one.
    this.#byId.delete(id);
    this.#byId.set(id, index);
    const [oldest] = this.#byId.keys();
    if (this.#byId.size > INDEXES_MAX && oldest !== undefined) this.#byId.delete(oldest);
    return index.building;
  }

  #startBuild(prefix: string, field: IndexedField): Index {
    const index = new Index(prefix, field);
    index.building = this.#build(index).then(() => {
      index.building = undefined;
    });
    return index;
  }

  async #build(index: Index): Promise<void> {
    const { clock, all, isCurrent } = this.#source;
    const slicer = new TimeSlicer(clock);
    let visitedCount = 0;
    for (const object of all(index.prefix)) {
      visitedCount++;
      // Let other work run between batches of objects.
      if (visitedCount % INDEX_BUILD_BATCH_SIZE === 0) await slicer.next();
      // Objects that changed in the meantime were already indexed by `replace`.
      if (isCurrent(object)) index.add(object);
    }
  }

  /** Applies a change to all indexes. `previous` is undefined if the object was created, and `object` is undefined if it was deleted. */
  replace(previous: CachedObject | undefined, object: CachedObject | undefined): void {
    for (const index of this.#byId.values()) {
      if (!(previous ?? object)?.key.startsWith(index.prefix)) continue;
      if (previous !== undefined) index.remove(previous);
      if (object !== undefined) index.add(object);
    }
  }

  /**
   * Returns the objects below `prefix`, starting at the key `from`, that may satisfy `match`. `indexPrefix` is the
   * prefix that was passed to `prepare`. Returns undefined if that index is missing or incomplete.
   */
  snapshot(indexPrefix: string, match: FieldMatch, { prefix, from }: { prefix: string; from: string }): Snapshot | undefined {
    const index = this.#byId.get(indexPrefix + match.field.id);
    if (index === undefined || index.building !== undefined) return undefined;
    return index.snapshot(match.value, prefix, from);
  }
}
