import type { Pod } from "../../kube/api/index.ts";
import { type ApiServers, componentTransport, RestClient, readKubeconfig } from "../../kube/client/index.ts";
import { createNodeClock, createNodeLog, createNodeRandom } from "../../lib/host/node/index.ts";
import { selfSigned } from "../../lib/pki/index.ts";
import { METRICS_SERVER_NAME, type MetricsServer, serveMetrics } from "../kubelet/index.ts";
import { watchKubeconfig } from "./identity/credentials.ts";

export interface UsageEndpoint {
  readonly host: string;
  /** For masters. */
  readonly name: string;
  readonly pods?: () => readonly Pod[];
  readonly listFailedNodes?: () => Promise<readonly string[]>;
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
