import { type ClusterView, pollUntil } from "../../cluster/members/index.ts";
import { NODE_ANNOTATIONS } from "../../cluster/processes/index.ts";
import { type Node, RESOURCES } from "../../kube/api/index.ts";
import { type HttpsOptions, isNotFound, retryOnUnknownOutcome } from "../../kube/client/index.ts";
import { withClient } from "../../node/process/index.ts";
import type { Report, Warning } from "../base/index.ts";
import { findAdminClientOptions, getNodeVersion, isReady, REAL_NODES_SELECTOR } from "../observe/api/index.ts";
import type { Restartable } from "./in-turn.ts";

// `trimast restart --rolling` restarts the masters (control-plane processes), and also the node processes on worker machines. It
// reaches the workers through the Kubernetes API. Each node process publishes a random instance ID in an annotation on its Node, and
// exits when that ID is copied into the restart annotation. The worker's systemd service then starts a new process, which runs the
// Trimast version that is now installed.

/** How long to wait for an API server. Masters that were down before the restart may still be starting theirs. */
const API_TIMEOUT_MS = 30_000;
const POLL_MS = 500;

/** A node process publishes its instance ID only if a systemd service will restart the process. */
const readInstanceId = ({ metadata }: Node): string | undefined => metadata.annotations?.[NODE_ANNOTATIONS.instanceId];

/** Returns why a node cannot be restarted from here, with advice, or undefined if it can. */
export function whyNotRestartable(node: Node): string | undefined {
  if (!isReady(node)) return "it is offline or not ready   fix: start its machine, or run this command there: systemctl restart trimast";
  if (getNodeVersion(node) === null) return "it runs another kubelet implementation   fix: on its machine, run: systemctl restart trimast";
  return readInstanceId(node) === undefined
    ? "it is not managed by a worker's systemd service   fix: on its machine, stop the node process and start it again"
    : undefined;
}

/** Returns the nodes that are not restarted together with a master, and warns about each that cannot be restarted remotely. */
export async function findWorkers(
  dataDir: string,
  { file: clusterFile, members, nodes: localNodes = [] }: ClusterView,
  report: Report<Warning>,
): Promise<readonly Restartable[]> {
  const hasNoApiServer = clusterFile.spec.masters.every((m) => m.apiUrl === undefined);
  if (hasNoApiServer) return [];
  const adminOptions = await waitForApiServer(dataDir);
  // The selector excludes simulated nodes, which have no process of their own.
  const { items } = await withClient(adminOptions, "trimast", (client) =>
    client.resource<Node>(RESOURCES.nodes).listAll({ labelSelector: REAL_NODES_SELECTOR }),
  );

  // The nodes on this machine are restarted with its masters. So is the node on any machine whose systemd service runs `trimast serve`,
  // because that command runs both a master and a node, under the same name.
  const restartedWithMasters = [...localNodes, ...members.filter(({ status }) => status?.service === "serve")].map(({ name }) => name);
  const workers: Restartable[] = [];
  for (const node of items.filter(({ metadata }) => !restartedWithMasters.includes(metadata.name))) {
    const why = whyNotRestartable(node);
    if (why === undefined) workers.push(restartableByAnnotation(adminOptions, node));
    else report({ kind: "warning", text: `node ${node.metadata.name} is not restarted: ${why}` });
  }
  return workers;
}

async function waitForApiServer(dataDir: string): Promise<HttpsOptions> {
  const adminOptions = await pollUntil(API_TIMEOUT_MS, () => findAdminClientOptions(dataDir).catch(() => undefined), POLL_MS);
  // After the timeout, try once more and let the error reach the user.
  return adminOptions ?? findAdminClientOptions(dataDir);
}

/**
 * Returns a handle that restarts a worker by annotating its Node. This grants no new privilege, because anyone who may patch a Node can
 * already evict its pods.
 */
function restartableByAnnotation(adminOptions: HttpsOptions, originalNode: Node): Restartable {
  const { name } = originalNode.metadata;
  const patch = { metadata: { annotations: { [NODE_ANNOTATIONS.restart]: readInstanceId(originalNode) } } };
  return {
    name,
    restart: () =>
      withClient(adminOptions, "trimast", (client) =>
        retryOnUnknownOutcome(() => client.resource(RESOURCES.nodes).patch(name, "merge", patch)),
      ).catch((error: unknown) => {
        if (!isNotFound(error)) throw error;
      }),
    checkProgress: async () => {
      // If the request fails for another reason than a deleted Node, treat the Node as unchanged and poll again.
      const node = await withClient(adminOptions, "trimast", (client) => client.resource<Node>(RESOURCES.nodes).get(name)).catch(
        (error: unknown) => (isNotFound(error) ? undefined : originalNode),
      );
      if (node === undefined) return { kind: "nodeDeleted" };
      const version = getNodeVersion(node);
      // After a downgrade, the new process may be too old to publish an instance ID. It then reports no version either.
      const isDowngraded = version === null;
      const isNewProcess = readInstanceId(node) !== readInstanceId(originalNode) || isDowngraded;
      if (!isNewProcess) return { kind: "noResponse" };
      return isReady(node) ? { kind: "ready", version } : { kind: "starting" };
    },
  };
}
