import { differences, type Fields, fieldOf, isFields, type Value } from "../../../server/history/index.ts";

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

/** The values are wrapped in lists, because a diff ignores some metadata at its top. */
const isSame = (a: Value | undefined, b: Value | undefined): boolean =>
  a === undefined || b === undefined ? a === b : differences([a], [b], { max: 1 }).length === 0;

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
    const three = { base: fieldOf(old, name), mine: fieldOf(mine, name), theirs: fieldOf(theirs, name) };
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

/** The order is the person's if they have moved items, and otherwise the others'. A new item follows the items that preceded it. */
function mergeOrder(base: Named, mine: Named, theirs: Named): readonly string[] {
  const listShared = (items: Named, others: Named): readonly string[] => [...items.keys()].filter((name) => others.has(name));
  const [leading, following] = isSame(listShared(mine, base), listShared(base, mine)) ? [theirs, mine] : [mine, theirs];
  const names = [...leading.keys()];
  let at = 0;
  for (const name of following.keys()) {
    if (!leading.has(name)) {
      while (at < names.length && !following.has(names[at] as string)) at++;
      names.splice(at, 0, name);
    }
    at = Math.max(at, names.indexOf(name) + 1);
  }
  return names;
}

function mergeNamed(base: Named, mine: Named, theirs: Named, path: string): Merged {
  const parts = mergeOrder(base, mine, theirs).map((name) =>
    merge({ base: base.get(name), mine: mine.get(name), theirs: theirs.get(name) }, `${path}[${name}]`),
  );
  return { value: parts.flatMap(({ value }) => (value === undefined ? [] : [value])), conflicts: parts.flatMap((part) => part.conflicts) };
}

export interface PatchOperation {
  readonly op: "test" | "add" | "remove";
  readonly path: string;
  readonly value?: Value;
}

/**
 * Returns a JSON patch that touches only what differs, so that it still applies after writes to other fields. It tests each value
 * before it replaces it, and replaces a list as a whole, because positions may shift meanwhile.
 */
export function toPatch(before: Value | undefined, after: Value | undefined, path = ""): readonly PatchOperation[] {
  if (isFields(before) && isFields(after))
    return [...new Set([...Object.keys(before), ...Object.keys(after)])]
      .sort()
      .flatMap((name) =>
        toPatch(fieldOf(before, name), fieldOf(after, name), `${path}/${name.replaceAll("~", "~0").replaceAll("/", "~1")}`),
      );
  if (isSame(before, after)) return [];
  const change: PatchOperation = after === undefined ? { op: "remove", path } : { op: "add", path, value: after };
  // Kubernetes lets a missing field pass a test against null. Without it, a new map would replace one that another client has just added.
  return [{ op: "test", path, value: before ?? null }, change];
}
