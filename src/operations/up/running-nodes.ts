import { join } from "node:path";
import {
  type ClusterFile,
  detectClusterKind,
  findLiveSupervisor,
  listLiveMasters,
  updateClusterFile,
} from "../../cluster/directory/index.ts";
import { kubeconfigPath } from "../../cluster/pki/index.ts";
import type { ContainerNode } from "../../cluster/processes/index.ts";
import { containerNodes, getNodeView } from "../../cluster/processes/index.ts";
import { stopNode } from "../../node/lifecycle/index.ts";
import { OperationError, type Report } from "../base/index.ts";
import { startNodes, startStoppedComponents, wrapNodeError } from "../lifecycle/index.ts";
import { requireClusterFile, StartedProcesses } from "../observe/index.ts";
import { validateContainerNodes } from "./node-count.ts";
import type { UpEvent } from "./options.ts";

/** `up` while the cluster runs: nodes that are down, because a program was missing for instance, start. False: one still cannot. */
export async function startMissing(dataDir: string, report: Report<UpEvent>): Promise<boolean> {
  const file = requireClusterFile(dataDir);
  // Such an `up` starts them again by itself.
  if (findLiveSupervisor(file)?.restart === true || listLiveMasters(file).length === 0) return true;
  const down = containerNodes(dataDir, file.spec).filter((node) => getNodeView(file, node).state !== "running");
  try {
    await startNodes(dataDir, down, report);
    const started = new StartedProcesses(dataDir);
    if (detectClusterKind(dataDir) === "up") await startStoppedComponents(dataDir, started, report);
    started.throwIfAnyExited();
    return true;
  } catch (error) {
    report({ kind: "warning", text: (error as Error).message });
    return false;
  }
}

/** `up` with another number of nodes, while the cluster runs. */
export async function changeNumber(dataDir: string, file: ClusterFile, count: number | undefined, report: Report<UpEvent>): Promise<void> {
  const nodes = containerNodes(dataDir, file.spec);
  if (count === undefined || count === nodes.length) return;
  if (nodes.length === 0 || findLiveSupervisor(file) !== undefined)
    throw new OperationError("wrongMasterState", "this cluster gets another number of nodes when it starts", {
      fix: `trimast down, then trimast up --runtime containers --container-nodes ${count}`,
    });
  validateContainerNodes(dataDir, { ...file.spec, containerNodes: count });
  const left = nodes.slice(count);
  for (const node of left) await drain(dataDir, node, count);
  const changed = updateClusterFile(dataDir, (now) => {
    const provenance = { file: {}, ...now?.provenance, chosen: { ...now?.provenance?.chosen, containerNodes: count } };
    return now && { ...now, provenance, spec: { ...now.spec, containerNodes: count } };
  });
  if (changed === undefined) return;
  if (left.length === 0) return void (await startNodes(dataDir, containerNodes(dataDir, changed.spec).slice(nodes.length), report));
  await Promise.all(left.map((node) => wrapNodeError(node, stopNode(dataDir, file, node))));
  const { deleteFormerNodes } = await import("../../node/process/index.ts");
  const machineNodes = nodes.slice(0, count).map(({ name }) => name);
  await deleteFormerNodes({ kubeconfig: kubeconfigPath(dataDir), root: join(dataDir, "node"), machineNodes });
  for (const { name } of left) report({ kind: "nodeRemoved", name });
}
async function drain(dataDir: string, { name }: ContainerNode, count: number): Promise<void> {
  const { drainNode } = await import("../../node/process/index.ts");
  const { readKubeconfig } = await import("../../kube/client/index.ts");
  const reason = await drainNode(readKubeconfig(kubeconfigPath(dataDir)), name);
  if (reason === undefined) return;
  throw new OperationError("wrongMasterState", `${name} cannot go: ${reason}`, {
    fix: `kubectl drain ${name} --force --ignore-daemonsets --delete-emptydir-data, then trimast up --container-nodes ${count}`,
  });
}
