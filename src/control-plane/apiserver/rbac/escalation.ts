import { forbidden, type JsonObject, type KubeObject, notFound } from "../../../kube/meta/index.ts";
import { type AdmissionPlugin, type AdmissionRequest, changesOnlyGcFields } from "../admission/index.ts";
import { type Authorizer, decide, SYSTEM_MASTERS_GROUP } from "../chain/index.ts";
import type { RbacAuthorizer } from "./authorizer.ts";
import { lackingRules } from "./coverage.ts";
import { effectiveRules, type PolicyRule } from "./rules.ts";

const GROUP = "rbac.authorization.k8s.io";

/**
 * Users can only grant permissions that they have. A role needs every rule in it, or the verb "escalate"; a binding needs every rule of its
 * role, or "bind". This holds for every change, not only for one of the rules.
 */
export function escalationCheck(rbac: RbacAuthorizer, authorizers: readonly Authorizer[]): AdmissionPlugin {
  return {
    name: "RBACEscalation",
    concerns: ({ row }) => row.group === GROUP,
    validate: async (request) => {
      const { row, object, user, old } = request;
      if (!object || row.group !== GROUP || user.groups.includes(SYSTEM_MASTERS_GROUP)) return;
      if (old && changesOnlyGcFields(object, old)) return;
      if (row.resource === "roles" || row.resource === "clusterroles") {
        // As for any right to create: the address names no object yet, so one for some names does not count.
        const name = request.verb === "create" ? "" : request.name;
        if (await may(authorizers, request, "escalate", row.resource, name)) return;
        await covered(
          rbac,
          request,
          effectiveRules(object, () => []),
        );
        // An aggregated role collects rules of other roles, now and later, so its author must have all permissions.
        if (isGathering(object) || isGathering(old)) await holdsEverything(rbac, request);
        return;
      }
      const ref = (object["roleRef"] ?? {}) as JsonObject;
      const resource = ref["kind"] === "Role" ? "roles" : "clusterroles";
      if (await may(authorizers, request, "bind", resource, String(ref["name"]))) return;
      const rules = await rbac.roleOf(ref, request.namespace);
      if (!rules) throw notFound({ group: GROUP, resource: resource.slice(0, -1) }, String(ref["name"]));
      await covered(rbac, request, rules);
    },
  };
}
function isGathering(role: KubeObject | undefined): boolean {
  const rule = role?.["aggregationRule"] as JsonObject | undefined;
  return ((rule?.["clusterRoleSelectors"] ?? []) as readonly unknown[]).length > 0;
}

async function may(
  authorizers: readonly Authorizer[],
  request: AdmissionRequest,
  verb: string,
  resource: string,
  name: string,
): Promise<boolean> {
  const { user, namespace, work } = request;
  const decision = await decide(authorizers, {
    user,
    work,
    verb,
    isResource: true,
    path: "",
    group: GROUP,
    version: "*",
    resource,
    subresource: "",
    namespace,
    name,
  });
  return decision.kind === "allow";
}

const EVERYTHING: readonly PolicyRule[] = [
  { verbs: ["*"], apiGroups: ["*"], resources: ["*"], resourceNames: [], nonResourceURLs: [] },
  { verbs: ["*"], apiGroups: [], resources: [], resourceNames: [], nonResourceURLs: ["*"] },
];
async function holdsEverything(rbac: RbacAuthorizer, request: AdmissionRequest): Promise<void> {
  const { grants } = await rbac.grantsFor(request.user, request.namespace);
  const held = grants.flatMap((g) => g.rules);
  if (lackingRules(held, EVERYTHING).length === 0) return;
  const { row, name } = request;
  throw forbidden({ group: row.group, resource: row.resource }, name, "must have cluster-admin privileges to use the aggregationRule");
}

async function covered(rbac: RbacAuthorizer, request: AdmissionRequest, wanted: readonly PolicyRule[]): Promise<void> {
  const { grants } = await rbac.grantsFor(request.user, request.namespace);
  const held = grants.flatMap((g) => g.rules);
  const lacking = lackingRules(held, wanted);
  if (lacking.length === 0) return;
  const { user, row, name } = request;
  const who = `user ${JSON.stringify(user.name)} (groups=[${user.groups.map((g) => JSON.stringify(g)).join(" ")}]) is attempting to grant RBAC permissions not currently held:`;
  throw forbidden({ group: row.group, resource: row.resource }, name, `${who}\n${lacking.map(ruleText).sort().join("\n")}`);
}

function ruleText(r: PolicyRule): string {
  const list = (name: string, values: readonly string[]): string =>
    values.length === 0 ? "" : `${name}:[${values.map((v) => JSON.stringify(v)).join(" ")}]`;
  const parts = [
    list("APIGroups", r.apiGroups),
    list("Resources", r.resources),
    list("ResourceNames", r.resourceNames),
    list("NonResourceURLs", r.nonResourceURLs),
    list("Verbs", r.verbs),
  ];
  return `{${parts.filter((p) => p !== "").join(", ")}}`;
}
