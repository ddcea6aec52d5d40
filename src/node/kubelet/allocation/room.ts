import { NodeInfo, podInfo } from "../../../control-plane/scheduler/cycle/index.ts";
import type { Node, Pod } from "../../../kube/api/index.ts";
import type { KubeObject } from "../../../kube/meta/index.ts";

/** A resource that a node lacks for a pod: processors in thousandths, all others in whole units. */
export interface Shortage {
  readonly resource: string;
  readonly requested: number;
  readonly used: number;
  readonly capacity: number;
}

export const infoOf = (pod: Pod) => podInfo(pod as unknown as KubeObject);
/** The node as the scheduler sees it, with these pods on it. */
export function nodeWith(node: Node, pods: readonly Pod[]): NodeInfo {
  const info = new NodeInfo(node.metadata.name);
  info.setNode(node as unknown as KubeObject);
  for (const pod of pods) info.addPod(infoOf(pod));
  return info;
}

/** The first that is missing. Resources that the node has never heard of do not count: a plugin may be about to bring them. */
export function shortageOf(pod: Pod, node: NodeInfo): Shortage | undefined {
  const asked = infoOf(pod).requests.actual;
  const { allocatable, requested, maxPods, pods } = node;
  const named: readonly Shortage[] = [
    { resource: "pods", requested: 1, used: pods.size, capacity: maxPods },
    { resource: "cpu", requested: asked.milliCpu, used: requested.milliCpu, capacity: allocatable.milliCpu },
    { resource: "memory", requested: asked.memory, used: requested.memory, capacity: allocatable.memory },
    {
      resource: "ephemeral-storage",
      requested: asked.ephemeralStorage,
      used: requested.ephemeralStorage,
      capacity: allocatable.ephemeralStorage,
    },
  ];
  const others = [...asked.others].flatMap(([resource, amount]) => {
    const capacity = allocatable.others.get(resource);
    return capacity === undefined ? [] : [{ resource, requested: amount, used: requested.others.get(resource) ?? 0, capacity }];
  });
  return [...named, ...others].find((s) => s.requested > 0 && s.requested > s.capacity - s.used);
}
export const shortageText = ({ resource, requested, used, capacity }: Shortage): string =>
  `Node didn't have enough resource: ${resource}, requested: ${requested}, used: ${used}, capacity: ${capacity}`;
