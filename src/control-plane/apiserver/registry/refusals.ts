import {
  alreadyExists,
  conflict,
  type FieldError,
  failure,
  type GroupResource,
  invalid,
  invalidObject,
  type KubeObject,
  MODIFIED,
  parseApiVersion,
  StatusError,
} from "../../../kube/meta/index.ts";
import type { Target } from "./types.ts";

export const groupResource = (target: Target): GroupResource => ({ group: target.row.group, resource: target.row.resource });

/** Two resources may share the same objects: errors then name the kind that is stored. */
export const storedKind = (target: Target, object: KubeObject) => ({
  group: parseApiVersion(object.apiVersion)?.group ?? target.row.group,
  kind: target.row.kind,
});
/** Kubernetes removes repeated causes when it merges them with those of declarative rules, which these groups and custom kinds lack. */
const GROUPS_WITH_REPEATED_CAUSES = ["apiextensions.k8s.io", "apiregistration.k8s.io"];
export function refuse(target: Target, object: KubeObject, errors: readonly FieldError[]): void {
  if (errors.length === 0) return;
  const hasDistinctCauses = target.row.custom === undefined && !GROUPS_WITH_REPEATED_CAUSES.includes(target.row.group);
  throw invalidObject(storedKind(target, object), object.metadata.name ?? "", errors, { hasDistinctCauses });
}

/** The revision that the client sent is a precondition. */
export function checkRevision(target: Target, object: KubeObject, revision: number): void {
  const given = object.metadata.resourceVersion ?? "";
  if (given === "" || given === "0") {
    if (!target.row.strategy.conditionalUpdate) return;
    const error = invalid("metadata.resourceVersion", 0, "must be specified for an update");
    throw invalidObject({ group: target.row.group, kind: target.row.resource }, object.metadata.name ?? "", [error]);
  }
  if (!/^\d+$/.test(given)) throw notANumber(given);
  if (given !== String(revision)) throw conflict(groupResource(target), target.name, MODIFIED);
}
/** Kubernetes returns the parser's text without a reason. */
function notANumber(text: string): StatusError {
  const message = `strconv.ParseUint: parsing ${JSON.stringify(text)}: invalid syntax`;
  return new StatusError({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", message, code: 500 });
}

/** Kubernetes refuses an invalid version only in the store, which a dry run does not reach: so return it as it was sent. */
export const echoed = (object: KubeObject, given: string): KubeObject =>
  given === "" ? object : { ...object, metadata: { ...object.metadata, resourceVersion: given } };
export function revisionOnCreate(): StatusError {
  const message = "resourceVersion should not be set on objects to be created";
  return new StatusError({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", message, code: 500 });
}

export function taken(target: Target, object: KubeObject): StatusError {
  const name = object.metadata.name ?? "";
  const plain = alreadyExists(groupResource(target), name);
  if (!object.metadata.generateName) return plain;
  const message = `${plain.message}, the server was not able to generate a unique name for the object`;
  return failure("AlreadyExists", message, { details: { ...plain.status.details, retryAfterSeconds: 1 } });
}
