import type { Scope } from "../table/index.js";

// Compares the scopes of watches and reads. A scope is the key range from `start` up to but excluding `end`, with
// optional label and field selectors. An undefined `end` means that the range is unbounded.

export const isSingleKey = ({ start, end }: Scope): boolean => end === `${start}\0`;
export const hasKey = ({ start, end }: Scope, key: string): boolean => key >= start && (end === undefined || key < end);
const endsNoEarlier = (one: Scope, other: Scope): boolean => one.end === undefined || (other.end !== undefined && one.end >= other.end);

/** Returns whether everything in `inner` is in `outer`. Selectors are compared as they are written. */
export function covers(outer: Scope, inner: Scope): boolean {
  const selectorsCover = (outer.labels ?? inner.labels) === inner.labels && (outer.fields ?? inner.fields) === inner.fields;
  return selectorsCover && outer.start <= inner.start && endsNoEarlier(outer, inner);
}

/** Returns whether the two ranges share a key, whatever their selectors are. */
export const overlaps = (one: Scope, other: Scope): boolean => hasKey(one, other.start) || hasKey(other, one.start);
