// A node of ours that starts for a cloud, and the manager of that cloud.
// Needs Linux: a node that runs containers serves its plugins on Unix sockets.
import { afterAll, beforeAll, expect, test } from "vitest";
import { startCloudControllers } from "../../../src/control-plane/cloud/index.ts";
import { isLocalNode } from "../../../src/control-plane/cloud/local/instances.ts";
import { type Node, RESOURCES } from "../../../src/kube/api/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { createNodeClock, createNodeRandom } from "../../../src/lib/host/node/index.ts";
import { MemoryCri } from "../../kit/memory-cri.ts";
import { NodeApi } from "../../kit/node-api.ts";
import { until } from "../../kit/until.ts";
import { MemoryCloud } from "./memory-cloud.ts";

const UNINITIALIZED = "node.cloudprovider.kubernetes.io/uninitialized";
const OUTSIDE = { type: "ExternalIP", address: "198.51.100.10" };
const clock = createNodeClock();
let api: NodeApi;
beforeAll(async () => {
  api = await NodeApi.open(new MemoryCri(() => clock.wallMs()), clock, { cloud: { address: "127.0.0.1" } });
});
afterAll(() => api?.stop());

test("waits for its cloud, and keeps what it gets from there", async () => {
  const nodes = api.client.resource<Node>(RESOURCES.nodes);
  const started = await nodes.get("n1");
  expect(started.spec?.taints).toContainEqual({ key: UNINITIALIZED, value: "true", effect: "NoSchedule" });
  expect(isLocalNode(started)).toBe(false);

  const cloud = new MemoryCloud();
  await nodes.patch("n1", "merge", { metadata: { labels: { cloud: "memory" } } });
  const addresses = [{ type: "InternalIP", address: "127.0.0.1" }, OUTSIDE];
  cloud.machines.set("n1", { kind: "running", facts: { providerId: "memory://n1", addresses } });
  const parts = { clock, random: createNodeRandom(), log: SILENT, identity: "cloud" };
  const loops = startCloudControllers(cloud, { ...parts, client: () => api.client });
  try {
    await until("it has its id", async () => (await nodes.get("n1")).spec?.providerID === "memory://n1");
    await until("it has its addresses", async () => (await nodes.get("n1")).status?.addresses?.length === 3);
    // The next kubelet tells its status anew.
    await api.kubelet.stop();
    await api.start();
    const node = await nodes.get("n1");
    expect(node.status?.addresses).toContainEqual(OUTSIDE);
    expect(node.spec?.taints?.map(({ key }) => key) ?? []).not.toContain(UNINITIALIZED);
  } finally {
    await loops.stop();
  }
});
