import type { ClusterRole } from "../../../kube/api/index.ts";
import { selects } from "../shared/pods.ts";
import { isJsonEqual } from "../shared/same.ts";

/**
 * The combined rules of all roles that a role aggregates, without duplicates. Returns undefined if they are up to date, or if it aggregates
 * none.
 */
export function plan(role: ClusterRole, roles: readonly ClusterRole[]): readonly object[] | undefined {
  if (role.aggregationRule === undefined) return undefined;
  const byName = [...roles].sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
  const rules: object[] = [];
  for (const selector of role.aggregationRule.clusterRoleSelectors ?? [])
    for (const other of byName) {
      if (other.metadata.name === role.metadata.name || !selects(selector, other.metadata.labels)) continue;
      for (const rule of other.rules ?? []) if (!rules.some((r) => isJsonEqual(r, rule))) rules.push(rule);
    }
  return isJsonEqual(rules, role.rules ?? []) ? undefined : rules;
}
