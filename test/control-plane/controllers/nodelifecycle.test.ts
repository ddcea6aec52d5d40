import { afterAll, beforeAll, expect, test } from "vitest";
import { staleInMs } from "../../../src/control-plane/controllers/disruption/stale.ts";
import { evictionRate, heartbeatFactor, zoneOf } from "../../../src/control-plane/controllers/nodelifecycle/plan.ts";
import { nodeLifecycleRow } from "../../../src/control-plane/controllers/nodelifecycle/reconcile.ts";
import type { Lease, Node, Pod } from "../../../src/kube/api/index.ts";
import { RESOURCES, startCluster, type TestCluster } from "../../../src/testing/cluster/index.ts";
import { stored } from "../../kit/stored.ts";
import { OneLoop } from "./one-loop.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster();
  await cluster.client.resource(RESOURCES.serviceAccounts, "default").create({ metadata: { name: "default" } } as never);
});
afterAll(() => cluster.stop());

const EXCLUDED = "node.kubernetes.io/exclude-disruption";
const node = (name: string, ready: "True" | "False", labels: Readonly<Record<string, string>> = {}): Node =>
  stored<Node>({ metadata: { name, labels }, status: { conditions: [{ type: "Ready", status: ready }] } });

test("nodes that are excluded from disruption checks do not stop their zone's evictions", () => {
  const limits = { perSecond: 0.1, secondaryPerSecond: 0.01, unhealthyShare: 0.55, largeZone: 50 };
  const nodes = (labels: Readonly<Record<string, string>>) => [
    node("lives", "True"),
    node("silent", "False"),
    ...["a", "b"].map((name) => node(name, "False", labels)),
  ];
  const rate = (all: readonly Node[]): number => evictionRate(zoneOf(all[1] as Node, all), limits);
  expect([rate(nodes({})), rate(nodes({ [EXCLUDED]: "" }))]).toEqual([0, 0.1]);
});

test("an announcement that a pod will be disrupted goes stale, a kubelet's does not", () => {
  const pod = (reason: string): Pod =>
    stored<Pod>({
      metadata: { name: "p" },
      spec: { containers: [] },
      status: { conditions: [{ type: "DisruptionTarget", status: "True", reason, lastTransitionTime: "2026-03-01T10:00:00Z" }] },
    });
  const nowMs = Date.parse("2026-03-01T10:01:00Z");
  expect([staleInMs(pod("EvictionByEvictionAPI"), nowMs), staleInMs(pod("TerminationByKubelet"), nowMs)]).toEqual([60_000, undefined]);
});

test("a new leader marks the pods of a silent node that the last one did not come to", async () => {
  const pods = cluster.client.resource<Pod>(RESOURCES.pods, "default");
  const ready = (status: string) => ({ status: { conditions: [{ type: "Ready", status }] } });
  await cluster.client.resource(RESOURCES.nodes).create({ metadata: { name: "n" } } as never);
  await cluster.client.resource(RESOURCES.nodes).patch("n", "strategic", ready("Unknown"), { subresource: "status" });
  await pods.create({ metadata: { name: "p" }, spec: { nodeName: "n", containers: [{ name: "c", image: "i" }] } } as never);
  await pods.patch("p", "strategic", ready("True"), { subresource: "status" });
  const loop = await OneLoop.start(cluster.client, nodeLifecycleRow);
  await loop.turn();
  expect((await pods.get("p")).status?.conditions).toMatchObject([{ type: "Ready", status: "False" }]);
  await loop.stop();
});

test("only a hollow node's longer Lease extends its grace period", () => {
  const lease = stored<Lease>({ metadata: { name: "n" }, spec: { leaseDurationSeconds: 200 } });
  const hollow = node("n", "True", { "trimast.dev/hollow": "true" });
  expect([heartbeatFactor(hollow, lease), heartbeatFactor(hollow, undefined), heartbeatFactor(node("n", "True"), lease)]).toEqual([
    5, 1, 1,
  ]);
});
