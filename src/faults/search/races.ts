import type { Difference } from "./types.js";

// Detects race conditions in the controller that `trimast try` tests, by comparing the end states of several runs
// without faults.

/** A field that ends with different values without any fault, although it is neither a timestamp nor random. */
export interface Race {
  readonly object: string;
  readonly path: string;
  readonly values: readonly string[];
}

/**
 * A value that contains a digit is considered random if it has at least this many characters. A shorter one is assumed to be a
 * small number or a size, unless it starts with four digits, like a port or a process ID.
 */
const RANDOM_CHARS_MIN = 6;
/** Matches the random suffix that Kubernetes appends for `generateName`, as in "web-x7k2p". */
const GENERATED_SUFFIX = /-[bcdfghj-np-tv-z2-9]{5}\b/;
const looksRandom = (text: string): boolean =>
  GENERATED_SUFFIX.test(text) || /^\d{4}/.test(text) || (text.length >= RANDOM_CHARS_MIN && /\d/.test(text));

/**
 * Returns the fields that differ between runs and do not look random. `differencesByRun` holds each later run's
 * differences from the first. Long values that never repeat count as random, however they look.
 */
export function findRaces(differencesByRun: readonly (readonly Difference[])[]): readonly Race[] {
  const byField = new Map(differencesByRun.flat().map((difference) => [`${difference.object} ${difference.path}`, difference]));
  return [...byField.values()].flatMap(({ object, path, expected }) => {
    const all = [
      expected,
      ...differencesByRun.map(
        (run) => run.find((difference) => difference.object === object && difference.path === path)?.actual ?? expected,
      ),
    ];
    const values = [...new Set(all)].sort();
    const neverRepeats = values.length === all.length && values.every((value) => value.length >= RANDOM_CHARS_MIN);
    // Controllers often copy resource versions and revisions into fields, and those differ in every run.
    const isRevision = /version|revision/i.test(path) && values.every((value) => /^\d+$/.test(value));
    const isRandom = neverRepeats || [...path.split(/[.[\]]/), ...values].some(looksRandom);
    return isRandom || isRevision ? [] : [{ object, path, values }];
  });
}

/**
 * Returns whether all values are single words, like enum values. Such a field can still be checked: a value that no
 * baseline run produced must have been caused by the fault.
 */
export const hasEnumValues = ({ values }: Race): boolean => values.every((value) => /^[A-Za-z]+$/.test(value));
