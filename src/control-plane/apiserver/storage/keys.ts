import { compareBytes, utf8 } from "../../../lib/base/index.ts";

/** What the keys of all objects begin with. */
export const ROOT = "/registry/";

/** "/registry/pods/ns/name" is of "/registry/pods/"; services and the resources of a named group have one level more. */
export function resourceOf(key: string): string {
  const second = key.indexOf("/", ROOT.length);
  const first = key.slice(ROOT.length, second);
  if (first !== "services" && !first.includes(".")) return key.slice(0, second + 1);
  return key.slice(0, key.indexOf("/", second + 1) + 1);
}

/** Keys from one on, and before another. */
export interface Span {
  readonly from: string;
  readonly to: string;
}
/** The first text behind all that begin with the prefix, which is not empty. */
export const prefixRangeEnd = (prefix: string): string =>
  `${prefix.slice(0, -1)}${String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1)}`;
export const spanOf = (prefix: string): Span => ({ from: prefix, to: prefixRangeEnd(prefix) });
/** Compares as the store does. Strings sort differently from their UTF-8 bytes if they have characters beyond U+FFFF. */
export const isWithin = (key: string, { from, to }: Span): boolean =>
  compareBytes(utf8(key), utf8(from)) >= 0 && compareBytes(utf8(key), utf8(to)) < 0;
/** The keys of all objects but those of these resources. */
export function spansBeside(resources: readonly string[]): readonly Span[] {
  const left = [...resources].sort().map(spanOf);
  return [ROOT, ...left.map(({ to }) => to)].map((from, i) => ({ from, to: left[i]?.from ?? prefixRangeEnd(ROOT) }));
}
