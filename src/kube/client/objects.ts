import type { ApiObject } from "../api/index.ts";
import type { OwnerReference } from "../meta/index.ts";

/** An object to send: anything with metadata. Server-set fields may be absent. */
export interface ObjectToSend {
  readonly metadata: { readonly name?: string; readonly generateName?: string; readonly namespace?: string };
}

/** "namespace/name", or the name of a cluster-scoped object: a work queue's key. */
export const keyOf = (object: { readonly metadata: { readonly namespace?: string; readonly name: string } }): string =>
  object.metadata.namespace ? `${object.metadata.namespace}/${object.metadata.name}` : object.metadata.name;
export function splitKey(key: string): { readonly namespace: string; readonly name: string } {
  const at = key.indexOf("/");
  return at < 0 ? { namespace: "", name: key } : { namespace: key.slice(0, at), name: key.slice(at + 1) };
}

/** The one owner that manages an object. */
export const controllerOf = (object: ApiObject): Readonly<OwnerReference> | undefined =>
  object.metadata.ownerReferences?.find((o) => o.controller === true);

/** Freezes a value of JSON whole: it is shared between informers' handlers. */
export function deepFreeze<T>(value: T): T {
  if (typeof value !== "object" || value === null || Object.isFrozen(value)) return value;
  for (const key in value) {
    const field = value[key];
    if (typeof field === "object" && field !== null) deepFreeze(field);
  }
  return Object.freeze(value);
}
