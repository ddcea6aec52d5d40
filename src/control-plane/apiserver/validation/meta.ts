import {
  dnsLabelErrors,
  type FieldError,
  forbiddenField,
  invalid,
  type Json,
  type ManagedFieldsEntry,
  type ObjectMeta,
  type OwnerReference,
  parseApiVersion,
  qualifiedNameErrors,
  required,
  tooLong,
} from "../../../kube/meta/index.ts";
import { pushAll } from "../../../lib/base/index.ts";
import { byteLength } from "./formats/text.ts";
import { MANAGER_BYTES_MAX, SUBRESOURCE_BYTES_MAX } from "./limits.ts";
import { annotationErrors, labelErrors } from "./shared/labels.ts";
import { type Errors, immutable, NONE, nonNegative, oneOf } from "./shared/rules.ts";

export interface MetaRules {
  readonly namespaced: boolean;
  readonly name: (name: string, prefix: boolean) => readonly string[];
  /** "metadata" unless given. */
  readonly path?: string;
  /** A finalizer without a domain must be one of Kubernetes' own: all kinds but custom ones, in their own rules. */
  readonly standardFinalizers?: boolean;
}
type UpdateRules = Pick<MetaRules, "path" | "standardFinalizers">;

const NOT_EMPTY = "must not be empty";
const ORPHAN = "orphan";
const FOREGROUND = "foregroundDeletion";
const STANDARD_FINALIZERS = ["kubernetes", ORPHAN, FOREGROUND];
/** Letters, marks, numbers, punctuation, symbols and the ASCII space: Go's unicode.IsPrint. */
const UNPRINTABLE = /[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/u;
const PRINTABLE_ASCII = /^[ -~]*$/;

export function nameErrors(meta: ObjectMeta, path: string, rule: MetaRules["name"]): FieldError[] {
  const errors: FieldError[] = [];
  if (meta.generateName)
    for (const text of rule(meta.generateName, true)) errors.push(invalid(`${path}.generateName`, meta.generateName, text));
  if (!meta.name) errors.push(required(`${path}.name`, "name or generateName is required"));
  else for (const text of rule(meta.name, false)) errors.push(invalid(`${path}.name`, meta.name, text));
  return errors;
}
/** ObjectMeta of a new object, in Kubernetes' order. */
export function metaErrors(meta: ObjectMeta, rules: MetaRules): Errors {
  const path = rules.path ?? "metadata";
  const errors: FieldError[] = nameErrors(meta, path, rules.name);
  if (!rules.namespaced) {
    if (meta.namespace) errors.push(forbiddenField(`${path}.namespace`, "not allowed on this type"));
  } else if (!meta.namespace) errors.push(required(`${path}.namespace`));
  else for (const text of dnsLabelErrors(meta.namespace, false)) errors.push(invalid(`${path}.namespace`, meta.namespace, text));
  pushAll(errors, [...nonNegative(`${path}.generation`, meta.generation), ...sharedErrors(meta, path, rules)]);
  return errors;
}

/** What an update may not change in ObjectMeta, in Kubernetes' order. */
export function metaUpdateErrors(meta: ObjectMeta, old: ObjectMeta, rules: UpdateRules = {}): Errors {
  const path = rules.path ?? "metadata";
  const errors: FieldError[] = [];
  const kept = new Set(old.finalizers);
  const fresh = (meta.finalizers ?? []).filter((f) => !kept.has(f));
  if (old.deletionTimestamp && fresh.length > 0) {
    const names = [...new Set(fresh)].sort().map((f) => JSON.stringify(f));
    const why = `no new finalizers can be added if the object is being deleted, found new finalizers []string{${names.join(", ")}}`;
    errors.push(forbiddenField(`${path}.finalizers`, why));
  }
  if (!meta.resourceVersion) errors.push(invalid(`${path}.resourceVersion`, "", "must be specified for an update"));
  pushAll(errors, nonNegative(`${path}.generation`, meta.generation));
  if ((meta.generation ?? 0) < (old.generation ?? 0))
    errors.push(invalid(`${path}.generation`, meta.generation ?? 0, "must not be decremented"));
  for (const field of ["name", "namespace", "uid", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds"] as const) {
    if (meta[field] === old[field]) continue;
    const text = field === "name" || field === "namespace" || field === "uid";
    pushAll(errors, immutable(`${path}.${field}`, text ? (meta[field] ?? "") : meta[field], text ? (old[field] ?? "") : old[field]));
  }
  pushAll(errors, [
    ...labelErrors(meta.labels, `${path}.labels`),
    ...annotationErrors(meta.annotations, `${path}.annotations`),
    ...ownerErrors(meta.ownerReferences ?? [], `${path}.ownerReferences`),
    ...managedErrors(meta.managedFields ?? [], `${path}.managedFields`),
    ...(rules.standardFinalizers ? standardErrors(meta.finalizers ?? [], `${path}.finalizers`) : []),
  ]);
  return errors;
}

const sharedErrors = (meta: ObjectMeta, path: string, rules: UpdateRules): Errors => [
  ...labelErrors(meta.labels, `${path}.labels`),
  ...annotationErrors(meta.annotations, `${path}.annotations`),
  ...ownerErrors(meta.ownerReferences ?? [], `${path}.ownerReferences`),
  ...finalizerErrors(meta.finalizers ?? [], `${path}.finalizers`),
  ...managedErrors(meta.managedFields ?? [], `${path}.managedFields`),
  ...(rules.standardFinalizers ? standardErrors(meta.finalizers ?? [], `${path}.finalizers`) : []),
];

function ownerErrors(owners: readonly OwnerReference[], path: string): Errors {
  const errors: FieldError[] = [];
  let controller = "";
  for (const [i, owner] of owners.entries()) {
    pushAll(errors, oneOwnerErrors(owner, `${path}[${i}]`));
    if (owner.controller !== true) continue;
    const name = `${owner.kind}/${owner.name}`;
    const why = `Only one reference can have Controller set to true. Found "true" in references for ${controller} and ${name}`;
    if (controller !== "") errors.push(invalid(path, owners as unknown as Json, why));
    else controller = name;
  }
  return errors;
}
function oneOwnerErrors(owner: OwnerReference, path: string): Errors {
  const errors: FieldError[] = [];
  if (!owner.apiVersion) errors.push(required(`${path}.apiVersion`, NOT_EMPTY));
  else if (!parseApiVersion(owner.apiVersion)?.version)
    errors.push(invalid(`${path}.apiVersion`, owner.apiVersion, "must be <group>/<version> or <version>"));
  for (const field of ["kind", "name", "uid"] as const) if (!owner[field]) errors.push(required(`${path}.${field}`, NOT_EMPTY));
  if (owner.apiVersion === "v1" && owner.kind === "Event")
    errors.push(invalid(path, owner as Json, "/v1, Kind=Event is disallowed from being an owner"));
  return errors;
}

function finalizerErrors(finalizers: readonly string[], path: string): Errors {
  if (finalizers.length === 0) return NONE;
  const errors: FieldError[] = finalizers.flatMap((f) => qualifiedNameErrors(f).map((text) => invalid(path, f, text)));
  if (finalizers.includes(ORPHAN) && finalizers.includes(FOREGROUND))
    errors.push(invalid(path, [...finalizers], `finalizer ${ORPHAN} and ${FOREGROUND} cannot be both set`));
  return errors;
}
/** Kubernetes' own names, or names with a domain. */
export const standardFinalizerErrors = (finalizer: string, path: string): Errors =>
  finalizer.includes("/") || STANDARD_FINALIZERS.includes(finalizer)
    ? []
    : [invalid(path, finalizer, "name is neither a standard finalizer name nor is it fully qualified")];
const standardErrors = (finalizers: readonly string[], path: string): Errors =>
  finalizers.length === 0 ? NONE : finalizers.flatMap((f, i) => standardFinalizerErrors(f, `${path}[${i}]`));
/** The part of `standardFinalizers`, where all else was found right. */
export const finalizerNameErrors = (meta: ObjectMeta): Errors => standardErrors(meta.finalizers ?? [], "metadata.finalizers");

/** What nearly every entry is: its texts are looked at only when there may be something wrong. */
const isGoodEntry = ({ operation, fieldsType, manager = "", subresource = "" }: ManagedFieldsEntry): boolean =>
  (operation === "Update" || operation === "Apply") &&
  fieldsType === "FieldsV1" &&
  manager.length <= MANAGER_BYTES_MAX &&
  PRINTABLE_ASCII.test(manager) &&
  byteLength(subresource) <= SUBRESOURCE_BYTES_MAX;
function managedErrors(entries: readonly ManagedFieldsEntry[], path: string): Errors {
  if (entries.every(isGoodEntry)) return NONE;
  return entries.flatMap((entry, i) => {
    const at = `${path}[${i}]`;
    const errors: FieldError[] = [];
    const operation = entry.operation ?? "";
    if (operation === "") errors.push(required(`${at}.operation`, NOT_EMPTY));
    else pushAll(errors, oneOf(`${at}.operation`, operation, ["Apply", "Update"]));
    if (entry.fieldsType && entry.fieldsType !== "FieldsV1")
      errors.push(invalid(`${at}.fieldsType`, entry.fieldsType, "must be `FieldsV1`"));
    pushAll(errors, managerErrors(entry.manager ?? "", `${at}.manager`));
    if (byteLength(entry.subresource ?? "") > SUBRESOURCE_BYTES_MAX) errors.push(tooLong(`${at}.subresource`, SUBRESOURCE_BYTES_MAX));
    return errors;
  });
}
/** A field manager's name: of an entry, and of a request's options. */
function managerErrors(manager: string, path: string): Errors {
  const errors: FieldError[] = byteLength(manager) > MANAGER_BYTES_MAX ? [tooLong(path, MANAGER_BYTES_MAX)] : [];
  if (PRINTABLE_ASCII.test(manager)) return errors;
  let position = 0;
  for (const c of manager) {
    const code = (c.codePointAt(0) as number).toString(16).toUpperCase().padStart(4, "0");
    if (UNPRINTABLE.test(c)) errors.push(invalid(path, manager, `invalid character U+${code} (at position ${position})`));
    position += byteLength(c);
  }
  return errors;
}
