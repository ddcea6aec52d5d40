// Tier change: it is too slow for the quick tier.
import { afterAll, beforeAll, expect, test } from "vitest";
import type { ResourceClaim } from "../../../src/kube/api/index.ts";
import { RESOURCES } from "../../../src/testing/cluster/index.ts";
import { until } from "../../kit/until.ts";
import { World } from "./world.ts";

/** Pods that ask for devices wait until there is one, and give it back when they are over. */

let world: World;
beforeAll(async () => {
  world = await World.start(2);
  await until("pods may be created", () => world.of(RESOURCES.serviceAccounts).get("default"));
  await world.create(RESOURCES.deviceClasses, { metadata: { name: "gpu" }, spec: {} }, "");
  const devices = { requests: [{ name: "gpu", exactly: { deviceClassName: "gpu" } }] };
  await world.create(RESOURCES.resourceClaimTemplates, { metadata: { name: "one" }, spec: { spec: { devices } } });
  await world.create(RESOURCES.resourceClaims, { metadata: { name: "shared" }, spec: { devices } });
});
afterAll(() => world.stop());

const podUsing = (name: string, use: object) =>
  world.create(RESOURCES.pods, {
    metadata: { name },
    spec: {
      resourceClaims: [{ name: "gpu", ...use }],
      containers: [{ name: "c", image: "i", resources: { claims: [{ name: "gpu" }] } }],
    },
  });
const phase = async (name: string) => (await world.of(RESOURCES.pods).get(name)).status?.["phase"];
const claims = async () => (await world.list(RESOURCES.resourceClaims)) as unknown as readonly ResourceClaim[];
const offer = (node: string, names: readonly string[]) =>
  world.create(
    RESOURCES.resourceSlices,
    {
      metadata: { name: `gpus-${node}` },
      spec: {
        driver: "gpu.dev",
        nodeName: node,
        pool: { name: node, generation: 1, resourceSliceCount: 1 },
        devices: names.map((name) => ({ name })),
      },
    },
    "",
  );

test("a pod waits for a device, gets the one there is, and the next pod gets it afterwards", async () => {
  await podUsing("first", { resourceClaimTemplateName: "one" });
  const waits = () => world.condition(RESOURCES.pods, "default", "first", "PodScheduled");
  await until("it waits", async () => (await waits())?.message?.includes("cannot allocate all claims"));
  await offer("node-2", ["g1"]);
  await until("it runs", async () => (await phase("first")) === "Running");
  const pod = await world.of(RESOURCES.pods).get("first");
  expect(pod.spec.nodeName).toBe("node-2");
  const [own] = (await claims()).filter((c) => c.metadata.name.startsWith("first-gpu-"));
  expect(own?.status.allocation?.devices.results).toEqual([{ request: "gpu", driver: "gpu.dev", pool: "node-2", device: "g1" }]);
  expect(own?.status.reservedFor).toEqual([{ resource: "pods", name: "first", uid: pod.metadata.uid }]);

  await podUsing("second", { resourceClaimTemplateName: "one" });
  await until(
    "the second waits",
    async () => (await world.condition(RESOURCES.pods, "default", "second", "PodScheduled"))?.status === "False",
  );
  await world.of(RESOURCES.pods).delete("first");
  await until("the second runs", async () => (await phase("second")) === "Running");
  await world.of(RESOURCES.pods).delete("second");
  await until("no claim of theirs is left", async () => (await claims()).length === 1);
});

test("pods share a claim where its device is; the last one gives it back", async () => {
  await podUsing("a", { resourceClaimName: "shared" });
  await until("a runs", async () => (await phase("a")) === "Running");
  await podUsing("b", { resourceClaimName: "shared" });
  await until("b runs", async () => (await phase("b")) === "Running");
  const shared = async () => (await world.of(RESOURCES.resourceClaims).get("shared")) as unknown as ResourceClaim;
  expect((await shared()).status.reservedFor?.map(({ name }) => name)).toEqual(["a", "b"]);
  await world.of(RESOURCES.pods).delete("a");
  await until("a has left", async () => (await shared()).status.reservedFor?.length === 1);
  expect((await shared()).status.allocation).toBeDefined();
  await world.of(RESOURCES.pods).delete("b");
  await until("the device is free", async () => (await shared()).status?.allocation === undefined);
  await until("nothing holds the claim", async () => (await shared()).metadata.finalizers === undefined);
});

test("a missing template is told, and the pod goes on when it comes", async () => {
  await podUsing("early", { resourceClaimTemplateName: "later" });
  await until("it is told", async () => (await world.said("default", "early")).some((s) => s.includes('"later" not found')));
  const devices = { requests: [{ name: "gpu", exactly: { deviceClassName: "gpu" } }] };
  await world.create(RESOURCES.resourceClaimTemplates, { metadata: { name: "later" }, spec: { spec: { devices } } });
  await until("it runs", async () => (await phase("early")) === "Running");
});

test("a pod leaves when its device gets a taint that it does not tolerate, and no other pod gets the device", async () => {
  await offer("node-1", ["g2"]);
  await podUsing("on-broken", { resourceClaimTemplateName: "one" });
  await until("it runs", async () => (await phase("on-broken")) === "Running");
  const taints = [{ key: "gpu.dev/broken", effect: "NoExecute" }];
  await world.of(RESOURCES.resourceSlices).patch("gpus-node-1", "merge", { spec: { devices: [{ name: "g2", taints }] } });
  await until("it is gone", () =>
    world
      .of(RESOURCES.pods)
      .get("on-broken")
      .then(
        () => false,
        () => true,
      ),
  );
  await podUsing("too-late", { resourceClaimTemplateName: "one" });
  const waits = () => world.condition(RESOURCES.pods, "default", "too-late", "PodScheduled");
  await until("the next one waits", async () => (await waits())?.message?.includes("cannot allocate all claims"));
});
