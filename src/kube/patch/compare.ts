import { equalJson, isObject, type Json, type JsonObject } from "../meta/index.ts";
import { elementOf } from "./elements.ts";
import { type Fields, isEmpty, LEAF, NO_FIELDS } from "./fields.ts";
import { divisible, type Type, type Typing } from "./typing.ts";

/** The result of a comparison; no field is in two of the sets. */
export interface Comparison {
  readonly added: Fields;
  readonly modified: Fields;
  readonly removed: Fields;
}
const SAME: Comparison = { added: NO_FIELDS, modified: NO_FIELDS, removed: NO_FIELDS };

/** From one object to another of the same type. Throws TypeProblem where an item has no key. */
export function compareObjects(t: Typing, from: Json, to: Json): Comparison {
  const found = compare(t, t.root, from, to);
  if (found === undefined) return SAME;
  return { added: found.added ?? NO_FIELDS, modified: found.modified ?? NO_FIELDS, removed: found.removed ?? NO_FIELDS };
}

/** Nodes of one place; undefined: nothing there. */
interface Found {
  readonly added: Fields | undefined;
  readonly modified: Fields | undefined;
  readonly removed: Fields | undefined;
}
const MODIFIED: Found = { added: undefined, modified: LEAF, removed: undefined };
const REMOVED: Found = { added: undefined, modified: undefined, removed: LEAF };

type Value = Json | undefined;
const isHollow = (value: Value): boolean =>
  value === undefined || value === null || (Array.isArray(value) ? value.length === 0 : typeof value === "object" && isEmpty(value));

function compare(t: Typing, type: Type, from: Value, to: Value): Found | undefined {
  if (from === to) return undefined;
  if (from === undefined) return { added: added(t, type, to as Json), modified: undefined, removed: undefined };
  const parts = divisible(type, from, to);
  // Two empty values are compared as a whole: {} is not null.
  if (parts === undefined || (isHollow(from) && isHollow(to))) return compareWhole(from, to);
  const collected = new Collected(to === undefined);
  if (parts.kind === "list") compareItems(t, parts, from, to, collected);
  else compareMembers(from, to, (key, a, b) => compareMember(t, parts, key, a, b, collected));
  return collected.found();
}
/** Handles a value that was added as a whole without comparing its parts, which makes new objects cheap. */
function added(t: Typing, type: Type, value: Json): Fields {
  const parts = divisible(type, undefined, value);
  if (parts === undefined || isHollow(value)) return LEAF;
  const fields: JsonObject = { ".": LEAF };
  let isWhole = true;
  const add = (element: string, node: Fields): void => {
    fields[element] = node;
    isWhole = false;
  };
  if (parts.kind === "list") {
    const items = t.items(parts);
    for (const [element, same] of itemsByElement(t, parts, value)) add(element, same.length > 1 ? LEAF : added(t, items, same[0] as Json));
  } else if (isObject(value))
    for (const key in value) {
      const inner = value[key] === undefined ? undefined : t.member(parts, key);
      if (inner !== undefined) add(`f:${key}`, added(t, inner, value[key] as Json));
    }
  return isWhole ? LEAF : fields;
}
function compareWhole(from: Value, to: Value): Found | undefined {
  if (to === undefined) return REMOVED;
  return equalJson(from, to) ? undefined : MODIFIED;
}

class Collected {
  readonly #added: JsonObject = {};
  readonly #modified: JsonObject = {};
  readonly #removed: JsonObject;
  /** A container that comes or goes as a whole is itself a member. */
  constructor(isGone: boolean) {
    this.#removed = isGone ? { ".": LEAF } : {};
  }
  add(element: string, found: Found | undefined): void {
    if (found === undefined) return;
    if (found.added !== undefined) this.#added[element] = found.added;
    if (found.modified !== undefined) this.#modified[element] = found.modified;
    if (found.removed !== undefined) this.#removed[element] = found.removed;
  }
  found(): Found | undefined {
    const [added, modified, removed] = [filled(this.#added), filled(this.#modified), filled(this.#removed)];
    return added === undefined && modified === undefined && removed === undefined ? undefined : { added, modified, removed };
  }
}
function filled(node: Fields): Fields | undefined {
  for (const element in node) if (element !== ".") return node;
  return isEmpty(node) ? undefined : LEAF;
}

const membersOf = (value: Value): JsonObject => (isObject(value) ? value : {});
function compareMembers(from: Value, to: Value, visit: (key: string, a: Value, b: Value) => void): void {
  const [a, b] = [membersOf(from), membersOf(to)];
  for (const key in a) visit(key, a[key], b[key]);
  for (const key in b) if (a[key] === undefined) visit(key, undefined, b[key]);
}
type Holder = Exclude<NonNullable<ReturnType<typeof divisible>>, { kind: "list" }>;
function compareMember(t: Typing, holder: Holder, key: string, a: Value, b: Value, collected: Collected): void {
  if (a === b) return;
  const type = t.member(holder, key);
  if (type !== undefined) collected.add(`f:${key}`, compare(t, type, a, b));
}

type ListSchema = Extract<Type, { kind: "list" }>;
function compareItems(t: Typing, list: ListSchema, from: Value, to: Value, collected: Collected): void {
  const before = itemsByElement(t, list, from);
  const after = itemsByElement(t, list, to);
  const items = t.items(list);
  for (const element of new Set([...before.keys(), ...after.keys()])) {
    const a = before.get(element) ?? [];
    const b = after.get(element) ?? [];
    if (a.length <= 1 && b.length <= 1) collected.add(element, compare(t, items, a[0], b[0]));
    else collected.add(element, compareRepeated(t, items, a, b));
  }
}
/** A repeated item counts as one atomic value. */
function compareRepeated(t: Typing, items: Type, a: readonly Json[], b: readonly Json[]): Found | undefined {
  if (a.length >= 2 && b.length >= 2) return equalJson([...a], [...b]) ? undefined : MODIFIED;
  const [single, mark] = a.length >= 2 ? ([undefined, b[0]] as const) : ([a[0], undefined] as const);
  const rest = single === undefined && mark === undefined ? undefined : compare(t, items, single, mark);
  return a.length >= 2
    ? { added: undefined, modified: undefined, ...rest, removed: LEAF }
    : { modified: undefined, removed: undefined, ...rest, added: LEAF };
}
export function itemsByElement(t: Typing, list: ListSchema, value: Value): Map<string, Json[]> {
  const found = new Map<string, Json[]>();
  if (!Array.isArray(value)) return found;
  for (const item of value) {
    const element = elementOf(t, list, item);
    const same = found.get(element);
    if (same === undefined) found.set(element, [item]);
    else same.push(item);
  }
  return found;
}
