import { expect, test } from "vitest";
import { rangeRequest } from "../../../src/library/entries/kv.ts";
import { RESOURCES, startCluster, type VirtualCluster } from "../../../src/testing/cluster/index.ts";

const REPLICAS = 100;
const DELETED = 3;
const PARTS = { loops: true, nodes: 2 };
const labels = { app: "web" };
const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "nginx" }] } };

const podsOf = ({ client }: VirtualCluster) => client.resource(RESOURCES.pods, "default");

/** Waits until all replicas run, and returns their names and UIDs. */
async function waitForReplicas(cluster: VirtualCluster, within: string): Promise<readonly (string | undefined)[]> {
  await cluster.advance(within);
  const running = (await podsOf(cluster).list()).items.filter(({ status }) => status?.phase === "Running");
  expect(running).toHaveLength(REPLICAS);
  expect(new Set(running.map(({ status }) => status?.podIP)).size).toBe(REPLICAS);
  return running.flatMap(({ metadata }) => [metadata.name, metadata.uid]);
}

async function startWithPods(masters: number) {
  const original = await startCluster({ time: "virtual", masters, ...PARTS });
  const spec = { replicas: REPLICAS, selector: { matchLabels: labels }, template };
  await original.client.resource(RESOURCES.replicaSets, "default").create({ metadata: { name: "web" }, spec });
  const used = new Set(await waitForReplicas(original, "20s"));
  const expectFreshReplacements = async (cluster: VirtualCluster): Promise<void> => {
    const { items } = await podsOf(cluster).list();
    for (const { metadata } of items.slice(0, DELETED)) await podsOf(cluster).delete(metadata.name as string, { gracePeriodSeconds: 0 });
    const fresh = (await waitForReplicas(cluster, "5s")).filter((identifier) => !used.has(identifier));
    expect(fresh).toHaveLength(2 * DELETED);
    for (const identifier of fresh) used.add(identifier);
  };
  return { original, expectFreshReplacements, [Symbol.asyncDispose]: original.stop };
}

test.each([1, 3])("with %i masters, pods get fresh replacements after each restart of the leader", async (masters) => {
  await using workload = await startWithPods(masters);
  const { original } = workload;
  for (let round = 0; round < 2; round++) {
    await original.start(await original.kill("leader"));
    await workload.expectFreshReplacements(original);
  }
});

test("pods get fresh replacements in a clone, and in its clone", async () => {
  await using workload = await startWithPods(3);
  await using clone = await workload.original.clone(PARTS);
  await workload.expectFreshReplacements(clone);
  await using second = await clone.clone(PARTS);
  await workload.expectFreshReplacements(second);
});

test("a clone's UIDs differ from its original's, and do not depend on earlier clones", async () => {
  const create = async ({ client }: VirtualCluster, name: string) =>
    (await client.resource(RESOURCES.configMaps, "default").create({ metadata: { name } })).metadata.uid;
  await using original = await startCluster({ time: "virtual" });
  await original.advance("5s");
  await using first = await original.clone();
  await using second = await original.clone();
  const uid = (await create(first, "a")) as string;
  expect(await create(second, "a")).toBe(uid);
  const { kvs } = await original.etcd.range({}, rangeRequest({ key: "/", rangeEnd: "0" }));
  expect(kvs.length).toBeGreaterThan(0);
  expect(kvs.filter(({ value }) => Buffer.from(value).includes(uid))).toHaveLength(0);
});
