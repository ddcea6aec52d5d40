// All four loops over a provider that is not the local one: what they need of a cloud is in the port alone.
import { afterAll, beforeAll, expect, test } from "vitest";
import { startCloudControllers } from "../../../src/control-plane/cloud/index.ts";
import type { InstanceFacts } from "../../../src/control-plane/cloud/types.ts";
import type { Node, Service } from "../../../src/kube/api/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { createNodeClock, createNodeRandom } from "../../../src/lib/host/node/index.ts";
import { type ApiObject, RESOURCES, type Resource, startCluster, type TestCluster } from "../../../src/testing/cluster/index.ts";
import { until } from "../../kit/until.ts";
import { MemoryCloud } from "./memory-cloud.ts";

interface Event extends ApiObject {
  readonly reason: string;
  readonly message: string;
  readonly involvedObject: { readonly name: string };
}
const UNINITIALIZED = { key: "node.cloudprovider.kubernetes.io/uninitialized", value: "true", effect: "NoSchedule" };
const FINALIZER = "service.kubernetes.io/load-balancer-cleanup";
const facts = (name: string): InstanceFacts => ({
  providerId: `memory://${name}`,
  type: "small",
  zone: "east-1",
  region: "east",
  addresses: [
    { type: "InternalIP", address: "192.0.2.10" },
    { type: "ExternalIP", address: "198.51.100.10" },
  ],
});

const cloud = new MemoryCloud();
let cluster: TestCluster;
let loops: ReturnType<typeof startCloudControllers>;
const start = () =>
  startCloudControllers(cloud, {
    client: () => cluster.client,
    clock: createNodeClock(),
    random: createNodeRandom(),
    log: SILENT,
    identity: "test",
  });
beforeAll(async () => {
  cluster = await startCluster();
  loops = start();
});
afterAll(async () => {
  await loops?.stop();
  await cluster?.stop();
});

const of = <T extends ApiObject>(resource: Resource, namespace?: string) => cluster.client.resource<T>(resource, namespace);
const nodes = () => of<Node>(RESOURCES.nodes);
const services = () => of<Service>(RESOURCES.services, "default");
const said = async (name: string): Promise<readonly string[]> =>
  (await of<Event>(RESOURCES.events, "default").list()).items
    .filter(({ involvedObject }) => involvedObject.name === name)
    .map(({ reason, message }) => `${reason}: ${message}`);
/** Without those that every new node has. */
const taintsOf = ({ spec }: Node): readonly string[] =>
  (spec?.taints ?? []).map(({ key }) => key).filter((key) => !key.startsWith("node.kubernetes.io/"));
const becomes = (name: string, status: "True" | "Unknown") =>
  nodes().patch(name, "strategic", { status: { conditions: [{ type: "Ready", status }] } }, { subresource: "status" });
async function join(name: string, podCIDR: string, more: object = {}): Promise<void> {
  cloud.machines.set(name, { kind: "running", facts: facts(name) });
  const spec = { podCIDR, podCIDRs: [podCIDR], taints: [UNINITIALIZED, { key: "other", effect: "NoSchedule" }] };
  await nodes().create({ metadata: { name, labels: { cloud: "memory", ...more } }, spec });
  await becomes(name, "True");
}
const balancer = (name: string, more: object = {}) =>
  services().create({ metadata: { name }, spec: { type: "LoadBalancer", ports: [{ port: 80 }], ...more } } as unknown as Service);

test("a node with the taint gets id, labels and addresses, and routes to its pods", async () => {
  await join("a", "10.244.0.0/24");
  const node = await until("it has a way to its pods", async () => {
    const one = await nodes().get("a");
    return one.status?.conditions?.some(({ reason }) => reason === "RouteCreated") && one.status.addresses?.length === 2 ? one : undefined;
  });
  expect(node.spec?.providerID).toBe("memory://a");
  expect(taintsOf(node)).toEqual(["other"]);
  expect(node.metadata.labels).toMatchObject({
    "topology.kubernetes.io/zone": "east-1",
    "topology.kubernetes.io/region": "east",
    "node.kubernetes.io/instance-type": "small",
    "failure-domain.beta.kubernetes.io/zone": "east-1",
  });
  expect(node.status?.addresses).toEqual(facts("a").addresses);
  expect(cloud.routed).toMatchObject([{ node: "a", range: "10.244.0.0/24" }]);
  await until("it is said", async () => (await said("a")).includes("Synced: Node synced successfully"));
});

test("a node of another provider is left alone", async () => {
  await nodes().create({
    metadata: { name: "foreign" },
    spec: { podCIDR: "10.244.9.0/24", podCIDRs: ["10.244.9.0/24"], taints: [UNINITIALIZED] },
  });
  await join("b", "10.244.1.0/24");
  await until("the next one is ready", async () => (await nodes().get("b")).spec?.providerID);
  const { spec, status } = await nodes().get("foreign");
  expect(spec?.taints).toContainEqual(UNINITIALIZED);
  expect(spec?.providerID).toBeUndefined();
  expect(status?.conditions).toBeUndefined();
});

test("a node whose instance is stopped gets no new pods until it is back; that of one that is gone is deleted", async () => {
  const isShut = async (): Promise<boolean> =>
    (await nodes().get("b")).spec?.taints?.some(({ key }) => key === "node.cloudprovider.kubernetes.io/shutdown") === true;
  cloud.machines.set("b", { kind: "stopped", facts: facts("b") });
  await becomes("b", "Unknown");
  await until("it is shut down", isShut);
  await becomes("b", "True");
  await until("it is back", async () => !(await isShut()));
  cloud.machines.delete("b");
  await becomes("b", "Unknown");
  await until("it is deleted", () =>
    nodes()
      .get("b")
      .then(
        () => false,
        () => true,
      ),
  );
  await until("its route too", () => cloud.routed.every(({ node }) => node !== "b"));
  expect(await said("b")).toContain("DeletingNode: Deleting node b because it does not exist in the cloud provider");
});

test("a balancer follows its service and the nodes, and outlives these loops", async () => {
  await balancer("web");
  const hostname = async (): Promise<string | undefined> => (await services().get("web")).status.loadBalancer?.ingress?.[0]?.hostname;
  await until("it has a name", async () => (await hostname()) === "web.cloud.example");
  expect((await services().get("web")).metadata.finalizers).toEqual([FINALIZER]);
  expect(cloud.balancing.get("web")).toEqual(["a"]);
  await join("c", "10.244.2.0/24");
  await until("the new node takes part", () => cloud.balancing.get("web")?.join() === "a,c");
  await nodes().patch("c", "merge", { metadata: { labels: { "node.kubernetes.io/exclude-from-external-load-balancers": "" } } });
  await until("it is excluded", () => cloud.balancing.get("web")?.join() === "a");
  const expected = ["EnsuringLoadBalancer: Ensuring load balancer", "EnsuredLoadBalancer: Ensured load balancer"];
  const all = [...expected, "UpdatedLoadBalancer: Updated load balancer with new hosts"];
  await until("it is said", async () => {
    const texts = await said("web");
    return all.every((text) => texts.includes(text));
  });

  // Deleted while nothing runs here: the finalizer keeps it.
  await loops.stop();
  await services().delete("web");
  expect(cloud.balancing.has("web")).toBe(true);
  loops = start();
  await until("the service is gone", () =>
    services()
      .get("web")
      .then(
        () => false,
        () => true,
      ),
  );
  expect(cloud.balancing.has("web")).toBe(false);
});

test("a refusal is said and tried again; a change of type removes the balancer", async () => {
  cloud.refusal = new Error("no addresses left");
  await balancer("late");
  const text = "SyncLoadBalancerFailed: Error syncing load balancer: failed to ensure load balancer: no addresses left";
  await until("it is said", async () => (await said("late")).includes(text));
  cloud.refusal = undefined;
  await until("it is made", () => cloud.balancing.has("late"));
  await until("its status says so", async () => (await services().get("late")).status.loadBalancer?.ingress?.length === 1);
  await services().patch("late", "merge", { spec: { type: "ClusterIP" } });
  await until("it is removed", () => !cloud.balancing.has("late"));
  const left = await until("nothing is left of it", async () => {
    const one = await services().get("late");
    return one.metadata.finalizers === undefined ? one : undefined;
  });
  expect(left.status).toEqual({ loadBalancer: {} });
});

test("services of other controllers are left alone, also by their finalizers", async () => {
  const before = cloud.ensured;
  await balancer("classy", { loadBalancerClass: "example.com/other" });
  await balancer("taken");
  await until("it is ours", () => cloud.balancing.has("taken"));
  await until("it says so", async () => (await services().get("taken")).status.conditions?.length === 1);
  const elsewhere = { loadBalancer: { ingress: [{ ip: "192.0.2.80" }] } };
  await services().patch("taken", "merge", { status: elsewhere }, { subresource: "status" });
  await until("it is let go", async () => (await services().get("taken")).status.conditions === undefined);
  expect((await services().get("taken")).status.loadBalancer).toMatchObject(elsewhere.loadBalancer);
  expect(cloud.ensured).toBe(before + 1);
});
