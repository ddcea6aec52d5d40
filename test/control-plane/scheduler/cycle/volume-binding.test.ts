import { describe, expect, test } from "vitest";
import {
  beforeBinding,
  fitErrorText,
  type NodeInfo,
  nodesAt,
  podInfo,
  search,
} from "../../../../src/control-plane/scheduler/cycle/index.ts";
import { clusterOf, node, OPTIONS, pod } from "./kit.ts";

/** Where a pod with claims can run, as kube-scheduler's plugin VolumeBinding 1.36 decides. `at`: its function. */
const ZONE = "topology.kubernetes.io/zone";
const NODES = [node("n1", { labels: { [ZONE]: "a" } }), node("n2", { labels: { [ZONE]: "b" } })];
const BOUND = { "pv.kubernetes.io/bind-completed": "yes" };
const selected = (name: string) => ({ "volume.kubernetes.io/selected-node": name });

interface Some {
  readonly [field: string]: unknown;
}
const claim = (name: string, { meta = {}, size = "1Gi", ...spec }: Some & { meta?: Some } = {}) => ({
  metadata: { name, namespace: "default", uid: `u-${name}`, ...meta },
  spec: { accessModes: ["ReadWriteOnce"], storageClassName: "late", resources: { requests: { storage: size } }, ...spec },
  ...(name === "lost" && { status: { phase: "Lost" } }),
});
const at = (key: string, ...values: string[]) => ({
  nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: "In", values }] }] } },
});
const volume = (name: string, { size = "1Gi", meta = {}, ...spec }: Some & { meta?: Some } = {}) => ({
  metadata: { name, ...meta },
  spec: { capacity: { storage: size }, accessModes: ["ReadWriteOnce"], storageClassName: "late", ...spec },
  status: { phase: "Available" },
});
const CLASSES: Readonly<Record<string, object>> = {
  late: { provisioner: "kubernetes.io/no-provisioner", volumeBindingMode: "WaitForFirstConsumer" },
  made: { provisioner: "csi.dev", volumeBindingMode: "WaitForFirstConsumer" },
  "in-b": {
    provisioner: "csi.dev",
    volumeBindingMode: "WaitForFirstConsumer",
    allowedTopologies: [{ matchLabelExpressions: [{ key: ZONE, values: ["b"] }] }],
  },
  now: { provisioner: "csi.dev", volumeBindingMode: "Immediate" },
};

interface State {
  readonly claims?: readonly ReturnType<typeof claim>[];
  readonly volumes?: readonly object[];
  /** Names of claims that the pod uses, if not all. */
  readonly uses?: readonly string[];
  /** The pod's ephemeral volume. */
  readonly own?: string;
  /** Plugins whose volumes CSI drivers mount on all nodes. */
  readonly migrated?: string;
}
/** The nodes, and what is written first; or why there are none. */
function decide({ claims = [], volumes = [], uses = claims.map(({ metadata }) => metadata.name), own, migrated }: State): string {
  const cluster = clusterOf({
    nodes: NODES,
    objects: {
      claim: (_, name) => claims.find(({ metadata }) => metadata.name === name) as never,
      volumes: () => volumes as never,
      volume: (name) => volumes.find((one) => (one as ReturnType<typeof volume>).metadata.name === name) as never,
      storageClass: (name) => (CLASSES[name] === undefined ? undefined : ({ metadata: { name }, ...CLASSES[name] } as never)),
      csiNode: (name) =>
        ({ metadata: { name, annotations: { "storage.alpha.kubernetes.io/migrated-plugins": migrated } }, spec: { drivers: [] } }) as never,
    },
  });
  const used = uses.map((claimName, i) => ({ name: `v${i}`, persistentVolumeClaim: { claimName } }));
  const wanted = pod("p", {
    meta: { uid: "u-p" },
    spec: { volumes: [...used, ...(own === undefined ? [] : [{ name: own, ephemeral: {} }])] },
  });
  const found = search(podInfo(wanted), cluster, OPTIONS);
  if (found.kind === "noNodes") return "";
  if (found.kind === "unschedulable") return fitErrorText(found.diagnosis).replace("0/2 nodes are available: ", "");
  const nodes = nodesAt(cluster, found.slots);
  const steps = beforeBinding(found.filters, nodes[0] as NodeInfo).map((step) =>
    step.kind === "bindVolume" ? `${step.claim}=${step.volume}` : step.kind === "provision" ? `make ${step.claim}` : "",
  );
  return [nodes.map(({ name }) => name).join(), ...steps].join(" ");
}
const owned = (uid: string) => ({ meta: { ownerReferences: [{ kind: "Pod", name: "p", uid, controller: true }] } });
const on = (name: string) => ({ claimRef: { namespace: "default", name } });
const EBS = { awsElasticBlockStore: { volumeID: "aws://a/vol-1" } };
const NOT_HERE = "2 node(s) didn't match PersistentVolume's node affinity.";
const NONE_FREE = "2 node(s) didn't find available persistent volumes to bind.";

const DECISIONS: readonly { readonly at: string; readonly state: string; readonly given: State; readonly decision: string }[] = [
  { at: "podHasPVCs", state: "no claims", given: {}, decision: "n1,n2" },
  {
    at: "podHasPVCs",
    state: "a claim that does not exist",
    given: { uses: ["gone"] },
    decision: 'persistentvolumeclaim "gone" not found.',
  },
  {
    at: "podHasPVCs",
    state: "the claim of an ephemeral volume is not made yet",
    given: { own: "v" },
    decision: 'waiting for ephemeral volume controller to create the persistentvolumeclaim "p-v".',
  },
  {
    at: "podHasPVCs",
    state: "a claim that lost its volume",
    given: { claims: [claim("lost", { volumeName: "v" })] },
    decision: 'persistentvolumeclaim "lost" bound to non-existent persistentvolume "v".',
  },
  {
    at: "podHasPVCs",
    state: "a claim that is being deleted",
    given: { claims: [claim("c", { meta: { deletionTimestamp: "2026-01-01T00:00:00Z" } })] },
    decision: 'persistentvolumeclaim "c" is being deleted.',
  },
  {
    at: "podHasPVCs",
    state: "the claim of an ephemeral volume is another pod's",
    given: { claims: [claim("p-v", owned("other"))], uses: [], own: "v" },
    decision: "PVC default/p-v was not created for pod default/p (pod is not owner).",
  },
  {
    at: "podHasPVCs",
    state: "the claim of an ephemeral volume is its own",
    given: { claims: [claim("p-v", { ...owned("u-p"), storageClassName: "made" })], uses: [], own: "v" },
    decision: "n1,n2 make p-v",
  },
  ...["now", "gone", ""].map((storageClassName) => ({
    at: "GetPodVolumeClaims",
    state: `an unbound claim of class "${storageClassName}"`,
    given: { claims: [claim("c", { storageClassName })] },
    decision: "pod has unbound immediate PersistentVolumeClaims.",
  })),
  {
    at: "GetPodVolumeClaims",
    state: "a claim that asks for a volume by name, and has not got it yet",
    given: { claims: [claim("c", { volumeName: "v" })], volumes: [volume("v")] },
    decision: "pod has unbound immediate PersistentVolumeClaims.",
  },
  {
    at: "checkBoundClaims",
    state: "a bound claim without a volume",
    given: { claims: [claim("c", { volumeName: "v", meta: { annotations: BOUND } })] },
    decision: "2 node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s).",
  },
  {
    at: "checkBoundClaims",
    state: "a volume in another zone",
    given: { claims: [claim("c", { volumeName: "v", meta: { annotations: BOUND } })], volumes: [volume("v", at(ZONE, "b"))] },
    decision: "n2",
  },
  {
    // kube-scheduler leaves names out, and takes any node.
    at: "ours",
    state: "a volume that names its node, not a label",
    given: {
      claims: [claim("c", { volumeName: "v", meta: { annotations: BOUND } })],
      volumes: [
        volume("v", {
          nodeAffinity: { required: { nodeSelectorTerms: [{ matchFields: [{ key: "metadata.name", operator: "In", values: ["n1"] }] }] } },
        }),
      ],
    },
    decision: "n1",
  },
  {
    at: "tryTranslatePVToCSI",
    state: "a disk of a plugin that no driver took over",
    given: {
      claims: [claim("c", { volumeName: "v", meta: { annotations: BOUND } })],
      volumes: [volume("v", { ...EBS, ...at(ZONE, "a") })],
    },
    decision: "n1",
  },
  {
    at: "tryTranslatePVToCSI",
    state: "a disk whose driver runs on no node",
    given: {
      claims: [claim("c", { volumeName: "v", meta: { annotations: BOUND } })],
      volumes: [volume("v", { ...EBS, ...at(ZONE, "a") })],
      migrated: "kubernetes.io/aws-ebs,kubernetes.io/gce-pd",
    },
    decision: NOT_HERE,
  },
  {
    at: "FindPodVolumes",
    state: "a volume is being made for another node",
    given: { claims: [claim("c", { storageClassName: "made", meta: { annotations: selected("n2") } })] },
    decision: "n2 make c",
  },
  {
    at: "FindPodVolumes",
    state: "two volumes are being made, for different nodes",
    given: {
      claims: ["n1", "n2"].map((name) => claim(name, { storageClassName: "made", meta: { annotations: selected(name) } })),
    },
    decision: NONE_FREE,
  },
  {
    at: "FindPodVolumes",
    state: "a selected node without a name",
    given: { claims: [claim("c", { storageClassName: "made", meta: { annotations: selected("") } })] },
    decision: NONE_FREE,
  },
  {
    at: "findMatchingVolumes",
    state: "volumes of different sizes",
    given: {
      claims: [claim("big", { size: "5Gi" }), claim("small")],
      volumes: [volume("v9", { size: "9Gi" }), volume("v5", { size: "5Gi" }), volume("v2", { size: "2Gi" })],
    },
    decision: "n1,n2 small=v2 big=v5",
  },
  {
    at: "FindMatchingVolume",
    state: "a volume kept for the claim is in another zone than a free one",
    given: { claims: [claim("c")], volumes: [volume("free", at(ZONE, "a")), volume("kept", { ...at(ZONE, "b"), ...on("c") })] },
    decision: "n2 c=kept",
  },
  ...[
    ["is another claim's", on("other")],
    ["is too small", { size: "1Mi" }],
    ["is a block device", { volumeMode: "Block" }],
    ["has another attributes class", { volumeAttributesClassName: "gold" }],
    ["is being deleted", { meta: { deletionTimestamp: "2026-01-01T00:00:00Z" } }],
    ["has another class", { storageClassName: "made" }],
    ["lacks the access mode", { accessModes: ["ReadOnlyMany"] }],
    ["is in no node's zone", at(ZONE, "c")],
  ].map(([state, more]) => ({
    at: "FindMatchingVolume",
    state: `the only volume ${state}`,
    given: { claims: [claim("c")], volumes: [volume("v", more as Some)] },
    decision: NONE_FREE,
  })),
  {
    at: "FindMatchingVolume",
    state: "the claim selects volumes by labels",
    given: {
      claims: [claim("c", { selector: { matchLabels: { tier: "fast" } } })],
      volumes: [volume("slow"), volume("quick", { size: "9Gi", meta: { labels: { tier: "fast" } } })],
    },
    decision: "n1,n2 c=quick",
  },
  {
    at: "checkVolumeProvisions",
    state: "no volume fits, and a driver makes some",
    given: { claims: [claim("c", { storageClassName: "made" })] },
    decision: "n1,n2 make c",
  },
  {
    at: "checkVolumeProvisions",
    state: "the class allows another zone only",
    given: { claims: [claim("c", { storageClassName: "in-b" })] },
    decision: "n2 make c",
  },
];

describe("a pod with volumes", () => {
  test.each(DECISIONS)("$at: $state: $decision", ({ given, decision }) => {
    expect(decide(given).replace(/ preemption.*$/, "")).toBe(decision);
  });
});
