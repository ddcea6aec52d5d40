import { type Bytes, toMilliseconds } from "../../lib/base/index.ts";
import { readers } from "../etcd/checked/index.ts";
import { CACHE_STALE_MS, CACHE_STALE_MS_MIN, LOCK_TTL_SECONDS, PAGE_KEYS, TTL_SECONDS_MAX } from "./limits.ts";

// Validates the arguments of the `trimast/kv` handle's methods, which may come from untyped JavaScript. A `Validator<T>` takes a value
// and its path for error messages, such as "options.ttl", and returns the parsed value or throws a TypeError.

const { requireBytes, requireObject, requireBoolean, optionsObject, withDefault, throwTypeError, requireString } = readers;
type Validator<T> = readers.Validator<T>;
export const optional = <T>(read: Validator<T>): Validator<T | undefined> => withDefault(read, undefined);

export const readKey: Validator<Bytes> = (value, path) => {
  const key = requireBytes(value, path);
  return key.length > 0 ? key : throwTypeError(path, "at least one byte long", "");
};
export const readName: Validator<string> = (value, path) => requireString(value, path) || throwTypeError(path, "a name", value);

export const readSignal = optional<AbortSignal>((value, path) => {
  const isSignal = typeof requireObject(value, path)["addEventListener"] === "function";
  return isSignal ? (value as AbortSignal) : throwTypeError(path, "an AbortSignal", value);
});

function atLeast(minimum: number): Validator<number> {
  return (value, path) => {
    if (typeof value === "number" && Number.isSafeInteger(value) && value >= minimum) return value;
    return throwTypeError(path, `a whole number of at least ${minimum}`, value);
  };
}

export const readRevision = atLeast(0);

/** Returns NaN for an invalid duration, so that the caller's error can name its own range. */
function toMillisecondsOrNaN(value: unknown): number {
  try {
    return toMilliseconds(value);
  } catch {
    return Number.NaN;
  }
}

/** Parses a duration, such as "30s" or 30_000, and returns it in seconds. */
export const readTtl: Validator<number> = (value, path) => {
  const seconds = toMillisecondsOrNaN(value) / 1000;
  const isValid = Number.isInteger(seconds) && seconds >= 1 && seconds <= TTL_SECONDS_MAX;
  return isValid ? seconds : throwTypeError(path, `whole seconds from "1s" to "${TTL_SECONDS_MAX / 3600}h"`, value);
};

// Each of the following constants validates the option of the same name.
const signal = readSignal;
const prefix = withDefault(requireBoolean, false);
const previous = withDefault(requireBoolean, false);
const after = optional(readKey);
const staleAfter = withDefault((value, path) => {
  const ms = toMillisecondsOrNaN(value);
  const isValid = ms >= CACHE_STALE_MS_MIN && ms <= TTL_SECONDS_MAX * 1000;
  return isValid ? ms : throwTypeError(path, `a duration from "${CACHE_STALE_MS_MIN}ms" to "${TTL_SECONDS_MAX / 3600}h"`, value);
}, CACHE_STALE_MS);
const ifRevision = optional(readRevision);
/** The caller passes a lock or a leadership, which is identified by its key and fencing token. */
const ifHeld = optional((value, path) => {
  const { key, fence } = requireObject(value, path);
  return { key: readName(key, `${path}.key`), fence: atLeast(1)(fence, `${path}.fence`) };
});
const lease = optional((value, path) => readers.requireLeaseId(requireObject(value, path)["id"], `${path}.id`));

export { lease as readLease };

/**
 * Rejects conditions that are explicitly undefined. Otherwise `{ ifRevision: entry?.revision }` would become an
 * unconditional write if the entry is missing.
 */
const rejectingUndefinedConditions =
  <T>(read: Validator<T>): Validator<T> =>
  (value, path) => {
    const options = read(value, path);
    const input = requireObject(value ?? {}, path);
    if ("ifRevision" in input && input["ifRevision"] === undefined)
      throwTypeError(`${path}.ifRevision`, "a revision, or 0 for a key that must not exist", undefined);
    if ("ifHeld" in input && input["ifHeld"] === undefined) throwTypeError(`${path}.ifHeld`, "a lock or a leadership", undefined);
    return options;
  };

export const readCallOptions = optionsObject({ signal });
export const readListOptions = optionsObject({ limit: optional(atLeast(1)), after, signal });
export const readPagesOptions = optionsObject({ size: withDefault(atLeast(1), PAGE_KEYS), after, signal });
export const readCacheOptions = optionsObject({ staleAfter, signal });
export const readTxnOptions = rejectingUndefinedConditions(optionsObject({ ifHeld, signal }));
export const readPutOptions = rejectingUndefinedConditions(optionsObject({ ifRevision, ifHeld, lease, previous, signal }));
export const readUpdateOptions = rejectingUndefinedConditions(optionsObject({ ifHeld, lease, signal }));
export const readDeleteOptions = rejectingUndefinedConditions(optionsObject({ prefix, ifRevision, ifHeld, previous, signal }));
/** `initial` makes the watch report the existing keys first. `after` is the revision after which the watch starts. */
export const readWatchOptions = optionsObject({
  prefix,
  initial: withDefault(requireBoolean, false),
  after: optional(readRevision),
  previous,
  signal,
});
export const readLockOptions = optionsObject({ ttl: withDefault(readTtl, LOCK_TTL_SECONDS), signal });
