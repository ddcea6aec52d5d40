import { LEASES } from "../table/index.ts";
import { flattenFields, isBookkeeping, parseItem } from "./fields.ts";
import { type Difference, type Item, idOf, isPlainKey, type Snapshot, STARTUP_STEP, type StepRecord } from "./types.ts";

// `trimast try` tests a controller by running the same test steps with and without injected faults, and comparing the
// resulting objects. Random values, such as generated passwords, differ in every run and cannot be compared directly.
// This file therefore learns two kinds of relation from the runs without faults, and checks them in the runs with faults:
//
// - Some fields are equal to each other, such as a password in a Secret and its copy in a ConfigMap.
// - Some fields never change after they are set.
//
// A run has one record for each test step, with the step's writes and a snapshot of all items at its end. An item is a Kubernetes
// object or a plain etcd key.

/** Identifies a field. `object` is the ID of an item, such as "secrets/shop/db", and `path` is for example "data.password". */
type FieldRef = Pick<Difference, "object" | "path">;
type FieldGroup = readonly FieldRef[];
/** A field with its value in each run. */
type FieldWithValues = FieldRef & { readonly values: readonly string[] };
type Run = readonly StepRecord[];

/** Relations between random values that hold in every run without faults. */
export interface Relations {
  /** `equal[step]` lists groups of fields. At the end of that step, the fields within a group have the same value. */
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

/** Maps each field path of the item to its value. A Secret's data is decoded, so that it matches the same string elsewhere. */
function decodeFields(item: Item): ReadonlyMap<string, string> {
  const decode = ([path, value]: readonly [string, string]) =>
    [path, item.resource === "secrets" && path.startsWith("data.") ? fromBase64(value) : value] as const;
  const values = valuesCache.get(item) ?? new Map([...flattenFields(item)].map(decode));
  valuesCache.set(item, values);
  return values;
}
function valueAt(snapshot: Snapshot | undefined, { object, path }: FieldRef): string | undefined {
  const item = snapshot?.get(object);
  return item && decodeFields(item).get(path);
}

const parseObject = (item: Item) =>
  (isPlainKey(item) ? {} : parseItem(item)) as {
    readonly metadata?: { readonly uid?: string };
    readonly spec?: { readonly holderIdentity?: string };
  };
const uidOf = (item: Item): string => parseObject(item).metadata?.uid ?? "";
const leaseHolderOf = (item: Item): string => (item.resource === LEASES ? (parseObject(item).spec?.holderIdentity ?? "") : "");

/**
 * Returns whether a value may be a counter or a timestamp, which differ between runs without being random. That applies to
 * strings that contain a time of day, and to numbers. Fractions such as 0.7312 are an exception: they look like random numbers.
 */
const mayBeCounterOrTime = (value: string): boolean =>
  (Number.isFinite(Number(value)) && !value.startsWith("0.")) || /\d\d:\d\d:\d\d/.test(value);

/** Takes each run's snapshot of the same step, and returns the fields that have a different, random-looking value in each run. */
function findRandomFields(snapshots: readonly Snapshot[]): readonly FieldWithValues[] {
  const [first, second] = snapshots;
  if (first === undefined || second === undefined) return [];
  // An item that is identical in the first two runs cannot contain a random value.
  const differingItems = [...first.values()].filter((item) => second.get(idOf(item))?.text !== item.text);

  // Values that contain a UID or a Lease's holder look random too, but are left out. UIDs are checked when the snapshots are compared
  // directly, and a holder changes whenever its process restarts.
  const uidsAndHolders = differingItems.flatMap((item) => [uidOf(item), leaseHolderOf(item)]).filter(Boolean);
  const isRandom = (value: string): boolean =>
    value.length >= RANDOM_CHARS_MIN && !mayBeCounterOrTime(value) && !uidsAndHolders.some((id) => value.includes(id));

  // Bookkeeping objects, such as Events and leader election locks, are never compared.
  return differingItems
    .filter((item) => !isBookkeeping(item))
    .flatMap((item) => [...decodeFields(item).keys()].map((path) => ({ object: idOf(item), path })))
    .map((field) => ({ ...field, values: snapshots.map((snapshot) => valueAt(snapshot, field) ?? "") }))
    .filter(({ values }) => new Set(values).size === values.length && values.every(isRandom));
}

/** Returns whether the field keeps its first value throughout the run. A recreated object has a new UID, and may have a new value. */
function neverChanges(run: Run, { object, path }: FieldRef): boolean {
  const versions = run.flatMap(({ snapshot, changes }) => {
    const writtenDuringStep = changes.map(({ item }) => item);
    const atEndOfStep = snapshot.get(object) ?? [];
    return [...writtenDuringStep, atEndOfStep].flat();
  });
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

/** Derives the relations from runs without faults. */
export function learnRelations(runs: readonly Run[], isIgnored: (difference: Difference) => boolean): Relations {
  const [firstRun = []] = runs;
  const snapshotsAfter = (step: number): readonly Snapshot[] => runs.flatMap((run) => run[step]?.snapshot ?? []);
  const randomFieldsByStep = firstRun.map((_, step) => findRandomFields(snapshotsAfter(step)));

  // The user can exclude fields from the comparison. `isIgnored` takes a difference, so the field is passed as one with empty values.
  const isCompared = (field: FieldRef): boolean => !isIgnored({ ...field, expected: "", actual: "" });
  return {
    equal: randomFieldsByStep.map((fields) => groupEqualFields(fields.filter(isCompared))),
    constant: findGeneratedAfterStartup(randomFieldsByStep).filter((field) => runs.every((run) => neverChanges(run, field))),
  };
}

/** Two fields belong to the same group if their values are equal in every run. */
function groupEqualFields(fields: readonly FieldWithValues[]): readonly FieldGroup[] {
  const groups = new Map<string, FieldGroup>();
  for (const { values, ...field } of fields) {
    const key = values.join();
    groups.set(key, [...(groups.get(key) ?? []), field]);
  }
  return [...groups.values()].filter((group) => group.length > 1);
}

/**
 * Returns the random fields whose values first appear after the controller's startup. A value from the startup, such as a webhook's
 * certificate, need not stay constant: a fault may restart the controller, which then generates a new value.
 */
function findGeneratedAfterStartup(randomFieldsByStep: readonly (readonly FieldWithValues[])[]): readonly FieldRef[] {
  const startupValues = new Set(randomFieldsByStep[STARTUP_STEP]?.map(({ values }) => values.join()));
  const laterFields = randomFieldsByStep.flat().filter(({ values }) => !startupValues.has(values.join()));
  const distinctFields = new Map(laterFields.map(({ object, path }) => [formatField({ object, path }), { object, path }]));
  return [...distinctFields.values()];
}

/**
 * Returns the relations that the `current` snapshot of a run violates. `previousIdleState` is the snapshot from when the
 * controller was last idle in the same run. The values may be passwords, so the result does not include them.
 */
export function findBrokenRelations(
  { equal, constant }: Relations,
  step: number,
  current: Snapshot,
  previousIdleState: Snapshot | undefined,
): readonly Difference[] {
  const unequal = (equal[step] ?? []).flatMap((group) => {
    const [first, ...others] = group.filter(({ object }) => current.has(object));
    if (first === undefined) return [];
    const mismatched = others.filter((field) => valueAt(current, field) !== valueAt(current, first));
    return mismatched.map((field) => ({ ...field, expected: `equal to ${formatField(first)}`, actual: "another value" }));
  });

  const changed = constant.filter((field) => {
    const previousItem = previousIdleState?.get(field.object);
    const currentItem = current.get(field.object);
    const isSameObject = previousItem && currentItem && uidOf(previousItem) === uidOf(currentItem);
    const previousValue = valueAt(previousIdleState, field);
    return isSameObject && previousValue !== undefined && previousValue !== valueAt(current, field);
  });

  const broken = [...unequal, ...changed.map((field) => ({ ...field, expected: "never changes", actual: "has changed" }))];
  return broken.map((difference) => ({ ...difference, breaksRule: true }));
}
