import { type EndpointSlice, type Ingress, type Node, RESOURCES, type Service } from "../../../kube/api/index.ts";
import { type Informer, isNotFound, keyOf, timeText } from "../../../kube/client/index.ts";
import { addonFingerprint, equalJson, hasTrimastIngressClass, type Json, reportsAddons } from "../../../kube/meta/index.ts";
import {
  type ControllerContext,
  type ControllerDefinition,
  type RunningController,
  type Watch,
  watching,
} from "../../controllers/framework/types.ts";
import { balancerConditionReason, isLoadBalancerNode, needsBalancerReconcile, statusPatch, wantsLoadBalancer } from "../balancing/index.ts";
import { type BalancerInputs, type BalancerNode, balancerAddresses, findBalancerNodes, ingressAddresses } from "./plan.ts";

// Two controllers that publish the addresses of nodes in the status of LoadBalancer Services and Ingresses. The nodes
// run the load balancer and the ingress proxy as built-in add-ons, and report their open ports in annotations.

const SERVICE_LABEL = "kubernetes.io/service-name";
const BY_SERVICE = "addresses/service";
/** The reason in the condition that marks a Service's address as set by this controller. */
const CONDITION_REASON = "NodePortsOpen";
const WORKERS = 2;

/** Writes the addresses of live nodes into the status of LoadBalancer Services, as k3s' ServiceLB does. */
export const balancerAddressController: ControllerDefinition = {
  name: "node-load-balancer",
  account: "service-controller",
  workers: WORKERS,
  reads: [RESOURCES.services, RESOURCES.nodes, RESOURCES.endpointSlices],
  create: createBalancerController,
};

/** Writes the addresses of live nodes into the status of Ingresses of the class `trimast`. */
export const ingressAddressController: ControllerDefinition = {
  name: "node-ingress",
  account: "trimast-ingress",
  workers: WORKERS,
  reads: [RESOURCES.ingresses, RESOURCES.nodes],
  create: createIngressController,
};

/** Enqueues `keys` when a node is added or removed, changes its readiness, or reports other ports. */
export function watchNodeAddons(nodes: Informer<Node>, keys: () => Iterable<string>): Watch {
  const nodeFingerprint = (node: Node): string => `${isLoadBalancerNode(node)} ${addonFingerprint(node)}`;
  return watching(nodes, (node, { kind, old = node }) => {
    const isChanged = kind === "update" ? nodeFingerprint(old) !== nodeFingerprint(node) : reportsAddons(node);
    return isChanged ? keys() : undefined;
  });
}

function createBalancerController({ client, informers, clock, events }: ControllerContext): RunningController {
  const services = informers.of<Service>(RESOURCES.services);
  const nodes = informers.of<Node>(RESOURCES.nodes);
  const slices = informers.of<EndpointSlice>(RESOURCES.endpointSlices);
  const serviceKey = ({ metadata }: EndpointSlice): string => `${metadata.namespace}/${metadata.labels?.[SERVICE_LABEL]}`;
  slices.addIndex(BY_SERVICE, (slice) => [serviceKey(slice)]);
  const hasLocalTrafficPolicy = (key: string): boolean => services.lister.get(key)?.spec.externalTrafficPolicy === "Local";

  // Caches the parsed port annotations of the nodes for all Services, until a node changes.
  let balancerNodes: readonly BalancerNode[] | undefined;
  const nodesChanged = (): readonly string[] => {
    balancerNodes = undefined;
    return services.lister.list().filter(needsBalancerReconcile).map(keyOf);
  };

  return {
    // Each callback returns the keys of the Services to enqueue when the watched object changes.
    watches: [
      watching(services, (service) => (needsBalancerReconcile(service) ? [keyOf(service)] : undefined)),
      watching(slices, (slice) => [serviceKey(slice)].filter(hasLocalTrafficPolicy)),
      watchNodeAddons(nodes, nodesChanged),
    ],
    reconcile: async (key) => {
      const service = services.lister.get(key);
      if (service === undefined) return undefined;
      const allNodes = nodes.lister.list();
      // If no node runs add-ons, as in a cluster of simulated nodes, the controller only cleans up a status that it wrote itself.
      const ownsStatus = balancerConditionReason(service) === CONDITION_REASON;
      if (!ownsStatus && !allNodes.some(reportsAddons)) return undefined;

      balancerNodes ??= findBalancerNodes(allNodes);
      const inputs: BalancerInputs = {
        balancerNodes,
        nodes: allNodes,
        slices: slices.lister.by(BY_SERVICE, key),
        apiServerSlice: slices.lister.get("default/kubernetes"),
      };
      const addresses = wantsLoadBalancer(service) ? balancerAddresses(service, inputs) : [];
      const status = statusPatch(service, addresses, timeText(clock.wallMs()), CONDITION_REASON);
      if (status === undefined) return undefined;

      const { name, namespace, resourceVersion } = service.metadata;
      // The response is not needed, so it is left unread.
      const api = client.resource<Service>(RESOURCES.services, namespace).unread;
      await api.patch(name, "merge", { metadata: { resourceVersion }, status }, { subresource: "status" }).catch(ignoreNotFound);
      if (addresses.length > 0) events.event(service, "Normal", "EnsuredLoadBalancer", "Ensured load balancer");
      return undefined;
    },
  };
}

function createIngressController({ client, informers }: ControllerContext): RunningController {
  const ingresses = informers.of<Ingress>(RESOURCES.ingresses);
  const nodes = informers.of<Node>(RESOURCES.nodes);
  return {
    watches: [
      watching(ingresses, (ingress) => (hasTrimastIngressClass(ingress) ? [keyOf(ingress)] : undefined)),
      watchNodeAddons(nodes, () => ingresses.lister.list().filter(hasTrimastIngressClass).map(keyOf)),
    ],
    reconcile: async (key) => {
      const ingress = ingresses.lister.get(key);
      const allNodes = nodes.lister.list();
      if (ingress === undefined || !hasTrimastIngressClass(ingress) || !allNodes.some(reportsAddons)) return undefined;
      const addresses = ingressAddresses(allNodes);
      if (equalJson((ingress.status?.loadBalancer?.ingress ?? []) as Json, addresses as Json)) return undefined;
      const { name, namespace, resourceVersion } = ingress.metadata;
      const patch = { metadata: { resourceVersion }, status: { loadBalancer: { ingress: addresses } } };
      const api = client.resource<Ingress>(RESOURCES.ingresses, namespace).unread;
      await api.patch(name, "merge", patch, { subresource: "status" }).catch(ignoreNotFound);
      return undefined;
    },
  };
}

function ignoreNotFound(error: unknown): void {
  if (!isNotFound(error)) throw error;
}
