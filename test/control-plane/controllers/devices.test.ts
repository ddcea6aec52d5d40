// Tier change: it is too slow for the quick tier.
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Pod, ResourceClaim } from "../../../src/kube/api/index.ts";
import { RESOURCES } from "../../../src/testing/cluster/index.ts";
import { until } from "../../kit/until.ts";
import { World } from "./world.ts";

/** Devices that drivers prepare, devices as extended resources, and shares of devices: scheduler and controllers together. */

const DRIVER = "gpu.dev";
let world: World;
beforeAll(async () => {
  world = await World.start(2);
  await until("pods may be created", () => world.of(RESOURCES.serviceAccounts).get("default"));
});
afterAll(() => world.stop());

const offer = (name: string, devices: readonly object[], node = "node-1") =>
  world.create(
    RESOURCES.resourceSlices,
    { metadata: { name }, spec: { driver: DRIVER, nodeName: node, pool: { name, generation: 1, resourceSliceCount: 1 }, devices } },
    "",
  );
const deviceClass = (name: string, model: string, more: object = {}) =>
  world.create(
    RESOURCES.deviceClasses,
    { metadata: { name }, spec: { selectors: [{ cel: { expression: `device.attributes["${DRIVER}"].model == "${model}"` } }], ...more } },
    "",
  );
const of = (model: string, name: string, more: object = {}) => ({ name, attributes: { model: { string: model } }, ...more });
const claim = (name: string, exactly: object) =>
  world.create(RESOURCES.resourceClaims, { metadata: { name }, spec: { devices: { requests: [{ name: "r", exactly }] } } });
const podWith = (name: string, claimName: string) =>
  world.create(RESOURCES.pods, {
    metadata: { name },
    spec: { resourceClaims: [{ name: "c", resourceClaimName: claimName }], containers: [{ name: "c", image: "i" }] },
  });
const pod = async (name: string) => (await world.of(RESOURCES.pods).get(name)) as unknown as Pod;
const isRunning = (name: string) => async () => (await pod(name)).status?.phase === "Running";
const claimNow = async (name: string) => (await world.of(RESOURCES.resourceClaims).get(name)) as unknown as ResourceClaim;
const resultOf = async (name: string) => (await claimNow(name)).status?.allocation?.devices.results?.[0];
/** As the driver writes it. */
async function report(name: string, type: string): Promise<void> {
  const now = await claimNow(name);
  const { driver = "", pool = "", device = "" } = now.status.allocation?.devices.results?.[0] ?? {};
  const condition = { type, status: "True", reason: "Tried", message: "by the driver", lastTransitionTime: "2026-01-01T00:00:00Z" };
  const devices = [{ driver, pool, device, conditions: [condition] }];
  await world.of(RESOURCES.resourceClaims).updateStatus({ ...now, status: { ...now.status, devices } } as never);
}

test("a pod is bound when its device is prepared; where that fails, it gets another device", async () => {
  const slow = { bindingConditions: ["Attached"], bindingFailureConditions: ["Broken"] };
  await deviceClass("fabric", "fabric");
  await offer("fabric-1", [of("fabric", "f1", slow)]);
  await claim("attached", { deviceClassName: "fabric" });
  await podWith("first", "attached");
  await until("it waits for the driver", async () =>
    (await world.said("default", "first")).includes("BindingConditionsPending: waiting for binding conditions for device on node node-1"),
  );
  expect((await pod("first")).spec.nodeName).toBeUndefined();
  await offer("fabric-2", [of("fabric", "f2", slow)], "node-2");
  // The driver withdraws the broken device: the pod could get it again.
  await world.of(RESOURCES.resourceSlices, "").delete("fabric-1");
  await report("attached", "Broken");
  await until("it gets the other device", async () => (await resultOf("attached"))?.device === "f2");
  await report("attached", "Attached");
  await until("it runs", isRunning("first"));
  expect((await pod("first")).spec.nodeName).toBe("node-2");
});

test("a pod that asks for an extended resource of a class gets a claim, which goes with it", async () => {
  await deviceClass("cards", "card", { extendedResourceName: "example.com/card" });
  await offer("cards", [of("card", "c1"), of("card", "c2"), of("card", "c3")]);
  const hard = { "requests.example.com/card": "9", "cards.deviceclass.resource.k8s.io/devices": "9" };
  await world.create(RESOURCES.resourceQuotas, { metadata: { name: "cards" }, spec: { hard } });
  const used = async (): Promise<string> => {
    const amounts = (await world.of(RESOURCES.resourceQuotas).get("cards")).status?.["used"] as Record<string, string> | undefined;
    return Object.keys(hard)
      .map((name) => amounts?.[name])
      .join();
  };
  await until("the quota counts", async () => (await used()) === "0,0");
  const asks = (cards: string) => ({ requests: { cpu: "1", "example.com/card": cards }, limits: { "example.com/card": cards } });
  const create = (name: string, cards: string) =>
    world.create(RESOURCES.pods, { metadata: { name }, spec: { containers: [{ name: "c", image: "i", resources: asks(cards) }] } });
  await create("two", "2");
  await until("it runs", isRunning("two"));
  const { requestMappings, resourceClaimName = "" } = (await pod("two")).status?.extendedResourceClaimStatus ?? {};
  expect(requestMappings).toEqual([{ containerName: "c", resourceName: "example.com/card", requestName: "container-0-request-1" }]);
  const made = await claimNow(resourceClaimName);
  expect(resourceClaimName).toMatch(/^two-extended-resources-/);
  expect(made.metadata.annotations).toEqual({ "resource.kubernetes.io/extended-resource-claim": "true" });
  expect(made.status.allocation?.devices.results?.map(({ device }) => device)).toEqual(["c1", "c2"]);
  expect(await used()).toBe("2,2");
  await create("more", "2");
  const waits = () => world.condition(RESOURCES.pods, "default", "more", "PodScheduled");
  await until("another waits for two", async () => (await waits())?.message?.includes("cannot allocate all claims"));
  await world.of(RESOURCES.pods).delete("two");
  await until("it gets them", isRunning("more"));
  await until("the quota has the rest", async () => (await used()) === "2,2");
  await until("the first claim is gone", async () =>
    (await world.list(RESOURCES.resourceClaims)).every(({ metadata }) => !metadata.name.startsWith("two-")),
  );
});

test("claims share a device as far as its capacity goes", async () => {
  await deviceClass("links", "link");
  await offer("links", [of("link", "l1", { allowMultipleAllocations: true, capacity: { bandwidth: { value: "10G" } } })]);
  const part = (bandwidth: string) => ({ deviceClassName: "links", capacity: { requests: { bandwidth } } });
  for (const [name, bandwidth] of Object.entries({ a: "6G", b: "4G", c: "1G" })) await claim(name, part(bandwidth));
  for (const name of ["a", "b"]) {
    await podWith(`with-${name}`, name);
    await until(`${name} has its part`, isRunning(`with-${name}`));
  }
  expect([await resultOf("a"), await resultOf("b")]).toMatchObject([
    { device: "l1", consumedCapacity: { bandwidth: "6G" } },
    { device: "l1", consumedCapacity: { bandwidth: "4G" } },
  ]);
  await podWith("with-c", "c");
  const waits = () => world.condition(RESOURCES.pods, "default", "with-c", "PodScheduled");
  await until("nothing is left for c", async () => (await waits())?.message?.includes("cannot allocate all claims"));
  await world.of(RESOURCES.pods).delete("with-b");
  await until("c has its part", isRunning("with-c"));
});

test("a pod that names its node itself uses its claim too", async () => {
  await deviceClass("cores", "core");
  await offer("cores", [of("core", "o1")]);
  await claim("core", { deviceClassName: "cores" });
  await podWith("placed", "core");
  await until("the claim is allocated", isRunning("placed"));
  await world.create(RESOURCES.pods, {
    metadata: { name: "static" },
    spec: { nodeName: "node-1", resourceClaims: [{ name: "c", resourceClaimName: "core" }], containers: [{ name: "c", image: "i" }] },
  });
  await until("both use it", async () => (await claimNow("core")).status.reservedFor?.map(({ name }) => name).join() === "placed,static");
});
