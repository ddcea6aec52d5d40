import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { type Node, type Pod, RESOURCES } from "../../kube/api/index.ts";
import { deleteByName, isNotFound, readKubeconfig, retryOnUnknownOutcome } from "../../kube/client/index.ts";
import { withClient } from "./with-client.ts";

export interface FormerNodesOptions {
  readonly kubeconfig: string;
  /** The folder of this machine's nodes. */
  readonly root: string;
  readonly machineNodes: readonly string[];
}

/**
 * Deletes the objects of nodes that this machine had, and of their pods, so that these are replaced at once: nothing of them runs, and the cluster
 * would wait for them for minutes.
 */
export async function deleteFormerNodes({ kubeconfig, root, machineNodes }: FormerNodesOptions): Promise<void> {
  const former = readdirSync(root).filter((name) => !machineNodes.includes(name) && existsSync(join(root, name, "runtime")));
  if (former.length === 0) return;
  await withClient(readKubeconfig(kubeconfig), "trimast", async (client) => {
    for (const name of former) {
      await deleteByName(client.resource<Node>(RESOURCES.nodes), name);
      const { items } = await client.resource<Pod>(RESOURCES.pods).listAll({ fieldSelector: `spec.nodeName=${name}` });
      for (const { metadata } of items) {
        const preconditions = { uid: metadata.uid };
        const pods = client.resource<Pod>(RESOURCES.pods, metadata.namespace);
        await retryOnUnknownOutcome(() => pods.delete(metadata.name, { gracePeriodSeconds: 0, preconditions }).catch(unlessGone));
      }
    }
  });
}
function unlessGone(error: unknown): void {
  if (!isNotFound(error)) throw error;
}
