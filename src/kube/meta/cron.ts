import { parseDuration } from "../../lib/base/index.ts";

/** A parsed CronJob schedule. The grammar and the error messages are those of robfig/cron, which Kubernetes uses. */
export type CronSchedule =
  | { readonly kind: "every"; readonly ms: number }
  | {
      readonly kind: "fields";
      readonly minutes: ReadonlySet<number>;
      readonly hours: ReadonlySet<number>;
      readonly days: ReadonlySet<number>;
      readonly months: ReadonlySet<number>;
      readonly weekdays: ReadonlySet<number>;
      /** If both `days` and `weekdays` are restricted, a date may match either: "0 0 1 * mon" runs on the 1st and on every Monday. */
      readonly either: boolean;
    };

interface Bounds {
  readonly min: number;
  readonly max: number;
  readonly names?: readonly string[];
}

const MINUTES: Bounds = { min: 0, max: 59 };
const HOURS: Bounds = { min: 0, max: 23 };
const DAYS: Bounds = { min: 1, max: 31 };
const MONTHS: Bounds = { min: 1, max: 12, names: "jan feb mar apr may jun jul aug sep oct nov dec".split(" ") };
const WEEKDAYS: Bounds = { min: 0, max: 6, names: "sun mon tue wed thu fri sat".split(" ") };
const DESCRIPTORS: ReadonlyMap<string, string> = new Map([
  ["@yearly", "0 0 1 1 *"],
  ["@annually", "0 0 1 1 *"],
  ["@monthly", "0 0 1 * *"],
  ["@weekly", "0 0 * * 0"],
  ["@daily", "0 0 * * *"],
  ["@midnight", "0 0 * * *"],
  ["@hourly", "0 * * * *"],
]);

const EVERY = "@every ";
const UNITS = ["ns", "us", "µs", "μs", "ms", "s", "m", "h"];

class CronError extends Error {}

/** Parses a CronJob's schedule. `isZone` validates the zone of a `TZ=` or `CRON_TZ=` prefix, which is not part of the result. */
export function parseCron(
  spec: string,
  isZone: (name: string) => boolean,
): CronSchedule | { readonly kind: "invalid"; readonly message: string } {
  try {
    if (spec === "") throw new CronError("empty spec string");
    const schedule = stripTimeZone(spec, isZone);
    return schedule.startsWith("@") ? parseDescriptor(schedule) : parseFields(schedule);
  } catch (error) {
    if (error instanceof CronError) return { kind: "invalid", message: error.message };
    throw error;
  }
}

function stripTimeZone(spec: string, isZone: (name: string) => boolean): string {
  if (!/^(?:CRON_)?TZ=/.test(spec)) return spec;
  const space = spec.indexOf(" ");
  // robfig/cron panics if no schedule follows the zone, and this is the message of that panic.
  if (space < 0) throw new CronError("invalid schedule format: runtime error: slice bounds out of range [:-1]");
  const zone = spec.slice(spec.indexOf("=") + 1, space);
  if (zone !== "" && zone !== "Local" && !isZone(zone)) throw new CronError(`provided bad location ${zone}: unknown time zone ${zone}`);
  return spec.slice(space).trim();
}

function parseDescriptor(spec: string): CronSchedule {
  const fields = DESCRIPTORS.get(spec);
  if (fields !== undefined) return parseFields(fields);
  if (!spec.startsWith(EVERY)) throw new CronError(`unrecognized descriptor: ${spec}`);
  const duration = spec.slice(EVERY.length);
  const nanoseconds = parseDuration(duration);
  if (nanoseconds === undefined) throw new CronError(`failed to parse duration ${spec}: time: ${durationError(duration)}`);
  const wholeSeconds = Number(nanoseconds / 1_000_000_000n);
  return { kind: "every", ms: Math.max(1, wholeSeconds) * 1_000 };
}

/** The message of Go's `time.ParseDuration` for a string that is not a duration. */
function durationError(duration: string): string {
  const quoted = JSON.stringify(duration);
  for (const [, unit = ""] of duration.replace(/^[+-]/, "").matchAll(/(?:\d+(?:\.\d*)?|\.\d+)([^.\d]*)/gy)) {
    if (unit === "") return `missing unit in duration ${quoted}`;
    if (!UNITS.includes(unit)) return `unknown unit ${JSON.stringify(unit)} in duration ${quoted}`;
  }
  return `invalid duration ${quoted}`;
}

function parseFields(spec: string): CronSchedule {
  const fields = spec.split(/\s+/).filter((field) => field !== "");
  if (fields.length !== 5) throw new CronError(`expected exactly 5 fields, found ${fields.length}: [${fields.join(" ")}]`);
  const [minute = "", hour = "", day = "", month = "", weekday = ""] = fields;
  return {
    kind: "fields",
    minutes: parseField(minute, MINUTES),
    hours: parseField(hour, HOURS),
    days: parseField(day, DAYS),
    months: parseField(month, MONTHS),
    weekdays: parseField(weekday, WEEKDAYS),
    either: isRestricted(day) && isRestricted(weekday),
  };
}

/**
 * Whether a day field restricts the schedule. `*` and `?` do not, unless they have a step greater than one. Like `parseRange`, the
 * pattern ignores an upper bound after the star ("*-5"), and accepts a step of one that is written as "+1" or "01".
 */
const isRestricted = (field: string): boolean => !field.split(",").some((range) => /^[*?](?:-[^/]*)?(?:\/\+?0*1)?$/.test(range));

function parseField(field: string, bounds: Bounds): ReadonlySet<number> {
  const values = new Set<number>();
  for (const range of field.split(",")) {
    if (range === "") continue;
    const { start, end, step } = parseRange(range, bounds);
    for (let value = start; value <= end; value += step) values.add(value);
  }
  return values;
}

function parseRange(expression: string, bounds: Bounds): { readonly start: number; readonly end: number; readonly step: number } {
  const [range = "", stepText, ...extraSteps] = expression.split("/");
  const [low = "", high, ...extraBounds] = range.split("-");
  const isStar = low === "*" || low === "?";
  const start = isStar ? bounds.min : parseValue(low, bounds);
  if (!isStar && extraBounds.length > 0) throw new CronError(`too many hyphens: ${expression}`);
  // "5/10" means "5-max/10".
  const isOpenEnded = isStar || (high === undefined && stepText !== undefined);
  const end = isOpenEnded ? bounds.max : parseValue(high ?? low, bounds);
  if (extraSteps.length > 0) throw new CronError(`too many slashes: ${expression}`);
  const step = parseNumber(stepText ?? "1");

  if (start < bounds.min) throw new CronError(`beginning of range (${start}) below minimum (${bounds.min}): ${expression}`);
  if (end > bounds.max) throw new CronError(`end of range (${end}) above maximum (${bounds.max}): ${expression}`);
  if (start > end) throw new CronError(`beginning of range (${start}) beyond end of range (${end}): ${expression}`);
  if (step === 0) throw new CronError(`step of range should be a positive number: ${expression}`);
  return { start, end, step };
}

function parseValue(word: string, bounds: Bounds): number {
  const index = bounds.names?.indexOf(word.toLowerCase()) ?? -1;
  return index >= 0 ? index + bounds.min : parseNumber(word);
}

function parseNumber(word: string): number {
  if (!/^[+-]?\d+$/.test(word))
    throw new CronError(`failed to parse int from ${word}: strconv.Atoi: parsing ${JSON.stringify(word)}: invalid syntax`);
  const value = Number(word);
  if (value < 0) throw new CronError(`negative number (${value}) not allowed: ${word}`);
  return value;
}
