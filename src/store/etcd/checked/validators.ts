import { type Bytes, isRecord, type LeaseId, leaseId, type MemberId, memberId, utf8 } from "../../../lib/base/index.ts";

// Validators for the arguments that an embedding program passes to the store's API. Each is named after the type that
// it accepts, and they combine into validators for whole requests.

/** Validates an argument and converts it to the store's internal type. Throws a TypeError whose message includes `path`. */
export type Validator<T> = (value: unknown, path: string) => T;

function describeValue(value: unknown): string {
  if (typeof value === "string") return value.length > 40 ? "a long string" : JSON.stringify(value);
  if (typeof value === "bigint") return `${value}n`;
  if (typeof value === "function") return "a function";
  if (typeof value !== "object" || value === null) return String(value);
  return Array.isArray(value) ? "an array" : "an object";
}

export function throwTypeError(path: string, expected: string, value: unknown): never {
  throw new TypeError(`${path} must be ${expected}, not ${describeValue(value)}`);
}

/** Rejects lone surrogates, which have no UTF-8 encoding and would be stored as a different string. */
export const requireString: Validator<string> = (value, path) =>
  typeof value === "string" && value.isWellFormed() ? value : throwTypeError(path, "a well-formed string", value);

/** Checks the tag instead of using `instanceof`, because test runners and `node:vm` have their own Uint8Array class. */
const isBytes = (value: unknown): value is Bytes => ArrayBuffer.isView(value) && Reflect.get(value, Symbol.toStringTag) === "Uint8Array";
export const requireBytes: Validator<Bytes> = (value, path) => {
  if (typeof value === "string") return utf8(requireString(value, path));
  return isBytes(value) ? Buffer.from(value) : throwTypeError(path, "a string or a Uint8Array", value);
};

export const requireBoolean: Validator<boolean> = (value, path) =>
  typeof value === "boolean" ? value : throwTypeError(path, "true or false", value);

export const requireNumber: Validator<number> = (value, path) =>
  typeof value === "number" && !Number.isNaN(value) ? value : throwTypeError(path, "a number", value);

/** Infinity and other numbers beyond 2^53 mean "unlimited", and are clamped to the largest number that the Raft log can hold exactly. */
export const requireInteger: Validator<number> = (value, path) => {
  if (typeof value !== "number" || Math.trunc(value) !== value) return throwTypeError(path, "a whole number", value);
  return Math.min(Math.max(value, -Number.MAX_SAFE_INTEGER), Number.MAX_SAFE_INTEGER);
};

/** Accepts signed and unsigned IDs, because both are the same 64 bits on the wire. */
export const requireId: Validator<bigint> = (value, path) =>
  typeof value === "bigint" && value >= -(2n ** 63n) && value < 2n ** 64n
    ? BigInt.asIntN(64, value)
    : throwTypeError(path, "a bigint of 64 bits, such as 1n", value);
export const requireLeaseId: Validator<LeaseId> = (value, path) => leaseId(requireId(value, path));
export const requireMemberId: Validator<MemberId> = (value, path) => memberId(requireId(value, path));

export const callback = <F>(value: unknown, path: string): F =>
  typeof value === "function" ? (value as F) : throwTypeError(path, "a function", value);

export const oneOf =
  <const T extends string>(...choices: readonly T[]): Validator<T> =>
  (value, path) =>
    choices.find((choice) => choice === value) ?? throwTypeError(path, choices.map((choice) => `"${choice}"`).join(" or "), value);

export const listOf =
  <T>(validate: Validator<T>): Validator<readonly T[]> =>
  (value, path) =>
    Array.isArray(value)
      ? Array.from(value, (item, index) => validate(item, `${path}[${index}]`))
      : throwTypeError(path, "an array", value);

export const withDefault =
  <T, const D>(validate: Validator<T>, fallback: D): Validator<T | D> =>
  (value, path) =>
    value === undefined ? fallback : validate(value, path);

export function requireObject(value: unknown, path: string): Readonly<Record<string, unknown>> {
  return isRecord(value) && !ArrayBuffer.isView(value) ? value : throwTypeError(path, "an object", value);
}

export type FieldValidators<T> = { readonly [K in keyof T]-?: Validator<T[K]> };

/**
 * Returns a validator for an object with the given fields. An unknown field is an error if another field fell back to
 * its default, because it may be a misspelling of that field. Otherwise it only causes a warning.
 */
export function objectOf<T>(shape: FieldValidators<T>): Validator<T> {
  const fields = Object.entries<Validator<unknown>>(shape);
  return (value, path) => {
    const input = requireObject(value, path);
    const output: Record<string, unknown> = {};
    let hasUsedDefault = false;
    for (const [name, validate] of fields) {
      const field = validate(input[name], `${path}.${name}`);
      if (field === undefined) continue;
      output[name] = field;
      hasUsedDefault ||= input[name] === undefined;
    }
    for (const name of Object.keys(input)) {
      if (Object.hasOwn(shape, name) || input[name] === undefined) continue;
      const message = `${path} has no field "${name}": its fields are ${Object.keys(shape).join(", ")}`;
      if (hasUsedDefault) throw new TypeError(message);
      warnOnce(name, message);
    }
    return output as T;
  };
}

/**
 * Returns a validator for an options object, which may be omitted. An unknown option is rejected, because a misspelt
 * condition would make a write unconditional.
 */
export function optionsObject<T>(shape: FieldValidators<T>): Validator<T> {
  const validators = Object.entries<Validator<unknown>>(shape);
  return (value, path) => {
    const input = requireObject(value === undefined ? {} : value, path);
    const unknown = Object.keys(input).find((name) => !Object.hasOwn(shape, name));
    if (unknown !== undefined) throw new TypeError(`${path} has no field "${unknown}": its fields are ${Object.keys(shape).join(", ")}`);
    const fields: Record<string, unknown> = {};
    for (const [name, validate] of validators) fields[name] = validate(input[name], `${path}.${name}`);
    return fields as T;
  };
}

/** Maximum number of unknown field names that a process warns about. */
const WARNINGS_MAX = 100;
const warned = new Set<string>();
function warnOnce(name: string, message: string): void {
  if (warned.has(name) || warned.size >= WARNINGS_MAX) return;
  warned.add(name);
  process.emitWarning(message, "TrimastWarning");
}
