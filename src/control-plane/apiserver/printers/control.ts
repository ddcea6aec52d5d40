import type { Json, JsonObject, KubeObject } from "../../../kube/meta/index.ts";
import { pushAll } from "../../../lib/base/index.ts";
import { at, count, int, labels, list, NONE, ofType, strings, text, UNSET } from "./cells.ts";
import { AGE, boolean, CREATED_AT, integer, NAME, NAME_AND_AGE, nameOf, PLAIN_NAME, string, table, wide, wideBoolean } from "./columns.ts";
import { ageOf, humanDuration } from "./duration.ts";
import type { Printer, PrinterTable } from "./types.ts";

const orNotApplicable = (value: Json | undefined): string => (value === undefined || value === null ? "N/A" : String(value));

const subjects = (kind: string, named: (s: JsonObject) => string) => (o: KubeObject) =>
  list(o["subjects"] as Json)
    .filter((s) => s["kind"] === kind)
    .map(named)
    .join(", ");
const nameIn = (s: JsonObject): string => text(s["name"]);
const binding: Printer = table(
  NAME,
  string("Role", (o) => `${text(at(o, "roleRef", "kind"))}/${text(at(o, "roleRef", "name"))}`),
  AGE,
  wide("Users", subjects("User", nameIn)),
  wide("Groups", subjects("Group", nameIn)),
  wide(
    "ServiceAccounts",
    subjects("ServiceAccount", (s) => `${text(s["namespace"])}/${text(s["name"])}`),
  ),
);

/** What was decided, then what came of it; that a condition is there is all that counts. */
function signingState(o: KubeObject): string {
  const conditions = at(o, "status", "conditions");
  const has = (type: string): boolean => ofType(conditions, type) !== undefined;
  const decided = has("Denied") ? "Denied" : has("Approved") ? "Approved" : "Pending";
  return decided + (has("Failed") ? ",Failed" : "") + (text(at(o, "status", "certificate")) === "" ? "" : ",Issued");
}
function requestedDuration(o: KubeObject): string {
  const seconds = at(o, "spec", "expirationSeconds");
  return seconds === undefined || seconds === null ? NONE : humanDuration(Number(seconds) * 1_000);
}

const webhooks = table(
  NAME,
  integer("Webhooks", (o) => count(o["webhooks"] as Json)),
  AGE,
);
const paramKind = string("ParamKind", (o) => {
  const kind = at(o, "spec", "paramKind");
  return kind === undefined ? UNSET : `${text(at(kind, "apiVersion"))}/${text(at(kind, "kind"))}`;
});
function paramRef(o: KubeObject): string {
  const ref = at(o, "spec", "paramRef");
  const name = text(at(ref, "name"));
  if (name !== "") return `${text(at(ref, "namespace"), "*")}/${name}`;
  const selected = at(ref, "selector");
  return selected === undefined ? UNSET : dumped(selected as JsonObject);
}
/** A selector in Kubernetes' debug format. */
function dumped(selector: JsonObject): string {
  const labels = (selector["matchLabels"] ?? {}) as JsonObject;
  const pairs = Object.keys(labels)
    .sort()
    .map((key) => `${key}: ${text(labels[key])},`);
  const expressions = list(selector["matchExpressions"]).map((e) => {
    const values = ((e["values"] ?? []) as string[]).join(" ");
    return `LabelSelectorRequirement{Key:${text(e["key"])},Operator:${text(e["operator"])},Values:[${values}],},`;
  });
  return `&LabelSelector{MatchLabels:map[string]string{${pairs.join("")}},MatchExpressions:[]LabelSelectorRequirement{${expressions.join("")}},}`;
}
const policy = (field: "validations" | "mutations", title: string): Printer =>
  table(
    NAME,
    integer(title, (o) => count(at(o, "spec", field))),
    paramKind,
    AGE,
  );
const policyBinding = table(
  NAME,
  string("PolicyName", (o) => text(at(o, "spec", "policyName"))),
  string("ParamRef", paramRef),
  AGE,
);

const precedence = (o: KubeObject): number => Number(at(o, "spec", "matchingPrecedence") ?? 0);
const flowSchemas: Printer = {
  ...table(
    NAME,
    string("PriorityLevel", (o) => text(at(o, "spec", "priorityLevelConfiguration", "name"))),
    string("MatchingPrecedence", (o) => int(at(o, "spec", "matchingPrecedence"))),
    string("DistinguisherMethod", (o) => text(at(o, "spec", "distinguisherMethod", "type"), NONE)),
    AGE,
    string("MissingPL", (o) => text(ofType(at(o, "status", "conditions"), "Dangling")?.["status"], "?")),
  ),
  order: (a, b) => precedence(a) - precedence(b) || (nameOf(a) < nameOf(b) ? -1 : 1),
};
const limited =
  (...path: readonly string[]) =>
  (o: KubeObject) =>
    at(o, "spec", "limited", ...path) ?? NONE;

function serviceState(o: KubeObject): string {
  const available = ofType(at(o, "status", "conditions"), "Available");
  if (available === undefined) return "Unknown";
  const [status, reason] = [text(available["status"]), text(available["reason"])];
  return status === "True" || reason === "" ? status : `${status} (${reason})`;
}
function claimState(o: KubeObject): string {
  const states = o.metadata.deletionTimestamp ? ["deleted"] : [];
  const allocated = at(o, "status", "allocation") !== undefined;
  if (allocated) pushAll(states, ["allocated", ...(count(at(o, "status", "reservedFor")) > 0 ? ["reserved"] : [])]);
  else if (states.length === 0) states.push("pending");
  return states.join(",");
}

const specField = (title: string, ...path: readonly string[]) => string(title, (o) => text(at(o, "spec", ...path)));
/** Returns the type of the last true condition among `types`. */
function findState(o: KubeObject, types: readonly string[]): Json | undefined {
  const conditions = list(at(o, "status", "conditions"));
  return conditions.findLast((condition) => condition["status"] === "True" && types.includes(text(condition["type"])))?.["type"];
}
function migratedResource(o: KubeObject): string {
  const group = text(at(o, "spec", "resource", "group"));
  return text(at(o, "spec", "resource", "resource")) + (group === "" ? "" : `.${group}`);
}
const servedVersions = (o: KubeObject): string =>
  list(at(o, "spec", "versions"))
    .filter((version) => version["served"] === true)
    .map((version) => text(version["name"]) + (version["storage"] === true ? "(storage)" : ""))
    .sort()
    .join(",");

export const SCALE: Printer = table(
  PLAIN_NAME,
  integer("Desired", (o) => int(at(o, "spec", "replicas"))),
  integer("Available", (o) => int(at(o, "status", "replicas"))),
  AGE,
);

export const CONTROL = {
  podDisruptionBudgets: table(
    NAME,
    string("Min Available", (o) => orNotApplicable(at(o, "spec", "minAvailable"))),
    string("Max Unavailable", (o) => orNotApplicable(at(o, "spec", "maxUnavailable"))),
    integer("Allowed Disruptions", (o) => int(at(o, "status", "disruptionsAllowed"))),
    AGE,
  ),
  roleBindings: binding,
  clusterRoleBindings: binding,
  certificateSigningRequests: table(
    NAME,
    AGE,
    string("SignerName", (o) => text(at(o, "spec", "signerName"), NONE)),
    string("Requestor", (o) => text(at(o, "spec", "username"))),
    string("RequestedDuration", requestedDuration),
    string("Condition", signingState),
  ),
  clusterTrustBundles: table(
    NAME,
    string("SignerName", (o) => text(at(o, "spec", "signerName"), NONE)),
  ),
  podCertificateRequests: table(
    NAME,
    specField("PodName", "podName"),
    specField("ServiceAccountName", "serviceAccountName"),
    specField("NodeName", "nodeName"),
    specField("SignerName", "signerName"),
    string("State", (o) => findState(o, ["Issued", "Denied", "Failed"]) ?? "Pending"),
    string("UnverifiedUserAnnotations", (o) => labels(at(o, "spec", "unverifiedUserAnnotations"))),
  ),
  storageVersionMigrations: table(
    PLAIN_NAME,
    string("Resource", migratedResource),
    string("Status", (o) => findState(o, ["Running", "Failed", "Succeeded"]) ?? "Unknown"),
  ),
  customResourceDefinitions: table(
    NAME,
    specField("Scope", "scope"),
    string("Versions", servedVersions),
    CREATED_AT,
    wide("Group", (o) => text(at(o, "spec", "group"))),
    wide("Kind", (o) => text(at(o, "spec", "names", "kind"))),
    wide("ShortNames", (o) => strings(at(o, "spec", "names", "shortNames")).join(",")),
    wideBoolean("Established", (o) => findState(o, ["Established"]) !== undefined),
  ),
  leases: table(
    NAME,
    string("Holder", (o) => text(at(o, "spec", "holderIdentity"))),
    AGE,
  ),
  mutatingWebhookConfigurations: webhooks,
  validatingWebhookConfigurations: webhooks,
  validatingAdmissionPolicies: policy("validations", "Validations"),
  mutatingAdmissionPolicies: policy("mutations", "Mutations"),
  validatingAdmissionPolicyBindings: policyBinding,
  mutatingAdmissionPolicyBindings: policyBinding,
  flowSchemas: flowSchemas,
  priorityLevelConfigurations: table(
    NAME,
    string("Type", (o) => text(at(o, "spec", "type"))),
    string("NominalConcurrencyShares", limited("nominalConcurrencyShares")),
    string("Queues", limited("limitResponse", "queuing", "queues")),
    string("HandSize", limited("limitResponse", "queuing", "handSize")),
    string("QueueLengthLimit", limited("limitResponse", "queuing", "queueLengthLimit")),
    AGE,
  ),
  priorityClasses: table(
    NAME,
    integer("Value", (o) => int(o["value"] as Json)),
    boolean("Global-Default", (o) => o["globalDefault"] === true),
    AGE,
    string("PreemptionPolicy", (o) => text(o["preemptionPolicy"] as Json)),
  ),
  runtimeClasses: table(
    NAME,
    string("Handler", (o) => text(o["handler"] as Json)),
    AGE,
  ),
  deviceClasses: NAME_AND_AGE,
  deviceTaintRules: table(
    NAME,
    specField("Key", "taint", "key"),
    specField("Value", "taint", "value"),
    specField("Effect", "taint", "effect"),
    string("TimeAdded", (o, nowMs) => {
      const added = text(at(o, "spec", "taint", "timeAdded"));
      return added === "" ? "" : ageOf(added, nowMs);
    }),
    AGE,
  ),
  resourceClaims: table(NAME, string("State", claimState), AGE),
  resourceClaimTemplates: NAME_AND_AGE,
  resourceSlices: table(
    NAME,
    string("Node", (o) => text(at(o, "spec", "nodeName"))),
    string("Driver", (o) => text(at(o, "spec", "driver"))),
    string("Pool", (o) => text(at(o, "spec", "pool", "name"))),
    AGE,
  ),
  apiServices: table(
    NAME,
    string("Service", (o) => {
      const service = at(o, "spec", "service");
      return service === undefined || service === null ? "Local" : `${text(at(service, "namespace"))}/${text(at(service, "name"))}`;
    }),
    string("Available", serviceState),
    AGE,
  ),
} satisfies PrinterTable;
