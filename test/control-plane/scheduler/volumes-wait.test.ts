// Tier change: it is too slow for the quick tier.
import { afterAll, beforeAll, expect, test } from "vitest";
import { WRITES_MAX } from "../../../src/control-plane/scheduler/limits.ts";
import { type ApiObject, RESOURCES, startCluster, type TestCluster } from "../../../src/testing/cluster/index.ts";
import { until } from "../../kit/until.ts";

type Pod = ApiObject & { readonly spec: { readonly nodeName?: string }; readonly status?: { readonly nominatedNodeName?: string } };
const CLASS = { group: "storage.k8s.io", version: "v1", resource: "storageclasses", kind: "StorageClass", namespaced: false };
const ROOM = { cpu: "8", memory: "32Gi", pods: "110" };
const containers = [{ name: "c", image: "i" }];

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster({ loops: ["scheduler"] });
});
afterAll(() => cluster.stop());

test("pods whose volumes nobody makes keep no other pod waiting, however many they are", async () => {
  const { client } = cluster;
  const pods = client.resource<Pod>(RESOURCES.pods, "default");
  const claims = client.resource(RESOURCES.persistentVolumeClaims, "default");
  const nodes = client.resource(RESOURCES.nodes);
  await nodes.create({
    metadata: { name: "n1" },
    status: { capacity: ROOM, allocatable: ROOM, conditions: [{ type: "Ready", status: "True" }] },
  });
  await nodes.patch("n1", "merge", { spec: { taints: null } });
  await client.resource(RESOURCES.serviceAccounts, "default").create({ metadata: { name: "default" } });
  await client
    .resource(CLASS)
    .create({ metadata: { name: "slow" }, provisioner: "example.com/nobody", volumeBindingMode: "WaitForFirstConsumer" });
  const names = Array.from({ length: WRITES_MAX + 1 }, (_, i) => `waits-${i}`);
  for (const name of names) {
    const resources = { requests: { storage: "1Gi" } };
    await claims.create({ metadata: { name }, spec: { accessModes: ["ReadWriteOnce"], storageClassName: "slow", resources } });
    const volumes = [{ name: "v", persistentVolumeClaim: { claimName: name } }];
    await pods.create({ metadata: { name }, spec: { containers, volumes } });
  }
  const isSent = (claim: ApiObject): boolean => claim.metadata.annotations?.["volume.kubernetes.io/selected-node"] === "n1";
  await until("as many as may be under way wait for their volumes", async () => {
    const sent = (await claims.listAll()).items.filter(isSent).length;
    return sent >= WRITES_MAX;
  });
  await pods.create({ metadata: { name: "plain" }, spec: { containers } });
  await until("the other one is bound", async () => (await pods.get("plain")).spec.nodeName === "n1", 20_000);
  const waiting = await pods.get("waits-0");
  expect(waiting.spec.nodeName).toBeUndefined();
  // Autoscalers see that it needs this node, and leave that.
  expect(waiting.status?.nominatedNodeName).toBe("n1");
});
