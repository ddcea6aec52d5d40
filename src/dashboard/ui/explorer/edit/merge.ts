import { encodeJson } from "../../../../lib/base/json/index.ts";
import { type Fields, isFields, type Value } from "./yaml.ts";

/** Puts a person's changes on top of those that others made meanwhile. */
export interface Merged {
  readonly value: Value | undefined;
  /** Fields that both changed; the person's value is in it. */
  readonly conflicts: readonly string[];
}
interface Three {
  /** What the person began with. */
  readonly base: Value | undefined;
  readonly mine: Value | undefined;
  readonly theirs: Value | undefined;
}

const isSame = (a: Value | undefined, b: Value | undefined): boolean =>
  a === b || (a !== undefined && b !== undefined && encodeJson(a) === encodeJson(b));

/** Lists of named items, such as containers, are merged by name. Other lists are taken as a whole. */
export function merge({ base, mine, theirs }: Three, path = ""): Merged {
  if (isSame(mine, base) || isSame(mine, theirs)) return { value: theirs, conflicts: [] };
  if (isSame(theirs, base)) return { value: mine, conflicts: [] };
  const [oldItems, myItems, theirItems] = [base ?? [], mine, theirs].map(byName);
  if (oldItems && myItems && theirItems) return mergeNamed(oldItems, myItems, theirItems, path);
  if (!isFields(mine) || !isFields(theirs)) return { value: mine, conflicts: [path] };
  const old: Fields = isFields(base) ? base : {};
  const names = new Set([...Object.keys(theirs), ...Object.keys(mine)]);
  const parts = [...names].map((name) => {
    const three = { base: old[name], mine: mine[name], theirs: theirs[name] };
    return { name, ...merge(three, path === "" ? name : `${path}.${name}`) };
  });
  return {
    value: Object.fromEntries(parts.flatMap(({ name, value }) => (value === undefined ? [] : [[name, value]]))),
    conflicts: parts.flatMap((part) => part.conflicts),
  };
}

type Named = ReadonlyMap<string, Value>;

/** Returns undefined unless this is a list in which each item has a name of its own. */
function byName(list: Value | undefined): Named | undefined {
  if (!Array.isArray(list)) return undefined;
  const items = new Map(
    (list as readonly Value[]).flatMap((item) =>
      isFields(item) && typeof item["name"] === "string" ? [[item["name"], item] as const] : [],
    ),
  );
  return items.size === list.length ? items : undefined;
}

function mergeNamed(base: Named, mine: Named, theirs: Named, path: string): Merged {
  const hasMyOrder = !isSame([...mine.keys()], [...base.keys()]);
  const names = new Set(hasMyOrder ? [...mine.keys(), ...theirs.keys()] : [...theirs.keys(), ...mine.keys()]);
  const parts = [...names].map((name) =>
    merge({ base: base.get(name), mine: mine.get(name), theirs: theirs.get(name) }, `${path}[${name}]`),
  );
  return { value: parts.flatMap(({ value }) => (value === undefined ? [] : [value])), conflicts: parts.flatMap((part) => part.conflicts) };
}
