import { existsSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import type { ClusterFile } from "../directory/index.ts";
import { listLiveProcesses, localVolumes } from "../directory/index.ts";
import type { ClusterSpec } from "../settings/index.ts";
import { processName } from "../settings/index.ts";

/** A node that runs containers beside the masters of this machine. */
export interface ContainerNode {
  /** Of the Node object, and of its folder. */
  readonly name: string;
  /** 1, 2, ... */
  readonly number: number;
  /** Of its process, and so of its log. */
  readonly processName: string;
}

/** Below a data directory. */
export const NODES_FOLDER = "node";
/** Kubernetes' limit for the label that has the name. */
const NAME_CHARS_MAX = 63;

export const containerNodeProcess = (number: number): string => `${processName("container node")}${suffixOf(number)}`;
const suffixOf = (number: number): string => (number === 1 ? "" : `-${number}`);

/** Those that the specification asks for. None without the API. */
export function containerNodes(
  dataDir: string,
  { front, runtime, images, containerNodes: count = 1 }: Pick<ClusterSpec, "front" | "runtime" | "images" | "containerNodes">,
): readonly ContainerNode[] {
  if (front === undefined || (runtime === undefined && images === undefined)) return [];
  return containerNodeNames(dataDir, count).map((name, i) => ({ name, number: i + 1, processName: containerNodeProcess(i + 1) }));
}
export function containerNodeNames(dataDir: string, count: number): readonly string[] {
  const first = firstName(dataDir, hostname().toLowerCase());
  return Array.from({ length: count }, (_, i) => nameOf(first, i + 1));
}
function nameOf(first: string, number: number): string {
  if (number === 1) return first;
  const suffix = suffixOf(number);
  return `${first.slice(0, NAME_CHARS_MAX - suffix.length).replace(/\.$/, "")}${suffix}`;
}

/**
 * The name of the first node: the machine's. Volumes belong to a node by name, so a data directory that came from another machine, or whose machine
 * got another name, keeps the names that its nodes had there.
 */
export function firstName(dataDir: string, machine: string): string {
  const isThere = (name: string): boolean => existsSync(join(dataDir, NODES_FOLDER, name));
  if (isThere(machine)) return machine;
  const firstOf = (node: string): string => {
    const first = /^(.+)-\d+$/.exec(node)?.[1];
    return first !== undefined && isThere(first) ? first : node;
  };
  const [only, ...others] = new Set(localVolumes(dataDir).map(({ node }) => firstOf(node)));
  return only !== undefined && others.length === 0 ? only : machine;
}

export type NodeState = "running" | "down";
export interface NodeView {
  readonly name: string;
  readonly state: NodeState;
  /** The ID of the node's process, if it runs. */
  readonly pid: number | undefined;
}
export function getNodeView(file: ClusterFile, { name, processName }: ContainerNode): NodeView {
  const pid = listLiveProcesses(file).find((one) => one.name === processName)?.pid;
  return { name, state: pid === undefined ? "down" : "running", pid };
}
