import { afterAll, beforeAll, expect, test } from "vitest";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import type { ApiObject } from "../../../src/kube/client/index.ts";
import { startCluster, type TestCluster } from "../../../src/testing/cluster/index.ts";
import { until } from "../../kit/until.ts";

type Pod = ApiObject & { readonly spec: { readonly nodeName?: string } };

let cluster: TestCluster;
const pods = () => cluster.client.resource<Pod>(RESOURCES.pods, "default");
const nodeOf = async (name: string): Promise<string | undefined> => (await pods().get(name)).spec.nodeName;
const pod = (name: string) => ({
  metadata: { name },
  spec: { containers: [{ name: "c", image: "i", resources: { requests: { cpu: "900m" } } }] },
});

beforeAll(async () => {
  cluster = await startCluster({ loops: ["scheduler"] });
  const room = { cpu: "1", memory: "8Gi", pods: "110" };
  const nodes = cluster.client.resource(RESOURCES.nodes);
  const conditions = [{ type: "Ready", status: "True" }];
  await nodes.create({ metadata: { name: "n" }, status: { capacity: room, allocatable: room, conditions } });
  await nodes.patch("n", "merge", { spec: { taints: null } });
  await cluster.client.resource(RESOURCES.serviceAccounts, "default").create({ metadata: { name: "default" } });
});
afterAll(() => cluster.stop());

test.each(["Succeeded", "Failed"])("a pod that has %s leaves its room to the next one while it is still there", async (phase) => {
  const [first, second] = [`first-${phase.toLowerCase()}`, `second-${phase.toLowerCase()}`];
  await pods().create(pod(first));
  await until("the first has the node", async () => (await nodeOf(first)) === "n");
  await pods().create(pod(second));
  const waits = async () => JSON.stringify(await pods().get(second)).includes("Insufficient cpu");
  await until("the second is told that there is no room", waits);
  await pods().patch(first, "merge", { status: { phase } }, { subresource: "status" });
  await until("the second has the node", async () => (await nodeOf(second)) === "n");
  expect(await nodeOf(first)).toBe("n");
  await pods().patch(second, "merge", { status: { phase } }, { subresource: "status" });
});

test("a pod whose binding has failed leaves its room to the next one", async () => {
  const fault = await cluster.fault({ user: "system:kube-scheduler", kind: "write-error", target: "pods", object: "default/refused" });
  await pods().create(pod("refused"));
  await until("its binding has failed", () => fault.hits > 0);
  await pods().create(pod("next"));
  await until("the next one has the node", async () => (await nodeOf("next")) === "n");
  expect(await nodeOf("refused")).toBeUndefined();
  for (const name of ["refused", "next"]) await pods().patch(name, "merge", { status: { phase: "Failed" } }, { subresource: "status" });
});
