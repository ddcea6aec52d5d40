import { LEASES } from "../table/index.js";
import { flattenFields, isBookkeeping, parseItem } from "./fields.js";
import { type Difference, type Item, idOf, type Phase, type Snapshot } from "./types.js";

// Checks random values, such as generated passwords, for `trimast try`, which tests a controller by injecting faults.
// Such values differ in every run, but runs without faults show which of them equal each other and which never change.
// The same must hold after a fault. A phase is the part of a run that belongs to one test step.

type FieldRef = Pick<Difference, "object" | "path">;
type Runs = readonly (readonly Phase[])[];

/** Relations between random values that hold in every run without faults, although the values themselves cannot be compared. */
export interface Relations {
  /** Lists, for each phase, the groups of fields that have equal values. */
  readonly equal: readonly (readonly (readonly FieldRef[])[])[];
  /** These fields keep their value for as long as their object exists. */
  readonly constant: readonly FieldRef[];
}

/** Shorter values would match by chance. */
const RANDOM_CHARS_MIN = 6;

function fromBase64(text: string): string {
  try {
    return atob(text);
  } catch {
    return text;
  }
}

const valuesCache = new WeakMap<Item, ReadonlyMap<string, string>>();
/** A Secret's data is decoded, so that it matches the same string elsewhere. */
function decodeFields(item: Item): ReadonlyMap<string, string> {
  const decode = ([path, value]: readonly [string, string]) =>
    [path, item.resource === "secrets" && path.startsWith("data.") ? fromBase64(value) : value] as const;
  const values = valuesCache.get(item) ?? new Map([...flattenFields(item, (uid) => uid)].map(decode));
  valuesCache.set(item, values);
  return values;
}
function valueAt(snapshot: Snapshot | undefined, { object, path }: FieldRef): string | undefined {
  const item = snapshot?.get(object);
  return item && decodeFields(item).get(path);
}
const parseObject = (item: Item) =>
  // An item without a resource is a plain etcd key.
  (item.resource === "" ? {} : parseItem(item)) as {
    readonly metadata?: { readonly uid?: string };
    readonly spec?: { readonly holderIdentity?: string };
  };
const uidOf = (item: Item): string => parseObject(item).metadata?.uid ?? "";

/** Numbers may be counters or epoch seconds, and other strings with a time of day are timestamps in a custom format. */
const mayBeTime = (value: string): boolean => (Number.isFinite(Number(value)) && !value.startsWith("0.")) || /\d\d:\d\d:\d\d/.test(value);

/**
 * Returns the fields that have a different, random-looking value in each snapshot. Values that contain a UID or a Lease
 * holder are excluded: UIDs are compared separately, and the holder changes with every process.
 */
function randomFields(snapshots: readonly Snapshot[]): readonly (FieldRef & { readonly values: readonly string[] })[] {
  const [first = new Map<string, Item>(), second] = snapshots;
  const changed = [...first.values()].filter((item) => second?.get(idOf(item))?.text !== item.text);
  const identifiers = changed
    .flatMap((item) => [uidOf(item), (item.resource === LEASES && parseObject(item).spec?.holderIdentity) || ""])
    .filter(Boolean);
  const isRandom = (value: string): boolean =>
    value.length >= RANDOM_CHARS_MIN && !mayBeTime(value) && !identifiers.some((name) => value.includes(name));
  // Bookkeeping items, such as Events and leader locks, are never compared.
  return changed
    .filter((item) => second !== undefined && !isBookkeeping(item))
    .flatMap((item) => [...decodeFields(item).keys()].map((path) => ({ object: idOf(item), path })))
    .map((field) => ({ ...field, values: snapshots.map((snapshot) => valueAt(snapshot, field) ?? "") }))
    .filter(({ values }) => new Set(values).size === values.length && values.every(isRandom));
}

function neverChanges(run: readonly Phase[], { object, path }: FieldRef): boolean {
  const versions = run.flatMap(({ snapshot, changes }) => [...changes.map(({ item }) => item), snapshot.get(object) ?? []].flat());
  const byUid = new Map<string, string>();
  for (const item of versions.filter((one) => idOf(one) === object)) {
    const value = decodeFields(item).get(path);
    if ((byUid.get(uidOf(item)) ?? value) !== value) return false;
    if (value !== undefined) byUid.set(uidOf(item), value);
  }
  return true;
}

const formatField = ({ object, path }: FieldRef): string => `${object} ${path}`;

export function learnRelations(runs: Runs, isIgnored: (difference: Difference) => boolean): Relations {
  const isRelevant = (field: FieldRef): boolean => !isIgnored({ ...field, expected: "", actual: "" });
  const phases = (runs[0] ?? []).map((_, i) => randomFields(runs.flatMap((run) => run[i]?.snapshot ?? [])));
  const equal = phases.map((fields) => {
    const groups = new Map<string, readonly FieldRef[]>();
    for (const { values, ...field } of fields.filter(isRelevant)) groups.set(values.join(), [...(groups.get(values.join()) ?? []), field]);
    return [...groups.values()].filter((group) => group.length > 1);
  });
  // A value that the controller generates at its start, such as its webhook's certificate, may be regenerated at each
  // start.
  const startupValues = new Set(phases[0]?.map(({ values }) => values.join()));
  const later = phases.flat().filter(({ values }) => !startupValues.has(values.join()));
  const fields = new Map(later.map(({ object, path }) => [formatField({ object, path }), { object, path }]));
  return { equal, constant: [...fields.values()].filter((field) => runs.every((run) => neverChanges(run, field))) };
}

/**
 * Returns the violated relations. `previousIdleState` is this run's state when the controller was last idle. The values
 * may be passwords, so they are not shown.
 */
export function findBrokenRelations(
  { equal, constant }: Relations,
  phase: number,
  current: Snapshot,
  previousIdleState: Snapshot | undefined,
): readonly Difference[] {
  const unequal = (equal[phase] ?? []).flatMap((group) => {
    const [first, ...others] = group.filter(({ object }) => current.has(object));
    if (first === undefined) return [];
    const mismatched = others.filter((field) => valueAt(current, field) !== valueAt(current, first));
    return mismatched.map((field) => ({ ...field, expected: `equal to ${formatField(first)}`, actual: "another value" }));
  });
  const changed = constant.filter((field) => {
    const [before, now] = [previousIdleState?.get(field.object), current.get(field.object)];
    const value = valueAt(previousIdleState, field);
    return before && now && uidOf(before) === uidOf(now) && value !== undefined && value !== valueAt(current, field);
  });
  const broken = [...unequal, ...changed.map((field) => ({ ...field, expected: "never changes", actual: "has changed" }))];
  return broken.map((difference) => ({ ...difference, breaksRule: true }));
}
