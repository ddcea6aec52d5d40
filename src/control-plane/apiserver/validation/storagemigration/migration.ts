import {
  encodeJson,
  equalJson,
  type FieldError,
  invalid,
  type JsonObject,
  type KubeObject,
  required,
} from "../../../../kube/meta/index.ts";
import { dns1035Label, dnsSubdomain, type Format } from "../formats/names.ts";
import { conditionErrors } from "../shared/conditions.ts";
import { metaChangesOf, metaOf } from "../shared/meta-of.ts";
import { child, objects, text } from "../shared/read.ts";
import { type Errors, IMMUTABLE, NONE } from "../shared/rules.ts";
import { specOf, statusOf } from "../shared/sections.ts";
import type { KindRules } from "../types.ts";

const RESOURCE_VERSION = /^[1-9]\d*$/;
const conditionsOf = (migration: KubeObject): readonly JsonObject[] => objects(statusOf(migration), "conditions");
const hasCondition = (migration: KubeObject, type: string): boolean =>
  text(
    conditionsOf(migration).find((condition) => text(condition, "type") === type),
    "status",
  ) === "True";

function targetOf(migration: KubeObject): { readonly group: string; readonly resource: string } {
  const target = child(specOf(migration), "resource");
  return { group: text(target, "group"), resource: text(target, "resource") };
}
function formatErrors(path: string, value: string, format: Format): Errors {
  const messages = value === "" ? [] : format(value);
  return messages.length === 0 ? NONE : [invalid(path, value, messages.join(","))];
}
function migrationErrors(migration: KubeObject): Errors {
  const { group, resource } = targetOf(migration);
  return [
    ...metaOf(migration, { namespaced: false }),
    ...(resource === "" ? [required("spec.resource.resource", "resource is required to be set")] : NONE),
    ...formatErrors("spec.resource.resource", resource, dns1035Label),
    ...formatErrors("spec.resource.group", group, dnsSubdomain),
  ];
}

/** A migration ends once, in one of two ways. */
function outcomeErrors(migration: KubeObject, old: KubeObject): Errors {
  const conditions = conditionsOf(migration);
  const value = conditions.length === 0 ? "null" : encodeJson([...conditions]);
  const outcomeError = (detail: string): FieldError => ({ ...invalid("status.conditions", null, detail), value });
  const [succeeded, failed] = [hasCondition(migration, "Succeeded"), hasCondition(migration, "Failed")];
  return [
    ...(succeeded && failed ? [outcomeError("Both success and failed conditions cannot be true at the same time")] : NONE),
    ...(hasCondition(old, "Succeeded") && !succeeded ? [outcomeError("Success condition cannot be set to false once it is true")] : NONE),
    ...(hasCondition(old, "Failed") && !failed ? [outcomeError("Failed condition cannot be set to false once it is true")] : NONE),
  ];
}
function statusErrors(migration: KubeObject, old: KubeObject): Errors {
  const path = "status.resourceVersion";
  const [version, oldVersion] = [text(statusOf(migration), "resourceVersion"), text(statusOf(old), "resourceVersion")];
  return [
    ...metaChangesOf(migration, old),
    ...(version === "" || RESOURCE_VERSION.test(version)
      ? NONE
      : [invalid(path, version, `resource version is not well formed: ${version}`)]),
    ...conditionErrors(conditionsOf(migration), "status.conditions"),
    ...(oldVersion === "" || version === oldVersion ? NONE : [invalid(path, version, IMMUTABLE)]),
    ...outcomeErrors(migration, old),
  ];
}

export const STORAGE_VERSION_MIGRATION: KindRules = {
  ownMetadata: "all",
  create: migrationErrors,
  update: (migration, old) => [
    ...migrationErrors(migration),
    ...metaChangesOf(migration, old),
    ...(equalJson(targetOf(migration), targetOf(old)) ? NONE : [invalid("spec", { Resource: targetOf(migration) }, IMMUTABLE)]),
  ],
  parts: { status: statusErrors },
};
