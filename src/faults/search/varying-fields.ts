import { ABSENT } from "./compare.ts";
import { findRaces, hasEnumValues, type Race } from "./races.ts";
import type { Difference } from "./types.ts";

const toFieldKey = (object: string, path: string): string => `${object} ${path}`;
const isAtOrBelow = (path: string, parent: string): boolean =>
  path === parent || path.startsWith(`${parent}.`) || path.startsWith(`${parent}[`);

/**
 * Collects the fields that differ between runs of a test even without faults, so that comparisons can mask (skip) them.
 *
 * Most such fields, such as a generated password, are fully masked: any value is accepted. If a field's values do not look random, it is
 * also reported as a `Race`, a likely race condition. A race whose values are single words is taken for an enum, and is masked only for
 * the values that were seen: if a status was "Pending" in one run and "Ready" in another, "Failed" is still reported.
 */
export class VaryingFields {
  readonly #fullyMaskedPathsByObject = new Map<string, Set<string>>();
  readonly #racesByField = new Map<string, Race>();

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

/**
 * If only some runs have a field, its name may be random and differ again in the next run, so its parent is masked: "data" instead of
 * "data.x7k2p". A path with brackets is cut at the first one: "spec.ports[2].name" becomes "spec.ports".
 */
function choosePathToMask({ path, expected, actual }: Difference): string {
  const existsInBothRuns = expected !== ABSENT && actual !== ABSENT;
  if (existsInBothRuns) return path;
  const parentEnd = path.includes("[") ? path.indexOf("[") : path.lastIndexOf(".");
  return parentEnd > 0 ? path.slice(0, parentEnd) : path;
}
