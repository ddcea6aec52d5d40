import type { Pod } from "../../kube/api/index.js";
import { type ApiServers, componentTransport, RestClient, readKubeconfig } from "../../kube/client/index.js";
import { createNodeClock, createNodeLog, createNodeRandom } from "../../lib/host/node/index.js";
import { selfSigned } from "../../lib/pki/index.js";
import { METRICS_SERVER_NAME, type MetricsServer, serveMetrics } from "../kubelet/index.js";
import { watchKubeconfig } from "./identity/credentials.js";

export interface UsageEndpoint {
  readonly host: string;
  /** For masters. */
  readonly name: string;
  readonly pods?: () => readonly Pod[];
}

/** Serves metrics.k8s.io for all nodes, including those of other processes. None without the cluster's authority, which authenticates its clients. */
export async function serveUsage(kubeconfig: string, endpoint: UsageEndpoint, servers?: ApiServers): Promise<MetricsServer | undefined> {
  const access = { ...readKubeconfig(kubeconfig), ...(servers && { servers }) };
  if (access.ca === undefined) return undefined;
  const clock = createNodeClock();
  const log = createNodeLog({});
  watchKubeconfig(access, { kubeconfig, clock, log });
  const own = selfSigned({
    commonName: METRICS_SERVER_NAME,
    dnsNames: [METRICS_SERVER_NAME],
    ips: [endpoint.host],
    usages: ["server"],
  });
  return serveMetrics({
    client: new RestClient({ transport: componentTransport(access), clock, userAgent: "hollow-metrics" }),
    clock,
    random: createNodeRandom(),
    log,
    tls: { key: own.keyPem, cert: own.certPem, ca: access.ca },
    ...endpoint,
  });
}
