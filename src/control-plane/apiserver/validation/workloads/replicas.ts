import { dnsSubdomainErrors, type JsonObject, type KubeObject, required } from "../../../../kube/meta/index.ts";
import type { PodOptions } from "../pods/options.ts";
import { templateErrors, templateLabels } from "../pods/template.ts";
import { podOptions } from "../pods/tolerated.ts";
import { templateWarnings } from "../pods/warnings.ts";
import { child, entries, optionalWhole, whole } from "../shared/read.ts";
import { type Errors, nonNegative } from "../shared/rules.ts";
import type { KindRules } from "../types.ts";
import {
  alwaysErrors,
  boundedBy,
  counters,
  mismatchError,
  nameWarnings,
  selectedTemplate,
  selectorImmutable,
  selectorRules,
  selects,
  specOf,
  statusOf,
  templateOf,
  workloadWarnings,
} from "./parts.ts";

// ---------------------------------------------------------------- replication controllers

function controllerErrors(o: KubeObject, options: PodOptions): Errors {
  const spec = specOf(o);
  const template = child(spec, "template");
  const replicas = optionalWhole(spec, "replicas");
  const selector = entries(spec, "selector");
  return [
    ...nonNegative("spec.minReadySeconds", whole(spec, "minReadySeconds")),
    ...(selector.length === 0 ? [required("spec.selector")] : []),
    ...(replicas === undefined ? [required("spec.replicas")] : nonNegative("spec.replicas", replicas)),
    ...(template === undefined ? [required("spec.template")] : controlledTemplate(template, spec, options)),
  ];
}
function controlledTemplate(template: JsonObject, spec: JsonObject, options: PodOptions): Errors {
  const selector = child(spec, "selector") ?? {};
  const differs = !selects({ matchLabels: selector }, templateLabels(template));
  return [
    ...(differs ? [mismatchError(template, "spec.template")] : []),
    ...templateErrors(template, "spec.template", options),
    ...alwaysErrors(template, "spec.template", "ReplicationController"),
  ];
}
const countErrors = (o: KubeObject, ...more: readonly string[]): Errors => [
  ...counters(statusOf(o), "replicas", "fullyLabeledReplicas", "readyReplicas", "availableReplicas", "observedGeneration", ...more),
  ...boundedBy(statusOf(o), ["fullyLabeledReplicas", "readyReplicas", "availableReplicas"], "readyReplicas"),
];
export const REPLICATION_CONTROLLER: KindRules = {
  // Only full names are checked, not prefixes for generated names.
  name: (name, prefix) =>
    prefix
      ? []
      : dnsSubdomainErrors(name, false).map((m) => m.replace(" characters", m.startsWith("must be no more") ? " bytes" : " characters")),
  create: (o, context) => controllerErrors(o, podOptions(context)),
  update: (o, old, context) => controllerErrors(o, podOptions(context, templateOf(old))),
  parts: { status: (o) => countErrors(o) },
  warnings: (o, old) => {
    if (old === undefined) return [...nameWarnings(o), ...templateWarnings(templateOf(o), "spec.template")];
    // Warns about the old template, as Kubernetes does.
    return o.metadata.generation === old.metadata.generation ? [] : templateWarnings(templateOf(old), "spec.template");
  },
};

// ---------------------------------------------------------------- replica sets

function setErrors(o: KubeObject, options: PodOptions): Errors {
  const spec = specOf(o);
  return [
    ...nonNegative("spec.replicas", whole(spec, "replicas")),
    ...nonNegative("spec.minReadySeconds", whole(spec, "minReadySeconds")),
    ...selectorRules(spec, "deployment"),
    ...selectedTemplate(spec, options),
  ];
}
export const REPLICA_SET: KindRules = {
  create: (o, context) => setErrors(o, podOptions(context)),
  update: (o, old, context) => [...setErrors(o, podOptions(context, templateOf(old))), ...selectorImmutable(specOf(o), specOf(old))],
  parts: { status: (o) => countErrors(o, "terminatingReplicas") },
  warnings: workloadWarnings,
};
