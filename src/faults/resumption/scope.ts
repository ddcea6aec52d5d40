import type { Scope } from "../table/index.ts";

// Compares the scopes of watches and reads. A scope is the key range from `start` up to but excluding `end`, with
// optional label and field selectors. An undefined `end` means that the range is unbounded.

export const isSingleKey = ({ start, end }: Scope): boolean => end === `${start}\0`;
export const hasKey = ({ start, end }: Scope, key: string): boolean => key >= start && (end === undefined || key < end);
const endsNoEarlier = (one: Scope, other: Scope): boolean => one.end === undefined || (other.end !== undefined && one.end >= other.end);
/** An absent selector matches everything. Other selectors are compared as strings, without parsing them. */
const selectorCovers = (outer: string | undefined, inner: string | undefined): boolean => outer === undefined || outer === inner;

/** Returns whether everything in `inner` is in `outer`. */
export function covers(outer: Scope, inner: Scope): boolean {
  const selectorsCover = selectorCovers(outer.labels, inner.labels) && selectorCovers(outer.fields, inner.fields);
  return selectorsCover && outer.start <= inner.start && endsNoEarlier(outer, inner);
}

/** Returns whether the two ranges share a key, whatever their selectors are. */
export const overlaps = (one: Scope, other: Scope): boolean => hasKey(one, other.start) || hasKey(other, one.start);
