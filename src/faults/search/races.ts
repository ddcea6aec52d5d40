import type { Difference } from "./types.ts";

// Detects race conditions in the controller that `trimast try` tests, by comparing the end states of several runs
// without faults.

/** A field that ends with different values without any fault, although it is neither a timestamp nor random. */
export interface Race {
  readonly object: string;
  readonly path: string;
  readonly values: readonly string[];
}

/** Shorter values are assumed to be words, small numbers or sizes. */
const RANDOM_CHARS_MIN = 6;
/** Matches the random suffix that Kubernetes appends for `generateName`, as in "web-x7k2p". */
const GENERATED_SUFFIX = /-[bcdfghj-np-tv-z2-9]{5}\b/;

function looksRandom(text: string): boolean {
  const looksLikePortOrPid = /^\d{4}/.test(text);
  const looksLikeHashOrId = text.length >= RANDOM_CHARS_MIN && /\d/.test(text);
  return GENERATED_SUFFIX.test(text) || looksLikePortOrPid || looksLikeHashOrId;
}

/**
 * Returns the fields that differ between runs and do not look random. `differencesByRun` holds each later run's
 * differences from the first. Long values that never repeat count as random, however they look.
 */
export function findRaces(differencesByRun: readonly (readonly Difference[])[]): readonly Race[] {
  const byField = new Map(differencesByRun.flat().map((difference) => [`${difference.object} ${difference.path}`, difference]));
  return [...byField.values()].flatMap(({ object, path, expected: firstRunValue }) => {
    const isThisField = (difference: Difference): boolean => difference.object === object && difference.path === path;
    const laterRunValues = differencesByRun.map((differences) => differences.find(isThisField)?.actual ?? firstRunValue);
    const valuesByRun = [firstRunValue, ...laterRunValues];
    const values = [...new Set(valuesByRun)].sort();

    const neverRepeats = values.length === valuesByRun.length && values.every((value) => value.length >= RANDOM_CHARS_MIN);
    // Controllers often copy resource versions and revisions into fields, and those differ in every run.
    const isRevision = /version|revision/i.test(path) && values.every((value) => /^\d+$/.test(value));
    const hasRandomKeyInPath = path.split(/[.[\]]/).some(looksRandom);
    const isRandom = neverRepeats || hasRandomKeyInPath || values.some(looksRandom);
    return isRandom || isRevision ? [] : [{ object, path, values }];
  });
}

/**
 * Returns whether all values are single words, like enum values. Such a field can be checked in spite of the race. If it ends as "Ready"
 * or "Pending" without faults, then "Failed" in a run with a fault must have been caused by that fault.
 */
export const hasEnumValues = ({ values }: Race): boolean => values.every((value) => /^[A-Za-z]+$/.test(value));
