import { staleInMs } from "../../../../src/control-plane/controllers/disruption/stale.ts";
import {
  evictionRate,
  labelPlan,
  silentConditions,
  taintPlan,
  type Zone,
} from "../../../../src/control-plane/controllers/nodelifecycle/plan.ts";
import { plan as planGarbage } from "../../../../src/control-plane/controllers/podgc/plan.ts";
import { leaving, staysMs } from "../../../../src/control-plane/controllers/tainteviction/plan.ts";
import type { Condition, Node, Pod, Taint, Toleration } from "../../../../src/kube/api/index.ts";
import { stored } from "../../../kit/stored.ts";
import { NOW, pod, time } from "../objects.ts";
import { decisions, words } from "./table.ts";

interface NodeGiven {
  /** Conditions and their status. */
  readonly is?: Readonly<Record<string, Condition["status"]>>;
  readonly taints?: readonly string[];
  readonly cordoned?: boolean;
  readonly labels?: Readonly<Record<string, string>>;
}
/** "key:Effect" is a taint. */
const taintOf = (text: string): Taint => ({ key: text.split(":")[0] ?? "", effect: text.split(":")[1] as Taint["effect"] });
const node = ({ is = { Ready: "True" }, taints = [], cordoned = false, labels = {} }: NodeGiven): Node =>
  stored<Node>({
    metadata: { name: "n", creationTimestamp: time(900), labels },
    spec: { taints: taints.map(taintOf), ...(cordoned && { unschedulable: true }) },
    status: { conditions: Object.entries(is).map(([type, status]) => ({ type, status, lastTransitionTime: time(60) })) },
  });

interface Tainting extends NodeGiven {
  /** The zone's rate allows no more evictions now. */
  readonly isHeld?: boolean;
  /** No node at all is heard. */
  readonly isCutOff?: boolean;
  /** The node changed between two checks of its health. */
  readonly isBetweenChecks?: boolean;
}
const short = ({ key, effect }: Taint): string => `${key.replace("node.kubernetes.io/", "")}:${effect}`;
function taints({ isHeld = false, isCutOff = false, isBetweenChecks = false, ...given }: Tainting): string {
  const { taints: after, held } = taintPlan(node(given), time(0), { cutOff: isCutOff, isCheck: !isBetweenChecks, mayEvict: () => !isHeld });
  return words(after && (after.length === 0 ? "no taints" : after.map(short).join(" ")), held && "evict later");
}
const NOT_READY = ["node.kubernetes.io/not-ready:NoSchedule", "node.kubernetes.io/not-ready:NoExecute"];

decisions("nodelifecycle: taints", taints, [
  ["doNoScheduleTaintingPass", "it is ready", {}, "nothing"],
  ["processTaintBaseEviction", "it says that it is not ready", { is: { Ready: "False" } }, "not-ready:NoSchedule not-ready:NoExecute"],
  ["processTaintBaseEviction", "it is not heard", { is: { Ready: "Unknown" } }, "unreachable:NoSchedule unreachable:NoExecute"],
  [
    "processTaintBaseEviction",
    "it was not ready and is silent now",
    { is: { Ready: "Unknown" }, taints: NOT_READY },
    "unreachable:NoSchedule unreachable:NoExecute",
  ],
  ["processTaintBaseEviction", "it is ready again", { taints: NOT_READY }, "no taints"],
  ["monitorNodeHealth", "it is tainted by hand", { taints: NOT_READY, isBetweenChecks: true }, "not-ready:NoExecute; evict later"],
  ["processTaintBaseEviction", "it is not ready yet", { is: { Ready: "False" }, taints: NOT_READY }, "nothing"],
  [
    "doNoExecuteTaintingPass",
    "its zone has lost many nodes",
    { is: { Ready: "Unknown" }, isHeld: true },
    "unreachable:NoSchedule; evict later",
  ],
  [
    "handleDisruption",
    "no node of the cluster is heard",
    { is: { Ready: "Unknown" }, taints: NOT_READY, isCutOff: true },
    "unreachable:NoSchedule",
  ],
  [
    "doNoScheduleTaintingPass",
    "it is short of memory and processes",
    { is: { Ready: "True", MemoryPressure: "True", PIDPressure: "True" } },
    "memory-pressure:NoSchedule pid-pressure:NoSchedule",
  ],
  [
    "doNoScheduleTaintingPass",
    "it has no network",
    { is: { Ready: "True", NetworkUnavailable: "True" } },
    "network-unavailable:NoSchedule",
  ],
  ["doNoScheduleTaintingPass", "nothing is known of its disk", { is: { Ready: "True", DiskPressure: "Unknown" } }, "nothing"],
  [
    "doNoScheduleTaintingPass",
    "it is cordoned",
    { cordoned: true, taints: ["mine:NoSchedule"] },
    "mine:NoSchedule unschedulable:NoSchedule",
  ],
  [
    "doNoScheduleTaintingPass",
    "it is cordoned no more",
    { taints: ["node.kubernetes.io/unschedulable:NoSchedule", "mine:NoSchedule"] },
    "mine:NoSchedule",
  ],
]);

const silence = (given: NodeGiven): string =>
  words(...((silentConditions(node(given), time(0)) ?? []) as readonly Condition[]).map((c) => `${c.type} ${c.reason}`));
decisions("nodelifecycle: a node that is not heard", silence, [
  [
    "tryUpdateNodeHealth",
    "it never said anything",
    { is: {} },
    "Ready NodeStatusNeverUpdated; MemoryPressure NodeStatusNeverUpdated; DiskPressure NodeStatusNeverUpdated; PIDPressure NodeStatusNeverUpdated",
  ],
  [
    "tryUpdateNodeHealth",
    "it was ready",
    { is: { Ready: "True", MemoryPressure: "Unknown", DiskPressure: "Unknown", PIDPressure: "Unknown" } },
    "Ready NodeStatusUnknown",
  ],
  [
    "tryUpdateNodeHealth",
    "all is unknown already",
    { is: { Ready: "Unknown", MemoryPressure: "Unknown", DiskPressure: "Unknown", PIDPressure: "Unknown" } },
    "nothing",
  ],
]);

const LIMITS = { perSecond: 0.1, secondaryPerSecond: 0.01, unhealthyShare: 0.55, largeZone: 50 };
decisions("nodelifecycle: evictions of a zone", (zone: Zone) => `${evictionRate(zone, LIMITS)} nodes a second`, [
  ["ComputeZoneState", "most nodes are ready", { nodes: 10, notReady: 3 }, "0.1 nodes a second"],
  ["ComputeZoneState", "none is ready", { nodes: 10, notReady: 10 }, "0.1 nodes a second"],
  ["ComputeZoneState", "two of three are not: too few to tell", { nodes: 3, notReady: 2 }, "0.1 nodes a second"],
  ["ReducedQPSFunc", "more than half are not, in a small cluster", { nodes: 10, notReady: 6 }, "0 nodes a second"],
  ["ReducedQPSFunc", "more than half are not, in a large cluster", { nodes: 100, notReady: 60 }, "0.01 nodes a second"],
]);

decisions("nodelifecycle: labels", (given: NodeGiven) => words(...Object.entries(labelPlan(node(given)) ?? {}).map((l) => l.join("="))), [
  ["reconcileNodeLabels", "the older label is missing", { labels: { "kubernetes.io/os": "linux" } }, "beta.kubernetes.io/os=linux"],
  [
    "reconcileNodeLabels",
    "the older label says otherwise",
    { labels: { "kubernetes.io/arch": "a", "beta.kubernetes.io/arch": "b" } },
    "beta.kubernetes.io/arch=a",
  ],
  ["reconcileNodeLabels", "only the older label is there", { labels: { "beta.kubernetes.io/os": "linux" } }, "nothing"],
]);

interface Tolerating {
  readonly taints: readonly string[];
  /** By key: seconds; undefined for ever. */
  readonly tolerates?: Readonly<Record<string, number | undefined>>;
}
function stay({ taints: keys, tolerates = {} }: Tolerating): string {
  const tolerations = Object.entries(tolerates).map(([key, seconds]) =>
    stored<Toleration>({ key, operator: "Exists", ...(seconds !== undefined && { tolerationSeconds: seconds }) }),
  );
  const ms = staysMs(tolerations, node({ taints: keys }));
  return ms === undefined ? "stays" : ms === 0 ? "leaves" : `leaves in ${leaving("u", ms, 0, undefined).atMs / 1_000} s`;
}
decisions("tainteviction", stay, [
  ["processPodOnNode", "no taint evicts", { taints: ["a:NoSchedule"] }, "stays"],
  ["processPodOnNode", "a taint is not tolerated", { taints: ["a:NoExecute"] }, "leaves"],
  [
    "GetMatchingTolerations",
    "one of two taints is not tolerated",
    { taints: ["a:NoExecute", "b:NoExecute"], tolerates: { a: undefined } },
    "leaves",
  ],
  ["getMinTolerationTime", "all are tolerated for ever", { taints: ["a:NoExecute"], tolerates: { a: undefined } }, "stays"],
  ["getMinTolerationTime", "the least time counts", { taints: ["a:NoExecute", "b:NoExecute"], tolerates: { a: 9, b: 5 } }, "leaves in 5 s"],
  ["getMinTolerationTime", "no time, or less", { taints: ["a:NoExecute"], tolerates: { a: -1 } }, "leaves"],
]);

interface Collecting {
  readonly pods: readonly Pod[];
  readonly node?: NodeGiven;
  readonly gone?: readonly string[];
}
function collect({ pods, node: given = {}, gone = [] }: Collecting): string {
  const garbage = planGarbage(pods, { nodes: new Map([["n1", node(given)]]), gone: new Set(gone), terminatedMax: 1 });
  return words(...garbage.map((g) => `${g.pod.metadata.name} ${g.kind}`));
}
const OUT = "node.kubernetes.io/out-of-service:NoExecute";
decisions("podgc", collect, [
  [
    "gcTerminated",
    "more are over than are kept: the oldest go",
    { pods: [pod("a", { phase: "Failed", ageSeconds: 9 }), pod("b", { phase: "Succeeded", ageSeconds: 90 })] },
    "b terminated",
  ],
  ["gcOrphaned", "a node is gone", { pods: [pod("a"), pod("b", { node: "n2" })], gone: ["n2"] }, "b orphan"],
  [
    "gcUnscheduledTerminating",
    "a pod ends that never had a node",
    { pods: [pod("a", { node: "", deleting: true }), pod("b", { node: "" })] },
    "a unscheduled",
  ],
  [
    "gcTerminating",
    "a pod ends on a node that is out of service",
    { pods: [pod("a", { deleting: true }), pod("b")], node: { is: { Ready: "False" }, taints: [OUT] } },
    "a outOfService",
  ],
  ["gcTerminating", "the node is ready after all", { pods: [pod("a", { deleting: true })], node: { taints: [OUT] } }, "nothing"],
]);

const announced = (reason: string, secondsAgo: number): Pod =>
  stored<Pod>({
    ...pod("a"),
    status: { conditions: [{ type: "DisruptionTarget", status: "True", reason, lastTransitionTime: time(secondsAgo) }] },
  });
const stale = (of: Pod): string => {
  const ms = staleInMs(of, NOW);
  return ms === undefined ? "stands" : ms <= 0 ? "is called off" : `stands for ${ms / 1_000} s`;
};
decisions("disruption: an announced disruption", stale, [
  ["nonTerminatingPodHasStaleDisruptionCondition", "a while ago", announced("EvictionByEvictionAPI", 60), "stands for 60 s"],
  ["nonTerminatingPodHasStaleDisruptionCondition", "long ago", announced("EvictionByEvictionAPI", 121), "is called off"],
  ["nonTerminatingPodHasStaleDisruptionCondition", "by a kubelet", announced("TerminationByKubelet", 999), "stands"],
  ["nonTerminatingPodHasStaleDisruptionCondition", "none", pod("a"), "stands"],
]);
