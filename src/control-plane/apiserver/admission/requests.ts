import {
  equalJson,
  forbidden,
  isObject,
  type Json,
  type JsonObject,
  type KubeObject,
  type StatusCause,
  type StatusError,
} from "../../../kube/meta/index.ts";
import type { AdmissionRequest } from "./types.ts";

/** Whether the request is for this resource itself, not for a part of it. */
export const isFor = (request: AdmissionRequest, group: string, resource: string): boolean =>
  request.row.group === group && request.row.resource === resource && request.subresource === "";
export const specOf = (object: KubeObject): JsonObject => (isObject(object["spec"] as Json) ? (object["spec"] as JsonObject) : {});
/** 403 about the object of the request, as far as it has a name yet. */
export const refuse = (request: AdmissionRequest, why: string, causes?: readonly StatusCause[]): StatusError =>
  forbidden({ group: request.row.group, resource: request.row.resource }, nameIn(request), why, causes);
const nameIn = ({ name, object }: AdmissionRequest): string => name || object?.metadata.name || object?.metadata.generateName || "Unknown";

/** Returns whether an update changes only what the garbage collector changes: owner references and finalizers. */
export function changesOnlyGcFields(object: KubeObject, old: KubeObject): boolean {
  const withoutGcFields = (whole: KubeObject): Json => {
    const { ownerReferences: _o, finalizers: _f, managedFields: _m, resourceVersion: _r, ...metadata } = whole.metadata;
    return { ...whole, metadata } as unknown as Json;
  };
  return equalJson(withoutGcFields(object), withoutGcFields(old));
}
