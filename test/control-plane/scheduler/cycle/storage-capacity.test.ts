import { expect, test } from "vitest";
import { fitErrorText, podInfo, schedule } from "../../../../src/control-plane/scheduler/cycle/index.ts";
import { clusterOf, node, OPTIONS, pod } from "./kit.ts";

const claim = (size: string) => ({
  metadata: { name: "data", namespace: "default" },
  spec: { storageClassName: "fast", resources: { requests: { storage: size } } },
});
const told = (zone: string, more: object) => ({ storageClassName: "fast", nodeTopology: { matchLabels: { zone } }, ...more });
/** The node for a pod with a claim of this size, or why there is none. */
function placed(size: string, { tells = true, capacities }: { tells?: boolean; capacities: object[] }): string {
  const cluster = clusterOf({
    nodes: [node("n1", { labels: { zone: "a" } }), node("n2", { labels: { zone: "b" } })],
    objects: {
      claim: () => claim(size) as never,
      storageClass: () => ({ metadata: { name: "fast" }, provisioner: "csi.dev", volumeBindingMode: "WaitForFirstConsumer" }) as never,
      csiDriver: () => ({ metadata: { name: "csi.dev" }, spec: { storageCapacity: tells } }) as never,
      capacities: () => capacities,
    },
  });
  const wanted = pod("p", { spec: { volumes: [{ name: "v", persistentVolumeClaim: { claimName: "data" } }] } });
  const outcome = schedule(podInfo(wanted), cluster, OPTIONS);
  if (outcome.kind === "fits") return outcome.node;
  if (outcome.kind === "noNodes") return "";
  return fitErrorText(outcome.diagnosis);
}

const NONE = "0/2 nodes are available: 2 node(s) did not have enough free storage.";
test.each([
  { name: "where there is room", capacities: [told("a", { capacity: "1Gi" }), told("b", { capacity: "10Gi" })], place: "n2" },
  { name: "nowhere if no volume may be so large", capacities: [told("b", { capacity: "10Gi", maximumVolumeSize: "1Gi" })], place: NONE },
  { name: "nowhere if nobody tells of room", capacities: [], place: NONE },
])("a claim for 5Gi goes $name", ({ capacities, place }) => {
  expect(placed("5Gi", { capacities })).toBe(place);
});

test("a driver that tells nothing is believed to have room", () => {
  expect(placed("5Gi", { capacities: [], tells: false })).toMatch(/^n[12]$/);
});
