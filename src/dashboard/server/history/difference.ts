/** Values of JSON. */
export type Value = string | number | bigint | boolean | null | readonly Value[] | Fields;
export interface Fields {
  readonly [name: string]: Value;
}

/** Returns the fields that identify the items of the list at this path, as the schema says. A step "[]" is an item of a list. */
export type ListKeys = (path: readonly string[]) => readonly string[];

/** A step is a field, a position in a list, or an item that its keys identify. `at` is its position in the newer list, or -1. */
export type Step = string | number | { readonly key: Fields; readonly at: number };

export interface Difference {
  /** The place in a form for people, such as spec.template.spec.containers[web].image. */
  readonly path: string;
  /** This identifies the field without ambiguity, because a field's name may contain dots and brackets. */
  readonly steps: readonly Step[];
  /** A side is absent if the value is new or gone. */
  readonly before?: Value;
  readonly after?: Value;
  /** If set, the items that both lists have are in another order, and the two sides list their keys. */
  readonly isOrder?: true;
}

export interface DifferenceOptions {
  /** Without this, all lists are compared by position. */
  readonly listKeys?: ListKeys | undefined;
  readonly max?: number;
}

/** These fields of the metadata change with each write, and say nothing by themselves. */
const BOOKKEEPING: ReadonlySet<Step | undefined> = new Set(["managedFields", "resourceVersion", "generation"]);
const isBookkeeping = (steps: readonly Step[]): boolean => steps.length === 2 && steps[0] === "metadata" && BOOKKEEPING.has(steps[1]);

export const DIFFERENCES_MAX = 1_000;

/** Returns the smallest values that differ, in the order of the newer object's fields. It is empty only if the objects are equal. */
export function differences(
  before: Value | undefined,
  after: Value | undefined,
  { listKeys = () => [], max = DIFFERENCES_MAX }: DifferenceOptions = {},
): readonly Difference[] {
  const found: Difference[] = [];
  compare([], before, after, { found, max, listKeys });
  return found;
}

interface Into {
  readonly found: Difference[];
  readonly max: number;
  readonly listKeys: ListKeys;
}

function compare(steps: readonly Step[], before: Value | undefined, after: Value | undefined, into: Into): void {
  if (into.found.length >= into.max || before === after || isBookkeeping(steps)) return;
  if (isList(before) && isList(after)) return compareLists(steps, before, after, into);
  if (isFields(before) && isFields(after)) {
    for (const name of new Set([...Object.keys(after), ...Object.keys(before)]))
      compare([...steps, name], fieldOf(before, name), fieldOf(after, name), into);
    return;
  }
  into.found.push({ path: formatPath(steps), steps, ...(before !== undefined && { before }), ...(after !== undefined && { after }) });
}

/** Items are matched by their keys, because one that was put in front would otherwise change all others. */
function compareLists(steps: readonly Step[], before: readonly Value[], after: readonly Value[], into: Into): void {
  const keys = into.listKeys(steps.map((step) => (typeof step === "string" ? step : "[]")));
  const [old, now] = [indexByKeys(before, keys), indexByKeys(after, keys)];
  if (old === undefined || now === undefined) {
    for (let i = 0; i < Math.max(before.length, after.length); i++) compare([...steps, i], before[i], after[i], into);
    return;
  }
  const listShared = (items: Keyed, others: Keyed) => [...items].filter(([id]) => others.has(id));
  const [oldOrder, newOrder] = [listShared(old, now), listShared(now, old)];
  if (oldOrder.some(([id], i) => id !== newOrder[i]?.[0])) {
    const toKeys = (order: typeof oldOrder): Value => order.map(([, { key }]) => key);
    into.found.push({ path: `${formatPath(steps)} (order)`, steps, before: toKeys(oldOrder), after: toKeys(newOrder), isOrder: true });
  }
  for (const [id, { key, at, item }] of now) compare([...steps, { key, at }], old.get(id)?.item, item, into);
  for (const [id, { key, item }] of old) if (!now.has(id)) compare([...steps, { key, at: -1 }], item, undefined, into);
}

type Keyed = ReadonlyMap<string, { readonly key: Fields; readonly at: number; readonly item: Fields }>;

/** Returns undefined unless each item has a unique key. */
function indexByKeys(items: readonly Value[], keys: readonly string[]): Keyed | undefined {
  if (keys.length === 0 || !items.every(isFields)) return undefined;
  if (items.some((item) => keys.some((name) => typeof fieldOf(item, name) === "object"))) return undefined;
  const entries = items.map((item, at) => {
    const parts = Object.entries(item).filter(([name]) => keys.includes(name));
    const id = JSON.stringify(keys.map((name) => `${typeof fieldOf(item, name)} ${fieldOf(item, name)}`));
    return [id, { key: Object.fromEntries(parts), at, item }] as const;
  });
  const keyed = new Map(entries);
  return keyed.size === items.length ? keyed : undefined;
}

function formatPath(steps: readonly Step[]): string {
  const parts = steps.map((step, i) => {
    if (typeof step === "string") return i === 0 ? step : `.${step}`;
    return `[${typeof step === "number" ? step : Object.values(step.key).join()}]`;
  });
  return parts.join("");
}

/** A field may be named like a member of every object, such as "constructor". */
export const fieldOf = (fields: Fields, name: string): Value | undefined => (Object.hasOwn(fields, name) ? fields[name] : undefined);
export const isList = (value: Value | undefined): value is readonly Value[] => Array.isArray(value);
export const isFields = (value: Value | undefined): value is Fields => typeof value === "object" && value !== null && !Array.isArray(value);
