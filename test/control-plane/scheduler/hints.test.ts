import { expect, test } from "vitest";
import { podInfo } from "../../../src/control-plane/scheduler/cycle/index.ts";
import { aspectsOf, type ClusterEvent, mayHelp, type StorageKind } from "../../../src/control-plane/scheduler/hints/index.ts";
import type { DeviceClass, ResourceClaim } from "../../../src/kube/api/index.ts";
import type { KubeObject } from "../../../src/kube/meta/index.ts";
import { node, pod } from "./cycle/kit.ts";

/** Which event lets a pod that a plugin rejected be tried again: the decisions of kube-scheduler's plugins (isSchedulableAfter...). */

type More = Parameters<typeof pod>[1];
type Event = (waiting: KubeObject) => ClusterEvent;
const added =
  (more: Parameters<typeof node>[1] = {}): Event =>
  () => ({ kind: "nodeAdded", node: node("n", more) });
const changed =
  (from: Parameters<typeof node>[1], to: Parameters<typeof node>[1]): Event =>
  () => {
    const [old, now] = [node("n", from), node("n", to)];
    return { kind: "nodeChanged", old, node: now, aspects: aspectsOf(old, now) };
  };
const gone =
  (more: More = {}): Event =>
  () => ({ kind: "podGone", pod: podInfo(pod("other", more)) });
const came =
  (more: More = {}): Event =>
  () => ({ kind: "podAdded", pod: podInfo(pod("other", more)) });
const became =
  (from: More, to: More): Event =>
  () => ({ kind: "podChanged", old: podInfo(pod("other", from)), pod: podInfo(pod("other", to)) });
const updated =
  (from: More): Event =>
  (waiting) => ({ kind: "updated", old: podInfo(pod("p", from)), pod: podInfo(waiting) });
const stored =
  (of: StorageKind, object: object, old?: object): Event =>
  () => ({
    kind: "storage",
    of,
    object: { metadata: { name: "s" }, ...object } as never,
    ...(old && { old: { metadata: { name: "s" }, ...old } as never }),
  });

const labelled = (zone: string) => ({ labels: { zone } });
const tainted = (...keys: string[]) => ({ spec: { taints: keys.map((key) => ({ key, effect: "NoSchedule" })) } });
const tolerating = (key: string) => ({ spec: { tolerations: [{ key, operator: "Exists" }] } });
const CORDONED = { spec: { unschedulable: true } };
const port = (hostPort: number) => ({ spec: { containers: [{ name: "c", ports: [{ hostPort }] }] } });
const claiming = (claimName: string) => ({ spec: { volumes: [{ name: "v", persistentVolumeClaim: { claimName } }] } });
const disk = (pdName: string) => ({ spec: { volumes: [{ name: "v", gcePersistentDisk: { pdName } }] } });
const app = (name: string) => ({ labels: { app: name } });
const ofApp = (name: string) => ({ labelSelector: { matchLabels: { app: name } }, topologyKey: "zone" });
const near = (name: string) => ({ spec: { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [ofApp(name)] } } } });
const apart = (name: string) => ({
  spec: { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [ofApp(name)] } } },
});
const spread = (more: object = {}) => ({
  spec: { topologySpreadConstraints: [{ maxSkew: 1, whenUnsatisfiable: "DoNotSchedule", ...ofApp("a"), ...more }] },
});
const inDefault = (name: string) => ({ metadata: { name, namespace: "default" } });
const limit = (count: number) => ({ spec: { drivers: [{ name: "d", allocatable: { count } }] } });
const zoned = (zone: string) => ({ metadata: { name: "v", labels: { "topology.kubernetes.io/zone": zone } } });

type Row = readonly [state: string, waiting: More, event: Event, isTried: boolean];
const TABLE: Readonly<Record<string, readonly Row[]>> = {
  NodeUnschedulable: [
    ["a node comes", {}, added(), true],
    ["a cordoned node comes", {}, added(CORDONED), false],
    ["a node is uncordoned", {}, changed(CORDONED, {}), true],
    ["a node is cordoned", {}, changed({}, CORDONED), false],
    ["the pod tolerates it now", tolerating("node.kubernetes.io/unschedulable"), updated({}), true],
    ["the pod tolerates something else now", tolerating("x"), updated({}), false],
  ],
  NodeName: [
    ["a node comes", {}, added(), true],
    ["a node changes", {}, changed({}, labelled("a")), false],
  ],
  TaintToleration: [
    ["a taint goes", {}, changed(tainted("a"), {}), true],
    ["one of two taints goes", {}, changed(tainted("a", "b"), tainted("b")), false],
    ["the rest is tolerated", tolerating("b"), changed(tainted("a", "b"), tainted("b")), true],
    ["a tainted node comes", {}, added(tainted("a")), false],
    ["the pod has a new toleration", tolerating("a"), updated({}), true],
  ],
  NodeAffinity: [
    ["a node comes that it selects", { spec: { nodeSelector: { zone: "a" } } }, added(labelled("a")), true],
    ["a node comes that it does not select", { spec: { nodeSelector: { zone: "a" } } }, added(labelled("b")), false],
    ["a node gets the label", { spec: { nodeSelector: { zone: "a" } } }, changed(labelled("b"), labelled("a")), true],
    [
      "a selected node gets another label",
      { spec: { nodeSelector: { zone: "a" } } },
      changed(labelled("a"), { labels: { zone: "a", x: "y" } }),
      false,
    ],
  ],
  NodePorts: [
    ["a pod with the port goes", port(80), gone(port(80)), true],
    ["a pod with another port goes", port(80), gone(port(81)), false],
    ["a node comes", port(80), added(), true],
  ],
  NodeResourcesFit: [
    ["a pod goes", { requests: { cpu: "1" } }, gone(), true],
    ["a pod asks for less cpu", { requests: { cpu: "1" } }, became({ requests: { cpu: "2" } }, { requests: { cpu: "1" } }), true],
    [
      "a pod asks for less memory",
      { requests: { cpu: "1" } },
      became({ requests: { memory: "2Gi" } }, { requests: { memory: "1Gi" } }),
      false,
    ],
    ["a node comes that is large enough", { requests: { cpu: "4" } }, added(), true],
    ["a node comes that is too small", { requests: { cpu: "5" } }, added(), false],
    ["a node has more cpu", { requests: { cpu: "4" } }, changed({ allocatable: { cpu: "2" } }, {}), true],
    ["a node has more memory", { requests: { cpu: "4" } }, changed({ allocatable: { memory: "1Gi" } }, {}), false],
    ["a node takes more pods", { requests: { cpu: "4" } }, changed({ allocatable: { pods: "2" } }, {}), true],
    ["the pod asks for less", { requests: { cpu: "1" } }, updated({ requests: { cpu: "2" } }), true],
  ],
  VolumeRestrictions: [
    ["a pod with the disk goes", disk("a"), gone(disk("a")), true],
    ["a pod with another disk goes", disk("a"), gone(disk("b")), false],
    ["a pod with the claim goes", claiming("a"), gone(claiming("a")), true],
    ["its claim comes", claiming("a"), stored("persistentvolumeclaims", inDefault("a")), true],
    ["its claim changes", claiming("a"), stored("persistentvolumeclaims", inDefault("a"), inDefault("a")), false],
  ],
  NodeVolumeLimits: [
    ["a pod with volumes goes", claiming("a"), gone(claiming("b")), true],
    ["a pod without volumes goes", claiming("a"), gone(), false],
    ["a volume is detached", claiming("a"), () => ({ kind: "detached" }), true],
    ["a node takes more volumes", claiming("a"), stored("csinodes", limit(2), limit(1)), true],
    ["a node takes fewer volumes", claiming("a"), stored("csinodes", limit(1), limit(2)), false],
  ],
  VolumeBinding: [
    ["a volume comes", claiming("a"), stored("persistentvolumes", {}), true],
    ["its claim changes", claiming("a"), stored("persistentvolumeclaims", inDefault("a"), inDefault("a")), true],
    ["another claim changes", claiming("a"), stored("persistentvolumeclaims", inDefault("b"), inDefault("b")), false],
    ["storage has more room", claiming("a"), stored("csistoragecapacities", { capacity: "2Gi" }, { capacity: "1Gi" }), true],
    ["storage has less room", claiming("a"), stored("csistoragecapacities", { capacity: "1Gi" }, { capacity: "2Gi" }), false],
    ["a class allows other places", claiming("a"), stored("storageclasses", { allowedTopologies: [{}] }, {}), true],
    ["a class has a new label", claiming("a"), stored("storageclasses", labelled("a"), {}), false],
    ["a node has other labels", claiming("a"), changed(labelled("a"), labelled("b")), true],
    ["a node has other taints", claiming("a"), changed(tainted("a"), {}), false],
  ],
  VolumeZone: [
    ["a volume moves", claiming("a"), stored("persistentvolumes", zoned("b"), zoned("a")), true],
    ["a volume changes where it is", claiming("a"), stored("persistentvolumes", { ...zoned("a"), spec: {} }, zoned("a")), false],
    ["a class comes that waits for pods", claiming("a"), stored("storageclasses", { volumeBindingMode: "WaitForFirstConsumer" }), true],
    ["another class comes", claiming("a"), stored("storageclasses", { volumeBindingMode: "Immediate" }), false],
  ],
  PodTopologySpread: [
    ["a counted pod comes", spread(), came(app("a")), true],
    ["another pod comes", spread(), came(app("b")), false],
    ["a counted pod goes", spread(), gone(app("a")), true],
    ["a pod is counted now", spread(), became(app("b"), app("a")), true],
    ["a node comes without the key", spread(), added(), false],
    ["a node moves", spread(), changed(labelled("a"), labelled("b")), true],
    ["a node goes", spread(), () => ({ kind: "nodeGone", node: node("n", labelled("a")) }), true],
    [
      "the pod tolerates more, and taints count",
      { spec: { ...spread({ nodeTaintsPolicy: "Honor" }).spec, ...tolerating("a").spec } },
      updated(spread({ nodeTaintsPolicy: "Honor" })),
      true,
    ],
  ],
  InterPodAffinity: [
    ["a pod comes that it looks for", near("a"), came(app("a")), true],
    ["another pod comes", near("a"), came(app("b")), false],
    ["a pod goes that it avoids", apart("a"), gone(app("a")), true],
    ["a pod goes that avoids it", app("a"), gone(apart("a")), true],
    ["a pod is what it looks for now", near("a"), became(app("b"), app("a")), true],
    ["a node joins a domain", near("a"), changed({}, labelled("a")), true],
    ["a node leaves a domain", near("a"), changed(labelled("a"), {}), false],
    ["a node leaves a domain, and it avoids others", apart("a"), changed(labelled("a"), {}), true],
    ["the pod has other labels", app("a"), updated(app("b")), true],
  ],
  OwnPlugin: [["anything happens", {}, () => ({ kind: "resourceSlice" }), true]],
};
for (const [plugin, rows] of Object.entries(TABLE))
  test.each(rows)(`${plugin}: %s`, (_state, more, event, isTried) => {
    const waiting = pod("p", more);
    expect(mayHelp(event(waiting), podInfo(waiting), new Set([plugin]))).toBe(isTried);
  });

const claimOf = (uid: string, status: object = {}) => ({ metadata: { name: uid, uid }, status }) as unknown as ResourceClaim;
const HAS = { allocation: { devices: {} } };
const classOf = (extendedResourceName?: string) =>
  ({ metadata: { name: "gpu" }, spec: { extendedResourceName } }) as unknown as DeviceClass;
test.each<readonly [plugin: string, state: string, event: ClusterEvent, isTried: boolean]>([
  ["DynamicResources", "another claim gives its devices back", { kind: "claim", claim: claimOf("b"), old: claimOf("b", HAS) }, true],
  ["DynamicResources", "another claim gets devices", { kind: "claim", claim: claimOf("b", HAS), old: claimOf("b") }, false],
  ["DynamicResources", "its claim gets devices", { kind: "claim", claim: claimOf("a", HAS), old: claimOf("a") }, true],
  ["DynamicResources", "its claim gets a label", { kind: "claim", claim: claimOf("a"), old: claimOf("a") }, false],
  ["DynamicResources", "its claim comes", { kind: "claim", claim: claimOf("a") }, true],
  ["DynamicResources", "a driver offers devices", { kind: "resourceSlice" }, true],
  ["DynamicResources", "a class comes", { kind: "deviceClass", deviceClass: classOf() }, true],
  [
    "NodeResourcesFit",
    "a class stands for its resource now",
    { kind: "deviceClass", deviceClass: classOf("x.dev/gpu"), old: classOf() },
    true,
  ],
  [
    "NodeResourcesFit",
    "a class stands for another resource",
    { kind: "deviceClass", deviceClass: classOf("x.dev/nic"), old: classOf() },
    false,
  ],
])("%s: %s", (plugin, _state, event, isTried) => {
  const context = { claimsOf: () => [claimOf("a")], isDevice: () => false, labelsOf: () => ({}) };
  expect(mayHelp(event, podInfo(pod("p", { requests: { "x.dev/gpu": "1" } })), new Set([plugin]), context)).toBe(isTried);
});
