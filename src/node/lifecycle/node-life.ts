import { resolve } from "node:path";
import type { ClusterFile } from "../../cluster/directory/index.js";
import { findLiveSupervisor, listLiveProcesses, updateClusterFileUnlessDiskFull } from "../../cluster/directory/index.js";
import type { ContainerNode, ProcessPlan } from "../../cluster/processes/index.js";
import {
  containerNodes,
  endPods,
  endProcesses,
  NODES_FOLDER,
  processPlans,
  startProcess,
  stopNodesKeepingPods,
} from "../../cluster/processes/index.js";

function planOf(file: ClusterFile, node: ContainerNode): ProcessPlan {
  const plan = processPlans(file).find(({ name }) => name === node.processName);
  if (plan === undefined) throw new Error(`${node.name} is no node of this cluster`);
  return plan;
}

/** Resolves when it is ready. It goes on until the cluster is stopped. */
export async function startNode(dataDir: string, file: ClusterFile, node: ContainerNode): Promise<void> {
  const process = startProcess({ dataDir, plan: planOf(file, node), attached: false });
  await process.ready.finally(() => process.release());
}

/** With `down`, the node was already down and had left no pods. With `restarts`, `up` restarts its process, which finds its containers running. */
export type KillResult = "killed" | "restarts" | "down";
/** Ends a node as when a machine loses power: its process is killed, and so are its containers, which would outlive that. */
export async function killNode(dataDir: string, file: ClusterFile, node: ContainerNode): Promise<KillResult> {
  const running = listLiveProcesses(file).filter(({ name }) => name === node.processName);
  if (running.length === 0 && !(await hasLeftPods(dataDir, node))) return "down";
  await stopNodesKeepingPods({ nodes: running });
  if (findLiveSupervisor(file)?.restart === true) return "restarts";
  await endPods(dataDir, planOf(file, node));
  return "killed";
}

/** Its pods end in order, as when a machine is shut down. */
export async function stopNode(dataDir: string, file: ClusterFile, node: ContainerNode): Promise<void> {
  const killed = await endProcesses(listLiveProcesses(file).filter(({ name }) => name === node.processName));
  if (killed.length > 0 || (await hasLeftPods(dataDir, node))) await endPods(dataDir, planOf(file, node));
}

/** Its containers go on. */
export async function restartNode(dataDir: string, file: ClusterFile, node: ContainerNode): Promise<void> {
  await stopNodesKeepingPods({ nodes: listLiveProcesses(file).filter(({ name }) => name === node.processName) });
  if (findLiveSupervisor(file)?.restart !== true) await startNode(dataDir, file, node);
}

/**
 * Stops all processes of the cluster except the masters, and resolves when they have exited. A node shuts its pods down first. They start
 * again with the cluster.
 */
export async function stopProcesses(dataDir: string): Promise<void> {
  let before: ClusterFile | undefined;
  updateClusterFileUnlessDiskFull(dataDir, (file) => {
    before = file;
    return file && { ...file, nodes: [] };
  });
  if (before === undefined) return;
  const { nodes = [] } = before;
  const ending = listLiveProcesses(before);
  const hadDied = nodes.filter((one) => !ending.includes(one));
  const killed = await endProcesses(ending);
  const plans = processPlans(before);
  for (const node of containerNodes(dataDir, before.spec)) {
    const plan = plans.find(({ name }) => name === node.processName);
    // A process that did not exit cleanly leaves packet filter rules behind, even if it had no pods.
    const hasCrashed = [...hadDied, ...killed].some(({ name }) => name === node.processName);
    if (plan !== undefined && (hasCrashed || (await hasLeftPods(dataDir, node)))) await endPods(dataDir, plan).catch(() => {});
  }
}

/** Containers outlive their node's process, and `cluster.json` forgets dead processes, so only the runtime's records show what is left. */
export async function hasLeftPods(dataDir: string, { name }: ContainerNode): Promise<boolean> {
  // The runtime's code is loaded only for clusters that have such nodes.
  const { hasAbandonedPods } = await import("../containers/index.js");
  return hasAbandonedPods(resolve(dataDir, NODES_FOLDER, name));
}
