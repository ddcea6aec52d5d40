import { type Node, type Pod, RESOURCES } from "../../../kube/api/index.ts";
import { type RestClient, timeText } from "../../../kube/client/index.ts";
import { hasAddon, isAddonDisabled, isHollowNode, isNodeReady, reportsAddons } from "../../../kube/meta/index.ts";
import type { Clock, Log } from "../../../lib/host/index.ts";
import { buildMetricsResponse, isUsageRequest, type Document as MetricsResponse, parseMetricsRequest } from "./documents.ts";
import { Kubelets } from "./kubelets.ts";

/** With these options, a list is served from the API server's watch cache. */
const CACHED = { resourceVersion: "0" };

/**
 * Returns the handler for metrics.k8s.io, which replaces metrics-server and runs inside the API server. Real nodes are
 * scraped through their kubelets, and the usage of simulated (hollow) nodes is computed from their pods. Requests have
 * already been authorized. The handler only caches the kubelets' last responses, so every API server can run its own.
 */
export function createMetricsHandler(deps: {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly log: Log;
}): (url: string) => Promise<MetricsResponse> {
  const { client, clock } = deps;
  const kubelets = new Kubelets(deps);
  const now = (): string => timeText(clock.wallMs());
  return async (url) => {
    const request = parseMetricsRequest("GET", url);
    const namesNoResource = "path" in request;
    // Discovery and availability checks need no usage data.
    if (!isUsageRequest(url) || namesNoResource) return buildMetricsResponse(url, { nodes: () => [], pods: () => [], measured: [], now });

    const { items: nodes } = await client.resource<Node>(RESOURCES.nodes).list(CACHED);
    const hollowNodes = nodes.filter(isHollowNode);
    // A hollow node's usage is that of its pods.
    const needsPods = request.resource === "pods" || hollowNodes.length > 0;
    const pods = needsPods ? (await client.resource<Pod>(RESOURCES.pods, request.namespace).list(CACHED)).items : [];
    const measured = await kubelets.read(nodes.filter(shouldScrape));
    return buildMetricsResponse(url, { nodes: () => hollowNodes, pods: () => pods, measured, now });
  };
}

function shouldScrape(node: Node): boolean {
  if (isHollowNode(node)) return false;
  // Every response would wait for the timeout of a node that is not ready.
  if (!isNodeReady(node)) return false;
  // A Trimast node reports which of its optional features (add-ons) are enabled.
  if (reportsAddons(node)) return hasAddon(node, "metrics");
  // An upstream kubelet is scraped unless a label disables that.
  return !isAddonDisabled(node, "metrics");
}
