import type { LocalGroup } from "../../control-plane/apiserver/index.ts";
import { balancerAddressController, ingressAddressController, watchNodeAddons } from "../../control-plane/cloud/index.ts";
import {
  type ControllerDefinition,
  type ControllersOptions,
  type RunningControllers,
  runControllers,
} from "../../control-plane/controllers/index.ts";
import { type Node, RESOURCES } from "../../kube/api/index.ts";
import type { RestClient } from "../../kube/client/index.ts";
import { hasAddon, isNodeReady, reportsAddons } from "../../kube/meta/index.ts";
import type { Clock, Log } from "../../lib/host/index.ts";
import { ensureIngressClass } from "../../networking/ingress/index.ts";
import {
  createMetricsHandler,
  METRICS_API,
  nodeDiskBackend,
  type Provisioner,
  remoteVolumeFolder,
  startProvisioner,
  type VolumeFolder,
} from "../../node/kubelet/index.ts";

/** The only queue key of a controller that reconciles all nodes together. */
const ALL = "nodes";

const ingressClassRow: ControllerDefinition = {
  name: "node-ingress-class",
  account: "trimast-ingress",
  workers: 1,
  reads: [RESOURCES.nodes],
  create: ({ client, informers }) => {
    const nodes = informers.of<Node>(RESOURCES.nodes);
    return {
      watches: [watchNodeAddons(nodes, () => [ALL])],
      reconcile: async () => {
        if (nodes.lister.list().some((node) => hasAddon(node, "ingress"))) await ensureIngressClass(client);
        return undefined;
      },
    };
  },
};

/** Starts the provisioner as soon as any node has the volumes add-on. */
const volumesRow: ControllerDefinition = {
  name: "node-folder",
  account: "node-folder",
  workers: 1,
  reads: [RESOURCES.nodes],
  create: (context) => {
    const nodes = context.informers.of<Node>(RESOURCES.nodes);
    const places = nodeDiskBackend((name) => folderOf(context.client, nodes.lister.get(name)));
    let provisioner: Provisioner | undefined;
    let isStopped = false;
    return {
      watches: [watchNodeAddons(nodes, () => [ALL])],
      reconcile: async () => {
        if (nodes.lister.list().some((node) => hasAddon(node, "volumes")))
          provisioner ??= await startProvisioner({ ...context, backend: places, hollow: false });
        if (isStopped) await provisioner?.stop();
        else provisioner?.recheck();
        return undefined;
      },
      stop: () => {
        isStopped = true;
        void provisioner?.stop();
      },
    };
  },
};
/** A node whose volumes add-on is switched off creates no new volumes, but still expands and removes existing ones. */
function folderOf(client: RestClient, node: Node | undefined): VolumeFolder | undefined {
  if (node === undefined || !reportsAddons(node) || !isNodeReady(node)) return undefined;
  const { name } = node.metadata;
  const folder = remoteVolumeFolder(client, name);
  if (hasAddon(node, "volumes")) return folder;
  return { ...folder, create: async () => ({ impossible: `volumes are switched off on node ${name}; run the pod on another node` }) };
}

/** Runs the add-on controllers under leader election. They write the objects that nodes are not authorized to write. */
export const startAddonControllers = (options: ControllersOptions): RunningControllers =>
  runControllers([volumesRow, ingressClassRow, balancerAddressController, ingressAddressController], options);

export const metricsGroup = (parts: { readonly client: RestClient; readonly clock: Clock; readonly log: Log }): LocalGroup => ({
  ...METRICS_API,
  read: createMetricsHandler(parts),
});
