import { readClusterFile } from "../../cluster/directory/index.ts";
import { actOnHollowNodes, findHollowNodes, observeFailedNodes } from "../../cluster/members/index.ts";
import type { Nodes } from "../../faults/chaos/index.ts";
import { VERBS } from "../../faults/table/index.ts";

/** Injects the faults of a chaos run into the hollow nodes of a data directory. */
export function createNodeFaults(dataDir: string): Nodes {
  const find = (victim: string) => {
    const file = readClusterFile(dataDir);
    if (file === undefined) throw new Error("the cluster was deleted");
    return { cluster: { dataDir, file }, nodes: findHollowNodes(file, [victim]) ?? [] };
  };
  const act = async (victim: string, action: Parameters<typeof actOnHollowNodes>[2]): Promise<void> => {
    const { cluster, nodes } = find(victim);
    await actOnHollowNodes(cluster, nodes, action);
  };
  return {
    disturb: act,
    // The user's command may have healed the node meanwhile, which `heal` accepts and `resume` does not.
    restore: (victim, verb) => act(victim, VERBS[verb].endedBy === "start" ? "start" : "heal"),
    areNotReady: async (victim) => {
      const { cluster, nodes } = find(victim);
      const { failed } = await observeFailedNodes(dataDir, cluster.file);
      const marked = new Set(failed.flatMap(({ name, isNotReady }) => (isNotReady ? name : [])));
      return nodes.every(({ name }) => marked.has(name));
    },
  };
}
