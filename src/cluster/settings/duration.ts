import { parseDuration as parseNanoseconds } from "../../lib/base/index.js";

/** "100ms", "5s", "1h30m" in milliseconds: Go's durations with a unit, and none below a millisecond. */
export function parseDuration(text: string): number | undefined {
  const ms = /^(\d+(\.\d+)?(ms|s|m|h))+$/.test(text) ? parseGoDuration(text) : Number.NaN;
  return Number.isNaN(ms) ? undefined : ms;
}

/** Go's duration text, as in etcd's flags, in milliseconds; NaN if it is invalid or negative. */
export function parseGoDuration(text: string): number {
  return text.startsWith("-") ? Number.NaN : Number(parseNanoseconds(text)) / 1e6;
}
