import type { HollowNodeAction } from "../../faults/table/index.ts";
import { isNodeVictim, toZoneVictim, zoneOfNode } from "../../kube/meta/index.ts";
import { ControlRefused, controlGet, controlPost, type FailedNode, type NodesRequest } from "../control/index.ts";
import { type ClusterFile, controlSocketPath, listLiveProcesses } from "../directory/index.ts";
import { listNodeNumbers, nodeGroupsOf, nodesPlan } from "../processes/index.ts";
import { STATUS_TIMEOUT_MS } from "./limits.ts";
import { FaultRefused } from "./master-faults.ts";
import type { ClusterView } from "./view.ts";

// Commands, the dashboard and chaos runs inject the faults of hollow nodes through these functions. Many nodes share one process, so that
// process simulates the faults, and is the one that knows them.

export interface HollowNode {
  readonly name: string;
  readonly zone: string;
  readonly processName: string;
  /** The user has named its zone, and not the node itself. */
  readonly isOfNamedZone?: boolean;
}

export function listHollowNodes(file: Pick<ClusterFile, "spec" | "addedNodes" | "removedNodes">): readonly HollowNode[] {
  if (file.spec.front === undefined) return [];
  return nodeGroupsOf(file).flatMap((group) => {
    const processName = nodesPlan(group).name;
    return listNodeNumbers(group).map((number) => ({ name: `node-${number}`, zone: zoneOfNode(number, group), processName }));
  });
}

/** Returns the hollow nodes that these names stand for, or undefined if they name none. Throws if they name other things too. */
export function findHollowNodes(file: Parameters<typeof listHollowNodes>[0], typed: readonly string[]): readonly HollowNode[] | undefined {
  const names = typed.flatMap((part) => part.split(",")).filter((name) => name !== "");
  const isMaster = (name: string): boolean => file.spec.masters.some((master) => master.name === name);
  const all = listHollowNodes(file);
  const zones = [...new Set(all.map(({ zone }) => zone))];
  const zone = names.find((name) => zones.includes(name) && !isMaster(name));
  if (zone !== undefined) throw new FaultRefused(`${zone} is a zone`, `write ${toZoneVictim(zone)}`, true);
  if (!names.some((name) => isNodeVictim(name) && !isMaster(name))) return undefined;
  const nodes = names.flatMap((name) => {
    if (!isNodeVictim(name)) throw new FaultRefused(`${names.join(" ")} mixes hollow nodes with others`, "use one command for each", true);
    const matches = all.filter((node) => node.name === name || toZoneVictim(node.zone) === name);
    if (matches.length > 0) return matches;
    const there =
      all.length === 0 ? "it has none on this machine" : `it has ${all[0]?.name} to ${all.at(-1)?.name}, in ${zones.join(", ")}`;
    throw new FaultRefused(`${name} names no hollow node of this cluster: ${there}`, "trimast kubectl get nodes", true);
  });
  return [...new Set(nodes)].map((node) => ({ ...node, isOfNamedZone: !names.includes(node.name) }));
}

/** Returns the nodes that have a fault, and the processes that run but did not respond. */
export async function observeFailedNodes(dataDir: string, file: ClusterFile): Promise<NonNullable<ClusterView["hollowNodes"]>> {
  const processes = listLiveProcesses(file).filter(({ first }) => first !== undefined);
  const responses = await Promise.all(
    processes.map(({ name }) =>
      controlGet<readonly FailedNode[]>(controlSocketPath(dataDir, name), "/nodes", { timeoutMs: STATUS_TIMEOUT_MS }).catch(
        () => undefined,
      ),
    ),
  );
  const silent = processes.filter((_, i) => responses[i] === undefined).map(({ name }) => name);
  return { failed: responses.flatMap((nodes) => nodes ?? []), silentProcesses: silent };
}

async function sendToProcess(dataDir: string, processName: string, request: NodesRequest): Promise<readonly string[]> {
  try {
    return await controlPost<readonly string[]>(controlSocketPath(dataDir, processName), "/nodes", request);
  } catch (error) {
    if (error instanceof ControlRefused) throw new FaultRefused(error.message);
    throw new FaultRefused(
      `the process ${processName}, which simulates these nodes, does not respond, or is of an earlier release`,
      "trimast restart",
    );
  }
}

/** Returns the names of the nodes that have changed. If the action is impossible for one of them, none changes. */
export async function actOnHollowNodes(
  { dataDir, file }: { readonly dataDir: string; readonly file: ClusterFile },
  nodes: readonly HollowNode[],
  action: HollowNodeAction,
  forMs?: number,
): Promise<readonly string[]> {
  const running = new Set(listLiveProcesses(file).map(({ name }) => name));
  const down = nodes.find(({ processName }) => !running.has(processName));
  if (down !== undefined) throw new FaultRefused(`the process that simulates ${down.name} is down`, "trimast start --all");
  const groups = [...Map.groupBy(nodes, ({ processName }) => processName)];
  const isZone = nodes.some(({ isOfNamedZone }) => isOfNamedZone);
  const sendToAll = (isDryRun: boolean) =>
    Promise.all(
      groups.map(([name, some]) => sendToProcess(dataDir, name, { action, names: some.map((node) => node.name), forMs, isDryRun, isZone })),
    );
  if (groups.length > 1) await sendToAll(true);
  return (await sendToAll(false)).flat();
}

/** Applies `start` or `heal` to all nodes that have a fault. Returns those nodes, and the processes whose nodes may still have one. */
export async function repairHollowNodes(
  dataDir: string,
  file: ClusterFile,
  action: "start" | "heal",
): Promise<{ readonly nodes: readonly string[]; readonly silentProcesses: readonly string[] }> {
  const { failed, silentProcesses } = await observeFailedNodes(dataDir, file);
  const names = new Set(failed.flatMap(({ name, fault }) => (["kill", "stop"].includes(fault) === (action === "start") ? name : [])));
  const nodes = names.size === 0 ? [] : listHollowNodes(file).filter(({ name }) => names.has(name));
  return { nodes: await actOnHollowNodes({ dataDir, file }, nodes, action), silentProcesses };
}
