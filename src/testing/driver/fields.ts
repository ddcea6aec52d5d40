import { parseDuration } from "../../cluster/settings/index.ts";
import { isRecord, nearest } from "../../lib/base/index.ts";
import { RpcError } from "./errors.ts";

// Checks the JSON types of a request's parameters, which the compiler does for a test in TypeScript.

/** Returns the value with its type, or throws an error that names `path`. */
export type Field<T> = (value: unknown, path: string) => T;
export type Fields = Readonly<Record<string, Field<unknown>>>;
export type Values<Required extends Fields, Optional extends Fields> = { [Name in keyof Required]: ReturnType<Required[Name]> } & {
  [Name in keyof Optional]?: ReturnType<Optional[Name]>;
};

const expecting =
  <T>(expected: string, matches: (value: unknown) => value is T): Field<T> =>
  (value, path) => {
    if (!matches(value)) throw new RpcError("params", `must be ${expected}`, path);
    return value;
  };

const isNonNegative = (value: unknown): value is number => typeof value === "number" && Number.isFinite(value) && value >= 0;

export const string = expecting("a string", (value) => typeof value === "string");
export const name = expecting("a string that is not empty", (value): value is string => typeof value === "string" && value !== "");
export const boolean = expecting("true or false", (value) => typeof value === "boolean");
export const quantity = expecting("a string or a number", (value) => typeof value === "string" || typeof value === "number");
export const integer = expecting("a whole number", (value): value is number => Number.isSafeInteger(value));
export const countUpTo = (maximum: number): Field<number> =>
  expecting(
    `a whole number from 0 to ${maximum}`,
    (value): value is number => isNonNegative(value) && Number.isInteger(value) && value <= maximum,
  );
export const duration = expecting(
  'a number of milliseconds, or a string such as "90s"',
  (value): value is number | string => isNonNegative(value) || (typeof value === "string" && parseDuration(value) !== undefined),
);
export const oneOf = <const T extends string>(choices: readonly T[]): Field<T> =>
  expecting(choices.map((choice) => `"${choice}"`).join(" or "), (value): value is T => choices.some((choice) => choice === value));

export const instant: Field<Date> = (value, path) => {
  const text = string(value, path);
  try {
    // Unlike `Date`, this refuses a time without a zone, which would depend on the machine.
    return new Date(Temporal.Instant.from(text).epochMilliseconds);
  } catch {
    throw new RpcError("params", 'must be a time with its zone, such as "2026-01-01T00:00:00Z"', path);
  }
};

export const listOf =
  <T>(item: Field<T>): Field<readonly T[]> =>
  (value, path) =>
    expecting("a list", Array.isArray)(value, path).map((each: unknown, i) => item(each, `${path}[${i}]`));

const record = expecting("an object", isRecord);

export const mapOf =
  <T>(item: Field<T>): Field<Readonly<Record<string, T>>> =>
  (value, path) =>
    Object.fromEntries(Object.entries(record(value, path)).map(([key, each]) => [key, item(each, `${path}.${key}`)]));

/** A field whose value is null counts as absent. The path of a request's own parameters is empty. */
export const object =
  <Required extends Fields, Optional extends Fields>(required: Required, optional: Optional): Field<Values<Required, Optional>> =>
  (value, path) => {
    const fields = new Map(Object.entries({ ...required, ...optional }));
    const pathOf = (key: string): string => (path === "" ? key : `${path}.${key}`);
    const values: Record<string, unknown> = {};
    for (const [key, each] of Object.entries(record(value, path || "params"))) {
      const field = fields.get(key);
      if (field === undefined) throw new RpcError("params", describeUnknown("field", key, [...fields.keys()]), pathOf(key));
      if (each !== null) values[key] = field(each, pathOf(key));
    }
    const missing = Object.keys(required).find((key) => values[key] === undefined);
    if (missing !== undefined) throw new RpcError("params", "is required", pathOf(missing));
    return values as Values<Required, Optional>;
  };

export function describeUnknown(kind: "field" | "method", unknown: string, known: readonly string[]): string {
  const suggestion = nearest(unknown, known);
  return `there is no such ${kind}. ${suggestion === undefined ? `There are ${known.join(", ")}` : `Did you mean ${suggestion}?`}`;
}
