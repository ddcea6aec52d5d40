import { parseDuration as parseNanoseconds } from "../../lib/base/index.ts";

/**
 * Parses "100ms", "5s" or "1h30m" into milliseconds. This is Go's syntax, except that a unit is required and the
 * smallest unit is ms.
 */
export function parseDuration(text: string): number | undefined {
  const ms = /^(\d+(\.\d+)?(ms|s|m|h))+$/.test(text) ? parseGoDuration(text) : Number.NaN;
  return Number.isNaN(ms) ? undefined : ms;
}

/** Parses a Go duration, as in etcd's flags, into milliseconds. Returns NaN if it is invalid or negative. */
export function parseGoDuration(text: string): number {
  return text.startsWith("-") ? Number.NaN : Number(parseNanoseconds(text)) / 1e6;
}
