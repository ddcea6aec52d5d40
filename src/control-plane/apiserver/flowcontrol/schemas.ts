import type { FlowSchema } from "../../../kube/api/index.ts";
import type { RequestInfo } from "../chain/index.ts";
import type { User } from "../resources/index.ts";
import { USERS_MAX } from "./limits.ts";

type PolicyRule = NonNullable<FlowSchema["spec"]["rules"]>[number];
type Subject = PolicyRule["subjects"][number];
type ResourceRule = NonNullable<PolicyRule["resourceRules"]>[number];

const ALL = "*";
const includes = (list: readonly string[] | undefined | null, value: string): boolean =>
  list?.includes(ALL) === true || list?.includes(value) === true;

function isSubject({ kind, user, group, serviceAccount }: Subject, { name, groups }: User): boolean {
  if (kind === "User") return user !== undefined && (user.name === ALL || user.name === name);
  if (kind === "Group") return group !== undefined && (group.name === ALL || groups.includes(group.name));
  if (kind !== "ServiceAccount" || serviceAccount === undefined) return false;
  const prefix = `system:serviceaccount:${serviceAccount.namespace}:`;
  return serviceAccount.name === ALL ? name.startsWith(prefix) : name === prefix + serviceAccount.name;
}
function matchesResource({ verbs, resources, apiGroups, namespaces, clusterScope }: ResourceRule, info: RequestInfo): boolean {
  const resource = info.subresource === "" ? info.resource : `${info.resource}/${info.subresource}`;
  if (!includes(verbs, info.verb) || !includes(resources, resource) || !includes(apiGroups, info.group)) return false;
  return info.namespace === "" ? clusterScope === true : includes(namespaces, info.namespace);
}
/** "/healthz" includes what is below it, as "/healthz/*" does. */
const matchesUrl = (rule: string, path: string): boolean => {
  if (rule === ALL || rule === path) return true;
  const prefix = rule.replace(/\*$/, "");
  return path.startsWith(prefix.endsWith("/") ? prefix : `${prefix}/`);
};
const matches = ({ resourceRules = [], nonResourceRules = [] }: PolicyRule, info: RequestInfo): boolean =>
  info.isResource
    ? resourceRules.some((rule) => matchesResource(rule, info))
    : nonResourceRules.some(
        ({ verbs, nonResourceURLs }) => includes(verbs, info.verb) && nonResourceURLs.some((url) => matchesUrl(url, info.path)),
      );

/** A rule of a flow schema that is about a certain user. */
interface Candidate {
  readonly schema: FlowSchema;
  readonly rule: PolicyRule;
}

/** Chooses the flow schema of a request. */
export class Schemas {
  readonly #inOrder: readonly FlowSchema[];
  /** By name and groups: the same users ask again and again, and most schemas are not about them. */
  readonly #candidates = new Map<string, readonly Candidate[]>();
  /** Matching schemas by user object: authenticators return the same object for the same credentials. */
  readonly #remembered = new WeakMap<User, readonly Candidate[]>();
  constructor(schemas: readonly FlowSchema[]) {
    const nameOf = ({ metadata }: FlowSchema): string => metadata.name ?? "";
    this.#inOrder = [...schemas].sort((a, b) => a.spec.matchingPrecedence - b.spec.matchingPrecedence || (nameOf(a) < nameOf(b) ? -1 : 1));
  }
  /** undefined: none matches. */
  of(user: User, info: RequestInfo): FlowSchema | undefined {
    let candidates = this.#remembered.get(user);
    if (candidates === undefined) {
      candidates = this.#candidatesOf(user);
      this.#remembered.set(user, candidates);
    }
    for (const { schema, rule } of candidates) if (matches(rule, info)) return schema;
    return undefined;
  }
  #candidatesOf(user: User): readonly Candidate[] {
    const key = `${user.name}\n${user.groups.join("\n")}`;
    const known = this.#candidates.get(key);
    if (known !== undefined) return known;
    if (this.#candidates.size >= USERS_MAX) this.#candidates.clear();
    const found = this.#about(user);
    this.#candidates.set(key, found);
    return found;
  }
  #about(user: User): readonly Candidate[] {
    return this.#inOrder.flatMap((schema) =>
      (schema.spec.rules ?? [])
        .filter(({ subjects }) => subjects.some((subject) => isSubject(subject, user)))
        .map((rule) => ({ schema, rule })),
    );
  }
}
