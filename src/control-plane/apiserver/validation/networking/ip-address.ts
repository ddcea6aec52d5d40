import { equalJson, invalid, type JsonObject, type KubeObject, required } from "../../../../kube/meta/index.ts";
import { canonicalIpErrors } from "../shared/addresses.ts";
import { metaOf } from "../shared/meta-of.ts";
import { child, text } from "../shared/read.ts";
import { pathSegment } from "../shared/references.ts";
import { type Errors, IMMUTABLE, NONE, optionally, requiredText, subdomain } from "../shared/rules.ts";
import { specOf } from "../shared/sections.ts";
import type { KindRules } from "../types.ts";

/** The name is the address, in the one form that it has. */
const nameErrors = (name: string): readonly string[] => canonicalIpErrors("", name).map((e) => e.detail);
const parentOf = (o: KubeObject): JsonObject | undefined => child(specOf(o), "parentRef");

function parentErrors(o: KubeObject): Errors {
  const [path, parent] = ["spec.parentRef", parentOf(o)];
  if (parent === undefined) return [required(path)];
  const group = text(parent, "group");
  return [
    ...(group === "" ? NONE : subdomain(`${path}.group`, group)),
    ...requiredText(`${path}.resource`, text(parent, "resource"), pathSegment),
    ...requiredText(`${path}.name`, text(parent, "name"), pathSegment),
    ...optionally(`${path}.namespace`, text(parent, "namespace"), pathSegment),
  ];
}
/** As Kubernetes prints its Go type: all fields, in their order. */
const parentText = (parent: JsonObject | undefined): string =>
  parent === undefined
    ? "null"
    : JSON.stringify(Object.fromEntries(["Group", "Resource", "Namespace", "Name"].map((f) => [f, text(parent, f.toLowerCase())])));
function parentImmutable(o: KubeObject, old: KubeObject): Errors {
  const [now, was] = [parentOf(o), parentOf(old)];
  if (equalJson(now ?? null, was ?? null)) return NONE;
  return [{ ...invalid("spec.parentRef", null, IMMUTABLE), value: parentText(now) }];
}
export const IP_ADDRESS: KindRules = {
  name: nameErrors,
  create: parentErrors,
  update: (o, old) => [...metaOf(o, { namespaced: false, name: nameErrors }), ...parentErrors(o), ...parentImmutable(o, old)],
};
