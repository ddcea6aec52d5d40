import { type CriCode, CriError } from "../cri/api/index.ts";
import { ImageFormatError, type RegistryCode, RegistryError } from "../images/index.ts";

const OF_REGISTRY: Readonly<Record<RegistryCode, CriCode>> = { notFound: "notFound", unauthorized: "unknown", unavailable: "unavailable" };

function toCriError(error: unknown): CriError {
  if (error instanceof CriError) return error;
  const message = error instanceof Error ? error.message : String(error);
  const code = error instanceof RegistryError ? OF_REGISTRY[error.code] : error instanceof ImageFormatError ? "invalid" : "unknown";
  return new CriError(code, message, { cause: error });
}

/** The same object, whose methods reject with CriError alone. */
export function criErrors<T extends object>(target: T): T {
  return new Proxy(target, {
    get(_, key) {
      const value: unknown = Reflect.get(target, key, target);
      if (typeof value !== "function") return value;
      return (...args: readonly unknown[]): unknown => {
        const result: unknown = Reflect.apply(value, target, args);
        return result instanceof Promise ? result.catch((error: unknown) => Promise.reject(toCriError(error))) : result;
      };
    },
  });
}
