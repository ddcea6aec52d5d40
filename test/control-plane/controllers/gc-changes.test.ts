// The garbage collector while its dependents, or the versions of their kind, change.
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import { ResourceClient } from "../../../src/kube/client/resource-client.ts";
import { type ApiObject, RESOURCES, resource, startCluster, type VirtualCluster } from "../../../src/testing/cluster/index.ts";

let cluster: VirtualCluster;
beforeAll(async () => {
  cluster = await startCluster({ loops: ["controllers"], time: "virtual" });
});
afterEach(() => vi.restoreAllMocks());
afterAll(() => cluster.stop());

const settle = () => cluster.advance("5s");
const secrets = () => cluster.client.resource<ApiObject>(RESOURCES.secrets, "default");
const exists = async (name: string): Promise<boolean> => (await secrets().list()).items.some(({ metadata }) => metadata.name === name);
async function createOwner(name: string) {
  const { uid } = (await secrets().create({ metadata: { name } })).metadata;
  return [{ apiVersion: "v1", kind: "Secret", name, uid, blockOwnerDeletion: true }];
}

test("under one leader, an owner waits for its blocking dependent while that one's CRD gains a version, or serves none", async () => {
  const definitions = cluster.client.resource(RESOURCES.customResourceDefinitions);
  const versions = (...served: readonly string[]) =>
    ["v1", "v2"].map((name) => ({
      name,
      served: served.includes(name),
      storage: name === "v1",
      schema: { openAPIV3Schema: { type: "object" } },
    }));
  const spec = { group: "garden.dev", scope: "Namespaced", names: { plural: "trees", kind: "Tree" }, versions: versions("v1") };
  await definitions.create({ metadata: { name: "trees.garden.dev" }, spec } as never);
  await settle();
  const trees = cluster.client.resource<ApiObject>(resource("garden.dev", "v1", "trees", "Tree", true), "default");
  await trees.create({ metadata: { name: "oak", finalizers: ["garden.dev/keep"], ownerReferences: await createOwner("gardener") } });
  await settle();
  await secrets().delete("gardener", { propagationPolicy: "Foreground" });
  const serve = (...served: readonly string[]) =>
    definitions.patch("trees.garden.dev", "merge", { spec: { versions: versions(...served) } });
  for (const served of [["v1", "v2"], []]) {
    await serve(...served);
    await settle();
    expect(await exists("gardener"), `with the versions [${served}]`).toBe(true);
  }
  // The dependent goes before the collector watches its kind again, so only the new list shows that.
  await serve("v1");
  await cluster.advance("100ms");
  await trees.patch("oak", "merge", { metadata: { finalizers: null } });
  await settle();
  expect(await exists("gardener")).toBe(false);
});

test.each([
  { at: "deleteObject", name: "busy", policy: "Background", stays: false },
  { at: "deleteObject", name: "adopted", policy: "Background", stays: true },
  { at: "orphanDependents", name: "orphaned", policy: "Orphan", stays: true },
] as const)("$at: a dependent changes after each read of the collector, and is $name", async ({ name, policy, stays }) => {
  await secrets().create({ metadata: { name, ownerReferences: await createOwner(`of-${name}`) } });
  const adoption = name === "adopted" ? { ownerReferences: await createOwner("heir") } : {};
  await settle();
  const { get } = ResourceClient.prototype;
  vi.spyOn(ResourceClient.prototype, "get").mockImplementation(async function (this: ResourceClient<ApiObject>, ...args) {
    const object = await get.apply(this, args);
    if (args[0] === name)
      await secrets().patch(name, "merge", { metadata: { labels: { read: object.metadata.resourceVersion }, ...adoption } });
    return object;
  });
  await secrets().delete(`of-${name}`, { propagationPolicy: policy });
  await settle();
  expect([await exists(`of-${name}`), await exists(name)]).toEqual([false, stays]);
});

test("an owner that is added just before the collector's patch stays", async () => {
  const [name, owner] = ["shared", "first"];
  await secrets().create({ metadata: { name, ownerReferences: await createOwner(owner) } });
  const [value] = await createOwner("second");
  await settle();
  const { patch } = ResourceClient.prototype;
  const spy = vi.spyOn(ResourceClient.prototype, "patch").mockImplementation(async function (this: ResourceClient<ApiObject>, ...args) {
    if (args[0] === name) {
      spy.mockRestore();
      await secrets().patch(name, "json", [{ op: "add", path: "/metadata/ownerReferences/-", value }]);
    }
    return patch.apply(this, args);
  });
  await secrets().delete(owner, { propagationPolicy: "Orphan" });
  await settle();
  expect((await secrets().get(name)).metadata.ownerReferences).toEqual([value]);
});
