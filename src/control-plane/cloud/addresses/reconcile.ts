import { type EndpointSlice, type Ingress, type Node, RESOURCES, type Service } from "../../../kube/api/index.js";
import { type Informer, isNotFound, keyOf, timeText } from "../../../kube/client/index.js";
import { addonFacts, equalJson, isOwnIngress, type Json, reportsAddons } from "../../../kube/meta/index.js";
import {
  type ControllerContext,
  type ControllerRow,
  type RunningController,
  type Watch,
  watching,
} from "../../controllers/framework/types.js";
import { isBackend, isConcerned, markReason, statusPatch, wantsBalancer } from "../balancing/index.js";
import { balancerAddresses, type Entrance, entrancesOf, ingressAddresses } from "./plan.js";

// Two controllers that publish the addresses of nodes in the status of LoadBalancer Services and Ingresses. The nodes
// run the load balancer and the ingress proxy as built-in add-ons, and report their open ports in annotations. A
// `ControllerRow` is an entry in the controller manager's table.

const SERVICE_LABEL = "kubernetes.io/service-name";
const BY_SERVICE = "addresses/service";
/** The reason in the condition that marks a Service's address as set by this controller. */
const REASON = "NodePortsOpen";
const WORKERS = 2;

/** Writes the addresses of live nodes into the status of LoadBalancer Services, as k3s' ServiceLB does. */
export const balancerAddressRow: ControllerRow = {
  name: "node-load-balancer",
  account: "service-controller",
  workers: WORKERS,
  reads: [RESOURCES.services, RESOURCES.nodes, RESOURCES.endpointSlices],
  create: createBalancerController,
};
/** Writes the addresses of live nodes into the status of Ingresses of the class `trimast`. */
export const ingressAddressRow: ControllerRow = {
  name: "node-ingress",
  account: "trimast-ingress",
  workers: WORKERS,
  reads: [RESOURCES.ingresses, RESOURCES.nodes],
  create: createIngressController,
};

/** Enqueues `keys` when a node is added or removed, changes its readiness, or reports other ports. */
export function watchingAddons(nodes: Informer<Node>, keys: () => Iterable<string>): Watch {
  const fingerprintOf = (node: Node): string => `${isBackend(node)} ${addonFacts(node)}`;
  return watching(nodes, (node, { kind, old = node }) => {
    const isChanged = kind === "update" ? fingerprintOf(old) !== fingerprintOf(node) : reportsAddons(node);
    return isChanged ? keys() : undefined;
  });
}

function createBalancerController({ client, informers, clock, events }: ControllerContext): RunningController {
  const services = informers.of<Service>(RESOURCES.services);
  const nodes = informers.of<Node>(RESOURCES.nodes);
  const slices = informers.of<EndpointSlice>(RESOURCES.endpointSlices);
  const serviceOf = ({ metadata }: EndpointSlice): string => `${metadata.namespace}/${metadata.labels?.[SERVICE_LABEL]}`;
  slices.addIndex(BY_SERVICE, (slice) => [serviceOf(slice)]);
  const isLocal = (key: string): boolean => services.lister.get(key)?.spec.externalTrafficPolicy === "Local";
  // Reports are parsed once for all Services.
  let entrances: readonly Entrance[] | undefined;
  const nodesChanged = (): readonly string[] => {
    entrances = undefined;
    return services.lister.list().filter(isConcerned).map(keyOf);
  };
  return {
    watches: [
      watching(services, (service) => (isConcerned(service) ? [keyOf(service)] : undefined)),
      watching(slices, (slice) => [serviceOf(slice)].filter(isLocal)),
      watchingAddons(nodes, nodesChanged),
    ],
    reconcile: async (key) => {
      const service = services.lister.get(key);
      if (service === undefined) return undefined;
      const all = nodes.lister.list();
      // If no node reports add-ons, simulated (hollow) nodes assign their own addresses.
      if (markReason(service) !== REASON && !all.some(reportsAddons)) return undefined;
      entrances ??= entrancesOf(all);
      const facts = { entrances, nodes: all, slices: slices.lister.by(BY_SERVICE, key), api: slices.lister.get("default/kubernetes") };
      const addresses = wantsBalancer(service) ? balancerAddresses(service, facts) : [];
      const status = statusPatch(service, addresses, timeText(clock.wallMs()), REASON);
      if (status === undefined) return undefined;
      const { name, namespace, resourceVersion } = service.metadata;
      const writes = client.resource<Service>(RESOURCES.services, namespace).unread;
      await writes.patch(name, "merge", { metadata: { resourceVersion }, status }, { subresource: "status" }).catch(ignoreNotFound);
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
      watching(ingresses, (ingress) => (isOwnIngress(ingress) ? [keyOf(ingress)] : undefined)),
      watchingAddons(nodes, () => ingresses.lister.list().filter(isOwnIngress).map(keyOf)),
    ],
    reconcile: async (key) => {
      const ingress = ingresses.lister.get(key);
      const all = nodes.lister.list();
      if (ingress === undefined || !isOwnIngress(ingress) || !all.some(reportsAddons)) return undefined;
      const addresses = ingressAddresses(ingress, all);
      if (equalJson((ingress.status?.loadBalancer?.ingress ?? []) as Json, addresses as Json)) return undefined;
      const { name, namespace, resourceVersion } = ingress.metadata;
      const patch = { metadata: { resourceVersion }, status: { loadBalancer: { ingress: addresses } } };
      const writes = client.resource<Ingress>(RESOURCES.ingresses, namespace).unread;
      await writes.patch(name, "merge", patch, { subresource: "status" }).catch(ignoreNotFound);
      return undefined;
    },
  };
}
function ignoreNotFound(error: unknown): void {
  if (!isNotFound(error)) throw error;
}
