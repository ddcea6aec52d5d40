import {
  apiVersionOf,
  encodeJson,
  internalError,
  type Json,
  type JsonObject,
  type KubeObject,
  type ObjectMeta,
  setKey,
} from "../../../kube/meta/index.ts";
import {
  applyDefaults,
  decodeStoredJson,
  type FieldSchema,
  type KindSchema,
  mirrorAliases,
  repairMetadata,
  zeroOf,
} from "../../../kube/schema/index.ts";
import { asBuffer, type Bytes, utf8 } from "../../../lib/base/index.ts";
import { type Soon, whenAvailable } from "../../../lib/host/index.ts";
import type { Abortable, ResourceRow, ServedVersion, StoredAs } from "../resources/index.ts";
import {
  CachedObject,
  COMPLETE,
  type DecodeStored,
  type Encoded,
  encryptedBy,
  formatOf,
  isComplete,
  type Stored,
  type WriteOptions,
  withoutRevision,
} from "../storage/index.ts";
import { ConvertedObjects } from "./converted.ts";
import { joinedJson } from "./joined-text.ts";
import { readOther } from "./other-versions.ts";
import type { Target, Writer } from "./types.ts";

/**
 * Objects of these kinds may have the mark `COMPLETE` and yet lack something, because an earlier release stored them: a default, or a
 * CSINode's empty status. They are completed whenever they are read, and their stored bytes are never served as they are.
 */
const COMPLETED_ON_READING: ReadonlySet<string> = new Set(["StatefulSet", "CSIDriver", "CSINode"]);
const isCompletedOnReading = (row: ResourceRow): boolean => row.custom === undefined && COMPLETED_ON_READING.has(row.kind);

/** Bytes of the store to and from objects of the stored version. */
class StoredObjects {
  readonly #schema: () => KindSchema;
  readonly #convert: StoredAs["convert"];
  readonly #text: (stored: KubeObject) => string;
  /** Only of a kind with a conversion webhook. */
  readonly #converted: ConvertedObjects | undefined;
  readonly decode: DecodeStored;
  constructor(row: ResourceRow) {
    const { custom, stored, versions, strategy } = row;
    this.#schema = stored?.schema ?? (versions[0] as ServedVersion).schema;
    this.#convert = stored?.convert;
    this.#text = strategy.alike === undefined ? encodeJson : joinedJson;
    const asked = stored?.convert?.asked;
    this.#converted = asked && new ConvertedObjects(asked, parseStored);
    const finish = isCompletedOnReading(row) ? (object: KubeObject) => this.#addNewDefaults(object) : (object: KubeObject) => object;
    // Custom kinds have their defaults in schemas that change: what reads them applies those each time.
    this.decode =
      custom === undefined
        ? Object.assign((value: Bytes) => finish(this.#decodeBuiltin(value)), {
            fromText: (text: string) => finish(decodeStoredJson(text)),
            complete: (object: KubeObject) => this.#complete(object),
          })
        : (value) => this.#decodeCustom(value);
  }
  #decodeBuiltin(value: Bytes): KubeObject {
    if (isComplete(value)) return parseStored(value);
    if (formatOf(value) === "encrypted") throw unreadable(value);
    return readOther(value, this.#schema());
  }
  #addNewDefaults(object: KubeObject): KubeObject {
    this.complete(applyDefaults(this.#schema(), object));
    return object;
  }
  /** What is not stored as it would be written today, as it would be. */
  #complete(object: KubeObject): Bytes {
    const own = withoutRevision(object);
    this.complete(own);
    return this.#encoded(own).value;
  }
  #decodeCustom(value: Bytes): KubeObject {
    if (formatOf(value) === "encrypted") throw unreadable(value);
    const converted = this.#converted?.get(value);
    if (converted !== undefined) return converted;
    const object = parseStored(value);
    return this.#convert?.read(object) ?? object;
  }
  /** Asks the kind's conversion webhook, so that the objects can be decoded. undefined: there is nothing to ask. */
  ahead(items: Iterable<Stored>, isFresh: boolean): Promise<void> | undefined {
    return this.#converted?.ahead(items, isFresh);
  }
  /**
   * Sets fields that mirror others, and those that Kubernetes always prints ("status": {}), if a strategy or admission changed or removed
   * the values. Changes `object`.
   */
  complete(object: KubeObject): void {
    const schema = this.#schema();
    mirrorAliases(schema, object);
    for (const field of alwaysPrinted(schema)) if (object[field.name] === undefined) object[field.name] = zeroOf(field.schema);
  }
  /** `replaced` is the stored object that an update replaces. */
  encode(object: KubeObject, work?: Abortable, replaced?: Stored): Soon<Encoded> {
    if (this.#convert === undefined) return this.#encoded(object);
    const { asked, write } = this.#convert;
    const own = withoutRevision(object);
    if (asked === undefined) return this.#encoded(write(own));
    const previous = replaced && {
      read: () => parseStored(replaced.value),
      wasApproximated: this.#converted?.isApproximate(replaced.value) === true,
    };
    return whenAvailable(asked.toStorage(own, work, previous), (stored) => this.#encoded(stored));
  }
  #encoded(from: KubeObject): Encoded {
    // Kind, version and metadata come first: items of a list start after the first two, and the revision is inserted into the third.
    const stored: KubeObject = { kind: from.kind, apiVersion: from.apiVersion, metadata: inOrder(from.metadata, STORED_ORDER) };
    for (const key in from) if (!HEAD.has(key)) setKey(stored as JsonObject, key, from[key] as Json);
    return { value: utf8(this.#text(stored) + COMPLETE), object: stored, decode: this.decode };
  }
}

/** The store hands out plain values: this one's key is not there. */
const unreadable = (value: Bytes): Error =>
  internalError(
    `a stored object is encrypted as ${encryptedBy(value)}, and cannot be read: no provider of spec.encryptionConfig has this key, or its KMS plugin fails`,
  );
/** As it is stored, in whatever version. */
export function parseStored(value: Bytes): KubeObject {
  const object = decodeStoredJson(asBuffer(value).toString("utf8"));
  // Old releases of Kubernetes stored a custom object's metadata unchecked, and every client would fail to decode its list.
  if (!isComplete(value) && object.metadata !== undefined) object.metadata = repairMetadata(object.metadata as Json) as ObjectMeta;
  return object;
}
const HEAD: ReadonlySet<string> = new Set(["kind", "apiVersion", "metadata"]);
const printed = new WeakMap<KindSchema, readonly FieldSchema[]>();
/** The cache key is the schema, which can change for a custom kind. */
function alwaysPrinted(schema: KindSchema): readonly FieldSchema[] {
  const known = printed.get(schema);
  if (known !== undefined) return known;
  const made = [...schema.root.fields.values()].filter((field) => !field.omitEmpty && !field.pointer);
  printed.set(schema, made);
  return made;
}

const META_ORDER = [
  "name",
  "generateName",
  "namespace",
  "selfLink",
  "uid",
  "resourceVersion",
  "generation",
  "creationTimestamp",
  "deletionTimestamp",
  "deletionGracePeriodSeconds",
  "labels",
  "annotations",
  "ownerReferences",
  "finalizers",
  "managedFields",
] as const;
/** Go's order of fields. What the registry set by itself stands where it belongs. */
export const ordered = (metadata: ObjectMeta): ObjectMeta => inOrder(metadata, META_ORDER);
/** The revision is the store's own. */
const STORED_ORDER = META_ORDER.filter((field) => field !== "resourceVersion");
function inOrder(metadata: ObjectMeta, order: readonly (typeof META_ORDER)[number][]): ObjectMeta {
  const result: { [key: string]: unknown } = {};
  for (const field of order) {
    const value = metadata[field];
    if (value !== undefined) result[field] = value;
  }
  return result as ObjectMeta;
}

/** By the stored schema, which two resources may share; by the row where objects are converted. */
const STORED = new WeakMap<object, StoredObjects>();
/** How an object of this kind is written, and under what condition. */
export const writeOptions = (target: Target, writer: Writer, encoded?: Encoded): WriteOptions => ({
  ttlSeconds: target.row.stored?.ttlSeconds,
  fence: writer.fence,
  wrote: writer.wrote,
  work: writer.work,
  tally: writer.tally,
  encoded: encoded && reusable(target, encoded),
});
/** What was encoded reads as the object that it was made of, unless it is stored in another version. */
export const reusable = ({ row }: Target, encoded: Encoded): Encoded | undefined =>
  row.stored?.convert === undefined ? encoded : undefined;

export function getStorageCodec(row: ResourceRow): StoredObjects {
  const schema = row.stored?.schema ?? (row.versions[0] as ServedVersion).schema;
  const key = row.stored?.convert === undefined ? schema() : row;
  const found = STORED.get(key) ?? new StoredObjects(row);
  STORED.set(key, found);
  return found;
}

/**
 * To be awaited before stored objects are decoded, where it is a promise: the kind's conversion webhook is asked for those in other versions.
 * `isFresh`: also for what it answered before.
 */
export const convertedAhead = (row: ResourceRow, items: Iterable<Stored>, isFresh = false): Promise<void> | undefined =>
  row.stored?.convert?.asked === undefined ? undefined : getStorageCodec(row).ahead(items, isFresh);

/** The stored value as an object, decoded once for all callers. */
export function storedObject({ row }: Pick<Target, "row">, stored: Stored): KubeObject {
  const held = stored instanceof CachedObject ? stored : new CachedObject(stored);
  return held.object(getStorageCodec(row).decode);
}
/** The same in the version of the row: at once, unless a webhook has to convert it. `isFresh`: as in `convertedAhead`. */
export function decodeAndConvert(row: ResourceRow, stored: Stored, isFresh = false): Soon<KubeObject> {
  const asked = convertedAhead(row, [stored], isFresh);
  return asked === undefined ? storedObject({ row }, stored) : asked.then(() => storedObject({ row }, stored));
}

const isStored = (row: ResourceRow, version: ServedVersion): boolean => {
  const stored = row.stored?.schema().gvk;
  return stored === undefined || (stored.group === row.group && stored.version === version.name);
};
const renamed = (o: KubeObject, apiVersion: string): KubeObject => ({ ...o, apiVersion });

/** To the version that was asked for. */
export function fromStored(
  row: ResourceRow,
  version: ServedVersion,
  objects: readonly KubeObject[],
  work?: Abortable,
): Soon<readonly KubeObject[]> {
  const asked = row.stored?.convert?.asked;
  if (asked !== undefined) return asked.toShown(objects, work);
  if (version.conversion) return version.conversion.fromStored(objects);
  if (isStored(row, version)) return objects;
  return objects.map((o) => renamed(o, apiVersionOf({ group: row.group, version: version.name })));
}
/** To the stored version; of a custom kind, to that of the row. */
export function toStored(row: ResourceRow, version: ServedVersion, object: KubeObject, work?: Abortable): Soon<KubeObject> {
  const asked = row.stored?.convert?.asked;
  if (asked !== undefined) return whenAvailable(asked.toShown([object], work), ([shown]) => shown as KubeObject);
  if (version.conversion) return whenAvailable(version.conversion.toStored([object]), ([stored]) => stored as KubeObject);
  if (isStored(row, version)) return object;
  return renamed(object, apiVersionOf((row.stored as NonNullable<typeof row.stored>).schema().gvk));
}
/** The stored version's bytes can be handed out as they are. */
export const canServeStoredBytes = (row: ResourceRow, version: ServedVersion): boolean =>
  !version.conversion && row.stored?.convert === undefined && isStored(row, version) && !isCompletedOnReading(row);
