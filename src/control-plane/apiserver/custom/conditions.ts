import { X509Certificate } from "node:crypto";
import { aggregate, equalJson, invalid, type JsonObject, type KubeObject, textOf } from "../../../kube/meta/index.ts";
import { pushAll } from "../../../lib/base/index.ts";
import { type Approval, approvalOf, isProtected } from "./approval.ts";
import { structuralErrors, unreadable } from "./checks/structural.ts";
import { child, conditionOf, flag, objects, specOf, statusOf, text, texts } from "./read.ts";

/** Names that the other definitions of a group have. */
interface TakenNames {
  readonly resources: ReadonlySet<string>;
  readonly kinds: ReadonlySet<string>;
}
export function takenNames(accepted: readonly JsonObject[]): TakenNames {
  const resources = accepted.flatMap((n) => [text(n, "plural"), text(n, "singular"), ...texts(n, "shortNames")]);
  return { resources: new Set(resources), kinds: new Set(accepted.flatMap((n) => [text(n, "kind"), text(n, "listKind")])) };
}
export const acceptedNames = (crd: KubeObject): JsonObject => child(statusOf(crd), "acceptedNames") ?? {};

interface Condition {
  readonly type: string;
  readonly status: "True" | "False" | "Unknown";
  readonly reason: string;
  readonly message: string;
}

/** The definition's status with current names and conditions; the same object if it is up to date. `now`: RFC 3339. */
export function settledStatus(crd: KubeObject, taken: TakenNames, now: string): JsonObject {
  let status = statusOf(crd);
  if (!equalJson(child(specOf(crd), "names"), acceptedNames(crd))) status = withNames(crd, status, taken, now);
  status = established(crd, status, now);
  status = withOrWithout(status, NON_STRUCTURAL, nonStructural(crd), now);
  return withOrWithout(status, CONFORMANT, approval(crd), now);
}

/** Puts a condition in; the same status when nothing in it is new. */
export function withCondition(status: JsonObject, condition: Condition, now: string): JsonObject {
  const all = objects(status, "conditions");
  const old = all.find((c) => c["type"] === condition.type);
  if (old?.["status"] === condition.status && old["reason"] === condition.reason && old["message"] === condition.message) return status;
  const changed = old?.["status"] !== condition.status;
  const { type, status: value, reason, message } = condition;
  const since = changed ? now : (old?.["lastTransitionTime"] ?? now);
  const next: JsonObject = { type, status: value, lastTransitionTime: since, reason, message };
  return { ...status, conditions: old ? all.map((c) => (c === old ? next : c)) : [...all, next] };
}

/** A condition that only some definitions have goes when its reason does. */
function withOrWithout(status: JsonObject, type: string, condition: Condition | undefined, now: string): JsonObject {
  if (condition !== undefined) return withCondition(status, condition, now);
  const all = objects(status, "conditions");
  const left = all.filter((c) => c["type"] !== type);
  return left.length === all.length ? status : { ...status, conditions: left };
}

function withNames(crd: KubeObject, status: JsonObject, taken: TakenNames, now: string): JsonObject {
  const { names, conflict } = namesOf(crd, taken);
  const accepted: Condition = conflict ?? { type: "NamesAccepted", status: "True", reason: "NoConflicts", message: "no conflicts found" };
  const named = withCondition({ ...status, acceptedNames: names }, accepted, now);
  const installing: Condition = { type: "Established", status: "False", reason: "NotAccepted", message: "not all names are accepted" };
  return conditionOf(crd, "Established") === undefined && conflict ? withCondition(named, installing, now) : named;
}

/** Accepts each available name, even if others are taken. */
function namesOf(crd: KubeObject, taken: TakenNames): { readonly names: JsonObject; readonly conflict: Condition | undefined } {
  const wanted = child(specOf(crd), "names") ?? {};
  const had = acceptedNames(crd);
  const names: JsonObject = { ...had };
  let conflict: Condition | undefined;
  const refuse = (reason: string, message: string): void => {
    conflict = { type: "NamesAccepted", status: "False", reason, message };
  };
  const settle = (field: string, reason: string, others: ReadonlySet<string>): void => {
    const name = text(wanted, field);
    if (name !== text(had, field) && others.has(name)) refuse(reason, inUse(name));
    else names[field] = name;
  };
  settle("plural", "PluralConflict", taken.resources);
  settle("singular", "SingularConflict", taken.resources);
  const own = new Set(texts(had, "shortNames"));
  const lost = texts(wanted, "shortNames").filter((n) => !own.has(n) && taken.resources.has(n));
  if (lost.length > 0) refuse("ShortNamesConflict", aggregate(lost.map(inUse)));
  else setList(names, "shortNames", texts(wanted, "shortNames"));
  settle("kind", "KindConflict", taken.kinds);
  settle("listKind", "ListKindConflict", taken.kinds);
  setList(names, "categories", texts(wanted, "categories"));
  return { names: inOrder(names), conflict };
}
const inUse = (name: string): string => `${JSON.stringify(name)} is already in use`;
function setList(names: JsonObject, field: string, list: readonly string[]): void {
  if (list.length === 0) delete names[field];
  else names[field] = [...list];
}
const ORDER = ["plural", "singular", "shortNames", "kind", "listKind", "categories"];
const inOrder = (names: JsonObject): JsonObject =>
  Object.fromEntries(ORDER.flatMap((f) => (names[f] === undefined ? [] : [[f, names[f]]])));

/** Once its names were accepted, a definition stays established for ever. */
function established(crd: KubeObject, status: JsonObject, now: string): JsonObject {
  const of = (type: string) => objects(status, "conditions").find((c) => c["type"] === type)?.["status"];
  if (of("NamesAccepted") !== "True" || of("Established") === "True") return status;
  if (hasBrokenBundle(crd)) {
    const broken = { reason: "InvalidCABundle", message: "The conversion webhook CABundle is invalid" };
    return withCondition(status, { type: "Established", status: "False", ...broken }, now);
  }
  const message = "the initial names have been accepted";
  return withCondition(status, { type: "Established", status: "True", reason: "InitialNamesAccepted", message }, now);
}

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g;
/** Whether the conversion webhook's CA bundle is invalid, so that no call could succeed. New definitions with one are refused; stored ones may have it. */
function hasBrokenBundle(crd: KubeObject): boolean {
  const webhook = child(child(specOf(crd), "conversion") ?? {}, "webhook") ?? {};
  const bundle = text(child(webhook, "clientConfig") ?? {}, "caBundle");
  if (bundle === "") return false;
  return !(Buffer.from(bundle, "base64").toString("latin1").match(CERTIFICATE) ?? []).some(isCertificate);
}
function isCertificate(pem: string): boolean {
  try {
    return new X509Certificate(pem).serialNumber !== "";
  } catch {
    return false;
  }
}

const NON_STRUCTURAL = "NonStructuralSchema";
const CONFORMANT = "KubernetesAPIApprovalPolicyConformant";
/** Only old definitions can have this condition: without that field, Kubernetes never took a schema that is not structural. */
function nonStructural(crd: KubeObject): Condition | undefined {
  const spec = specOf(crd);
  if (!flag(spec, "preserveUnknownFields")) return undefined;
  const errors = [invalid("spec.preserveUnknownFields", true, "must be false")];
  for (const [i, version] of objects(spec, "versions").entries()) {
    const schema = child(child(version, "schema") ?? {}, "openAPIV3Schema");
    if (schema === undefined) continue;
    const why = unreadable(schema);
    if (why !== undefined) {
      const message = `failed to check validation schema for version ${text(version, "name")}: ${why}`;
      return { type: NON_STRUCTURAL, status: "Unknown", reason: "StructuralError", message };
    }
    pushAll(errors, structuralErrors(schema, `spec.versions[${i}].schema.openAPIV3Schema`));
  }
  return { type: NON_STRUCTURAL, status: "True", reason: "Violations", message: aggregate(errors.map(textOf)) };
}
const APPROVALS: Readonly<Record<Approval, Pick<Condition, "status" | "reason">>> = {
  missing: { status: "False", reason: "MissingAnnotation" },
  invalid: { status: "False", reason: "InvalidAnnotation" },
  approved: { status: "True", reason: "ApprovedAnnotation" },
  bypassed: { status: "False", reason: "UnapprovedAnnotation" },
};
function approval(crd: KubeObject): Condition | undefined {
  if (!isProtected(text(specOf(crd), "group"))) return undefined;
  const { state, reason } = approvalOf(crd);
  return { type: CONFORMANT, ...APPROVALS[state], message: reason };
}

// ---------------------------------------------------------------- deletion

export const CLEANUP = "customresourcecleanup.apiextensions.k8s.io";
const terminating = (status: "True" | "False", reason: string, message: string): Condition => ({
  type: "Terminating",
  status,
  reason,
  message,
});
export const PENDING = terminating(
  "True",
  "InstanceDeletionPending",
  "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon",
);
export const IN_PROGRESS = terminating("True", "InstanceDeletionInProgress", "CustomResource deletion is in progress");
export const REMAINING = terminating(
  "True",
  "InstanceDeletionCheck",
  "could not confirm zero CustomResources remaining: timed out waiting for the condition",
);
export const COMPLETED = terminating("False", "InstanceDeletionCompleted", "removed all instances");
export const NEVER = terminating("False", "NeverEstablished", "resource was never established");
