import { type ClusterView, pollUntil } from "../../cluster/members/index.js";
import { NODE_ANNOTATIONS } from "../../cluster/processes/index.js";
import { type Node, RESOURCES } from "../../kube/api/index.js";
import { type HttpsOptions, isNotFound, retryOnUnknownOutcome } from "../../kube/client/index.js";
import { withClient } from "../../node/process/index.js";
import type { Report, Warning } from "../base/index.js";
import { findAdminClientOptions, getNodeVersion, isReady, REAL_NODES_SELECTOR } from "../observe/api/index.js";
import type { Restartable } from "./in-turn.js";

// `trimast restart --rolling` also restarts the node processes of workers on other machines, through the API. Each
// process publishes a random instance ID in an annotation on its Node, and exits when that ID is copied into the
// restart annotation. Its service then starts the installed version.

/** Masters that were down before the restart may still be starting their API. */
const API_TIMEOUT_MS = 30_000;
const POLL_MS = 500;

const readInstanceId = ({ metadata }: Node): string | undefined => metadata.annotations?.[NODE_ANNOTATIONS.run];

/** Returns why a node cannot be restarted from here, with advice, or undefined if it can. */
export function whyNotRestartable(node: Node): string | undefined {
  if (!isReady(node)) return "it is off, or not ready   fix: start its machine, or run on it: systemctl restart trimast";
  if (getNodeVersion(node) === null)
    return "it runs an earlier release, or another kubelet   fix: on its machine, systemctl restart trimast";
  return readInstanceId(node) === undefined
    ? "no worker's service runs it   fix: on its machine, stop its process and start it again"
    : undefined;
}

/** Returns the nodes that are not restarted together with a master, and warns about each that cannot be restarted remotely. */
export async function findWorkers(
  dataDir: string,
  { file, members, nodes = [] }: ClusterView,
  report: Report<Warning>,
): Promise<readonly Restartable[]> {
  if (file.spec.masters.every((m) => m.apiUrl === undefined)) return [];
  const admin =
    (await pollUntil(API_TIMEOUT_MS, () => findAdminClientOptions(dataDir).catch(() => undefined), POLL_MS)) ??
    (await findAdminClientOptions(dataDir));
  const { items } = await withClient(admin, "trimast", (client) =>
    client.resource<Node>(RESOURCES.nodes).listAll({ labelSelector: REAL_NODES_SELECTOR }),
  );
  // `nodes` are this machine's own. A master under `trimast serve` is restarted together with its machine's node.
  const restartedWithMasters = [...nodes, ...members.filter(({ status }) => status?.service === "serve")].map(({ name }) => name);
  const workers: Restartable[] = [];
  for (const node of items.filter(({ metadata }) => !restartedWithMasters.includes(metadata.name))) {
    const why = whyNotRestartable(node);
    if (why === undefined) workers.push(restartableByAnnotation(admin, node));
    else report({ kind: "warning", text: `node ${node.metadata.name} is not restarted: ${why}` });
  }
  return workers;
}

/**
 * Restarts a worker by annotating its Node. This is no security risk: permission to patch a Node can already evict its
 * pods.
 */
function restartableByAnnotation(admin: HttpsOptions, originalNode: Node): Restartable {
  const { name } = originalNode.metadata;
  const patch = { metadata: { annotations: { [NODE_ANNOTATIONS.restart]: readInstanceId(originalNode) } } };
  return {
    name,
    restart: () =>
      withClient(admin, "trimast", (client) =>
        retryOnUnknownOutcome(() => client.resource(RESOURCES.nodes).patch(name, "merge", patch)),
      ).catch((error: unknown) => {
        if (!isNotFound(error)) throw error;
      }),
    progress: async () => {
      // If the request fails for another reason than a deleted Node, treat the Node as unchanged and poll again.
      const node = await withClient(admin, "trimast", (client) => client.resource<Node>(RESOURCES.nodes).get(name)).catch(
        (error: unknown) => (isNotFound(error) ? undefined : originalNode),
      );
      if (node === undefined) return "deleted";
      const version = getNodeVersion(node);
      // An unchanged ID means that the old process is still running, except after a downgrade: older versions report no
      // version and leave the ID in place.
      if (readInstanceId(node) === readInstanceId(originalNode) && version !== null) return "silent";
      return isReady(node) ? { release: version } : "starting";
    },
  };
}
