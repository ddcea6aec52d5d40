import { RESOURCES, type ValidatingAdmissionPolicy } from "../../../kube/api/index.ts";
import type { RestClient } from "../../../kube/client/index.ts";
import { type CheckedKind, declaredKind, declaredSchema, typeWarnings } from "../../../kube/expressions/index.ts";
import { type GroupVersionKind, isObject, type Json, type JsonObject, parseApiVersion } from "../../../kube/meta/index.ts";
import { kindSchema } from "../../../kube/schema/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, watching } from "../framework/types.ts";
import { discover } from "../shared/discovery.ts";
import { CHECKED_KINDS_MAX, type Gvr, isDue, resourcesOf } from "./plan.ts";

/** Checks policies' expressions against the types of their objects, and writes warnings to the status. */
export const policyStatusRow: ControllerDefinition = {
  name: "validatingadmissionpolicy-status",
  account: "validatingadmissionpolicy-status-controller",
  workers: 5,
  reads: [RESOURCES.validatingAdmissionPolicies],
  create,
};

function create({ informers, client }: ControllerContext): RunningController {
  const policies = informers.of<ValidatingAdmissionPolicy>(RESOURCES.validatingAdmissionPolicies);
  return {
    watches: [watching(policies, (policy, { kind }) => (kind === "delete" ? undefined : [policy.metadata.name]))],
    reconcile: async (name) => {
      const policy = policies.lister.get(name);
      if (policy === undefined || !isDue(policy)) return undefined;
      const warnings = await warningsOf(client, policy);
      const typeChecking = warnings.length === 0 ? {} : { expressionWarnings: warnings };
      const { apiVersion, kind } = { apiVersion: "admissionregistration.k8s.io/v1", kind: "ValidatingAdmissionPolicy" };
      const status = { observedGeneration: policy.metadata.generation, typeChecking };
      const applied = { apiVersion, kind, metadata: { name }, status };
      const options = { subresource: "status", force: true, fieldManager: "validatingadmissionpolicy-status" };
      await client.resource<ValidatingAdmissionPolicy>(RESOURCES.validatingAdmissionPolicies).patch(name, "apply", applied, options);
      return undefined;
    },
  };
}

async function warningsOf(client: RestClient, policy: ValidatingAdmissionPolicy) {
  const { variables = [], validations = [], paramKind } = policy.spec ?? {};
  const kinds = await kindsOf(client, resourcesOf(policy));
  const gv = parseApiVersion(paramKind?.apiVersion ?? "");
  const params = gv && paramKind?.kind ? { type: (await checkedKind(client, { ...gv, kind: paramKind.kind }))?.type } : undefined;
  return typeWarnings({ variables, validations, params }, kinds);
}

/** Those that are served, by group, version and kind. */
async function kindsOf(client: RestClient, resources: readonly Gvr[]): Promise<readonly CheckedKind[]> {
  if (resources.length === 0) return [];
  const served = new Map((await discover(client)).resources.map((r) => [`${r.group}/${r.resource}`, r.kind]));
  const found = new Map<string, GroupVersionKind>();
  for (const { group, version, resource } of resources) {
    const kind = served.get(`${group}/${resource}`);
    if (kind !== undefined && found.size < CHECKED_KINDS_MAX) found.set(`${group}/${version}/${kind}`, { group, version, kind });
  }
  const checked = await Promise.all([...found.keys()].sort().map((key) => checkedKind(client, found.get(key) as GroupVersionKind)));
  return checked.filter((kind) => kind !== undefined);
}

/** Returns undefined for an unknown type. Types of custom kinds come from the server's OpenAPI document. */
async function checkedKind(client: RestClient, gvk: GroupVersionKind): Promise<CheckedKind | undefined> {
  const builtin = kindSchema(gvk);
  const type = builtin === undefined ? await customType(client, gvk) : declaredKind(builtin);
  return type && { gvk, type };
}
async function customType(client: RestClient, { group, version, kind }: GroupVersionKind) {
  const path = `/openapi/v3/apis/${group}/${version}`;
  const document = await client.json<JsonObject>({ method: "GET", path }).catch(() => undefined);
  const components = document?.["components"];
  const schemas = isObject(components) && isObject(components["schemas"]) ? Object.values(components["schemas"]) : [];
  const schema = schemas.find((s) => isObject(s) && isKind(s["x-kubernetes-group-version-kind"], kind));
  return isObject(schema) ? declaredSchema(schema, kind) : undefined;
}
const isKind = (given: Json | undefined, kind: string): boolean =>
  Array.isArray(given) && given.some((g) => isObject(g) && g["kind"] === kind);
