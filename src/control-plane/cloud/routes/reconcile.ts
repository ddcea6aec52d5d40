import { type Node, RESOURCES } from "../../../kube/api/index.ts";
import { timeText } from "../../../kube/client/index.ts";
import { encodeJson } from "../../../kube/meta/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, watching } from "../../controllers/framework/types.ts";
import { ROUTES_MS } from "../limits.ts";
import type { CloudProvider, Route, Routes } from "../types.ts";
import { networkCondition, routePlan } from "./plan.ts";

export const cloudRouteRow = (provider: CloudProvider, routes: Routes): ControllerDefinition => ({
  name: "cloud-node-route",
  account: "route-controller",
  component: "route_controller",
  workers: 1,
  reads: [RESOURCES.nodes],
  create: (context) => cloudRoutes(provider, routes, context),
});
const ALL = "routes";

/** Tells the network between machines where each node's pods are. */
function cloudRoutes(provider: CloudProvider, routes: Routes, context: ControllerContext): RunningController {
  const { client, informers, events, clock, log } = context;
  const informer = informers.of<Node>(RESOURCES.nodes);
  const writes = client.resource<Node>(RESOURCES.nodes).unread;
  const factsOf = ({ spec, status }: Node): string => encodeJson([spec?.podCIDRs, status?.addresses]);
  const create = async (route: Route, nodes: readonly Node[]): Promise<Route | undefined> => {
    const failed = ({ message }: Error): undefined => {
      const uid = nodes.find(({ metadata }) => metadata.name === route.node)?.metadata.uid ?? "";
      const text = `Could not create route ${uid} ${route.range} for node ${route.node}: ${message}`;
      events.event({ apiVersion: "v1", kind: "Node", name: route.node, uid }, "Warning", "FailedToCreateRoute", text);
    };
    return routes.create(route).then(() => route, failed);
  };
  return {
    watches: [
      watching(informer, (node, { kind, old = node }) => (kind === "update" && factsOf(old) === factsOf(node) ? undefined : [ALL])),
    ],
    reconcile: async () => {
      const nodes = informer.lister.list().filter((node) => provider.owns(node));
      const plan = routePlan(nodes, await routes.list());
      const kept = ({ message }: Error): void => log.warn("cannot delete a route", { why: message });
      for (const route of plan.remove) await routes.delete(route).catch(kept);
      const created = new Set(await Promise.all(plan.create.map((route) => create(route, nodes))));
      const missing = new Set(plan.create.filter((route) => !created.has(route)).map(({ node }) => node));
      for (const node of nodes) {
        const { name } = node.metadata;
        const isReached = (node.spec?.podCIDRs ?? []).length > 0 && !missing.has(name);
        const condition = networkCondition(node, isReached ? "created" : "missing", timeText(clock.wallMs()));
        if (condition !== undefined)
          await writes.patch(name, "strategic", { status: { conditions: [condition] } }, { subresource: "status" });
      }
      return ROUTES_MS;
    },
  };
}
