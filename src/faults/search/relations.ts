import { LEASES } from "../table/index.js";
import { fieldsOf, isBookkeeping, parsed } from "./fields.js";
import { type Difference, type Item, idOf, type Phase, type Snapshot } from "./types.js";

type Place = Pick<Difference, "object" | "path">;
type Runs = readonly (readonly Phase[])[];

/** Relations between random values that hold in every run without faults, although the values themselves cannot be compared. */
export interface Relations {
  /** Lists, for each phase, the groups of fields that have equal values. */
  readonly equal: readonly (readonly (readonly Place[])[])[];
  /** These fields keep their value for as long as their object exists. */
  readonly constant: readonly Place[];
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

const read = new WeakMap<Item, ReadonlyMap<string, string>>();
/** A Secret's data is decoded, so that it matches the same string elsewhere. */
function valuesOf(item: Item): ReadonlyMap<string, string> {
  const decode = ([path, value]: readonly [string, string]) =>
    [path, item.resource === "secrets" && path.startsWith("data.") ? fromBase64(value) : value] as const;
  const values = read.get(item) ?? new Map([...fieldsOf(item, (uid) => uid)].map(decode));
  read.set(item, values);
  return values;
}
function valueAt(snapshot: Snapshot | undefined, { object, path }: Place): string | undefined {
  const item = snapshot?.get(object);
  return item && valuesOf(item).get(path);
}
const partsOf = (item: Item) =>
  (item.resource === "" ? {} : parsed(item)) as {
    readonly metadata?: { readonly uid?: string };
    readonly spec?: { readonly holderIdentity?: string };
  };
const uidOf = (item: Item): string => partsOf(item).metadata?.uid ?? "";

/** Numbers may be counters or epoch seconds, and other strings with a time of day are timestamps in a custom format. */
const mayBeTime = (value: string): boolean => (Number.isFinite(Number(value)) && !value.startsWith("0.")) || /\d\d:\d\d:\d\d/.test(value);

/** UIDs and Lease holders are excluded: UIDs are compared by their objects, and a holder's name is expected to change with the process. */
function randomPlaces(snapshots: readonly Snapshot[]): readonly (Place & { readonly values: readonly string[] })[] {
  const [first = new Map<string, Item>(), second] = snapshots;
  const changed = [...first.values()].filter((item) => second?.get(idOf(item))?.text !== item.text);
  const names = changed
    .flatMap((item) => [uidOf(item), (item.resource === LEASES && partsOf(item).spec?.holderIdentity) || ""])
    .filter(Boolean);
  const isRandom = (value: string): boolean =>
    value.length >= RANDOM_CHARS_MIN && !mayBeTime(value) && !names.some((name) => value.includes(name));
  return changed
    .filter((item) => second !== undefined && !isBookkeeping(item))
    .flatMap((item) => [...valuesOf(item).keys()].map((path) => ({ object: idOf(item), path })))
    .map((place) => ({ ...place, values: snapshots.map((snapshot) => valueAt(snapshot, place) ?? "") }))
    .filter(({ values }) => new Set(values).size === values.length && values.every(isRandom));
}

function neverChanges(run: readonly Phase[], { object, path }: Place): boolean {
  const versions = run.flatMap(({ snapshot, changes }) => [...changes.map(({ item }) => item), snapshot.get(object) ?? []].flat());
  const byUid = new Map<string, string>();
  for (const item of versions.filter((one) => idOf(one) === object)) {
    const value = valuesOf(item).get(path);
    if ((byUid.get(uidOf(item)) ?? value) !== value) return false;
    if (value !== undefined) byUid.set(uidOf(item), value);
  }
  return true;
}

const keyOf = ({ object, path }: Place): string => `${object} ${path}`;

export function learnRelations(runs: Runs, isIgnored: (difference: Difference) => boolean): Relations {
  const counts = (place: Place): boolean => !isIgnored({ ...place, expected: "", actual: "" });
  const phases = (runs[0] ?? []).map((_, i) => randomPlaces(runs.flatMap((run) => run[i]?.snapshot ?? [])));
  const equal = phases.map((places) => {
    const groups = new Map<string, readonly Place[]>();
    for (const { values, ...place } of places.filter(counts)) groups.set(values.join(), [...(groups.get(values.join()) ?? []), place]);
    return [...groups.values()].filter((group) => group.length > 1);
  });
  // A value that the program generates at its start, such as its webhook's certificate, may be regenerated at each start.
  const ofStart = new Set(phases[0]?.map(({ values }) => values.join()));
  const later = phases.flat().filter(({ values }) => !ofStart.has(values.join()));
  const places = new Map(later.map(({ object, path }) => [keyOf({ object, path }), { object, path }]));
  return { equal, constant: [...places.values()].filter((place) => runs.every((run) => neverChanges(run, place))) };
}

/** `rested` is this run's state at its previous rest. The values may be passwords, so they are not shown. */
export function brokenRelations(
  { equal, constant }: Relations,
  phase: number,
  present: Snapshot,
  rested: Snapshot | undefined,
): readonly Difference[] {
  const unequal = (equal[phase] ?? []).flatMap((group) => {
    const [first, ...others] = group.filter(({ object }) => present.has(object));
    if (first === undefined) return [];
    const wrong = others.filter((place) => valueAt(present, place) !== valueAt(present, first));
    return wrong.map((place) => ({ ...place, expected: `equal to ${keyOf(first)}`, actual: "another value" }));
  });
  const changed = constant.filter((place) => {
    const [before, now] = [rested?.get(place.object), present.get(place.object)];
    const value = valueAt(rested, place);
    return before && now && uidOf(before) === uidOf(now) && value !== undefined && value !== valueAt(present, place);
  });
  const broken = [...unequal, ...changed.map((place) => ({ ...place, expected: "never changes", actual: "has changed" }))];
  return broken.map((difference) => ({ ...difference, breaksRule: true }));
}
