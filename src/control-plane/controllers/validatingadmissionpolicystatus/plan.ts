import type { ValidatingAdmissionPolicy } from "../../../kube/api/index.ts";

export interface Gvr {
  readonly group: string;
  readonly version: string;
  readonly resource: string;
}

/** Kinds that one policy is checked against. Source: the policy status controller. */
export const CHECKED_KINDS_MAX = 10;

export const isDue = (policy: ValidatingAdmissionPolicy): boolean =>
  (policy.metadata.generation ?? 0) > (policy.status?.observedGeneration ?? 0);

/** The resources in the rules. Wildcards name no particular type, and subresources have other types, so both are skipped. */
export function resourcesOf(policy: ValidatingAdmissionPolicy): readonly Gvr[] {
  const rules = policy.spec?.matchConstraints?.resourceRules ?? [];
  return rules.flatMap((rule) => {
    const [groups, versions] = [named(rule.apiGroups), named(rule.apiVersions)];
    const resources = [...(rule.resources ?? [])].filter((r) => !/[*/]/.test(r)).sort();
    return groups.flatMap((group) => versions.flatMap((version) => resources.map((resource) => ({ group, version, resource }))));
  });
}
const named = (given: readonly string[] = []): readonly string[] => (given.some((g) => g.includes("*")) ? [] : [...given].sort());
