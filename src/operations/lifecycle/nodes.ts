import { type ClusterFile, findLiveSupervisor, listLiveMasters } from "../../cluster/directory/index.ts";
import type { ContainerNode } from "../../cluster/processes/index.ts";
import { containerNodes, getNodeView } from "../../cluster/processes/index.ts";
import { fixFor } from "../../cluster/settings/index.ts";
import { restartNode, startNode } from "../../node/lifecycle/index.ts";
import { OperationError, type Report } from "../base/index.ts";
import { requireClusterFile } from "../observe/index.ts";

// `trimast start` and `trimast restart` accept the names of masters and of container nodes, which are the local nodes
// that run real containers rather than simulate them. This module handles the nodes.

/**
 * Splits names, which may be comma-separated, into container nodes and masters. Unknown names are returned as masters,
 * for the caller to reject.
 */
export function splitNodeAndMasterNames(
  dataDir: string,
  { spec }: ClusterFile,
  names: readonly string[],
): { readonly nodes: readonly ContainerNode[]; readonly masters: readonly string[] } {
  const requestedNames = names.flatMap((part) => part.split(",")).filter((name) => name !== "");
  const masters = new Set(spec.masters.map(({ name }) => name));
  const nodes = containerNodes(dataDir, spec).filter(({ name }) => requestedNames.includes(name) && !masters.has(name));
  return { nodes, masters: requestedNames.filter((name) => !nodes.some((node) => node.name === name)) };
}

export type NodeEvent = { readonly kind: "alreadyRunning" | "nodeStarted" | "nodeRestarted"; readonly name: string };

/**
 * Starts the nodes that are down. Resolves with the process names of all requested nodes, so that the caller can check later that
 * none of them has exited.
 */
export async function startNodes(dataDir: string, nodes: readonly ContainerNode[], report: Report<NodeEvent>): Promise<readonly string[]> {
  const file = requireClusterFile(dataDir);
  if (nodes.length > 0 && listLiveMasters(file).length === 0)
    throw new OperationError("wrongMasterState", "cannot start a node: it needs the API server, but no master is running", {
      fix: fixFor("mastersDown"),
    });
  const start = async (node: ContainerNode): Promise<void> => {
    if (getNodeView(file, node).state === "running") return report({ kind: "alreadyRunning", name: node.name });
    await wrapNodeError(node, startNode(dataDir, file, node));
    report({ kind: "nodeStarted", name: node.name });
  };
  await Promise.all(nodes.map(start));
  return nodes.map(({ processName }) => processName);
}

/**
 * Restarts the nodes one by one, and resolves with the names of the started processes. The list is empty if the cluster
 * runs under `trimast up --restart`, because that supervisor starts them again itself.
 */
export async function restartNodes(
  dataDir: string,
  nodes: readonly ContainerNode[],
  report: Report<NodeEvent>,
): Promise<readonly string[]> {
  for (const node of nodes) {
    await wrapNodeError(node, restartNode(dataDir, requireClusterFile(dataDir), node));
    report({ kind: "nodeRestarted", name: node.name });
  }
  return findLiveSupervisor(requireClusterFile(dataDir))?.restart === true ? [] : nodes.map(({ processName }) => processName);
}

/** Awaits the start of a node, and converts its failure into an OperationError. */
export const wrapNodeError = (node: ContainerNode, work: Promise<void>): Promise<void> =>
  work.catch(({ message }: Error) => {
    throw new OperationError("startFailed", `${node.name}: ${message}`, { fix: `see logs/${node.processName}.log in the data directory` });
  });
