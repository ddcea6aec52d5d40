import { isHealthy } from "../../../cluster/control/index.js";
import type { ClusterView, MemberView } from "../../../cluster/members/index.js";
import { NODE_ANNOTATIONS } from "../../../cluster/processes/index.js";
import type { Node } from "../../../kube/api/index.js";
import { httpsTransport, RestClient } from "../../../kube/client/index.js";
import { createNodeClock } from "../../../lib/host/node/index.js";
import { getApiUrl, readAdminClientOptions } from "./admin.js";

/**
 * The Trimast version of each node, as `trimast status` prints it in the field `release`. Simulated (hollow) nodes are only counted
 * for each version. Null means unknown. Readiness is unknown while the cluster has no quorum, because nodes cannot report it then.
 */
export interface NodeVersions {
  readonly real: readonly { readonly name: string; readonly ready: boolean | null; readonly release: string | null }[];
  readonly hollow: readonly { readonly count: number; readonly release: string | null }[];
}

const LIST_TIMEOUT_MS = 2_000;
export const REAL_NODES_SELECTOR = "trimast.dev/hollow!=true";
/** All versions before 0.5.0 report one of these fixed runtime versions, so the actual version cannot be derived from them. */
const LEGACY_RUNTIME_VERSIONS = ["trimast://0.1.0", "hollow://1"];

/** Derives the Trimast version from the container runtime version. With an external runtime, it uses the Node's annotation. */
function parseTrimastVersion(runtime: string, annotatedVersion?: string): string | null {
  const [name, version] = runtime.split("://");
  if (LEGACY_RUNTIME_VERSIONS.includes(runtime)) return null;
  return (name === "trimast" || name === "hollow" ? version : annotatedVersion) ?? null;
}
export const getNodeVersion = ({ metadata, status }: Node): string | null =>
  parseTrimastVersion(status?.nodeInfo?.containerRuntimeVersion ?? "", metadata.annotations?.[NODE_ANNOTATIONS.release]);
export const isReady = ({ status }: Node): boolean => status?.conditions?.some((c) => c.type === "Ready" && c.status === "True") === true;

/**
 * Lists the nodes from one master's watch cache, which needs no quorum. It prefers a healthy master, and then a local
 * one. Rejects after a timeout.
 */
export async function listNodeVersions(dataDir: string, { file, members }: ClusterView): Promise<NodeVersions> {
  const rank = ({ state, status }: MemberView): number => (isHealthy(status) ? 0 : 2) + (state === "running" ? 0 : 1);
  const [master] = members.filter((m) => m.status !== undefined && getApiUrl(file.spec, m) !== undefined).sort((a, b) => rank(a) - rank(b));
  if (master === undefined) throw new Error("no master with an API responds");
  const transport = httpsTransport({ ...readAdminClientOptions(dataDir), server: getApiUrl(file.spec, master) ?? "" });
  const client = new RestClient({ transport, clock: createNodeClock(), userAgent: "trimast" });
  const list = { method: "GET", path: "/api/v1/nodes", signal: AbortSignal.timeout(LIST_TIMEOUT_MS) } as const;
  const [{ items }, { rows }] = await Promise.all([
    client.json<{ readonly items: readonly Node[] }>({ ...list, query: { resourceVersion: "0", labelSelector: REAL_NODES_SELECTOR } }),
    // There may be thousands of hollow nodes, and a table row is much smaller than a Node. Its last cell is the runtime
    // version.
    client.json<{ readonly rows: readonly { readonly cells: readonly unknown[] }[] | null }>({
      ...list,
      accept: "application/json;as=Table;v=v1;g=meta.k8s.io",
      query: { resourceVersion: "0", labelSelector: "trimast.dev/hollow=true", includeObject: "None" },
    }),
  ]).finally(() => client.close());
  const versions = (rows ?? []).map(({ cells }) => parseTrimastVersion(String(cells.at(-1))));
  const isUpToDate = isHealthy(master.status);
  return {
    real: items.map((node) => ({ name: node.metadata.name, ready: isUpToDate ? isReady(node) : null, release: getNodeVersion(node) })),
    hollow: [...new Set(versions)].map((release) => ({ release, count: versions.filter((candidate) => candidate === release).length })),
  };
}
