import type { Pod } from "../../../kube/api/index.ts";
import type { ApiObject, RestClient } from "../../../kube/client/index.ts";
import type { Clock, Log } from "../../../lib/host/index.ts";
import { KUBELET_MS_MAX, KUBELETS_AT_ONCE, MEASURED_MS } from "./limits.ts";
import type { PodUsage, Usage } from "./usage.ts";

/** A node that runs containers, as its kubelet measured it. */
export interface MeasuredNode {
  readonly node: ApiObject;
  readonly time: string;
  readonly usage: Usage;
  /** By "namespace/name". */
  readonly pods: ReadonlyMap<string, PodUsage["containers"]>;
}
interface Stats {
  readonly cpu?: { readonly time?: string; readonly usageNanoCores?: number };
  readonly memory?: { readonly workingSetBytes?: number };
}
interface Summary {
  readonly node: Stats;
  readonly pods?: readonly {
    readonly podRef: { readonly name: string; readonly namespace: string };
    readonly containers?: readonly (Stats & { readonly name: string })[];
  }[];
}

const usageIn = ({ cpu, memory }: Stats): Usage => ({
  cpuNanoCores: BigInt(cpu?.usageNanoCores ?? 0),
  memoryBytes: BigInt(memory?.workingSetBytes ?? 0),
});
function measuredNode(node: ApiObject, { node: machine, pods = [] }: Summary): MeasuredNode {
  const entries = pods.map(({ podRef, containers = [] }) => {
    const usages = containers.map((container) => ({ name: container.name, ...usageIn(container) }));
    return [`${podRef.namespace}/${podRef.name}`, usages] as const;
  });
  return { node, time: machine.cpu?.time ?? "", usage: usageIn(machine), pods: new Map(entries.filter(([, usages]) => usages.length > 0)) };
}

/** The pods of a measured node, as far as their containers were there to be measured. */
export function measuredPods({ node, pods }: MeasuredNode, all: readonly Pod[]): readonly PodUsage[] {
  const own = all.filter(({ spec }) => spec.nodeName === node.metadata.name);
  return own.flatMap((pod) => {
    const containers = pods.get(`${pod.metadata.namespace}/${pod.metadata.name}`);
    return containers === undefined ? [] : [{ pod, containers }];
  });
}

/** Asks kubelets through the API for the usage of their pods, on request. */
export class Kubelets {
  readonly #o: { readonly client: RestClient; readonly clock: Clock; readonly log: Log };
  #latest: Promise<readonly MeasuredNode[]> = Promise.resolve([]);
  #latestMs = Number.NEGATIVE_INFINITY;
  constructor(options: { readonly client: RestClient; readonly clock: Clock; readonly log: Log }) {
    this.#o = options;
  }
  /** Nodes that do not answer are left out, as those that are down. */
  read(nodes: readonly ApiObject[]): Promise<readonly MeasuredNode[]> {
    const nowMs = this.#o.clock.monotonicMs();
    if (nowMs - this.#latestMs < MEASURED_MS) return this.#latest;
    this.#latestMs = nowMs;
    this.#latest = this.#readAll(nodes);
    return this.#latest;
  }
  async #readAll(nodes: readonly ApiObject[]): Promise<readonly MeasuredNode[]> {
    const waiting = [...nodes];
    const measured: MeasuredNode[] = [];
    const ask = async (): Promise<void> => {
      for (let node = waiting.shift(); node !== undefined; node = waiting.shift()) {
        const found = await this.#readOne(node);
        if (found !== undefined) measured.push(found);
      }
    };
    await Promise.all(Array.from({ length: KUBELETS_AT_ONCE }, ask));
    return measured;
  }
  async #readOne(node: ApiObject): Promise<MeasuredNode | undefined> {
    const { client, log } = this.#o;
    const path = `/api/v1/nodes/${node.metadata.name}/proxy/stats/summary`;
    try {
      return measuredNode(node, await client.json<Summary>({ method: "GET", path, signal: AbortSignal.timeout(KUBELET_MS_MAX) }));
    } catch (error) {
      log.debug("cannot read a kubelet's pod metrics", { node: node.metadata.name, why: (error as Error).message });
      return undefined;
    }
  }
}
