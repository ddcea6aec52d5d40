import { dnsSubdomainErrors, equalJson, invalid, type Json, type KubeObject } from "../../../../kube/meta/index.ts";
import { CONFIGS_MAX } from "../limits.ts";
import { metaChangesOf, metaOf } from "../shared/meta-of.ts";
import { field, objects, optionalText } from "../shared/read.ts";
import { isExtendedResource } from "../shared/resource-names.ts";
import { type Errors, NONE } from "../shared/rules.ts";
import { specOf } from "../shared/sections.ts";
import type { KindRules } from "../types.ts";
import { selectorsErrors } from "./claim-spec.ts";
import { configurationErrors, listErrors } from "./parts.ts";

/** This kind's names are measured in bytes, and the text says so. */
const nameErrors = (name: string): readonly string[] =>
  dnsSubdomainErrors(name, false).map((m) => m.replace(/^must be no more than (\d+) characters$/, "must be no more than $1 bytes"));

function specErrors(o: KubeObject, old: KubeObject | undefined): Errors {
  const spec = specOf(o);
  const extended = optionalText(spec, "extendedResourceName");
  const stored = old !== undefined && equalJson((field(spec, "config") ?? null) as Json, (field(specOf(old), "config") ?? null) as Json);
  return [
    // Stored expressions are not compiled again.
    ...(old !== undefined && equalJson(field(spec, "selectors") ?? null, field(specOf(old), "selectors") ?? null)
      ? NONE
      : selectorsErrors(spec, "spec")),
    ...listErrors(objects(spec, "config"), {
      path: "spec.config",
      max: CONFIGS_MAX,
      rules: (c, at) => configurationErrors(c, at, stored),
    }),
    ...(extended === undefined || isExtendedResource(extended)
      ? NONE
      : [invalid("spec.extendedResourceName", extended, "must be a valid extended resource name")]),
  ];
}
const classErrors = (o: KubeObject): Errors => metaOf(o, { namespaced: false, name: nameErrors });
export const DEVICE_CLASS: KindRules = {
  name: nameErrors,
  ownMetadata: "all",
  create: (o) => [...classErrors(o), ...specErrors(o, undefined)],
  update: (o, old) => [...classErrors(o), ...metaChangesOf(o, old), ...specErrors(o, old)],
};
