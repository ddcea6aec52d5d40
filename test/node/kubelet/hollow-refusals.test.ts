// Tier change: it is too slow for the quick tier.
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Node, type Pod, RESOURCES } from "../../../src/kube/api/index.ts";
import { startCluster, type TestCluster } from "../../../src/testing/cluster/index.ts";
import { until } from "../../kit/until.ts";

/** Pods that no scheduler placed: a hollow node refuses what a kubelet refuses. */

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster({ loops: true, nodes: 1 });
  await until("pods may be created", () => cluster.client.resource(RESOURCES.serviceAccounts, "default").get("default"));
});
afterAll(() => cluster.stop());

const pods = () => cluster.client.resource<Pod>(RESOURCES.pods, "default");
async function placed(name: string, container: object, more: object = {}): Promise<Pod["status"]> {
  const spec = { nodeName: "node-1", containers: [{ name: "c", image: "i", ...container }], ...more };
  await pods().create({ metadata: { name }, spec } as never);
  return until(`${name} begins or ends`, async () => {
    const { status } = await pods().get(name);
    return status.phase === "Pending" ? undefined : status;
  });
}

test("a port of the machine goes to one pod, and to the next when that is over", async () => {
  const web = { ports: [{ containerPort: 80, hostPort: 8080 }] };
  expect((await placed("first", web)).phase).toBe("Running");
  expect(await placed("second", web)).toMatchObject({
    phase: "Failed",
    reason: "NodePorts",
    message: "Pod was rejected: Predicate NodePorts failed: node(s) didn't have free ports for the requested pod ports",
  });
  expect((await placed("other", { ports: [{ containerPort: 80, hostPort: 8081 }] })).phase).toBe("Running");
  await pods().delete("first");
  await until("the first is gone", () =>
    pods()
      .get("first")
      .then(
        () => false,
        () => true,
      ),
  );
  expect((await placed("third", web)).phase).toBe("Running");
});

test.each([
  { name: "too-much", container: { resources: { requests: { cpu: "1000" } } }, reason: "OutOfcpu" },
  { name: "elsewhere", container: {}, more: { nodeSelector: { disk: "ssd" } }, reason: "NodeAffinity" },
])("$name: $reason", async ({ name, container, more, reason }) => {
  expect(await placed(name, container, more)).toMatchObject({ phase: "Failed", reason });
});

test("a pod ends although a late write of the nodes' former process has given it another address", async () => {
  await placed("moved", {});
  await pods().patch("moved", "merge", { status: { podIP: "10.244.99.9", podIPs: [{ ip: "10.244.99.9" }] } }, { subresource: "status" });
  await pods().delete("moved");
  await until("it is gone", async () => (await pods().list({ fieldSelector: "metadata.name=moved" })).items.length === 0);
});

test("a node that was marked as unknown is ready again with its next renewal", async () => {
  const nodes = cluster.client.resource<Node>(RESOURCES.nodes);
  const conditions = [{ type: "Ready", status: "Unknown", reason: "NodeStatusUnknown" }];
  await nodes.patch("node-1", "strategic", { status: { conditions } }, { subresource: "status" });
  const ready = async () => (await nodes.get("node-1")).status?.conditions?.find(({ type }) => type === "Ready");
  await until("it is ready", async () => (await ready())?.status === "True");
  expect((await ready())?.reason).toBe("KubeletReady");
});
