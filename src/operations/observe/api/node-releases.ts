import { isHealthy } from "../../../cluster/control/index.ts";
import type { ClusterView, MemberView } from "../../../cluster/members/index.ts";
import { NODE_ANNOTATIONS } from "../../../cluster/processes/index.ts";
import type { Lease, Node } from "../../../kube/api/index.ts";
import { httpsTransport, RestClient } from "../../../kube/client/index.ts";
import { createNodeClock } from "../../../lib/host/node/index.ts";
import { isTooOld, throwIfTooOld } from "../index.ts";
import { getApiUrl, readAdminClientOptions } from "./admin.ts";

/** The Trimast version (release) of each node, for `trimast status`. A value is null if it is unknown. */
export interface NodeVersions {
  readonly real: readonly { readonly name: string; readonly ready: boolean | null; readonly release: string | null }[];
  /** Hollow nodes, which are simulated as in kubemark, are only counted for each version. */
  readonly hollow: readonly { readonly count: number; readonly release: string | null }[];
}

const LIST_TIMEOUT_MS = 2_000;
const NODE_LEASES_PATH = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";
export const REAL_NODES_SELECTOR = "trimast.dev/hollow!=true";

/** Derives the Trimast version from the container runtime version. With an external runtime, it uses the Node's annotation. */
function parseTrimastVersion(runtime: string, annotatedVersion?: string): string | null {
  const [name, version] = runtime.split("://");
  const isBuiltInRuntime = name === "trimast" || name === "hollow";
  return (isBuiltInRuntime ? version : annotatedVersion) ?? null;
}

export const getNodeVersion = ({ metadata, status }: Node): string | null =>
  parseTrimastVersion(status?.nodeInfo?.containerRuntimeVersion ?? "", metadata.annotations?.[NODE_ANNOTATIONS.version]);

export const isReady = ({ status }: Node): boolean => status?.conditions?.some((c) => c.type === "Ready" && c.status === "True") === true;

/** Returns the nodes' releases, or null if no API server reports them. Throws if a running node is older than the previous release. */
export async function observeNodes(dataDir: string, view: ClusterView): Promise<NodeVersions | null> {
  const found = await listNodeVersions(dataDir, view).catch(() => null);
  if (found === null) return null;
  throwIfTooOld(view, found.runningOldNodes);
  return found.versions;
}

/** Lists the nodes from one master's watch cache, which needs no quorum. Rejects after a timeout. */
async function listNodeVersions(dataDir: string, view: ClusterView) {
  const master = chooseMaster(view);
  if (master === undefined) throw new Error("no master with an API responds");
  const transport = httpsTransport({ ...readAdminClientOptions(dataDir), server: getApiUrl(view.file.spec, master) ?? "" });
  using client = new RestClient({ transport, clock: createNodeClock(), userAgent: "trimast" });

  const listRequest = { method: "GET", path: "/api/v1/nodes", signal: AbortSignal.timeout(LIST_TIMEOUT_MS) } as const;
  const [realNodes, hollowNodeTable] = await Promise.all([
    client.json<{ readonly items: readonly Node[] }>({
      ...listRequest,
      query: { resourceVersion: "0", labelSelector: REAL_NODES_SELECTOR },
    }),
    // There may be thousands of hollow nodes, and a table row is much smaller than a Node.
    client.json<NodeTable>({
      ...listRequest,
      accept: "application/json;as=Table;v=v1;g=meta.k8s.io",
      query: { resourceVersion: "0", labelSelector: "trimast.dev/hollow=true", includeObject: "None" },
    }),
  ]);

  const oldNodes = [
    ...realNodes.items.map((node) => ({ name: node.metadata.name, version: getNodeVersion(node) })),
    ...(hollowNodeTable.rows ?? []).map(({ cells }) => ({ name: String(cells[0]), version: parseTrimastVersion(String(cells.at(-1))) })),
  ].flatMap(({ name, version }) => (version !== null && isTooOld(version) ? [{ name, version }] : []));
  const leaseRequest = { ...listRequest, path: NODE_LEASES_PATH, query: { resourceVersion: "0" } };
  const leases = oldNodes.length === 0 ? [] : (await client.json<{ readonly items: readonly Lease[] }>(leaseRequest)).items;
  const running = new Set(leases.filter((lease) => isRenewed(lease, master.status?.upMs ?? 0)).map(({ metadata }) => metadata.name));

  // An unhealthy master's cache may be stale. Without a quorum, for example, nodes cannot report their readiness.
  const isReadinessKnown = isHealthy(master.status);
  const versions: NodeVersions = {
    real: realNodes.items.map((node) => ({
      name: node.metadata.name,
      ready: isReadinessKnown ? isReady(node) : null,
      release: getNodeVersion(node),
    })),
    hollow: countByVersion(hollowNodeTable),
  };
  const runningOldNodes = oldNodes.filter(({ name }) => running.has(name)).map(({ name, version }) => ({ name: `node ${name}`, version }));
  return { versions, runningOldNodes };
}

/**
 * A Node keeps its version and its readiness after its process has stopped, also in old data that has just been opened. So a node counts as
 * running only if its Lease is valid, and was renewed after the master had started.
 */
function isRenewed({ spec }: Lease, masterUpMs: number): boolean {
  const ageMs = Date.now() - Date.parse(spec?.renewTime ?? "");
  return ageMs < Math.min(masterUpMs, (spec?.leaseDurationSeconds ?? 0) * 1_000);
}

/** Chooses a responding master with an API server. It prefers a healthy master, and then one that runs on this machine. */
function chooseMaster({ file, members }: ClusterView): MemberView | undefined {
  const responding = members.filter((m) => m.status !== undefined && getApiUrl(file.spec, m) !== undefined);
  const healthy = responding.filter((m) => isHealthy(m.status));
  const candidates = healthy.length > 0 ? healthy : responding;
  // Only masters on this machine have the state "running".
  return candidates.find((m) => m.state === "running") ?? candidates[0];
}

/** The table of `kubectl get nodes -o wide`. The last cell of a row is the container runtime version. */
interface NodeTable {
  readonly rows: readonly { readonly cells: readonly unknown[] }[] | null;
}

function countByVersion({ rows }: NodeTable): NodeVersions["hollow"] {
  const versions = (rows ?? []).map(({ cells }) => parseTrimastVersion(String(cells.at(-1))));
  return [...new Set(versions)].map((release) => ({ release, count: versions.filter((version) => version === release).length }));
}
