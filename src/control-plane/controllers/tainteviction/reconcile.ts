import { type Node, type Pod, RESOURCES } from "../../../kube/api/index.ts";
import { keyOf, timeText } from "../../../kube/client/index.ts";
import { encodeJson } from "../../../kube/meta/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, watching } from "../framework/types.ts";
import { disrupt } from "../shared/disrupt.ts";
import { indexNodes } from "../shared/indexes.ts";
import { isBeingDeleted } from "../shared/pods.ts";
import { isJsonEqual } from "../shared/same.ts";
import { type Leaving, leaving, staysMs } from "./plan.ts";

/** Evicts pods that do not tolerate their node's NoExecute taints, at once or when their toleration ends. */
export const taintEvictionRow: ControllerDefinition = {
  name: "taint-eviction-controller",
  account: "node-controller",
  component: "taint-eviction-controller",
  workers: 8,
  reads: [RESOURCES.nodes, RESOURCES.pods],
  create,
};

const isSameStay = (old: Pod | undefined, pod: Pod): boolean =>
  old?.spec.nodeName === pod.spec.nodeName && isJsonEqual(old?.spec.tolerations, pod.spec.tolerations);

function create({ informers, client, clock, events }: ControllerContext): RunningController {
  const nodes = informers.of<Node>(RESOURCES.nodes);
  const pods = indexNodes(informers.of<Pod>(RESOURCES.pods));
  /** By key. A new leader begins their time again, as Kubernetes' does. */
  const waiting = new Map<string, Leaving>();
  const taintsOf = (node: Node | undefined): string => encodeJson((node?.spec?.taints ?? []).filter((t) => t.effect === "NoExecute"));
  return {
    watches: [
      watching(nodes, (node, { kind, old }) =>
        kind === "delete" || taintsOf(old) === taintsOf(node) ? undefined : pods.lister.by("node", node.metadata.name).map(keyOf),
      ),
      watching(pods, (pod, { kind, old }) =>
        kind === "delete" || (pod.spec.nodeName && !isSameStay(old, pod)) ? [keyOf(pod)] : undefined,
      ),
    ],
    reconcile: async (key) => {
      const pod = pods.lister.get(key);
      if (pod === undefined || isBeingDeleted(pod)) {
        waiting.delete(key);
        return undefined;
      }
      const node = nodes.lister.get(pod.spec.nodeName ?? "");
      const forMs = node && staysMs(pod.spec.tolerations ?? [], node);
      if (forMs === undefined) {
        if (waiting.delete(key)) events.event(pod, "Normal", "TaintManagerEviction", `Cancelling deletion of Pod ${key}`);
        return undefined;
      }
      const nowMs = clock.monotonicMs();
      const left = leaving(pod.metadata.uid, forMs, nowMs, waiting.get(key));
      if (left.atMs > nowMs) {
        waiting.set(key, left);
        return left.atMs - nowMs;
      }
      events.event(pod, "Normal", "TaintManagerEviction", `Marking for deletion Pod ${key}`);
      await disrupt(client, pod, {
        reason: "DeletionByTaintManager",
        message: "Taint manager: deleting due to NoExecute taint",
        lastTransitionTime: timeText(clock.wallMs()),
        observedGeneration: pod.metadata.generation,
      });
      waiting.delete(key);
      return undefined;
    },
  };
}
