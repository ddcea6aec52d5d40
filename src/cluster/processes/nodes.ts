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

type Cluster = Pick<ClusterFile, "spec" | "addedNodes" | "removedNodes">;

/** Returns the ranges of `nodes`, and then those of each entry of `nodeGroups`. They get the lowest free numbers in that order. */
function numberGroups({ spec, addedNodes = [] }: Cluster): readonly (readonly NodeGroup[])[] {
  const groups: NodeGroup[][] = [];
  for (const { count, ...settings } of [{ count: spec.nodes ?? 0 }, ...(spec.nodeGroups ?? [])])
    groups.push(lowestFree(count, [...groups.flat(), ...addedNodes]).map((range) => ({ ...range, ...settings, stages: [] })));
  return groups;
}

const listAllGroups = (cluster: Cluster): readonly NodeGroup[] => [...numberGroups(cluster).flat(), ...(cluster.addedNodes ?? [])];

/** Describes the first node that a change of the specification would move to another group, although pods are bound to its name. */
export function findRegroupedNode(before: Cluster, after: Cluster): string | undefined {
  const listOwners = (cluster: Cluster): ReadonlyMap<number, string> =>
    new Map(
      numberGroups(cluster).flatMap((ranges, i) =>
        ranges.flatMap(listNodeNumbers).map((number) => [number, i === 0 ? "nodes" : `nodeGroups[${i - 1}]`] as const),
      ),
    );
  const owners = listOwners(before);
  const moved = listOwners(after)
    .entries()
    .find(([number, owner]) => (owners.get(number) ?? owner) !== owner);
  return moved && `node-${moved[0]} belongs to ${owners.get(moved[0])}, and would become a node of ${moved[1]}`;
}

/** Returns the groups that still have a node. */
export function nodeGroupsOf(cluster: Cluster): readonly NodeGroup[] {
  return listAllGroups(cluster).flatMap((group) => {
    const removed = (cluster.removedNodes ?? []).filter((number) => number >= group.first && number < group.first + group.count);
    if (removed.length === 0) return group;
    return removed.length < group.count ? { ...group, removed } : [];
  });
}

export const listNodeNumbers = ({ first, count, removed = [] }: NodeGroup): readonly number[] =>
  Array.from({ length: count }, (_, i) => first + i).filter((number) => !removed.includes(number));

/** Remembers that a hollow node must not start with the cluster any more. */
export function recordRemovedNode(dataDir: string, number: number): void {
  updateClusterFile(dataDir, (file) => file && { ...file, removedNodes: [...new Set([...(file.removedNodes ?? []), number])] });
}

/** Adds a group behind all others and remembers it: it starts with the cluster from now on. */
export function addNodeGroup(dataDir: string, settings: Omit<NodeGroup, "first">): NodeGroup {
  let group: NodeGroup = { first: 1, ...settings };
  updateClusterFile(dataDir, (file) => {
    if (file === undefined) return undefined;
    group = {
      ...group,
      first: nextFirst([...listAllGroups(file), ...livingNodes(file), ...(file.removedNodes ?? []).map((first) => ({ first, count: 1 }))]),
    };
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
