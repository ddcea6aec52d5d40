// A client deletes objects that the control plane keeps writing.
// Tier change: it is too slow for the quick tier.
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { fromKubeconfig, httpsTransport, RestClient } from "../../../src/kube/client/index.ts";
import { RESOURCES, startCluster, type TestCluster, type VirtualCluster } from "../../../src/testing/cluster/index.ts";

let cluster: VirtualCluster;
beforeAll(async () => {
  cluster = await startCluster({ loops: true, nodes: 1, time: "virtual" });
});
afterAll(() => cluster.stop());

async function startSet(name: string, at: TestCluster = cluster) {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "db" }] } };
  await at.client
    .resource(RESOURCES.statefulSets, "default")
    .create({ metadata: { name }, spec: { selector: { matchLabels: labels }, template } });
  const pods = at.client.resource(RESOURCES.pods, "default");
  await at.eventually(async () => expect((await pods.get(`${name}-0`)).status?.phase).toBe("Running"), "1m");
  return pods;
}

async function deleteOverHttps(at: TestCluster, name: string): Promise<void> {
  const transport = httpsTransport(fromKubeconfig((await at.https()).kubeconfig, { directory: "." }));
  onTestFinished(() => transport.close());
  await new RestClient({ transport, clock: at.client.clock, userAgent: "test" }).resource(RESOURCES.pods, "default").delete(name);
}

test("a StatefulSet's pod that is deleted over HTTPS terminates for a second, so that kubectl can watch it", async () => {
  const real = await startCluster({ loops: true, nodes: 1 });
  onTestFinished(() => real.stop());
  const pods = await startSet("db", real);
  const { uid } = (await pods.get("db-0")).metadata;
  const deletedMs = real.client.clock.wallMs();
  await deleteOverHttps(real, "db-0");
  await real.eventually(async () => expect((await pods.get("db-0")).metadata.uid).not.toBe(uid), "1m");
  expect(real.client.clock.wallMs() - deletedMs).toBeGreaterThanOrEqual(1_000);
});

test("in virtual time, neither a deleted pod's successor nor a scale-down waits for that second", async () => {
  const pods = await startSet("db");
  const { uid } = (await pods.get("db-0")).metadata;
  await deleteOverHttps(cluster, "db-0");
  await cluster.advance(300);
  expect((await pods.get("db-0")).metadata.uid).not.toBe(uid);
  await cluster.client.resource(RESOURCES.statefulSets, "default").patch("db", "merge", { spec: { replicas: 0 } });
  await cluster.advance(300);
  await expect(pods.get("db-0")).rejects.toThrow("not found");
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
