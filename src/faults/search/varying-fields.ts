import { ABSENT } from "./compare.js";
import { findRaces, hasEnumValues, type Race } from "./races.js";
import type { Difference } from "./types.js";

const toFieldKey = (object: string, path: string): string => `${object} ${path}`;
const isAtOrBelow = (path: string, parent: string): boolean =>
  path === parent || path.startsWith(`${parent}.`) || path.startsWith(`${parent}[`);

/**
 * Collects the fields that differ between runs of a test even without faults, so that comparisons can mask (skip) them.
 *
 * Most such fields, such as a generated password, are masked whatever their value is. An enum is masked only for the values that were
 * seen: if a status was "Pending" in one run and "Ready" in another, "Failed" is still reported.
 */
export class VaryingFields {
  readonly #fullyMaskedPathsByObject = new Map<string, Set<string>>();
  readonly #racesByField = new Map<string, Race>();

  /** The varying fields whose values do not look random, which suggests a race condition. They include the enums. */
  get races(): readonly Race[] {
    return [...this.#racesByField.values()];
  }

  /** Learns from one test step. `differencesByRun` holds each later run's differences from the first run. */
  add(differencesByRun: readonly (readonly Difference[])[]): void {
    const races = findRaces(differencesByRun);
    for (const { object, path, values } of races) {
      const key = toFieldKey(object, path);
      const earlierValues = this.#racesByField.get(key)?.values ?? [];
      this.#racesByField.set(key, { object, path, values: [...new Set([...earlierValues, ...values])].sort() });
    }

    const enumFields = new Set(listEnumFields(races));
    for (const difference of differencesByRun.flat()) {
      const { object, path } = difference;
      if (enumFields.has(toFieldKey(object, path))) continue;
      const paths = this.#fullyMaskedPathsByObject.get(object) ?? new Set<string>();
      this.#fullyMaskedPathsByObject.set(object, paths.add(choosePathToMask(difference)));
    }
  }

  /** Without a `value`, returns whether the field varies at all. */
  isMasked(object: string, path: string, value?: string): boolean {
    const race = this.#racesByField.get(toFieldKey(object, path));
    if (race !== undefined && (value === undefined || race.values.includes(value))) return true;
    return [...(this.#fullyMaskedPathsByObject.get(object) ?? [])].some((maskedPath) => isAtOrBelow(path, maskedPath));
  }

  listMaskedFields(): string[] {
    const fullyMasked = [...this.#fullyMaskedPathsByObject].flatMap(([object, paths]) =>
      [...paths].map((path) => toFieldKey(object, path)),
    );
    return [...new Set([...fullyMasked, ...listEnumFields(this.races)])];
  }
}

const listEnumFields = (races: readonly Race[]): string[] =>
  races.filter(hasEnumValues).map(({ object, path }) => toFieldKey(object, path));

/** Masks the parent of a field that only some runs have, because its name may be random and differ again in the next run. */
function choosePathToMask({ path, expected, actual }: Difference): string {
  const parentEnd = path.includes("[") ? path.indexOf("[") : path.lastIndexOf(".");
  return (expected === ABSENT || actual === ABSENT) && parentEnd > 0 ? path.slice(0, parentEnd) : path;
}
