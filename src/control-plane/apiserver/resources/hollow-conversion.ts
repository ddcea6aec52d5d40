import {
  apiVersionOf,
  copyJson,
  equalJson,
  failure,
  isObject,
  type Json,
  type JsonObject,
  type KubeObject,
  setKey,
} from "../../../kube/meta/index.ts";
import { asVersion, type CustomKind, settleStored } from "../../../kube/schema/index.ts";

// While a conversion webhook's pods are hollow, only `apiVersion` is converted, and each version shows the fields that its schema has.
// A write must then lose neither the fields that it brings nor the stored ones that its version cannot show.

type Field = Json | undefined;
/** Its message is the path of the field, with a leading dot. */
class FieldWouldBeLost extends Error {}

const ownField = (object: JsonObject, key: string): Field => (Object.hasOwn(object, key) ? object[key] : undefined);

/** Returns the path of a field of `wanted` that has no equal in any of `others`. */
function findLostField(wanted: Json, others: readonly Field[], path: string): string | undefined {
  if (others.some((other) => other !== undefined && equalJson(wanted, other))) return undefined;
  if (typeof wanted !== "object" || wanted === null) return path;
  const parents = others.filter((other) => typeof other === "object" && other !== null) as readonly JsonObject[];
  for (const [key, value] of Object.entries(wanted)) {
    const children = parents.map((parent) => ownField(parent, key));
    const lost = findLostField(value, children, Array.isArray(wanted) ? `${path}[${key}]` : `${path}.${key}`);
    if (lost !== undefined) return lost;
  }
  return undefined;
}

/** A value may be removed or replaced only by a client that could see all of it. */
function assertWasShownWhole(stored: Json, shown: Field, path: string): void {
  const hidden = findLostField(stored, [shown], path);
  if (hidden !== undefined) throw new FieldWouldBeLost(hidden);
}

/** Returns `wanted` with the fields of `stored` that its client could not see in `shown`. */
function restoreHiddenFields(wanted: Json, shown: Field, stored: Field, path: string): Json {
  if (shown === undefined || stored === undefined) return wanted;
  if (equalJson(wanted, shown)) return stored;
  if (isObject(wanted) && isObject(shown) && isObject(stored)) {
    const merged: JsonObject = {};
    for (const [key, value] of Object.entries(stored)) {
      if (!Object.hasOwn(shown, key)) setKey(merged, key, value);
      else if (!Object.hasOwn(wanted, key)) assertWasShownWhole(value, ownField(shown, key), `${path}.${key}`);
    }
    for (const [key, value] of Object.entries(wanted))
      setKey(merged, key, restoreHiddenFields(value, ownField(shown, key), ownField(stored, key), `${path}.${key}`));
    return merged;
  }
  // The items of a changed list cannot be matched with the stored ones.
  assertWasShownWhole(stored, shown, path);
  return wanted;
}

interface Versions {
  /** This is the version of the request. */
  readonly kind: CustomKind;
  readonly storage: CustomKind;
  /** The object that is replaced is stored in this version. */
  readonly previousKind: CustomKind;
}

function convertWhole({ kind, storage, previousKind }: Versions, object: KubeObject, previous: KubeObject | undefined): KubeObject {
  const shown = previous && asVersion(kind, copyJson(previous as Json) as KubeObject);
  const restored = restoreHiddenFields(object as Json, shown as Field, previous as Field, "") as KubeObject;
  const merged = { ...restored, metadata: object.metadata };
  let lost: string | undefined;
  // An object that the storage version cannot hold stays in the version that it has.
  for (const target of new Set([storage, previousKind])) {
    const converted = { ...(copyJson(merged as Json) as KubeObject), apiVersion: apiVersionOf(target.gvk) };
    target.settle(converted as JsonObject, { dropInvalid: true });
    // A field that the request's version fills in again by default is not lost.
    const readBack = settleStored(kind, asVersion(kind, copyJson(converted as Json) as KubeObject));
    lost = findLostField({ ...merged, apiVersion: converted.apiVersion } as Json, [converted as Json, readBack as Json], "");
    if (lost === undefined) return converted;
  }
  throw new FieldWouldBeLost(lost);
}

function refusingLosses({ gvk }: CustomKind, convert: () => KubeObject): KubeObject {
  try {
    return convert();
  } catch (error) {
    if (!(error instanceof FieldWouldBeLost)) throw error;
    const why = `the pods of ${gvk.kind}'s conversion webhook are hollow`;
    const advice = `Change the object only as ${apiVersionOf(gvk)}, or run the webhook on a node with containers`;
    throw failure("BadRequest", `${error.message.slice(1)} would be lost, because ${why}. ${advice}`);
  }
}

/** Converts an object for storage without a webhook. `previous` is the stored object that it replaces. Throws if a field would be lost. */
export const toStorageWithoutWebhook = (versions: Versions, object: KubeObject, previous: KubeObject | undefined): KubeObject =>
  refusingLosses(versions.previousKind, () => convertWhole(versions, object, previous));

/** Gives `changed` the fields of `original` that `visible` lacks. All three are in the version `kind`. Throws if a field would be lost. */
export const withHiddenFields = (kind: CustomKind, changed: KubeObject, visible: KubeObject, original: KubeObject): KubeObject =>
  refusingLosses(kind, () => restoreHiddenFields(changed as Json, visible as Json, original as Json, "") as KubeObject);
