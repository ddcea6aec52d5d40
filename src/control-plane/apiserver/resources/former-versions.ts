import { isObject, type Json, type JsonObject, type KubeObject } from "../../../kube/meta/index.ts";
import { lookupTable } from "../../../lib/base/index.ts";
import { EVENT_CONVERSION, HPA_V1_CONVERSION } from "./conversions.ts";
import type { Conversion } from "./types.ts";

/** Changes an object of an earlier version into what the stored version has; kind and apiVersion are set by the caller. */
type Renew = (object: JsonObject) => JsonObject;

const child = (o: JsonObject, name: string): JsonObject => (isObject(o[name]) ? (o[name] as JsonObject) : {});
const objects = (o: JsonObject, name: string): readonly JsonObject[] =>
  Array.isArray(o[name]) ? (o[name] as Json[]).filter(isObject) : [];
const toStored =
  ({ toStored: convert }: Conversion): Renew =>
  (o) => {
    const converted = convert([o as unknown as KubeObject]);
    return (Array.isArray(converted) ? converted[0] : o) as JsonObject;
  };
/** The name that a field has now. */
function rename(o: JsonObject, from: string, to: string): void {
  if (o[from] === undefined) return;
  o[to] ??= o[from];
  delete o[from];
}

// ---------------------------------------------------------------- Ingress

function backend(o: JsonObject): void {
  const { serviceName = "", servicePort = 0 } = o;
  delete o["serviceName"];
  delete o["servicePort"];
  if (serviceName === "" && (servicePort === 0 || servicePort === "")) return;
  const port = typeof servicePort === "number" ? { number: servicePort } : { name: servicePort };
  o["service"] = { name: serviceName, port } as JsonObject;
}
function ingress(o: JsonObject): JsonObject {
  const spec = child(o, "spec");
  rename(spec, "backend", "defaultBackend");
  if (isObject(spec["defaultBackend"])) backend(spec["defaultBackend"]);
  for (const rule of objects(spec, "rules"))
    for (const path of objects(child(rule, "http"), "paths")) {
      path["pathType"] ??= "ImplementationSpecific";
      backend(child(path, "backend"));
    }
  return o;
}

// ---------------------------------------------------------------- custom resource definitions

/** What every version had in common stands in each now. */
const OF_ALL_VERSIONS = {
  subresources: "subresources",
  validation: "schema",
  additionalPrinterColumns: "additionalPrinterColumns",
} as const;
function definition(o: JsonObject): JsonObject {
  const spec = child(o, "spec");
  const names = child(spec, "names");
  const kind = String(names["kind"] ?? "");
  spec["scope"] ??= "Namespaced";
  names["singular"] ??= kind.toLowerCase();
  names["listKind"] ??= `${kind}List`;
  spec["preserveUnknownFields"] ??= true;
  if (objects(spec, "versions").length === 0 && spec["version"] !== undefined)
    spec["versions"] = [{ name: spec["version"], served: true, storage: true }];
  delete spec["version"];
  const versions = objects(spec, "versions");
  for (const [from, to] of [...Object.entries(OF_ALL_VERSIONS), ["selectableFields", "selectableFields"] as const]) {
    const common = spec[from];
    delete spec[from];
    if (common !== undefined) for (const version of versions) version[to] ??= structuredClone(common);
  }
  for (const version of versions) for (const column of objects(version, "additionalPrinterColumns")) rename(column, "JSONPath", "jsonPath");
  conversionOf(spec);
  const status = child(o, "status");
  const stored = versions.find((version) => version["storage"] === true);
  if (objects(status, "storedVersions").length === 0 && !Array.isArray(status["storedVersions"]) && stored !== undefined)
    o["status"] = { ...status, storedVersions: [stored["name"] as Json] };
  return o;
}
function conversionOf(spec: JsonObject): void {
  const { strategy = "None", webhookClientConfig, conversionReviewVersions } = child(spec, "conversion");
  if (strategy !== "Webhook") {
    spec["conversion"] = { strategy };
    return;
  }
  const clientConfig = webhookClientConfig === undefined ? {} : { clientConfig: webhookClientConfig };
  spec["conversion"] = { strategy, webhook: { ...clientConfig, conversionReviewVersions: conversionReviewVersions ?? ["v1beta1"] } };
}

// ---------------------------------------------------------------- disruption budgets

const EMPTY_SELECTOR = "pdb.kubernetes.io/deprecated-v1beta1-empty-selector-match";
/** An empty selector used to select nothing, and selects everything now. */
function budget(o: JsonObject): JsonObject {
  const spec = child(o, "spec");
  const { selector } = spec;
  if (!isObject(selector)) return o;
  const expressions = objects(selector, "matchExpressions");
  const isEmpty = expressions.length === 0 && Object.keys(child(selector, "matchLabels")).length === 0;
  if (isEmpty) spec["selector"] = { matchExpressions: [{ key: EMPTY_SELECTOR, operator: "Exists" }] };
  else if (expressions.some(({ key }) => key === EMPTY_SELECTOR)) {
    const { matchExpressions: _, ...rest } = selector;
    const left = expressions.filter(({ key }) => key !== EMPTY_SELECTOR);
    spec["selector"] = left.length === 0 ? rest : { ...rest, matchExpressions: [...left] };
  }
  return o;
}

// ---------------------------------------------------------------- endpoint slices

const ZONE = "topology.kubernetes.io/zone";
const HOST = "kubernetes.io/hostname";
function slice(o: JsonObject): JsonObject {
  for (const endpoint of objects(o, "endpoints")) {
    const { [ZONE]: zone, ...topology } = child(endpoint, "topology");
    delete endpoint["topology"];
    if (zone !== undefined) endpoint["zone"] = zone;
    if (topology[HOST] === endpoint["nodeName"]) delete topology[HOST];
    if (Object.keys(topology).length > 0) endpoint["deprecatedTopology"] = topology;
  }
  return o;
}

// ---------------------------------------------------------------- devices

const OF_REQUEST = ["deviceClassName", "selectors", "allocationMode", "count", "adminAccess", "tolerations", "capacity"] as const;
function claim(spec: JsonObject): void {
  for (const request of objects(child(spec, "devices"), "requests")) {
    const exactly: JsonObject = {};
    for (const name of OF_REQUEST) {
      const value = request[name];
      if (value !== undefined && value !== "") exactly[name] = value;
      delete request[name];
    }
    if (Object.keys(exactly).length > 0) request["exactly"] = exactly;
  }
}
function deviceSlice(o: JsonObject): JsonObject {
  for (const device of objects(child(o, "spec"), "devices")) {
    const basic = child(device, "basic");
    delete device["basic"];
    Object.assign(device, basic);
  }
  return o;
}

// ---------------------------------------------------------------- others

/** Their selector was that of the template, if none was named. */
const workload: Renew = (o) => {
  const spec = child(o, "spec");
  const labels = child(child(child(spec, "template"), "metadata"), "labels");
  if (spec["selector"] === undefined && Object.keys(labels).length > 0) spec["selector"] = { matchLabels: { ...labels } };
  delete spec["rollbackTo"];
  delete spec["templateGeneration"];
  return o;
};
/** Defaults that later versions changed. */
const webhooks: Renew = (o) => {
  for (const webhook of objects(o, "webhooks")) {
    const given = { ...webhook };
    const defaults = { failurePolicy: "Ignore", matchPolicy: "Exact", sideEffects: "Unknown", timeoutSeconds: 30 };
    Object.assign(webhook, defaults, { admissionReviewVersions: ["v1beta1"] }, given);
  }
  return o;
};
const subjects: Renew = (o) => {
  for (const subject of objects(o, "subjects")) {
    const group = String(subject["apiVersion"] ?? "").split("/");
    delete subject["apiVersion"];
    const isPerson = subject["kind"] === "User" || subject["kind"] === "Group";
    if (isPerson) subject["apiGroup"] = "rbac.authorization.k8s.io";
    else if (subject["kind"] !== "ServiceAccount" && group.length === 2) subject["apiGroup"] = group[0] as string;
    if (subject["kind"] === "User" && subject["name"] === "*") Object.assign(subject, { kind: "Group", name: "system:authenticated" });
  }
  return o;
};
const priorityLevel: Renew = (o) => {
  rename(child(child(o, "spec"), "limited"), "assuredConcurrencyShares", "nominalConcurrencyShares");
  return o;
};
const runtimeClass: Renew = ({ spec, ...o }) => {
  const { runtimeHandler = "", ...rest } = isObject(spec) ? spec : {};
  return { ...o, handler: runtimeHandler, ...rest };
};
const signingRequest: Renew = (o) => {
  child(o, "spec")["signerName"] ??= "kubernetes.io/legacy-unknown";
  return o;
};

const EVENT = toStored(EVENT_CONVERSION);
/**
 * The key is the apiVersion and the kind. Other versions need no conversion, because their fields are those of the stored one. That
 * includes the beta versions in which Kubernetes 1.37 stores the kinds that it serves as v1 for the first time.
 */
const RENEW: Readonly<Record<string, Renew | undefined>> = lookupTable({
  "admissionregistration.k8s.io/v1beta1 MutatingWebhookConfiguration": webhooks,
  "admissionregistration.k8s.io/v1beta1 ValidatingWebhookConfiguration": webhooks,
  "apiextensions.k8s.io/v1beta1 CustomResourceDefinition": definition,
  "apps/v1beta1 Deployment": workload,
  "apps/v1beta1 StatefulSet": workload,
  "autoscaling/v1 HorizontalPodAutoscaler": toStored(HPA_V1_CONVERSION),
  "certificates.k8s.io/v1beta1 CertificateSigningRequest": signingRequest,
  "discovery.k8s.io/v1beta1 EndpointSlice": slice,
  "events.k8s.io/v1 Event": EVENT,
  "events.k8s.io/v1beta1 Event": EVENT,
  "extensions/v1beta1 DaemonSet": workload,
  "extensions/v1beta1 Deployment": workload,
  "extensions/v1beta1 Ingress": ingress,
  "extensions/v1beta1 ReplicaSet": workload,
  "flowcontrol.apiserver.k8s.io/v1beta1 PriorityLevelConfiguration": priorityLevel,
  "flowcontrol.apiserver.k8s.io/v1beta2 PriorityLevelConfiguration": priorityLevel,
  "networking.k8s.io/v1beta1 Ingress": ingress,
  "node.k8s.io/v1alpha1 RuntimeClass": runtimeClass,
  "policy/v1beta1 PodDisruptionBudget": budget,
  "rbac.authorization.k8s.io/v1alpha1 ClusterRoleBinding": subjects,
  "rbac.authorization.k8s.io/v1alpha1 RoleBinding": subjects,
  "resource.k8s.io/v1beta1 ResourceClaim": (o) => {
    claim(child(o, "spec"));
    return o;
  },
  "resource.k8s.io/v1beta1 ResourceClaimTemplate": (o) => {
    claim(child(child(o, "spec"), "spec"));
    return o;
  },
  "resource.k8s.io/v1beta1 ResourceSlice": deviceSlice,
});

/** Brings a stored object of an earlier version to the fields of the stored one, as Kubernetes converts it. May change `object`. */
export function renewVersion(object: KubeObject): KubeObject {
  const renew = RENEW[`${object.apiVersion} ${object.kind}`];
  return renew === undefined ? object : (renew(object as unknown as JsonObject) as unknown as KubeObject);
}
