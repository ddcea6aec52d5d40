import { expect, test } from "vitest";
import { parseSchedulerConfig } from "../../../../src/control-plane/scheduler/config.ts";
import { fitErrorText, podInfo, schedule, volumeBinding } from "../../../../src/control-plane/scheduler/cycle/index.ts";
import { imageLocality } from "../../../../src/control-plane/scheduler/cycle/plugins/image-locality.ts";
import { clusterOf, node, OPTIONS, pod } from "./kit.ts";

interface Storage {
  /** Each node has a driver's storage of this size. */
  readonly capacities?: readonly string[];
  /** Each node has a volume of this size, unless it is undefined. */
  readonly volumes?: readonly (string | undefined)[];
  readonly driver?: object;
  /** The driver is installed on these nodes. */
  readonly installed?: readonly string[];
}
const ZONES = ["a", "b"];
function clusterWith({ capacities = [], volumes = [], driver = { storageCapacity: true }, installed = [] }: Storage) {
  const volume = (storage: string, zone = "") => ({
    metadata: { name: zone },
    spec: {
      storageClassName: "fast",
      capacity: { storage },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: "zone", operator: "In", values: [zone] }] }] } },
    },
    status: { phase: "Available" },
  });
  return clusterOf({
    nodes: ZONES.map((zone) => node(zone, { labels: { zone } })),
    objects: {
      claim: (namespace, name) =>
        ({ metadata: { name, namespace }, spec: { storageClassName: "fast", resources: { requests: { storage: "10Gi" } } } }) as never,
      volumes: () => volumes.flatMap((size, i) => (size === undefined ? [] : [volume(size, ZONES[i])])) as never,
      storageClass: () => ({ metadata: { name: "fast" }, provisioner: "csi.dev", volumeBindingMode: "WaitForFirstConsumer" }) as never,
      csiDriver: () => ({ metadata: { name: "csi.dev" }, spec: driver }) as never,
      csiNode: (name) =>
        installed.includes(name) ? ({ metadata: { name }, spec: { drivers: [{ name: "csi.dev" }] } } as never) : undefined,
      capacities: () =>
        capacities.map((capacity, i) => ({ storageClassName: "fast", nodeTopology: { matchLabels: { zone: ZONES[i] } }, capacity })),
    },
  });
}
const podWith = (...claims: readonly string[]) =>
  podInfo(pod("p", { spec: { volumes: claims.map((claimName) => ({ name: claimName, persistentVolumeClaim: { claimName } })) } }));
function place(storage: Storage, plugins = OPTIONS.plugins): string {
  const outcome = schedule(podWith("x"), clusterWith(storage), { ...OPTIONS, plugins });
  return outcome.kind === "fits" ? outcome.node : outcome.kind === "noNodes" ? "" : fitErrorText(outcome.diagnosis);
}

test.each([
  { name: "a driver's storage", storage: { capacities: ["20Gi", "100Gi"] }, claims: ["x"], scores: [50, 90] },
  { name: "storage that two claims share", storage: { capacities: ["20Gi", "100Gi"] }, claims: ["x", "y"], scores: [0, 80] },
  { name: "existing volumes", storage: { volumes: ["40Gi", "10Gi"] }, claims: ["x"], scores: [75, 0] },
  {
    name: "a volume before the driver's storage",
    storage: { volumes: ["40Gi"], capacities: ["20Gi", "20Gi"] },
    claims: ["x", "y"],
    scores: [75, 0],
  },
  { name: "nothing if the driver publishes no capacity", storage: { driver: {} }, claims: ["x"], scores: [0, 0] },
])("VolumeBinding scores $name", ({ storage, claims, scores }) => {
  const cluster = clusterWith(storage);
  const stage = volumeBinding().startScore?.(podWith(...claims), cluster, cluster.nodes);
  expect(cluster.nodes.map((one) => stage?.score(one))).toEqual(scores);
});

test("the node with the most free storage wins, unless the profile has another shape", () => {
  const config = {
    apiVersion: "kubescheduler.config.k8s.io/v1",
    kind: "KubeSchedulerConfiguration",
    profiles: [
      {
        pluginConfig: [
          {
            name: "VolumeBinding",
            args: {
              bindTimeoutSeconds: 7,
              shape: [
                { utilization: 0, score: 0 },
                { utilization: 100, score: 10 },
              ],
            },
          },
        ],
      },
    ],
  };
  const profiles = parseSchedulerConfig(JSON.stringify(config), "f");
  const packing = profiles.of("default-scheduler");
  expect([place({ capacities: ["20Gi", "100Gi"] }), place({ capacities: ["100Gi", "20Gi"] }, packing?.plugins)]).toEqual(["b", "b"]);
  expect(packing?.bindVolumesMs).toBe(7_000);
  expect(profiles.notes).toEqual([]);
});

test("preventPodSchedulingIfMissing keeps a pod away from nodes without the driver", () => {
  const driver = { preventPodSchedulingIfMissing: true };
  expect(["a", "b"].map((name) => place({ driver, installed: [name] }))).toEqual(["a", "b"]);
  expect(place({ driver })).toBe("0/2 nodes are available: 2 csi.dev CSI driver is not installed on the node.");
  expect(place({ driver: { preventPodSchedulingIfMissing: false } })).toMatch(/^[ab]$/);
});

test("ImageLocality counts an image volume in its ceiling", () => {
  const cluster = clusterOf({ nodes: [node("a", { status: { images: [{ names: ["model:1"], sizeBytes: 1_000 * 2 ** 20 }] } })] });
  const scores = new Float64Array(1);
  const user = podInfo(pod("p", { spec: { volumes: [{ name: "v", image: { reference: "model:1" } }] } }));
  imageLocality.scoreAll?.(user, cluster, Int32Array.from(cluster.slots), scores);
  expect([...scores]).toEqual([49]);
});
