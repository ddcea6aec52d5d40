import { type ClusterRole, RESOURCES } from "../../../kube/api/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, watching } from "../framework/types.ts";
import { ignoreNotFoundError } from "../shared/gone.ts";
import { plan } from "./plan.ts";

/** Writes into roles that gather others what those allow. */
export const clusterRoleAggregationRow: ControllerDefinition = {
  name: "clusterrole-aggregation",
  account: "clusterrole-aggregation-controller",
  workers: 5,
  reads: [RESOURCES.clusterRoles],
  create,
};

function create({ informers, client }: ControllerContext): RunningController {
  const roles = informers.of<ClusterRole>(RESOURCES.clusterRoles);
  /** Whatever changed, any of them may gather it. */
  const gathering = (): readonly string[] =>
    roles.lister
      .list()
      .filter((r) => r.aggregationRule !== undefined)
      .map((r) => r.metadata.name);
  return {
    watches: [watching(roles, gathering)],
    reconcile: async (key) => {
      const role = roles.lister.get(key);
      const rules = role === undefined ? undefined : plan(role, roles.lister.list());
      if (rules === undefined) return undefined;
      const applied = { apiVersion: "rbac.authorization.k8s.io/v1", kind: "ClusterRole", metadata: { name: key }, rules };
      const options = { fieldManager: "clusterrole-aggregation-controller", force: true };
      await client.resource<ClusterRole>(RESOURCES.clusterRoles).patch(key, "apply", applied, options).catch(ignoreNotFoundError);
      return undefined;
    },
  };
}
