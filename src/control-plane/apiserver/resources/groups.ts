import { RESOURCES, type Resource, UNSTORED } from "../../../kube/api/index.ts";
import { equalJson, type KubeObject, pathSegmentErrors, secondsText } from "../../../kube/meta/index.ts";
import { signingRequest, signingRequestParts } from "./certificates.ts";
import { EVENT_CONVERSION, HPA_V1_CONVERSION } from "./conversions.ts";
import { EVENT_LABELS, EVENT_TTL_SECONDS, eventStrategy } from "./core.ts";
import { deviceTaintRule, resourceClaim, resourceClaimStatus, resourceSlice } from "./devices.ts";
import { endpointSlice } from "./endpoint-slices.ts";
import { podCertificateRequest, podCertificateStatus } from "./pod-certificates.ts";
import { at, builtin } from "./row.ts";
import { ofField, scale, spec, status, withStatus } from "./strategies.ts";
import type { ResourceRow, Strategy } from "./types.ts";
import { daemonSet, job } from "./workloads.ts";

const review = (of: Resource): ResourceRow => builtin(of, { prefix: "none", verbs: ["create"] });
const conditional: Strategy = { conditionalUpdate: true };
const generationOfSpec: Strategy = { generation: ofField("spec") };
const object: Strategy = { deleteAnswers: "object" };
const policy: Strategy = { conditionalUpdate: true, generation: ofField("spec") };
/** What this server serves itself is always there. */
const LOCAL = { type: "Available", status: "True", reason: "Local", message: "Local APIServices are always available" };
const webhooks: Strategy = { conditionalUpdate: true, generation: ofField("webhooks") };
const createOnUpdate: Strategy = { createOnUpdate: true };
const extensions = { categories: ["api-extensions"] } as const;

function countSpecChange(o: KubeObject, old: KubeObject): void {
  if (!equalJson(spec(o), spec(old))) o.metadata.generation = (old.metadata.generation ?? 0) + 1;
}
/** Its generation is counted from the first change on, not from creation. */
const csiDriver: Strategy = { prepareForUpdate: countSpecChange };
const horizontalPodAutoscaler = withStatus({
  generationOf: "none",
  prepareForCreate: (o, { release }) => {
    if (release.isOn("HPAGeneration")) setGeneration(o);
  },
  prepareForUpdate: (o, old, { release }) => {
    if (release.isOn("HPAGeneration")) countSpecChange(o, old);
  },
});
const bySigner = { "spec.signerName": (o: KubeObject) => at(o, "spec", "signerName") };

/** Every group but the core one, in discovery's order. */
export const GROUPS: readonly ResourceRow[] = [
  builtin(RESOURCES.apiServices, {
    ...extensions,
    prefix: "apiregistration.k8s.io/apiservices",
    strategy: withStatus({
      generationOf: "none",
      conditionalUpdate: true,
      nameErrors: pathSegmentErrors,
      prepareForCreate: (o, { nowMs }) => {
        if (spec(o)["service"] === undefined) o["status"] = { conditions: [{ ...LOCAL, lastTransitionTime: secondsText(nowMs) }] };
      },
    }),
    subresources: [status({ keepsMeta: true })],
  }),

  builtin(RESOURCES.controllerRevisions),
  builtin(RESOURCES.daemonSets, { short: ["ds"], all: true, strategy: daemonSet, subresources: [status()] }),
  builtin(RESOURCES.deployments, {
    short: ["deploy"],
    all: true,
    strategy: withStatus({ generationOf: { of: (o) => [o["spec"] as never, (o.metadata.annotations ?? {}) as never] } }),
    subresources: [scale, status({ reset: [["spec"], ["metadata", "labels"]], prepare: (o, old) => keepLabels(o, old) })],
  }),
  builtin(RESOURCES.replicaSets, { short: ["rs"], all: true, strategy: withStatus(), subresources: [scale, status()] }),
  builtin(RESOURCES.statefulSets, { short: ["sts"], all: true, strategy: withStatus(), subresources: [scale, status()] }),

  builtin(RESOURCES.groupEvents, {
    short: ["ev"],
    ttlSeconds: EVENT_TTL_SECONDS,
    stored: { group: "", version: "v1", kind: "Event" },
    conversions: { v1: EVENT_CONVERSION },
    strategy: eventStrategy,
    labels: EVENT_LABELS.events,
  }),

  review(UNSTORED.selfSubjectReviews),
  review(UNSTORED.tokenReviews),
  review(UNSTORED.localSubjectAccessReviews),
  review(UNSTORED.selfSubjectAccessReviews),
  review(UNSTORED.selfSubjectRulesReviews),
  review(UNSTORED.subjectAccessReviews),

  builtin(RESOURCES.horizontalPodAutoscalers, {
    versions: ["v2", "v1"],
    conversions: { v1: HPA_V1_CONVERSION },
    short: ["hpa"],
    all: true,
    strategy: horizontalPodAutoscaler,
    subresources: [status()],
  }),

  builtin(RESOURCES.cronJobs, { short: ["cj"], all: true, strategy: withStatus(), subresources: [status()] }),
  builtin(RESOURCES.jobs, {
    all: true,
    strategy: job,
    subresources: [status()],
    labels: { of: { "status.successful": (o) => at(o, "status", "succeeded") ?? 0 } },
  }),

  builtin(RESOURCES.certificateSigningRequests, {
    short: ["csr"],
    strategy: signingRequest,
    subresources: signingRequestParts,
    labels: { only: "name", of: bySigner },
  }),
  builtin(RESOURCES.clusterTrustBundles, { gate: "ClusterTrustBundle", strategy: conditional, labels: { only: "name", of: bySigner } }),
  builtin(RESOURCES.podCertificateRequests, {
    gate: "PodCertificateRequest",
    strategy: podCertificateRequest,
    subresources: [podCertificateStatus],
    labels: {
      only: "name",
      of: { ...bySigner, "spec.podName": (o) => at(o, "spec", "podName"), "spec.nodeName": (o) => at(o, "spec", "nodeName") },
    },
  }),

  builtin(RESOURCES.ingressClasses, { strategy: generationOfSpec }),
  builtin(RESOURCES.ingresses, {
    short: ["ing"],
    prefix: "ingress",
    strategy: withStatus(),
    subresources: [status()],
  }),
  builtin(RESOURCES.ipAddresses, {
    short: ["ip"],
    strategy: { literalGenerateName: true },
  }),
  builtin(RESOURCES.networkPolicies, { short: ["netpol"], strategy: generationOfSpec }),
  builtin(RESOURCES.serviceCidrs, {
    strategy: withStatus({ generationOf: "none" }),
    subresources: [status({ keepsMeta: true })],
  }),

  builtin(RESOURCES.podDisruptionBudgets, {
    short: ["pdb"],
    strategy: withStatus({ conditionalUpdate: true, nameErrors: pathSegmentErrors }),
    subresources: [status()],
  }),

  builtin(RESOURCES.clusterRoleBindings, { strategy: createOnUpdate }),
  builtin(RESOURCES.clusterRoles, { strategy: createOnUpdate }),
  builtin(RESOURCES.roleBindings, { strategy: createOnUpdate }),
  builtin(RESOURCES.roles, { strategy: createOnUpdate }),

  builtin(RESOURCES.csiDrivers, {
    strategy: { ...object, conditionalUpdate: true, ...csiDriver },
  }),
  builtin(RESOURCES.csiNodes, {
    strategy: withStatus({ ...object, generationOf: "none", conditionalUpdate: true }),
    subresources: [status({ keepsMeta: true })],
  }),
  builtin(RESOURCES.csiStorageCapacities, { strategy: conditional }),
  builtin(RESOURCES.storageClasses, { short: ["sc"], strategy: object }),
  builtin(RESOURCES.volumeAttachments, {
    strategy: withStatus({ generationOf: "none", deleteAnswers: "object", conditionalUpdate: true }),
    subresources: [status({ keepsMeta: true })],
  }),
  builtin(RESOURCES.volumeAttributesClasses, { short: ["vac"], strategy: object }),

  builtin(RESOURCES.mutatingAdmissionPolicies, { ...extensions, strategy: policy }),
  builtin(RESOURCES.mutatingAdmissionPolicyBindings, {
    ...extensions,
    strategy: policy,
  }),
  builtin(RESOURCES.mutatingWebhookConfigurations, {
    ...extensions,
    strategy: webhooks,
  }),
  builtin(RESOURCES.validatingAdmissionPolicies, {
    ...extensions,
    strategy: withStatus({ conditionalUpdate: true }),
    subresources: [{ ...status({ keepsMeta: true }), createOnApply: true }],
  }),
  builtin(RESOURCES.validatingAdmissionPolicyBindings, {
    ...extensions,
    strategy: policy,
  }),
  builtin(RESOURCES.validatingWebhookConfigurations, {
    ...extensions,
    strategy: webhooks,
  }),

  builtin(RESOURCES.customResourceDefinitions, {
    ...extensions,
    prefix: "apiextensions.k8s.io/customresourcedefinitions",
    short: ["crd", "crds"],
    strategy: withStatus({ conditionalUpdate: true }),
    subresources: [status()],
  }),

  builtin(RESOURCES.priorityClasses, {
    short: ["pc"],
    strategy: { prepareForCreate: (o) => setGeneration(o) },
  }),
  builtin(RESOURCES.leases, { strategy: { createOnUpdate: true, conditionalUpdate: true } }),
  builtin(RESOURCES.runtimeClasses, { strategy: { createOnUpdate: true, conditionalUpdate: true } }),
  builtin(RESOURCES.endpointSlices, { strategy: endpointSlice }),

  builtin(RESOURCES.deviceClasses, { strategy: { ...object, ...generationOfSpec } }),
  builtin(RESOURCES.deviceTaintRules, {
    gate: "DRADeviceTaintRules",
    strategy: deviceTaintRule,
    subresources: [status({ keepsMeta: true })],
  }),
  builtin(RESOURCES.resourceClaims, {
    strategy: resourceClaim,
    subresources: [resourceClaimStatus],
  }),
  builtin(RESOURCES.resourceClaimTemplates, { strategy: object }),
  builtin(RESOURCES.resourceSlices, {
    strategy: resourceSlice,
    labels: {
      only: "name",
      of: {
        "spec.nodeName": (o) => at(o, "spec", "nodeName"),
        "spec.driver": (o) => at(o, "spec", "driver"),
        "spec.pool.name": (o) => at(o, "spec", "pool", "name"),
      },
    },
  }),

  builtin(RESOURCES.flowSchemas, {
    strategy: withStatus(),
    subresources: [status({ keepsMeta: true, prepare: keepUid })],
  }),
  builtin(RESOURCES.priorityLevelConfigurations, {
    strategy: withStatus(),
    subresources: [status({ keepsMeta: true, prepare: keepUid })],
  }),

  builtin(RESOURCES.storageVersionMigrations, {
    gate: "StorageVersionMigrator",
    strategy: withStatus({ generationOf: "none", conditionalUpdate: true }),
    subresources: [status({ keepsMeta: true })],
  }),
];

/** Kubernetes ignores all metadata in a status patch of the flow control kinds, even another UID. */
function keepUid(o: KubeObject, old: KubeObject): void {
  o.metadata.uid = old.metadata.uid ?? "";
}
function keepLabels(o: KubeObject, old: KubeObject): void {
  if (old.metadata.labels === undefined) delete o.metadata.labels;
  else o.metadata.labels = old.metadata.labels;
}
function setGeneration(o: KubeObject): void {
  o.metadata.generation = 1;
}
