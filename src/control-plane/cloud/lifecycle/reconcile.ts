import { type Node, RESOURCES } from "../../../kube/api/index.ts";
import { isNotFound } from "../../../kube/client/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, watching } from "../../controllers/framework/types.ts";
import { MONITOR_MS } from "../limits.ts";
import type { CloudProvider, Instances } from "../types.ts";
import { isReady, shutdownPatch } from "./plan.ts";

export const cloudLifecycleRow = (provider: CloudProvider, instances: Instances): ControllerDefinition => ({
  name: "cloud-node-lifecycle",
  account: "node-controller",
  component: "cloud-node-lifecycle-controller",
  workers: 1,
  reads: [RESOURCES.nodes],
  create: (context) => cloudLifecycle(provider, instances, context),
});

/** Looks why a node is not ready: that of an instance that is gone is deleted, that of a stopped one gets no new pods. */
function cloudLifecycle(
  provider: CloudProvider,
  instances: Instances,
  { client, informers, events }: ControllerContext,
): RunningController {
  const nodes = informers.of<Node>(RESOURCES.nodes);
  const writes = client.resource<Node>(RESOURCES.nodes);
  const remove = async ({ metadata: { name, uid } }: Node): Promise<void> => {
    const about = { apiVersion: "v1", kind: "Node", name, uid };
    events.event(about, "Normal", "DeletingNode", `Deleting node ${name} because it does not exist in the cloud provider`);
    await writes.delete(name, { preconditions: { uid } }).catch((error: Error) => {
      if (isNotFound(error)) return;
      events.event(about, "Warning", "DeletingNodeFailed", `Failed deleting node ${name}: ${error.message}`);
      throw error;
    });
  };
  return {
    watches: [watching(nodes, (node, { kind }) => (kind !== "delete" && provider.owns(node) ? [node.metadata.name] : undefined))],
    reconcile: async (name) => {
      const node = nodes.lister.get(name);
      if (node === undefined || !provider.owns(node)) return undefined;
      const state = isReady(node) ? "running" : (await instances.find(node)).kind;
      if (state === "gone") {
        await remove(node);
        return undefined;
      }
      const patch = shutdownPatch(node, state === "stopped");
      if (patch !== undefined) await writes.unread.patch(name, "merge", patch);
      return isReady(node) ? undefined : MONITOR_MS;
    },
  };
}
