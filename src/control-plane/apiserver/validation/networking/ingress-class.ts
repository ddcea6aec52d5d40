import { forbiddenField, type JsonObject, type KubeObject, required, tooLong } from "../../../../kube/meta/index.ts";
import { byteLength } from "../formats/text.ts";
import { CONTROLLER_BYTES_MAX } from "../limits.ts";
import { domainPath } from "../shared/domains.ts";
import { metaOf } from "../shared/meta-of.ts";
import { child, optionalText, text } from "../shared/read.ts";
import { typedReference } from "../shared/references.ts";
import { type Errors, immutable, label, NONE, oneOf } from "../shared/rules.ts";
import { specOf } from "../shared/sections.ts";
import type { KindRules } from "../types.ts";

const SCOPES = ["Cluster", "Namespace"];

function scopeErrors(parameters: JsonObject, path: string): Errors {
  const [scope, namespace] = [optionalText(parameters, "scope"), optionalText(parameters, "namespace")];
  if (scope === undefined) return [required(`${path}.scope`)];
  if (scope === "Cluster")
    return namespace === undefined ? NONE : [forbiddenField(`${path}.namespace`, "`parameters.scope` is set to 'Cluster'")];
  if (scope !== "Namespace") return oneOf(`${path}.scope`, scope, SCOPES);
  if (namespace === undefined) return [required(`${path}.namespace`, "`parameters.scope` is set to 'Namespace'")];
  return label(`${path}.namespace`, namespace);
}
function specErrors(o: KubeObject): Errors {
  const controller = text(specOf(o), "controller");
  const parameters = child(specOf(o), "parameters");
  return [
    ...(byteLength(controller) > CONTROLLER_BYTES_MAX ? [tooLong("spec.controller", CONTROLLER_BYTES_MAX)] : []),
    ...domainPath("spec.controller", controller),
    ...(parameters ? [...typedReference(parameters, "spec.parameters"), ...scopeErrors(parameters, "spec.parameters")] : NONE),
  ];
}
export const INGRESS_CLASS: KindRules = {
  create: specErrors,
  update: (o, old) => [
    ...immutable("spec.controller", text(specOf(o), "controller"), text(specOf(old), "controller")),
    ...metaOf(o, { namespaced: false }),
    ...specErrors(o),
  ],
};
