import { encodeJson, type JsonObject, type KubeObject } from "../../../kube/meta/index.ts";
import { listKey } from "../../../lib/base/index.ts";
import type { Attributes, Authorizer, Decision, NonResourceRule, ResourceRule, Rules } from "../chain/index.ts";
import type { ObjectReader, User } from "../resources/index.ts";
import { allowsPath, allowsResource, effectiveRules, type PolicyRule } from "./rules.ts";

const GROUP = "rbac.authorization.k8s.io";

interface Grant {
  readonly rules: readonly PolicyRule[];
  /** 'ClusterRoleBinding "x" of ClusterRole "y" to Group "z"' */
  readonly source: string;
}
interface Grants {
  readonly grants: readonly Grant[];
  readonly errors: readonly string[];
}

/** Cached grants, by user and namespace. Ours: enough for all controllers and a few hundred users. */
const KEPT_MAX = 1_000;

/** Uses the roles and bindings in the cache. Never denies a request: without a matching binding it has no opinion. */
export class RbacAuthorizer implements Authorizer {
  readonly #reader: ObjectReader;
  readonly #version: (() => number) | undefined;
  /** Computing a user's permissions checks every binding, so they are cached until a role or binding changes. */
  readonly #kept = new Map<string, Grants>();
  #keptAt = -1;
  /** `version` changes with every change of roles and bindings; without it nothing is cached. */
  constructor(reader: ObjectReader, version?: () => number) {
    this.#reader = reader;
    this.#version = version;
  }

  authorize(a: Attributes): Decision | Promise<Decision> {
    const held = this.grantsFor(a.user, a.namespace);
    return held instanceof Promise ? held.then((grants) => decisionOf(grants, a)) : decisionOf(held, a);
  }

  async rulesFor(user: User, namespace: string): Promise<Rules> {
    const { grants, errors } = await this.grantsFor(user, namespace);
    const rules = grants.flatMap((g) => g.rules);
    const resourceRules: ResourceRule[] = rules.filter((r) => r.resources.length > 0);
    const nonResourceRules: NonResourceRule[] = rules.filter((r) => r.nonResourceURLs.length > 0);
    return { resourceRules, nonResourceRules, incomplete: false, evaluationError: errors.join("\n") };
  }

  /** Everything that a user holds: by cluster bindings, and by those of a namespace when there is one. */
  grantsFor(user: User, namespace: string): Grants | Promise<Grants> {
    const version = this.#version?.();
    if (version === undefined) return this.#find(user, namespace);
    if (version !== this.#keptAt) this.#kept.clear();
    this.#keptAt = version;
    const key = listKey([namespace, user.name, ...user.groups]);
    return this.#kept.get(key) ?? this.#findAndKeep(key, version, user, namespace);
  }
  async #findAndKeep(key: string, version: number, user: User, namespace: string): Promise<Grants> {
    const found = await this.#find(user, namespace);
    // Do not cache errors: a missing role may be created at any time. Do not cache either if roles changed during the search.
    if (found.errors.length === 0 && this.#version?.() === version) this.#keep(key, found);
    return found;
  }
  #keep(key: string, grants: Grants): void {
    const [oldest] = this.#kept.keys();
    if (this.#kept.size >= KEPT_MAX && oldest !== undefined) this.#kept.delete(oldest);
    this.#kept.set(key, grants);
  }
  async #find(user: User, namespace: string): Promise<Grants> {
    const found = { grants: [] as Grant[], errors: [] as string[] };
    for (const within of namespace === "" ? [""] : ["", namespace]) {
      const resource = within === "" ? "clusterrolebindings" : "rolebindings";
      for (const binding of await this.#reader.list(GROUP, resource, within)) {
        const subject = ((binding["subjects"] ?? []) as JsonObject[]).find((s) => isSubject(s, user, within));
        // Only wait for the role of a binding that names the user: there are dozens that do not.
        if (subject) await this.#add(binding, within, subject, found.grants, found.errors);
      }
    }
    return found;
  }

  async #add(binding: KubeObject, namespace: string, subject: JsonObject, grants: Grant[], errors: string[]): Promise<void> {
    const ref = binding["roleRef"] as JsonObject;
    const role = await this.roleOf(ref, namespace);
    const kind = namespace === "" ? "ClusterRoleBinding" : "RoleBinding";
    const name = namespace === "" ? binding.metadata.name : `${binding.metadata.name}/${namespace}`;
    if (!role) {
      errors.push(`${String(ref["kind"]).toLowerCase()}.${GROUP} ${encodeJson(ref["name"])} not found`);
      return;
    }
    const source = `${kind} ${encodeJson(name)} of ${String(ref["kind"])} ${encodeJson(ref["name"])} to ${subjectText(subject, namespace)}`;
    grants.push({ rules: role, source });
  }

  /** The rules that a roleRef stands for; undefined when there is no such role. */
  async roleOf(ref: JsonObject, namespace: string): Promise<readonly PolicyRule[] | undefined> {
    const name = String(ref["name"]);
    if (ref["kind"] === "Role") {
      const role = await this.#reader.get(GROUP, "roles", namespace, name);
      return role && effectiveRules(role, () => []);
    }
    const role = await this.#reader.get(GROUP, "clusterroles", "", name);
    if (!role) return undefined;
    const all = role["aggregationRule"] ? await this.#reader.list(GROUP, "clusterroles", "") : [];
    return effectiveRules(role, () => all);
  }
}

function decisionOf({ grants, errors }: Grants, a: Attributes): Decision {
  const granted = grants.find((g) => g.rules.some((rule) => allows(rule, a)));
  if (granted) return { kind: "allow", reason: `RBAC: allowed by ${granted.source}` };
  return { kind: "none", reason: errors.length === 0 ? "" : `RBAC: ${errors.length === 1 ? errors[0] : `[${errors.join(", ")}]`}` };
}
function allows(rule: PolicyRule, a: Attributes): boolean {
  return a.isResource ? allowsResource(rule, a) : allowsPath(rule, a.verb, a.path);
}

function isSubject(s: JsonObject, user: User, namespace: string): boolean {
  switch (s["kind"]) {
    case "User":
      return s["name"] === user.name;
    case "Group":
      return user.groups.includes(String(s["name"]));
    case "ServiceAccount":
      return user.name === `system:serviceaccount:${String(s["namespace"] || namespace)}:${String(s["name"])}`;
    default:
      return false;
  }
}
function subjectText(s: JsonObject, namespace: string): string {
  if (s["kind"] === "ServiceAccount")
    return `ServiceAccount ${JSON.stringify(`${String(s["name"])}/${String(s["namespace"] || namespace)}`)}`;
  return `${String(s["kind"])} ${encodeJson(s["name"])}`;
}
