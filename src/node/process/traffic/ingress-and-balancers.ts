import { NodeBalancers } from "../../../control-plane/cloud/local/index.ts";
import { CoreEventRecorder, pickContext, type RestClient } from "../../../kube/client/index.ts";
import { IngressController, type IngressOptions } from "../../../networking/ingress/index.ts";
import { retryUntilReachable } from "../api-wait.ts";
import type { NodeNetworkingOptions } from "./options.ts";

// Trimast's node has a built-in Ingress controller and serves Services of type LoadBalancer. This module starts both,
// if they are enabled as add-ons. `addons` tells which ones are enabled, and publishes what they report on the Node object.

export interface IngressAndBalancerContext extends Pick<IngressOptions, "ownServices" | "nodeTopology"> {
  /** The address at which pods reach the machine. It is the machine's own address, or `podGatewayIp` if that is a loopback address. */
  readonly address: string;
  /** Returns the machine's IPv6 address, or undefined if it has none or the packet filter does not handle it. */
  ipv6Address(): string | undefined;
  /** True if the node can use the kernel's packet filter (nftables). */
  readonly hasFilter: boolean;
  /** The pods' default gateway, which is the node's own address in its pod CIDR. */
  readonly podGatewayIp: string;
  /** Registers a server to be closed with the node. */
  closeWithNode<T extends { close(): void }>(server: T): T;
}

/** The timeout is long because the control plane may be in the middle of a failover. */
const ACCESS_REVIEW_TIMEOUT_MS = 5 * 60_000;

/** Opens the machine's ports for Ingresses and load balancers, and reports them on the Node object. */
export async function openIngressAndBalancers(options: NodeNetworkingOptions, context: IngressAndBalancerContext): Promise<void> {
  const { addons, nodeName, runtime, address: machineAddress } = options;
  const { address: addressForPods, ipv6Address, hasFilter, closeWithNode } = context;
  const addresses = (): readonly string[] => [machineAddress, ipv6Address()].filter((ip) => ip !== undefined);
  addons.report({ addresses: addresses(), hasFilter });
  // Start the Ingress controller first. Otherwise new load balancers could take the ports that it had before a restart.
  if (addons.has("ingress")) await openIngress(options, context);
  if (addons.has("load-balancer")) {
    const events = new CoreEventRecorder({ ...pickContext(options), component: "trimast-proxy", host: nodeName });
    closeWithNode({ close: () => void events.stop() });
    const loadBalancers = new NodeBalancers({
      ...options,
      events,
      network: runtime.network,
      address: addressForPods,
      report: (balancers) => addons.report({ balancers, addresses: addresses() }),
    });
    await closeWithNode(loadBalancers).start();
  }
  addons.markReportComplete();
}

async function openIngress(
  options: NodeNetworkingOptions,
  { podGatewayIp, closeWithNode, ownServices, nodeTopology }: IngressAndBalancerContext,
): Promise<void> {
  const { client, log, addons, runtime } = options;
  const retryOptions = { clock: options.clock, server: options.servers.current, timeoutMs: ACCESS_REVIEW_TIMEOUT_MS };
  const [canReadIngresses, canReadSecrets, canReadGateways] = await retryUntilReachable(retryOptions, () =>
    Promise.all([
      canWatch(client, "networking.k8s.io", "ingresses"),
      canWatch(client, "", "secrets"),
      canWatch(client, "gateway.networking.k8s.io", "gateways"),
    ]),
  );
  if (!canReadIngresses)
    return log.warn(
      "this node is not allowed to read Ingresses and serves none: run trimast node token to update the nodes' role, then restart the node",
    );
  const permissions = { readsSecrets: canReadSecrets, readsGateways: canReadGateways && canReadSecrets };
  const ingress = closeWithNode(
    new IngressController({
      ...options,
      ...permissions,
      ownServices,
      nodeTopology,
      network: runtime.network,
      ownAddress: podGatewayIp,
      report: (ports) => addons.report(ports),
    }),
  );
  ingress.start();
  await ingress.ready();
}
async function canWatch(client: RestClient, group: string, resource: string): Promise<boolean> {
  const { status } = await client.json<{ readonly status: { readonly allowed: boolean } }>({
    method: "POST",
    path: "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
    body: {
      apiVersion: "authorization.k8s.io/v1",
      kind: "SelfSubjectAccessReview",
      spec: { resourceAttributes: { group, resource, verb: "watch" } },
    },
  });
  return status.allowed;
}
