import type { ClusterFile } from "../directory/index.ts";
import {
  formatNodeRange,
  livingNodes,
  lowestFree,
  type NodeGroup,
  type NodeRange,
  nextFirst,
  readClusterFile,
  updateClusterFile,
} from "../directory/index.ts";
import { REGISTER_MS_PER_NODE, REGISTER_TIMEOUT_MS } from "../limits/index.ts";
import type { ProcessArguments, ProcessPlan } from "./process-plan.ts";

/** What a process of hollow nodes is started with. */
export interface NodesArguments extends NodeGroup, Pick<ProcessArguments, "kubeconfig" | "attached"> {
  /** This machine's address for masters on others; without it masters are on this machine. */
  readonly address?: string;
}

/** The process that carries a group. */
export const nodesPlan = (group: NodeGroup): ProcessPlan => ({
  component: "hollow nodes",
  name: `nodes-${group.first}`,
  args: group,
  nodes: { first: group.first, count: group.count },
  readyMessage: `${formatNodeRange(group)} joined`,
  readyTimeoutMs: REGISTER_TIMEOUT_MS + group.count * REGISTER_MS_PER_NODE,
  startsBeforeApi: false,
});

/** All hollow nodes that a cluster has: those of its specification, and those that were added since. */
export function nodeGroupsOf({ spec, addedNodes = [] }: Pick<ClusterFile, "spec" | "addedNodes">): readonly NodeGroup[] {
  return [...lowestFree(spec.nodes ?? 0, addedNodes).map((range) => ({ ...range, stages: [] })), ...addedNodes];
}

/** Adds a group behind all others and remembers it: it starts with the cluster from now on. */
export function addNodeGroup(dataDir: string, settings: Omit<NodeGroup, "first">): NodeGroup {
  let group: NodeGroup = { first: 1, ...settings };
  updateClusterFile(dataDir, (file) => {
    if (file === undefined) return undefined;
    group = { ...group, first: nextFirst([...nodeGroupsOf(file), ...livingNodes(file)]) };
    return { ...file, addedNodes: [...(file.addedNodes ?? []), group] };
  });
  return group;
}

/** Those that were added and are part of the cluster no more; undefined: all. */
export function forgetNodeGroups(dataDir: string, which?: NodeRange): readonly NodeGroup[] {
  const isMeant = (group: NodeRange): boolean => which === undefined || group.first === which.first;
  const forgotten = (readClusterFile(dataDir)?.addedNodes ?? []).filter(isMeant);
  if (forgotten.length > 0)
    updateClusterFile(dataDir, (file) => file && { ...file, addedNodes: (file.addedNodes ?? []).filter((g) => !isMeant(g)) });
  return forgotten;
}
