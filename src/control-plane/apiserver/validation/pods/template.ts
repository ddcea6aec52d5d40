import { forbiddenField, type JsonObject } from "../../../../kube/meta/index.ts";
import { annotationErrors, labelErrors } from "../shared/labels.ts";
import { child, childAt, list } from "../shared/read.ts";
import type { Errors } from "../shared/rules.ts";
import { appArmorAgreement, podAnnotationErrors, seccompAgreement } from "./annotations.ts";
import type { PodOptions } from "./options.ts";
import { podSpecErrors } from "./spec.ts";

type Annotations = { readonly [key: string]: string };
export const templateLabels = (template: JsonObject | undefined): JsonObject | undefined => childAt(template, "metadata", "labels");
const templateAnnotations = (template: JsonObject | undefined): Annotations =>
  (childAt(template, "metadata", "annotations") ?? {}) as Annotations;
const specOf = (template: JsonObject | undefined): JsonObject => child(template, "spec") ?? {};

/** Labels and annotations of a template: their paths leave "metadata" out. */
export function templateMetaErrors(template: JsonObject, path: string, options: PodOptions): Errors {
  const annotations = templateAnnotations(template);
  return [
    ...labelErrors(templateLabels(template), `${path}.labels`),
    ...annotationErrors(annotations, `${path}.annotations`),
    ...podAnnotationErrors(annotations, specOf(template), `${path}.annotations`, options),
  ];
}
/** PodTemplateSpec: of workloads and of PodTemplate. */
export function templateErrors(template: JsonObject, path: string, options: PodOptions): Errors {
  const [annotations, spec] = [templateAnnotations(template), specOf(template)];
  const ephemeral = list(spec, "ephemeralContainers").length > 0;
  return [
    ...templateMetaErrors(template, path, options),
    ...podSpecErrors(spec, `${path}.spec`, options),
    ...seccompAgreement(annotations, spec, `${path}.spec`),
    ...appArmorAgreement(annotations, spec, `${path}.spec`),
    ...(ephemeral ? [forbiddenField(`${path}.spec.ephemeralContainers`, "ephemeral containers not allowed in pod template")] : []),
  ];
}
