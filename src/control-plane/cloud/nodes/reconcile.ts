import { type Node, RESOURCES } from "../../../kube/api/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, watching } from "../../controllers/framework/types.ts";
import { ADDRESSES_MS } from "../limits.ts";
import type { CloudProvider, Instances } from "../types.ts";
import { addressPlan, followingLabels, initialPatch, isNew } from "./plan.ts";

export const cloudNodeRow = (provider: CloudProvider, instances: Instances): ControllerDefinition => ({
  name: "cloud-node",
  account: "node-controller",
  component: "cloud-node-controller",
  workers: 1,
  reads: [RESOURCES.nodes],
  create: (context) => cloudNodes(provider, instances, context),
});

/** Gives nodes what their provider knows of their instances. */
function cloudNodes(provider: CloudProvider, instances: Instances, { client, informers, events }: ControllerContext): RunningController {
  const nodes = informers.of<Node>(RESOURCES.nodes);
  const writes = client.resource<Node>(RESOURCES.nodes).unread;
  return {
    watches: [watching(nodes, (node, { kind }) => (kind !== "delete" && provider.owns(node) ? [node.metadata.name] : undefined))],
    reconcile: async (name) => {
      const node = nodes.lister.get(name);
      if (node === undefined || !provider.owns(node)) return undefined;
      const labels = isNew(node) ? undefined : followingLabels(node);
      if (labels !== undefined) await writes.patch(name, "merge", { metadata: { labels } });
      const instance = await instances.find(node);
      if (instance.kind === "gone") return ADDRESSES_MS;
      const addresses = addressPlan(node, instance.facts.addresses);
      if (isNew(node)) {
        await writes.patch(name, "merge", initialPatch(node, instance.facts));
        events.event(node, "Normal", "Synced", "Node synced successfully");
      }
      if (addresses !== undefined) await writes.patch(name, "merge", { status: { addresses } }, { subresource: "status" });
      return ADDRESSES_MS;
    },
  };
}
