import type { KubeObject } from "../../../kube/meta/index.ts";
import { type Bytes, equalBytes } from "../../../lib/base/index.ts";
import type { DecodeStored } from "./cached-object.ts";
import { HANDOVER_OBJECTS_MAX } from "./limits.ts";

/** Bytes with the object that they were made of. */
export interface Encoded {
  readonly value: Bytes;
  /** In the order in which it stands in the bytes. */
  readonly object: KubeObject;
  /** What reads the bytes as this object. */
  readonly decode: DecodeStored;
}

/**
 * Passes written objects to the cache, which learns of every write through the store's watch. An object is used only if the watch delivers
 * exactly the same bytes, whichever process wrote them and at whatever revision. So the bytes stay authoritative.
 */
export class Handover {
  readonly #objects = new Map<string, Encoded>();

  offer(key: string, encoded: Encoded): void {
    this.#objects.delete(key);
    this.#objects.set(key, encoded);
    if (this.#objects.size <= HANDOVER_OBJECTS_MAX) return;
    for (const oldest of this.#objects.keys()) {
      this.#objects.delete(oldest);
      return;
    }
  }
  /** Removes an object whose write failed or has an unknown result. */
  withdraw(key: string, encoded: Encoded): void {
    if (this.#objects.get(key) === encoded) this.#objects.delete(key);
  }
  take(key: string, value: Bytes): Encoded | undefined {
    const encoded = this.#objects.get(key);
    if (encoded === undefined || !equalBytes(encoded.value, value)) return undefined;
    this.#objects.delete(key);
    return encoded;
  }
}

/** Deep-freezes a value before it is shared. Returns false if it would not survive a JSON round trip. */
export function deepFreeze(value: unknown): boolean {
  if (typeof value === "string" || typeof value === "boolean" || value === null) return true;
  if (typeof value === "number") return Number.isSafeInteger(value) ? !Object.is(value, -0) : value % 1 !== 0 && Number.isFinite(value);
  if (typeof value !== "object") return false;
  // Only this function freezes such values, so a frozen one was checked before.
  if (Object.isFrozen(value)) return true;
  if (Array.isArray(value)) {
    for (const item of value) if (!deepFreeze(item)) return false;
  } else {
    if (Object.getPrototypeOf(value) !== Object.prototype) return false;
    for (const key in value) {
      const inner = (value as { readonly [key: string]: unknown })[key];
      // Most are texts: no call for each.
      if (typeof inner !== "string" && !deepFreeze(inner)) return false;
    }
  }
  Object.freeze(value);
  return true;
}
