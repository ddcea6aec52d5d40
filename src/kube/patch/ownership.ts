import { copyFields, equalJson, type Json, type JsonObject, type KubeObject, type ManagedFieldsEntry, setKey } from "../meta/index.ts";
import { type KindSchema, zeroOf } from "../schema/index.ts";
import { type Comparison, compareObjects } from "./compare.ts";
import { TypeProblem } from "./elements.ts";
import { difference, type Fields, fieldsOf, inOrder, intersection, isEmpty, NO_FIELDS, union, withoutAll } from "./fields.ts";
import { Handovers } from "./handovers.ts";
import { capped, entryOf, idOf, NO_OWNERS, type Owned, type Owners, readOwners, withFields, writeOwners } from "./managers.ts";
import { Outlines } from "./outlines.ts";
import { areToday, withTodaysTypes } from "./schema-changes.ts";
import { Typing } from "./typing.ts";

/** One write, as ownership sees it. Objects are in `apiVersion`. */
export interface Write {
  readonly kind: KindSchema;
  readonly apiVersion: string;
  readonly manager: string;
  readonly subresource: string;
  /** RFC 3339, seconds. */
  readonly now: string;
  /** Paths that this write cannot change, whatever it contains, and so does not own: for example ["status"]. */
  readonly resetFields: readonly (readonly string[])[];
  /** Converts an object to another version; undefined if that version is no longer served. */
  convert(object: KubeObject, from: string, to: string): { readonly object: KubeObject; readonly kind: KindSchema } | undefined;
}

const typings = new WeakMap<KindSchema, Typing>();
export function typingOf(kind: KindSchema): Typing {
  const known = typings.get(kind) ?? new Typing(kind);
  typings.set(kind, known);
  return known;
}
/** The types of each version that an object can have. */
export const typingsFor =
  (object: KubeObject, write: Write) =>
  (apiVersion: string): Typing | undefined => {
    const kind = apiVersion === write.apiVersion ? write.kind : write.convert(object, write.apiVersion, apiVersion)?.kind;
    return kind && typingOf(kind);
  };
const zeros = new WeakMap<KindSchema, Json>();
/** New objects are compared with this: the fields that are printed even if they are empty. */
export function zeroObject(kind: KindSchema): Json {
  const known = zeros.get(kind) ?? (kind.protobuf ? zeroOf(kind.root) : { metadata: {} });
  zeros.set(kind, known);
  return known;
}

/** Fields without owners: the object's identity, and what the system sets. */
const OF_NOBODY = fieldsOf([
  ["f:apiVersion"],
  ["f:kind"],
  ["f:metadata"],
  ...["name", "namespace", "creationTimestamp", "selfLink", "uid", "clusterName", "generation", "managedFields", "resourceVersion"].map(
    (f) => ["f:metadata", `f:${f}`],
  ),
]);
export const withoutSystemFields = (fields: Fields): Fields => difference(fields, OF_NOBODY);
const resets = new WeakMap<Write["resetFields"], Fields>();
export function resetFieldsOf(write: Write): Fields {
  if (write.resetFields.length === 0) return NO_FIELDS;
  const known = resets.get(write.resetFields) ?? fieldsOf(write.resetFields.map((path) => path.map((f) => `f:${f}`)));
  resets.set(write.resetFields, known);
  return known;
}
/** Names of fields of the object itself that are left out whole: they need not be compared. */
const wholes = new WeakMap<Write["resetFields"], readonly string[]>();
function withoutReset(object: KubeObject, { resetFields }: Write): KubeObject {
  if (resetFields.length === 0) return object;
  const names = wholes.get(resetFields) ?? resetFields.flatMap((path) => (path.length === 1 ? path : []));
  wholes.set(resetFields, names);
  if (names.every((name) => object[name] === undefined)) return object;
  const left: JsonObject = {};
  for (const key in object) if (!names.includes(key)) setKey(left, key, object[key] as Json);
  return left as KubeObject;
}
function filtered(comparison: Comparison, reset: Fields): Comparison {
  if (isEmpty(reset)) return comparison;
  const { added, modified, removed } = comparison;
  return { added: withoutAll(added, reset), modified: withoutAll(modified, reset), removed: withoutAll(removed, reset) };
}

export function withoutOwners(object: KubeObject): KubeObject {
  if (object.metadata.managedFields === undefined) return object;
  const { managedFields: _, ...metadata } = object.metadata;
  return { ...object, metadata };
}
export function withOwners(object: KubeObject, entries: ManagedFieldsEntry[] | undefined): KubeObject {
  const bare = withoutOwners(object);
  if (entries === undefined) return bare;
  const metadata = copyFields(bare.metadata);
  metadata.managedFields = entries;
  return { ...object, metadata };
}

/** `[]` and `[{}]` reset the owners. */
const isReset = (entries: readonly ManagedFieldsEntry[]): boolean =>
  entries.length === 0 || (entries.length === 1 && isEmpty(entries[0] as JsonObject));

/** The owners that a client sends are used, unless they are empty, unreadable or come through a subresource. */
function ownersBefore(live: KubeObject | undefined, object: KubeObject, write: Write): Owners {
  const stored = live?.metadata.managedFields ?? [];
  const given = object.metadata.managedFields;
  if (write.subresource === "" && given !== undefined && given !== stored && !equalJson(given as Json, stored as Json)) {
    if (isReset(given)) return NO_OWNERS;
    const read = readOwners(given, "sent");
    if (read !== undefined && read.size > 0) return read;
  }
  return readOwners(stored, "stored") ?? NO_OWNERS;
}

/** What a new object's writer owns, in order; by kind, and by what is reset. */
const ofNew = new WeakMap<KindSchema, WeakMap<Write["resetFields"], Outlines<Fields>>>();
function fieldsOfNew(object: KubeObject, write: Write): Fields {
  const ofKind = ofNew.get(write.kind) ?? new WeakMap<Write["resetFields"], Outlines<Fields>>();
  ofNew.set(write.kind, ofKind);
  const known = ofKind.get(write.resetFields) ?? new Outlines<Fields>();
  ofKind.set(write.resetFields, known);
  const all = (): Fields => inOrder(takenBy(changes(zeroObject(write.kind) as KubeObject, object, write)));
  // Without status: no two nodes have the same addresses.
  return known.of(withoutReset(object, write) as JsonObject, all);
}

/** The object with its owners after a POST, a PUT or a patch that is no apply. `live` undefined: it is new. */
export function ownersAfterUpdate(live: KubeObject | undefined, object: KubeObject, write: Write): KubeObject {
  if (live === undefined && object.metadata.managedFields === undefined) return withFirstOwner(object, write);
  if (live !== undefined && isHandedOver(live, object, write)) return withNextOwners(live, object, write);
  const before = withTodaysTypes(ownersBefore(live, object, write), typingsFor(live ?? object, write));
  const bare = withoutOwners(object);
  // An object without tracked owners stays so until the first apply.
  if (live?.metadata.uid && before.size === 0) return bare;
  try {
    const from = live === undefined ? zeroObject(write.kind) : (withoutOwners(live) as Json);
    const after = updated(from as KubeObject, bare, before, write);
    return withOwners(
      object,
      after === before && before.size > 0 && !hasOwn(object, live) ? live?.metadata.managedFields : writeOwners(after),
    );
  } catch (error) {
    // Items without keys cannot be owned; the object itself may well be fine.
    if (error instanceof TypeProblem) return bare;
    throw error;
  }
}
/** True if the client sent no owners, and all existing owners use the version of this write. */
function isHandedOver(live: KubeObject, object: KubeObject, { apiVersion, kind }: Write): boolean {
  const { managedFields, uid } = live.metadata;
  if (managedFields === undefined || managedFields.length === 0 || managedFields !== object.metadata.managedFields || !uid) return false;
  return managedFields.every((entry) => entry.apiVersion === apiVersion) && areToday(typingOf(kind), managedFields);
}
const handovers = new Handovers();
function withNextOwners(live: KubeObject, object: KubeObject, write: Write): KubeObject {
  const stored = live.metadata.managedFields as ManagedFieldsEntry[];
  try {
    const comparison = changes(live, object, write);
    if (isNothing(comparison)) return object;
    const { manager, apiVersion, subresource, now } = write;
    const after = handovers.after(stored, { comparison, manager, apiVersion, subresource, now }, () => {
      const before = readOwners(stored, "stored") ?? NO_OWNERS;
      return before.size === 0 ? undefined : writeOwners(changedOwners(live, object, before, comparison, write));
    });
    return withOwners(object, after);
  } catch (error) {
    if (error instanceof TypeProblem) return withoutOwners(object);
    throw error;
  }
}
/** Thousands of objects come from one template: their common owners are computed once. */
function withFirstOwner(object: KubeObject, write: Write): KubeObject {
  try {
    const fields = fieldsOfNew(object, write);
    return isEmpty(fields) ? object : withOwners(object, [entryOf(ownedBy(write, fields), fields)]);
  } catch (error) {
    if (error instanceof TypeProblem) return object;
    throw error;
  }
}
const hasOwn = (object: KubeObject, live: KubeObject | undefined): boolean =>
  object.metadata.managedFields !== undefined && object.metadata.managedFields !== live?.metadata.managedFields;

/** The same map when nothing changed. */
export function updated(from: KubeObject, to: KubeObject, before: Owners, write: Write): Owners {
  const comparison = changes(from, to, write);
  return isNothing(comparison) ? before : changedOwners(from, to, before, comparison, write);
}
const isNothing = ({ added, modified, removed }: Comparison): boolean => isEmpty(added) && isEmpty(modified) && isEmpty(removed);
function changedOwners(from: KubeObject, to: KubeObject, before: Owners, comparison: Comparison, write: Write): Owners {
  const owners = before.size === 0 ? new Map<string, Owned>() : takenFrom(from, to, before, comparison, write, undefined).owners;
  const taken = takenBy(comparison);
  if (!isEmpty(taken)) {
    const self = ownedBy(write, taken);
    const id = idOf(self);
    const former = owners.get(id);
    owners.set(id, former === undefined ? self : ownedBy(write, union(taken, former.fields)));
  }
  return capped(owners);
}
export const changes = (from: KubeObject, to: KubeObject, write: Write, kind = write.kind): Comparison =>
  filtered(compareObjects(typingOf(kind), withoutReset(from, write) as Json, withoutReset(to, write) as Json), resetFieldsOf(write));
const takenBy = ({ modified, added }: Comparison): Fields => withoutSystemFields(union(modified, added));
const ownedBy = ({ manager, apiVersion, subresource, now: time }: Write, fields: Fields): Owned => ({
  name: manager || "unknown",
  operation: "Update",
  apiVersion,
  subresource,
  fields,
  time,
  entry: undefined,
});

/** Another owner of changed fields. */
export interface Conflict {
  readonly owner: Owned;
  readonly fields: Fields;
}
interface Taken {
  readonly owners: Map<string, Owned>;
  readonly conflicts: readonly Conflict[];
}
/** Removes the changed fields from every owner but `self`; each is compared in its own version. */
export function takenFrom(
  from: KubeObject,
  to: KubeObject,
  before: Owners,
  comparison: Comparison,
  write: Write,
  self: string | undefined,
): Taken {
  const owners = new Map(before);
  const conflicts: Conflict[] = [];
  const byVersion = new Map([[write.apiVersion, touchedBy(comparison)]]);
  for (const [id, owned] of before) {
    if (id === self) continue;
    const { apiVersion } = owned;
    if (!byVersion.has(apiVersion)) byVersion.set(apiVersion, touchedBy(comparedIn(from, to, apiVersion, write)));
    const touched = byVersion.get(apiVersion);
    if (touched === undefined) {
      owners.delete(id);
      continue;
    }
    const lost = intersection(owned.fields, touched.changed);
    if (!isEmpty(lost)) conflicts.push({ owner: owned, fields: lost });
    const gone = intersection(owned.fields, touched.removed);
    if (!isEmpty(lost) || !isEmpty(gone)) withFields(owners, id, owned, difference(difference(owned.fields, lost), gone));
  }
  return { owners, conflicts };
}
interface Touched {
  readonly changed: Fields;
  readonly removed: Fields;
}
const touchedBy = (c: Comparison | undefined): Touched | undefined =>
  c === undefined ? undefined : { changed: union(c.modified, c.added), removed: c.removed };
function comparedIn(from: KubeObject, to: KubeObject, apiVersion: string, write: Write): Comparison | undefined {
  const [a, b] = [write.convert(from, write.apiVersion, apiVersion), write.convert(to, write.apiVersion, apiVersion)];
  if (a === undefined || b === undefined) return undefined;
  return changes(a.object, b.object, write, a.kind);
}

/** Returns the previous entries if only their times differ, so that the object counts as unchanged. */
export function withFormerTimes(object: KubeObject, old: KubeObject): KubeObject {
  const now = object.metadata.managedFields;
  const was = old.metadata.managedFields;
  if (now === undefined || was === undefined || now === was || now.length !== was.length) return object;
  if (now.every((e, i) => e.time === was[i]?.time)) return object;
  const same = now.every((e, i) => equalJson({ ...e, time: "" } as Json, { ...was[i], time: "" } as Json));
  if (!same || !equalJson(withoutOwners(object) as Json, withoutOwners(old) as Json)) return object;
  return withOwners(object, was);
}
