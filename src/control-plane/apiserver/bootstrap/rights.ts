import type { ClusterRole, ClusterRoleBinding, PolicyRule, Subject } from "../../../kube/api/index.ts";
import { equalJson, type Json, type KubeObject } from "../../../kube/meta/index.ts";

/** "false" on a role or binding: an administrator keeps it as it is. */
const AUTO_UPDATE = "rbac.authorization.kubernetes.io/autoupdate";

export type Reconciled =
  | { readonly kind: "right" }
  | { readonly kind: "update"; readonly object: KubeObject }
  /** What a binding refers to cannot be changed. */
  | { readonly kind: "replace" };
const RIGHT = { kind: "right" } as const;

/**
 * What a built-in role or binding lacks, as after an upgrade, or after it was removed. Rules and subjects that were added stay. The decisions
 * are those of Kubernetes' component-helpers/auth/rbac/reconciliation.
 */
export function reconcile(current: KubeObject, expected: KubeObject): Reconciled {
  if (current.metadata.annotations?.[AUTO_UPDATE] === "false") return RIGHT;
  const { labels, annotations } = current.metadata;
  const metadata = {
    ...current.metadata,
    ...merged("labels", expected.metadata.labels, labels),
    ...merged("annotations", expected.metadata.annotations, annotations),
  };
  const isBinding = "roleRef" in expected;
  if (isBinding && !equalJson(current["roleRef"], expected["roleRef"])) return { kind: "replace" };
  const lacks = isBinding ? missingSubjects(current, expected) : missingRights(current, expected);
  if (lacks === undefined && equalJson(metadata as unknown as Json, current.metadata as unknown as Json)) return RIGHT;
  return { kind: "update", object: { ...current, metadata, ...lacks } };
}
const merged = (field: string, expected: Readonly<Record<string, string>> = {}, current: Readonly<Record<string, string>> = {}): object =>
  Object.keys(expected).length === 0 ? {} : { [field]: { ...expected, ...current } };

function missingSubjects(current: KubeObject, expected: KubeObject): object | undefined {
  const [has, needs] = [current, expected].map((o) => (o as unknown as ClusterRoleBinding).subjects ?? []) as [Subject[], Subject[]];
  const keyOf = ({ kind, namespace = "", name }: Subject): string => `${kind} ${namespace} ${name}`;
  const known = new Set(has.map(keyOf));
  const missing = needs.filter((subject) => !known.has(keyOf(subject)));
  return missing.length === 0 ? undefined : { subjects: [...has, ...missing] };
}

function missingRights(current: KubeObject, expected: KubeObject): object | undefined {
  const [has, needs] = [current, expected] as unknown as readonly [ClusterRole, ClusterRole];
  if (needs.aggregationRule !== undefined) {
    // Its rules are collected from other roles.
    const selectors = has.aggregationRule?.clusterRoleSelectors ?? [];
    const missing = (needs.aggregationRule.clusterRoleSelectors ?? []).filter(
      (selector) => !selectors.some((own) => equalJson(own as Json, selector as Json)),
    );
    return missing.length === 0 ? undefined : { aggregationRule: { clusterRoleSelectors: [...selectors, ...missing] } };
  }
  const rules = has.rules ?? [];
  // At nearly every start all rules are as they were: to compare each of their rights took a tenth of the API's start.
  const changed = (needs.rules ?? []).filter((rule) => !rules.some((own) => equalJson(own as unknown as Json, rule as unknown as Json)));
  const missing = changed.flatMap(single).filter((rule) => !rules.some((own) => covers(own, rule)));
  if (missing.length === 0 && has.aggregationRule === undefined) return undefined;
  return { rules: [...rules, ...missing], aggregationRule: undefined };
}

/** As many rules with one verb and one resource or URL each. */
function single({
  verbs = [],
  apiGroups = [],
  resources = [],
  resourceNames = [],
  nonResourceURLs = [],
}: PolicyRule): readonly PolicyRule[] {
  const named = resourceNames.length === 0 ? [{}] : resourceNames.map((name) => ({ resourceNames: [name] }));
  const targets = apiGroups.flatMap((group) => resources.flatMap((r) => named.map((n) => ({ apiGroups: [group], resources: [r], ...n }))));
  return verbs.flatMap((verb) =>
    [...targets, ...nonResourceURLs.map((url) => ({ nonResourceURLs: [url] }))].map((to) => ({ verbs: [verb], ...to })),
  );
}
/** `rule`: a single one. */
function covers(own: PolicyRule, rule: PolicyRule): boolean {
  const holds = (all: readonly string[] = [], some: readonly string[] = []): boolean =>
    all.includes("*") || some.every((one) => all.includes(one));
  const [resource = ""] = rule.resources ?? [];
  const [, part] = resource.split("/");
  const [url] = rule.nonResourceURLs ?? [];
  const hasUrl = (own.nonResourceURLs ?? []).some((path) => path === url || (path.endsWith("*") && url?.startsWith(path.slice(0, -1))));
  const isNamed = (own.resourceNames ?? []).length > 0;
  return (
    holds(own.verbs, rule.verbs) &&
    holds(own.apiGroups, rule.apiGroups) &&
    (holds(own.resources, rule.resources) || (part !== undefined && own.resources?.includes(`*/${part}`) === true)) &&
    (!isNamed || rule.resourceNames?.every((name) => own.resourceNames?.includes(name)) === true) &&
    (url === undefined || hasUrl)
  );
}
