import { join } from "node:path";
import { type ClusterFile, findLiveSupervisor, listLiveMasters, updateClusterFile } from "../../cluster/directory/index.js";
import { kubeconfigPath } from "../../cluster/pki/index.js";
import type { ContainerNode } from "../../cluster/processes/index.js";
import { containerNodes, getNodeView } from "../../cluster/processes/index.js";
import { killNode, stopNode } from "../../node/lifecycle/index.js";
import { startNodes, wrapNodeError } from "../../operations/lifecycle/index.js";
import { requireClusterFile } from "../../operations/observe/index.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import { addDataDirToHint } from "../hints.js";
import type { Out } from "../out.js";
import { printStartEvents } from "../start-events.js";
import { bad, ok, warn } from "../style.js";
import { validateContainerNodes } from "./count.js";

export async function killOne(dataDir: string, node: ContainerNode, flags: { readonly output?: string }, out: Out): Promise<ExitCode> {
  const { name } = node;
  const file = requireClusterFile(dataDir);
  const { pid } = getNodeView(file, node);
  const result = await killNode(dataDir, file, node);
  if (result === "down") throw new CliError("TE0203", `${name} is down already`, { fix: `trimast start ${name}` });
  const what = pid === undefined ? `${name} killed (its process was dead already)` : `${name} killed (pid ${pid}, SIGKILL)`;
  if (flags.output === "json") out.print(JSON.stringify({ name, pid: pid ?? null }));
  else if (result === "restarts") out.print(bad(out.style, `${what}; it is started again by itself, and its pods go on`));
  else {
    out.print(bad(out.style, `${what}, and its pods with it`));
    out.print(warn(out.style, `it becomes NotReady within a minute   ${addDataDirToHint(`heal: trimast start ${name}`, dataDir)}`));
  }
  return EXIT.done;
}

/** `up` while the cluster runs: nodes that are down, because a program was missing for instance, start. False: one still cannot. */
export async function startMissing(dataDir: string, out: Out): Promise<boolean> {
  const file = requireClusterFile(dataDir);
  // Such an `up` starts them again by itself.
  if (findLiveSupervisor(file)?.restart === true || listLiveMasters(file).length === 0) return true;
  const down = containerNodes(dataDir, file.spec).filter((node) => getNodeView(file, node).state !== "running");
  return startNodes(dataDir, down, printStartEvents(dataDir, out)).then(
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
  if (nodes.length === 0 || findLiveSupervisor(file) !== undefined)
    throw new CliError("TE0203", "this cluster gets another number of nodes when it starts", {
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
  if (left.length === 0)
    return void (await startNodes(dataDir, containerNodes(dataDir, changed.spec).slice(nodes.length), printStartEvents(dataDir, out)));
  await Promise.all(left.map((node) => wrapNodeError(node, stopNode(dataDir, file, node))));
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
