import { LEASES } from "../table/index.js";
import { flattenFields, isBookkeeping, parseItem } from "./fields.js";
import { type Difference, type Item, idOf, type Phase, type Snapshot } from "./types.js";

// `trimast try` tests a controller by running the same test steps with and without injected faults, and comparing the
// resulting objects. Random values, such as generated passwords, differ in every run and cannot be compared directly.
// This file therefore learns two kinds of relation from the runs without faults, and checks them in the runs with faults:
//
// - Some fields are equal to each other, such as a password in a Secret and its copy in a ConfigMap.
// - Some fields never change after they are set.
//
// A run is a list of phases: phase 0 is the controller's startup, and each further phase is one test step. Each phase
// ends with a `Snapshot` of all items. An `Item` is an API object or a plain etcd key, and its `text` is the stored value.

/** Identifies a field. `object` is the ID of an item, such as "secrets/shop/db", and `path` is for example "data.password". */
type FieldRef = Pick<Difference, "object" | "path">;
type FieldGroup = readonly FieldRef[];
/** A field with its value in each run. */
type FieldWithValues = FieldRef & { readonly values: readonly string[] };
type Run = readonly Phase[];

/** Relations between random values that hold in every run without faults. */
export interface Relations {
  /** Lists, for each phase, the groups of fields that have equal values. */
  readonly equal: readonly (readonly FieldGroup[])[];
  /** These fields keep their value for as long as their object exists. */
  readonly constant: readonly FieldRef[];
}

/** Shorter values are not treated as random, because they could be equal by chance. */
const RANDOM_CHARS_MIN = 6;

function fromBase64(text: string): string {
  try {
    return atob(text);
  } catch {
    return text;
  }
}

const valuesCache = new WeakMap<Item, ReadonlyMap<string, string>>();
/** `flattenFields` can replace the UIDs in values, but here they are left unchanged. */
const keepUid = (uid: string): string => uid;
/** Maps each field path of the item to its value. A Secret's data is decoded, so that it matches the same string elsewhere. */
function decodeFields(item: Item): ReadonlyMap<string, string> {
  const decode = ([path, value]: readonly [string, string]) =>
    [path, item.resource === "secrets" && path.startsWith("data.") ? fromBase64(value) : value] as const;
  const values = valuesCache.get(item) ?? new Map([...flattenFields(item, keepUid)].map(decode));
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

/**
 * Returns whether a value may be a counter or a timestamp, which differ between runs without being random. That applies to
 * strings that contain a time of day, and to numbers. Fractions such as 0.7312 are an exception: they look like random numbers.
 */
const mayBeCounterOrTime = (value: string): boolean =>
  (Number.isFinite(Number(value)) && !value.startsWith("0.")) || /\d\d:\d\d:\d\d/.test(value);

/**
 * Takes the snapshots of the same phase from several runs, and returns the fields that have a different, random-looking
 * value in each run. Values that contain a UID or a Lease holder are excluded: UIDs are compared separately, and the
 * holder changes with every process.
 */
function findRandomFields(snapshots: readonly Snapshot[]): readonly FieldWithValues[] {
  const [first = new Map<string, Item>(), second] = snapshots;
  // An item that is identical in the first two runs cannot contain a random value.
  const differingItems = [...first.values()].filter((item) => second?.get(idOf(item))?.text !== item.text);
  const uidsAndHolders = differingItems
    .flatMap((item) => [uidOf(item), (item.resource === LEASES && parseObject(item).spec?.holderIdentity) || ""])
    .filter(Boolean);
  const isRandom = (value: string): boolean =>
    value.length >= RANDOM_CHARS_MIN && !mayBeCounterOrTime(value) && !uidsAndHolders.some((id) => value.includes(id));
  // Bookkeeping items, such as Events and leader locks, are never compared.
  return differingItems
    .filter((item) => second !== undefined && !isBookkeeping(item))
    .flatMap((item) => [...decodeFields(item).keys()].map((path) => ({ object: idOf(item), path })))
    .map((field) => ({ ...field, values: snapshots.map((snapshot) => valueAt(snapshot, field) ?? "") }))
    .filter(({ values }) => new Set(values).size === values.length && values.every(isRandom));
}

/** Returns whether the field keeps its first value throughout the run. A recreated object has a new UID, and may have a new value. */
function neverChanges(run: Run, { object, path }: FieldRef): boolean {
  const versions = run.flatMap(({ snapshot, changes }) => [...changes.map(({ item }) => item), snapshot.get(object) ?? []].flat());
  const valueByUid = new Map<string, string>();
  for (const item of versions.filter((version) => idOf(version) === object)) {
    const value = decodeFields(item).get(path);
    const earlierValue = valueByUid.get(uidOf(item));
    if (earlierValue !== undefined && earlierValue !== value) return false;
    if (value !== undefined) valueByUid.set(uidOf(item), value);
  }
  return true;
}

const formatField = ({ object, path }: FieldRef): string => `${object} ${path}`;

/** Derives the relations from runs without faults. Fields for which `isIgnored` is true are left out of the groups of equal fields. */
export function learnRelations(runs: readonly Run[], isIgnored: (difference: Difference) => boolean): Relations {
  // `isIgnored` takes a `Difference`, so the field is passed with empty values.
  const isRelevant = (field: FieldRef): boolean => !isIgnored({ ...field, expected: "", actual: "" });
  const randomFieldsByPhase = (runs[0] ?? []).map((_, phase) => findRandomFields(runs.flatMap((run) => run[phase]?.snapshot ?? [])));
  const equal = randomFieldsByPhase.map((fields) => {
    // Two fields belong to the same group if their values are equal in every run.
    const groups = new Map<string, FieldGroup>();
    for (const { values, ...field } of fields.filter(isRelevant)) groups.set(values.join(), [...(groups.get(values.join()) ?? []), field]);
    return [...groups.values()].filter((group) => group.length > 1);
  });
  // A value that the controller generates during startup, such as its webhook's certificate, need not be constant, because
  // the controller may generate it again when a fault restarts it.
  const startupValues = new Set(randomFieldsByPhase[0]?.map(({ values }) => values.join()));
  const generatedAfterStartup = randomFieldsByPhase.flat().filter(({ values }) => !startupValues.has(values.join()));
  const uniqueFields = new Map(generatedAfterStartup.map(({ object, path }) => [formatField({ object, path }), { object, path }]));
  return { equal, constant: [...uniqueFields.values()].filter((field) => runs.every((run) => neverChanges(run, field))) };
}

/**
 * Returns the relations that the `current` snapshot of a run violates. `previousIdleState` is the snapshot from when the
 * controller was last idle in the same run. The values may be passwords, so the result does not include them.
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
  // `breaksRule` tells these violations apart from ordinary differences between the runs with and without faults.
  return broken.map((difference) => ({ ...difference, breaksRule: true }));
}
