import type { Node, Pod } from "../../../kube/api/index.ts";
import { isBeingDeleted, isOver } from "../shared/pods.ts";

/** Why a pod is removed. */
export type Garbage =
  | { readonly kind: "orphan" | "unscheduled" | "outOfService"; readonly pod: Pod; readonly message: string }
  | { readonly kind: "terminated"; readonly pod: Pod };

const OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";

interface PodGcFacts {
  readonly nodes: ReadonlyMap<string, Node>;
  /** Names of nodes that are surely gone. */
  readonly gone: ReadonlySet<string>;
  readonly terminatedMax: number;
}

/** Pods that only this controller deletes. */
export function plan(pods: readonly Pod[], { nodes, gone, terminatedMax }: PodGcFacts): readonly Garbage[] {
  const garbage: Garbage[] = [];
  const over = pods.filter((p) => isOver(p) && !isBeingDeleted(p));
  const first = [...over].sort((a, b) => (orderOf(a) < orderOf(b) ? -1 : 1));
  for (const pod of first.slice(0, Math.max(0, over.length - terminatedMax))) garbage.push({ kind: "terminated", pod });
  for (const pod of pods) {
    const name = pod.spec.nodeName ?? "";
    if (name !== "" && gone.has(name)) garbage.push({ kind: "orphan", pod, message: "PodGC: node no longer exists" });
    else if (name === "" && isBeingDeleted(pod)) garbage.push({ kind: "unscheduled", pod, message: "" });
    else if (isBeingDeleted(pod) && isOutOfService(nodes.get(name)))
      garbage.push({ kind: "outOfService", pod, message: "PodGC: node has out-of-service taint" });
  }
  return garbage;
}
/** Evicted pods first: they come in large numbers, and their status has little else in it. */
const orderOf = ({ metadata, status }: Pod): string =>
  `${status?.phase === "Failed" && status.reason === "Evicted" ? 0 : 1} ${metadata.creationTimestamp} ${metadata.name}`;

function isOutOfService(node: Node | undefined): boolean {
  const isReady = node?.status?.conditions?.some((c) => c.type === "Ready" && c.status === "True") === true;
  return node !== undefined && !isReady && (node.spec?.taints ?? []).some((t) => t.key === OUT_OF_SERVICE);
}
