import { join } from "node:path";
import { type ClusterFile, livingMasters, livingSupervisor, updateClusterFile } from "../../cluster/directory/index.js";
import { kubeconfigPath } from "../../cluster/pki/index.js";
import type { ContainerNode } from "../../cluster/processes/index.js";
import { containerNodes, viewOfNode } from "../../cluster/processes/index.js";
import { fixFor } from "../../cluster/settings/index.js";
import { killNode, restartNode, startNode, stopNode } from "../../node/lifecycle/index.js";
import { clusterIn } from "../../operations/observe/index.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import { inDirectory } from "../hints.js";
import type { Out } from "../out.js";
import { bad, ok, warn } from "../style.js";
import { refuseContainerNodes } from "./count.js";

/** Names of people's commands, with those of nodes that run containers apart. What is no node's name is taken for a master's. */
export function apart(
  dataDir: string,
  { spec }: ClusterFile,
  names: readonly string[],
): { readonly nodes: readonly ContainerNode[]; readonly masters: readonly string[] } {
  const all = names.flatMap((part) => part.split(",")).filter((name) => name !== "");
  const masters = new Set(spec.masters.map(({ name }) => name));
  const nodes = containerNodes(dataDir, spec).filter(({ name }) => all.includes(name) && !masters.has(name));
  return { nodes, masters: all.filter((name) => !nodes.some((node) => node.name === name)) };
}

export async function killOne(dataDir: string, node: ContainerNode, flags: { readonly output?: string }, out: Out): Promise<ExitCode> {
  const { name } = node;
  const file = clusterIn(dataDir);
  const { pid } = viewOfNode(file, node);
  const result = await killNode(dataDir, file, node);
  if (result === "down") throw new CliError("TE0203", `${name} is down already`, { fix: `trimast start ${name}` });
  const what = pid === undefined ? `${name} killed (its process was dead already)` : `${name} killed (pid ${pid}, SIGKILL)`;
  if (flags.output === "json") out.print(JSON.stringify({ name, pid: pid ?? null }));
  else if (result === "restarts") out.print(bad(out.style, `${what}; it is started again by itself, and its pods go on`));
  else {
    out.print(bad(out.style, `${what}, and its pods with it`));
    out.print(warn(out.style, `it becomes NotReady within a minute   ${inDirectory(`heal: trimast start ${name}`, dataDir)}`));
  }
  return EXIT.done;
}

/** Resolves with the names of their processes. */
export async function startThese(dataDir: string, nodes: readonly ContainerNode[], out: Out): Promise<readonly string[]> {
  const file = clusterIn(dataDir);
  if (nodes.length > 0 && livingMasters(file).length === 0)
    throw new CliError("TE0203", "a node needs the API, and no master runs", { fix: fixFor("mastersDown") });
  const start = async (node: ContainerNode): Promise<void> => {
    if (viewOfNode(file, node).state === "running") return out.print(ok(out.style, `${node.name} is running already`));
    await during(node, startNode(dataDir, file, node));
    out.print(ok(out.style, `${node.name} started`));
  };
  await Promise.all(nodes.map(start));
  return nodes.map(({ processName }) => processName);
}

/** `up` while the cluster runs: nodes that are down, because a program was missing for instance, start. False: one still cannot. */
export async function startMissing(dataDir: string, out: Out): Promise<boolean> {
  const file = clusterIn(dataDir);
  // Such an `up` starts them again by itself.
  if (livingSupervisor(file)?.restart === true || livingMasters(file).length === 0) return true;
  const down = containerNodes(dataDir, file.spec).filter((node) => viewOfNode(file, node).state !== "running");
  return startThese(dataDir, down, out).then(
    () => true,
    ({ message }: Error) => {
      out.complain(warn(out.errorStyle, message));
      return false;
    },
  );
}

/** `up` with another number of nodes, while the cluster runs. */
export async function changeNumber(dataDir: string, file: ClusterFile, count: number | undefined, out: Out): Promise<void> {
  const nodes = containerNodes(dataDir, file.spec);
  if (count === undefined || count === nodes.length) return;
  if (nodes.length === 0 || livingSupervisor(file) !== undefined)
    throw new CliError("TE0203", "this cluster gets another number of nodes when it starts", {
      fix: `trimast down, then trimast up --runtime containers --container-nodes ${count}`,
    });
  refuseContainerNodes(dataDir, { ...file.spec, containerNodes: count });
  const left = nodes.slice(count);
  for (const node of left) await drain(dataDir, node, count);
  const changed = updateClusterFile(dataDir, (now) => {
    const provenance = { file: {}, ...now?.provenance, chosen: { ...now?.provenance?.chosen, containerNodes: count } };
    return now && { ...now, provenance, spec: { ...now.spec, containerNodes: count } };
  });
  if (changed === undefined) return;
  if (left.length === 0) return void (await startThese(dataDir, containerNodes(dataDir, changed.spec).slice(nodes.length), out));
  await Promise.all(left.map((node) => during(node, stopNode(dataDir, file, node))));
  const { deleteFormerNodes } = await import("../../node/process/index.js");
  const machineNodes = nodes.slice(0, count).map(({ name }) => name);
  await deleteFormerNodes({ kubeconfig: kubeconfigPath(dataDir), root: join(dataDir, "node"), machineNodes });
  for (const { name } of left) out.print(ok(out.style, `${name} drained and removed`));
}
async function drain(dataDir: string, { name }: ContainerNode, count: number): Promise<void> {
  const { drainNode } = await import("../../node/process/index.js");
  const { readKubeconfig } = await import("../../kube/client/index.js");
  const reason = await drainNode(readKubeconfig(kubeconfigPath(dataDir)), name);
  if (reason === undefined) return;
  throw new CliError("TE0203", `${name} cannot go: ${reason}`, {
    fix: `kubectl drain ${name} --force --ignore-daemonsets --delete-emptydir-data, then trimast up --container-nodes ${count}`,
  });
}

/** Resolves with the names of the processes that it has started: none where `up --restart` does that, a moment later. */
export async function restartThese(dataDir: string, nodes: readonly ContainerNode[], out: Out): Promise<readonly string[]> {
  for (const node of nodes) {
    await during(node, restartNode(dataDir, clusterIn(dataDir), node));
    out.print(ok(out.style, `${node.name} restarted; its pods went on`));
  }
  return livingSupervisor(clusterIn(dataDir))?.restart === true ? [] : nodes.map(({ processName }) => processName);
}

const during = (node: ContainerNode, work: Promise<void>): Promise<void> =>
  work.catch(({ message }: Error) => {
    throw new CliError("TE0104", `${node.name}: ${message}`, { fix: `see the log ${node.processName}.log in logs` });
  });
