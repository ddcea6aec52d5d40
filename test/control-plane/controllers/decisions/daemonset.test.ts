import { type Observed, plan, planUpdate } from "../../../../src/control-plane/controllers/daemonset/plan.ts";
import type { DaemonSet, Node, Pod, Taint } from "../../../../src/kube/api/index.ts";
import { stored } from "../../../kit/stored.ts";
import { NOW, type PodGiven, pod } from "../objects.ts";
import { decisions, words } from "./table.ts";

interface Given {
  readonly spec?: object;
  readonly rolling?: object;
  readonly nodes?: readonly Node[];
  readonly pods?: readonly Pod[];
  /** A pod of the node failed a moment ago. */
  readonly isBackingOff?: boolean;
  /** Only the next step of a rollout. */
  readonly isRollout?: boolean;
}
const node = (name: string, ...taints: readonly Taint[]): Node => stored<Node>({ metadata: { name, labels: { name } }, spec: { taints } });
const taint = (effect: Taint["effect"], key = "k"): Taint => ({ key, effect });
const on = (name: string, at: string, given: PodGiven & { readonly isOld?: boolean } = {}): Pod =>
  pod(name, { node: at, labels: { "controller-revision-hash": given.isOld ? "old" : "new" }, ...given });
function decide({
  spec = {},
  rolling = { maxUnavailable: 1 },
  nodes = [node("a"), node("b")],
  pods = [],
  isBackingOff = false,
  isRollout = false,
}: Given): string {
  const set = stored<DaemonSet>({
    metadata: { name: "d", namespace: "ns", uid: "ud", creationTimestamp: "2026-01-01T00:00:00Z" },
    spec: {
      selector: {},
      template: { spec: { containers: [], ...spec } },
      updateStrategy: { type: "RollingUpdate", rollingUpdate: rolling },
    },
  });
  const observed: Observed = { set, hash: "new", nodes, pods, nowMs: NOW, mayReplace: () => !isBackingOff };
  const { creates, deletes, events = [] } = isRollout ? { ...planUpdate(observed), events: [] } : plan(observed);
  return words(
    creates.length > 0 && `make on ${creates.join(" ")}`,
    deletes.length > 0 && `end ${deletes.map((p) => p.metadata.name).join(" ")}`,
    ...events.map((e) => e.reason),
  );
}
const OLD = { isOld: true };
const surge = { maxSurge: 1, maxUnavailable: 0 };
const leavingA = { isRollout: true, rolling: surge, nodes: [node("a", taint("NoSchedule")), node("b")] };
const aboveOne = { nodeSelectorTerms: [{ matchExpressions: [{ key: "name", operator: "Gt", values: ["1"] }] }] };

decisions("daemonset", decide, [
  ["podsShouldBeOnNode", "nodes without a pod", {}, "make on a b"],
  ["podsShouldBeOnNode", "each node has its pod", { pods: [on("x", "a"), on("y", "b")] }, "nothing"],
  [
    "podsShouldBeOnNode",
    "a node has two: the older one stays",
    { nodes: [node("a")], pods: [on("x", "a", { ageSeconds: 5 }), on("y", "a", { ageSeconds: 50 })] },
    "end x",
  ],
  [
    "podsShouldBeOnNode",
    "a pod is ending: the next one waits for it",
    { nodes: [node("a")], pods: [on("x", "a", { deleting: true })] },
    "nothing",
  ],
  [
    "podsShouldBeOnNode",
    "a pod is ending, and a new one may come before",
    { nodes: [node("a")], rolling: surge, pods: [on("x", "a", { deleting: true })] },
    "make on a",
  ],
  ["podsShouldBeOnNode", "a pod failed", { nodes: [node("a")], pods: [on("x", "a", { phase: "Failed" })] }, "end x; FailedDaemonPod"],
  [
    "podsShouldBeOnNode",
    "a pod failed again, and its node waits",
    { nodes: [node("a")], pods: [on("x", "a", { phase: "Failed" })], isBackingOff: true },
    "nothing",
  ],
  [
    "podsShouldBeOnNode",
    "a pod succeeded",
    { nodes: [node("a")], pods: [on("x", "a", { phase: "Succeeded" })] },
    "end x; SucceededDaemonPod",
  ],
  [
    "podsShouldBeOnNode",
    "an old and a new pod, and the new one is not ready",
    { nodes: [node("a")], rolling: surge, pods: [on("x", "a", { isOld: true }), on("y", "a", { ready: false })] },
    "nothing",
  ],
  [
    "podsShouldBeOnNode",
    "an old and a new pod, both ready",
    { nodes: [node("a")], rolling: surge, pods: [on("x", "a", { isOld: true }), on("y", "a")] },
    "end x",
  ],
  ["NodeShouldRunDaemonPod", "the template names another node", { spec: { nodeName: "b" }, pods: [on("x", "a")] }, "make on b; end x"],
  ["NodeShouldRunDaemonPod", "the selector fits one node", { spec: { nodeSelector: { name: "a" } } }, "make on a"],
  ["NodeShouldRunDaemonPod", "a node takes no new pods", { nodes: [node("a", taint("NoSchedule"))] }, "nothing"],
  [
    "NodeShouldRunDaemonPod",
    "a node takes no new pods and has one",
    { nodes: [node("a", taint("NoSchedule"))], pods: [on("x", "a")] },
    "nothing",
  ],
  ["NodeShouldRunDaemonPod", "pods must leave a node", { nodes: [node("a", taint("NoExecute"))], pods: [on("x", "a")] }, "end x"],
  [
    "AddOrUpdateDaemonPodTolerations",
    "a node is unreachable, full and cordoned",
    {
      nodes: [
        node(
          "a",
          taint("NoExecute", "node.kubernetes.io/unreachable"),
          taint("NoSchedule", "node.kubernetes.io/disk-pressure"),
          taint("NoSchedule", "node.kubernetes.io/unschedulable"),
        ),
      ],
    },
    "make on a",
  ],
  [
    "getUnscheduledPodsWithoutNode",
    "a pod waits for a node that is gone",
    {
      nodes: [],
      pods: [
        stored<Pod>({
          ...on("x", ""),
          spec: {
            containers: [],
            affinity: {
              nodeAffinity: {
                requiredDuringSchedulingIgnoredDuringExecution: {
                  nodeSelectorTerms: [{ matchFields: [{ key: "metadata.name", operator: "In", values: ["gone"] }] }],
                },
              },
            },
          },
        }),
      ],
    },
    "end x",
  ],
  [
    "rollingUpdate",
    "old pods: one at a time",
    { isRollout: true, pods: [on("x", "a", { isOld: true }), on("y", "b", { isOld: true })] },
    "end x",
  ],
  [
    "rollingUpdate",
    "one new pod is not ready",
    { isRollout: true, pods: [on("x", "a", { isOld: true }), on("y", "b", { ready: false })] },
    "nothing",
  ],
  [
    "rollingUpdate",
    "an old pod that is not ready goes in any case",
    { isRollout: true, pods: [on("x", "a", { isOld: true }), on("y", "b", { isOld: true, ready: false })] },
    "end y",
  ],
  ["rollingUpdate", "a node lacks its pod", { isRollout: true, pods: [on("x", "a", { isOld: true })] }, "nothing"],
  [
    "rollingUpdate",
    "new pods come first, one at a time",
    { isRollout: true, rolling: surge, pods: [on("x", "a", { isOld: true }), on("y", "b", { isOld: true })] },
    "make on a",
  ],
  [
    "rollingUpdate",
    "a new pod beside an old one is ready",
    { isRollout: true, rolling: surge, pods: [on("x", "a", { isOld: true }), on("z", "a"), on("y", "b")] },
    "end x",
  ],
  [
    "rollingUpdate",
    "a node gets no new pod, and the others are not available",
    { ...leavingA, pods: [on("x", "a", OLD), on("y", "b", { ready: false })] },
    "nothing",
  ],
  [
    "rollingUpdate",
    "a node gets no new pod, and the others are available",
    { ...leavingA, pods: [on("x", "a", OLD), on("y", "b")] },
    "end x",
  ],
  [
    "rollingUpdate",
    "a node gets no new pod, and its old one is not ready",
    { ...leavingA, pods: [on("x", "a", { ...OLD, ready: false })] },
    "end x",
  ],
  ["rollingUpdate", "an old pod's node is not in the cache", { ...leavingA, pods: [on("x", "c", OLD), on("y", "b")] }, "nothing"],
  [
    "rollingUpdate",
    "an unavailable old pod does not use up the surge",
    { isRollout: true, rolling: surge, pods: [on("x", "a", OLD), on("y", "b", { ...OLD, ready: false })] },
    "make on b a",
  ],
  [
    "findUpdatedPodsOnNode",
    "a node with two old pods counts as unavailable",
    { isRollout: true, pods: [on("x", "a", OLD), on("z", "a", OLD), on("y", "b", OLD)] },
    "nothing",
  ],
  [
    "updatedDesiredNodeCounts",
    "no node would get a new pod",
    { isRollout: true, rolling: { maxUnavailable: "50%" }, nodes: [node("a", taint("NoSchedule"))], pods: [on("x", "a", OLD)] },
    "nothing",
  ],
  ["podByCreationTimestampAndPhase", "two pods have the same age", { nodes: [node("a")], pods: [on("y", "a"), on("x", "a")] }, "end y"],
  [
    "podsShouldBeOnNode",
    "the backoff also holds with surge, unlike in Kubernetes",
    { nodes: [node("a")], rolling: surge, isBackingOff: true, pods: [on("x", "a", { phase: "Failed" })] },
    "nothing",
  ],
  [
    "predicates",
    "Gt compares only integers",
    { nodes: [node("2"), node("2.5")], spec: { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: aboveOne } } } },
    "make on 2",
  ],
]);
