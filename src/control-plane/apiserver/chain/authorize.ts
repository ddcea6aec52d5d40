import { failure, type StatusError } from "../../../kube/meta/index.ts";
import { type Soon, whenAvailable } from "../../../lib/host/index.ts";
import type { User } from "../resources/index.ts";
import type { Attributes, Authorizer, Decision, RequestInfo } from "./types.ts";
import { SYSTEM_MASTERS_GROUP } from "./users.ts";

const ALWAYS_ALLOWED = new Set(["/healthz", "/livez", "/readyz"]);
const NO_RULES = { resourceRules: [], nonResourceRules: [], incomplete: false, evaluationError: "" };

/** system:masters has all permissions, and no rule can remove them. */
export const masters: Authorizer = {
  authorize: ({ user }): Decision =>
    user.groups.includes(SYSTEM_MASTERS_GROUP) ? { kind: "allow", reason: "" } : { kind: "none", reason: "" },
  rulesFor: (user) =>
    user.groups.includes(SYSTEM_MASTERS_GROUP)
      ? {
          ...NO_RULES,
          resourceRules: [{ verbs: ["*"], apiGroups: ["*"], resources: ["*"], resourceNames: [] }],
          nonResourceRules: [{ verbs: ["*"], nonResourceURLs: ["*"] }],
        }
      : NO_RULES,
};
export const isPublicHealthPath = (path: string): boolean => ALWAYS_ALLOWED.has(path);
/** Probes need no credentials. */
export const healthPaths: Authorizer = {
  authorize: (a): Decision => (!a.isResource && isPublicHealthPath(a.path) ? { kind: "allow", reason: "" } : { kind: "none", reason: "" }),
  rulesFor: () => NO_RULES,
};

export function attributesOf(info: RequestInfo, user: User, work?: Attributes["work"]): Attributes {
  const { verb, isResource, path, group, version, resource, subresource, namespace, name, query } = info;
  const one = { user, verb, isResource, path, group, version, resource, subresource, namespace, name, work };
  // The deprecated watch paths ignore some selectors, so they do not count for authorization.
  if (!SELECTING.has(verb) || info.isVerbInPath) return one;
  return { fieldSelector: query.get("fieldSelector") ?? "", labelSelector: query.get("labelSelector") ?? "", ...one };
}
const SELECTING: ReadonlySet<string> = new Set(["list", "watch", "deletecollection"]);

/** Asks the authorizers in order; the first one with an opinion decides. `reasons`: the answers of those before `from`. */
export function decide(authorizers: readonly Authorizer[], attributes: Attributes, from = 0, reasons = ""): Soon<Decision> {
  const authorizer = authorizers[from];
  if (authorizer === undefined) return { kind: "none", reason: reasons };
  return whenAvailable(authorizer.authorize(attributes), (decision) => {
    if (decision.kind !== "none") return decision;
    const said = reasons === "" || decision.reason === "" ? reasons + decision.reason : `${reasons}\n${decision.reason}`;
    return decide(authorizers, attributes, from + 1, said);
  });
}

/** 403 in Kubernetes' words. */
export function refusal(a: Attributes, reason: string): StatusError {
  const user = `User ${JSON.stringify(a.user.name)} cannot ${a.verb}`;
  const tail = reason === "" ? "" : `: ${reason}`;
  if (!a.isResource) return failure("Forbidden", `forbidden: ${user} path ${JSON.stringify(a.path)}${tail}`, { details: {} });
  const resource = a.subresource === "" ? a.resource : `${a.resource}/${a.subresource}`;
  const where = a.namespace === "" ? "at the cluster scope" : `in the namespace ${JSON.stringify(a.namespace)}`;
  const why = `${user} resource ${JSON.stringify(resource)} in API group ${JSON.stringify(a.group)} ${where}${tail}`;
  const qualified = a.group === "" ? a.resource : `${a.resource}.${a.group}`;
  const text = a.name === "" ? `${qualified} is forbidden: ${why}` : `${qualified} ${JSON.stringify(a.name)} is forbidden: ${why}`;
  return failure("Forbidden", text, {
    details: { ...(a.name === "" ? {} : { name: a.name }), ...(a.group === "" ? {} : { group: a.group }), kind: a.resource },
  });
}
