import type { RulesTable } from "../types.ts";
import { CLUSTER_ROLE_BINDING, ROLE_BINDING } from "./bindings.ts";
import { CLUSTER_ROLE, ROLE } from "./roles.ts";

export const RBAC: RulesTable = {
  "rbac.authorization.k8s.io/ClusterRole": CLUSTER_ROLE,
  "rbac.authorization.k8s.io/ClusterRoleBinding": CLUSTER_ROLE_BINDING,
  "rbac.authorization.k8s.io/Role": ROLE,
  "rbac.authorization.k8s.io/RoleBinding": ROLE_BINDING,
};
