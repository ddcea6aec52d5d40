import { encodeJson } from "../../../../lib/base/json/index.js";
import { type Fields, isFields, type Value } from "./yaml.js";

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

/** Lists are taken as a whole. */
export function merge({ base, mine, theirs }: Three, path = ""): Merged {
  if (isSame(mine, base) || isSame(mine, theirs)) return { value: theirs, conflicts: [] };
  if (isSame(theirs, base)) return { value: mine, conflicts: [] };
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
