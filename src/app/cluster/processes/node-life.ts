import { livingProcesses, livingSupervisor } from "../directory/cluster-file.js";
import type { ClusterFile } from "../directory/formats.js";
import { type ContainerNode, hasLeftPods } from "./container-nodes.js";
import { endForSuccessors, endPods, endProcesses, processPlans, startProcess } from "./own-processes.js";
import type { ProcessPlan } from "./process-plan.js";

export type NodeState = "running" | "down";
export interface NodeView {
  readonly name: string;
  readonly state: NodeState;
  /** Of its process. */
  readonly pid: number | undefined;
}
export function viewOfNode(file: ClusterFile, { name, processName }: ContainerNode): NodeView {
  const pid = livingProcesses(file).find((one) => one.name === processName)?.pid;
  return { name, state: pid === undefined ? "down" : "running", pid };
}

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

/** `down`: it was down before, and had left no pods. `restarts`: `up` starts its process again, which finds its containers running. */
export type KillResult = "killed" | "restarts" | "down";
/** Ends a node as when a machine loses power: its process is killed, and so are its containers, which would outlive that. */
export async function killNode(dataDir: string, file: ClusterFile, node: ContainerNode): Promise<KillResult> {
  const running = livingProcesses(file).filter(({ name }) => name === node.processName);
  if (running.length === 0 && !(await hasLeftPods(dataDir, node))) return "down";
  await endForSuccessors({ nodes: running });
  if (livingSupervisor(file)?.restart === true) return "restarts";
  await endPods(dataDir, planOf(file, node));
  return "killed";
}

/** Its pods end in order, as when a machine is shut down. */
export async function stopNode(dataDir: string, file: ClusterFile, node: ContainerNode): Promise<void> {
  const killed = await endProcesses(livingProcesses(file).filter(({ name }) => name === node.processName));
  if (killed.length > 0 || (await hasLeftPods(dataDir, node))) await endPods(dataDir, planOf(file, node));
}

/** Its containers go on. */
export async function restartNode(dataDir: string, file: ClusterFile, node: ContainerNode): Promise<void> {
  await endForSuccessors({ nodes: livingProcesses(file).filter(({ name }) => name === node.processName) });
  if (livingSupervisor(file)?.restart !== true) await startNode(dataDir, file, node);
}
