import type { RulesTable } from "../types.ts";
import { CLUSTER_ROLE_BINDING, ROLE_BINDING } from "./bindings.ts";
import { CLUSTER_ROLE, ROLE } from "./roles.ts";

export const RBAC = {
  clusterRoles: CLUSTER_ROLE,
  clusterRoleBindings: CLUSTER_ROLE_BINDING,
  roles: ROLE,
  roleBindings: ROLE_BINDING,
} satisfies RulesTable;
