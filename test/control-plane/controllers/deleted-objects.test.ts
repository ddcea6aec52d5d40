// A client deletes objects that the control plane keeps writing.
import { afterAll, beforeAll, expect, test } from "vitest";
import { RESOURCES, startCluster, type VirtualCluster } from "../../../src/testing/cluster/index.js";

let cluster: VirtualCluster;
beforeAll(async () => {
  cluster = await startCluster({ loops: true, nodes: 1, time: "virtual" });
});
afterAll(() => cluster.stop());

async function startSet(name: string) {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "db" }] } };
  await cluster.client
    .resource(RESOURCES.statefulSets, "default")
    .create({ metadata: { name }, spec: { selector: { matchLabels: labels }, template } });
  const pods = cluster.client.resource(RESOURCES.pods, "default");
  await cluster.eventually(async () => expect((await pods.get(`${name}-0`)).status?.phase).toBe("Running"), "1m");
  return pods;
}

test("a StatefulSet's pod terminates for a second, so that kubectl can watch it, and its name is never unused for long", async () => {
  const pods = await startSet("db");
  const { uid } = (await pods.get("db-0")).metadata;
  await pods.delete("db-0");
  const isOld: boolean[] = [];
  for (let i = 0; i < 5; i++) {
    await cluster.advance(300);
    isOld.push((await pods.get("db-0")).metadata.uid === uid);
  }
  expect(isOld).toEqual([true, true, true, false, false]);
});

test.each([
  ["kube-system", "kube-controller-manager"],
  ["kube-system", "kube-scheduler"],
  ["kube-node-lease", "node-1"],
])("the Lease %s/%s returns with the next renewal, and its holder goes on working", async (namespace, name) => {
  const leases = cluster.client.resource(RESOURCES.leases, namespace);
  await cluster.eventually(() => leases.get(name), "1m");
  await leases.delete(name);
  // In virtual time a leader renews once a minute, and gives up after five.
  await cluster.advance("61s");
  expect((await leases.get(name)).spec?.holderIdentity).toBeTruthy();
  await startSet(name);
});

test("Endpoints that are deleted while their Service changes return with that change", async () => {
  await startSet("web");
  const services = cluster.client.resource(RESOURCES.services, "default");
  const endpoints = cluster.client.resource(RESOURCES.endpoints, "default");
  await services.create({ metadata: { name: "web" }, spec: { selector: { app: "web" }, ports: [{ port: 80 }] } });
  await cluster.eventually(() => endpoints.get("web"), "10s");
  await Promise.all([services.patch("web", "merge", { spec: { ports: [{ port: 81 }] } }), endpoints.delete("web")]);
  await cluster.eventually(async () => expect((await endpoints.get("web")).subsets).toMatchObject([{ ports: [{ port: 81 }] }]), "10s");
});
