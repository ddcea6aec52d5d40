import { resolve } from "node:path";
import type { ClusterFile, ComponentProcess } from "../../cluster/directory/index.ts";
import { findLiveSupervisor, listLiveProcesses, updateClusterFileUnlessDiskFull } from "../../cluster/directory/index.ts";
import type { ContainerNode, ProcessPlan } from "../../cluster/processes/index.ts";
import {
  containerNodes,
  endProcesses,
  killNodesKeepingPods,
  NODES_FOLDER,
  processPlans,
  removeLeftoverPods,
  startComponent,
} from "../../cluster/processes/index.ts";

// Starts, stops, kills and restarts the container nodes of a cluster that `trimast up` runs on this machine. A container node runs
// real containers, unlike a simulated node. Each node is one process, and its containers keep running if only that process dies.
// The supervisor is the `trimast up` process, which may restart processes that exit.
//
// `file` is the content of cluster.json. It records the cluster's processes in two lists: `masters` has the control-plane members,
// and `nodes` has all other processes, including those of the container nodes.

/** Returns the launch settings of the node's process. */
function findProcessPlan(file: ClusterFile, node: ContainerNode): ProcessPlan {
  const plan = processPlans(file).find(({ name }) => name === node.processName);
  if (plan === undefined) throw new Error(`${node.name} is not a node of this cluster`);
  return plan;
}

/** Starts the node's process in the background, and resolves when it is ready. The process outlives this command. */
export async function startNode(dataDir: string, file: ClusterFile, node: ContainerNode): Promise<void> {
  await startComponent(dataDir, findProcessPlan(file, node));
}

/** Describes the state in which `killNode` has left the node. */
export type KillResult =
  /** The node's process and its containers are gone. */
  | "killed"
  /** The supervisor will restart the node's process, so its containers were left running. */
  | "restarts"
  /** The node was already stopped, and had no leftover pods. */
  | "down";

/** Simulates a power loss: kills the node's process, and then its containers unless the supervisor will restart the node. */
export async function killNode(dataDir: string, file: ClusterFile, node: ContainerNode): Promise<KillResult> {
  const running = listLiveProcesses(file).filter(({ name }) => name === node.processName);
  if (running.length === 0 && !(await hasLeftoverPods(dataDir, node))) return "down";
  await killNodesKeepingPods({ nodes: running });
  if (findLiveSupervisor(file)?.restart === true) return "restarts";
  await removeLeftoverPods(dataDir, findProcessPlan(file, node));
  return "killed";
}

/**
 * Stops the node gracefully, which lets it shut down its pods. If it had to be killed or left pods behind, those pods
 * are removed afterwards.
 */
export async function stopNode(dataDir: string, file: ClusterFile, node: ContainerNode): Promise<void> {
  const forceKilled = await endProcesses(listLiveProcesses(file).filter(({ name }) => name === node.processName));
  if (forceKilled.length > 0 || (await hasLeftoverPods(dataDir, node))) await removeLeftoverPods(dataDir, findProcessPlan(file, node));
}

/** Restarts the node's process while its containers keep running. */
export async function restartNode(dataDir: string, file: ClusterFile, node: ContainerNode): Promise<void> {
  await killNodesKeepingPods({ nodes: listLiveProcesses(file).filter(({ name }) => name === node.processName) });
  if (findLiveSupervisor(file)?.restart !== true) await startNode(dataDir, file, node);
}

/**
 * Stops all processes of the cluster except the masters, and resolves when they have exited. Each node shuts down its
 * pods first. The pods start again when the cluster is next started.
 */
export async function stopProcesses(dataDir: string): Promise<void> {
  let previousFile: ClusterFile | undefined;
  let liveProcesses: readonly ComponentProcess[] = [];
  let ending: Promise<readonly ComponentProcess[]> | undefined;
  updateClusterFileUnlessDiskFull(dataDir, (file) => {
    // The processes are signalled before they are forgotten, because this command may be interrupted. On a full disk this runs twice.
    if (file !== undefined && ending === undefined) {
      previousFile = file;
      liveProcesses = listLiveProcesses(file);
      ending = endProcesses(liveProcesses);
    }
    return file && { ...file, nodes: [] };
  });
  if (previousFile === undefined || ending === undefined) return;
  const { nodes = [] } = previousFile;
  const deadProcesses = nodes.filter((recorded) => !liveProcesses.includes(recorded));
  const forceKilled = await ending;
  const plans = processPlans(previousFile);
  for (const node of containerNodes(dataDir, previousFile.spec)) {
    const plan = plans.find(({ name }) => name === node.processName);
    // A process that did not exit cleanly leaves packet filter rules behind, even if it had no pods.
    const hasCrashed = [...deadProcesses, ...forceKilled].some(({ name }) => name === node.processName);
    // `removeLeftoverPods` removes those rules too. A failure is ignored, so that the remaining nodes are still cleaned up.
    if (plan !== undefined && (hasCrashed || (await hasLeftoverPods(dataDir, node))))
      await removeLeftoverPods(dataDir, plan).catch(() => {});
  }
}

/**
 * Returns whether a stopped node has left pods behind. This reads the container runtime's state. cluster.json cannot tell, because
 * the entry of a dead process may already have been removed from it.
 */
export async function hasLeftoverPods(dataDir: string, { name }: ContainerNode): Promise<boolean> {
  // Import the container runtime lazily, so that clusters without container nodes do not load its code.
  const { hasAbandonedPods } = await import("../containers/index.ts");
  return hasAbandonedPods(resolve(dataDir, NODES_FOLDER, name));
}
