/** Values of JSON. */
export type Value = string | number | bigint | boolean | null | readonly Value[] | { readonly [key: string]: Value };
type Fields = Readonly<Record<string, Value>>;

export interface Difference {
  /** Such as spec.template.spec.containers[web].image. */
  readonly path: string;
  /** Absent: it was not there, or is gone. */
  readonly before?: Value;
  readonly after?: Value;
}

/** What changes with each write and says nothing by itself. */
const BOOKKEEPING: ReadonlySet<string> = new Set(["metadata.managedFields", "metadata.resourceVersion", "metadata.generation"]);

/** What differs, in the order of the newer one's fields: the smallest values that tell it, at most `max` of them. */
export function differences(before: Value | undefined, after: Value | undefined, max = 1_000): readonly Difference[] {
  const found: Difference[] = [];
  compare("", before, after, { found, max });
  return found;
}

interface Into {
  readonly found: Difference[];
  readonly max: number;
}

function compare(path: string, before: Value | undefined, after: Value | undefined, into: Into): void {
  if (into.found.length >= into.max || BOOKKEEPING.has(path) || before === after) return;
  if (isFields(before) && isFields(after)) return compareFields(path, before, after, into);
  if (isList(before) && isList(after)) return compareLists(path, before, after, into);
  into.found.push({ path, ...(before === undefined ? {} : { before }), ...(after === undefined ? {} : { after }) });
}

function compareFields(path: string, before: Fields, after: Fields, into: Into): void {
  const names = new Set([...Object.keys(after), ...Object.keys(before)]);
  const prefix = path === "" ? "" : `${path}.`;
  for (const name of names) compare(`${prefix}${name}`, before[name], after[name], into);
}

/** Items with names are compared by them: one that was put in front would otherwise change all others. */
function compareLists(path: string, before: readonly Value[], after: readonly Value[], into: Into): void {
  const key = KEYS.find((k) => [...before, ...after].every((item) => isFields(item) && typeof item[k] === "string"));
  if (key === undefined) {
    for (let i = 0; i < Math.max(before.length, after.length); i++) compare(`${path}[${i}]`, before[i], after[i], into);
    return;
  }
  const byKey = (items: readonly Value[]): ReadonlyMap<string, Value> =>
    new Map(items.map((item) => [String((item as Fields)[key]), item]));
  const [old, now] = [byKey(before), byKey(after)];
  for (const name of new Set([...now.keys(), ...old.keys()])) compare(`${path}[${name}]`, old.get(name), now.get(name), into);
}
const KEYS = ["name", "type", "uid", "key"] as const;

const isList = (value: Value | undefined): value is readonly Value[] => Array.isArray(value);
const isFields = (value: Value | undefined): value is Fields => typeof value === "object" && value !== null && !Array.isArray(value);
