import type { JsonObject, ManagedFieldsEntry } from "../meta/index.ts";
import { type Fields, isEmpty, LEAF } from "./fields.ts";
import { type Owned, type Owners, withFields } from "./managers.ts";
import type { Type, Typing } from "./typing.ts";

// A definition may make a list or a map atomic after managers came to own parts of it. From then on each of them owns the whole: otherwise an apply
// would replace values that others set, without a conflict. The other way round nothing is done, as in Kubernetes: the owner of a whole value goes on
// owning it.

/** Fields of stored entries are shared and never changed, so each set is looked through once for each type. */
const known = new WeakMap<Typing, WeakMap<Fields, Fields>>();

/** The same set where the type divides everything that has several owners. */
export function withWholeValues(t: Typing, fields: Fields): Fields {
  const ofType = known.get(t) ?? new WeakMap<Fields, Fields>();
  known.set(t, ofType);
  const found = ofType.get(fields) ?? wholeBelow(t, fields, t.root);
  ofType.set(fields, found);
  return found;
}

function wholeBelow(t: Typing, node: Fields, type: Type | undefined): Fields {
  if (type === undefined || isEmpty(node)) return node;
  if (isAtomic(type)) return LEAF;
  let changed: JsonObject | undefined;
  for (const element in node) {
    if (element === ".") continue;
    const inner = node[element] as Fields;
    const next = wholeBelow(t, inner, t.at(type, element));
    if (next === inner) continue;
    changed ??= { ...node };
    changed[element] = next;
  }
  return changed ?? node;
}
const isAtomic = (type: Type): boolean =>
  type.kind === "list" ? type.listType === "atomic" : (type.kind === "map" || type.kind === "object") && type.atomic === true;

/** Each owner's fields by the types of the version that they are written in. `typingIn` undefined: that version is no longer served. */
export function withTodaysTypes(owners: Owners, typingIn: (apiVersion: string) => Typing | undefined): Owners {
  let changed: Map<string, Owned> | undefined;
  for (const [id, owned] of owners) {
    const t = typingIn(owned.apiVersion);
    const fields = t === undefined ? owned.fields : withWholeValues(t, owned.fields);
    if (fields === owned.fields) continue;
    changed ??= new Map(owners);
    withFields(changed, id, owned, fields);
  }
  return changed ?? owners;
}

/** Whether all entries fit these types as they are. */
export const areToday = (t: Typing, entries: readonly ManagedFieldsEntry[]): boolean =>
  entries.every(({ fieldsV1 }) => fieldsV1 === undefined || withWholeValues(t, fieldsV1) === fieldsV1);
