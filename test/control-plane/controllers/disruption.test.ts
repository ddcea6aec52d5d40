// Tier change: it is too slow for the quick tier.
import { afterAll, beforeAll, expect, test } from "vitest";
import { RESOURCES, resource } from "../../../src/testing/cluster/index.ts";
import { until } from "../../kit/until.ts";
import { podTemplate, type Thing, World, workload } from "./world.ts";

/** Budgets over pods of every kind, and announced disruptions that came to nothing. */

let world: World;
beforeAll(async () => {
  world = await World.start(1);
  await defineAll();
  for (const kind of [SETS, PLAIN]) await until(`${kind.resource} are served`, () => world.list(kind));
  await until("pods may be created", () => world.of(RESOURCES.serviceAccounts).get("default"));
});
afterAll(() => world.stop());

const SETS = resource("example.com", "v1", "clonesets", "CloneSet", true);
const PLAIN = resource("example.com", "v1", "plains", "Plain", true);
const integer = { type: "integer" };
const replicas = { type: "object", properties: { replicas: integer } };
async function define(plural: string, kind: string, subresources: object): Promise<void> {
  const openAPIV3Schema = { type: "object", properties: { spec: replicas, status: replicas } };
  const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema }, subresources }];
  const spec = { group: "example.com", scope: "Namespaced", names: { plural, kind }, versions };
  await world.create(RESOURCES.customResourceDefinitions, { metadata: { name: `${plural}.example.com` }, spec }, "");
}
/** An object of its own kind with so many pods, which the test creates as its controller would. */
async function withPods(kind: typeof SETS, name: string, count: number): Promise<Thing> {
  const owner = await until(`${kind.resource} are served`, () => world.create(kind, { metadata: { name }, spec: { replicas: count } }));
  const ownerReferences = [{ apiVersion: "example.com/v1", kind: kind.kind, name, uid: owner.metadata.uid, controller: true }];
  const { spec } = podTemplate(name) as { spec: object };
  for (let i = 0; i < count; i++)
    await world.create(RESOURCES.pods, { metadata: { name: `${name}-${i}`, labels: { app: name }, ownerReferences }, spec });
  return owner;
}
const budget = (name: string, spec: object) =>
  world.create(RESOURCES.podDisruptionBudgets, { metadata: { name }, spec: { selector: { matchLabels: { app: name } }, ...spec } });
const allowed = async (name: string) => (await world.of(RESOURCES.podDisruptionBudgets).get(name)).status?.["disruptionsAllowed"];

/** How they are served is looked up rarely. */
async function defineAll(): Promise<void> {
  await define("plains", "Plain", {});
  const scale = { specReplicasPath: ".spec.replicas", statusReplicasPath: ".status.replicas" };
  await define("clonesets", "CloneSet", { status: {}, scale });
}

test("a budget in per cent counts what a custom kind wants by its scale subresource", async () => {
  await withPods(SETS, "cloned", 4);
  await budget("cloned", { maxUnavailable: "50%" });
  await until("two may go", async () => (await allowed("cloned")) === 2);
});

test("a budget that cannot be counted any more allows nothing, and says why", async () => {
  await world.create(RESOURCES.deployments, workload("mixed", 3));
  await budget("mixed", { maxUnavailable: 1 });
  await until("one may go", async () => (await allowed("mixed")) === 1);
  const { spec } = podTemplate("mixed") as { spec: object };
  const owner = await until("plains are served", () => world.create(PLAIN, { metadata: { name: "plain" } }));
  const ownerReferences = [{ apiVersion: "example.com/v1", kind: "Plain", name: "plain", uid: owner.metadata.uid, controller: true }];
  await world.create(RESOURCES.pods, { metadata: { name: "stranger", labels: { app: "mixed" }, ownerReferences }, spec });
  const condition = () => world.condition(RESOURCES.podDisruptionBudgets, "default", "mixed", "DisruptionAllowed");
  const failed = await until("it cannot be counted", async () => ((await condition())?.reason === "SyncFailed" ? condition() : undefined));
  expect(failed).toMatchObject({ status: "False", message: "plains.example.com does not implement the scale subresource" });
  expect(await allowed("mixed")).toBe(0);
  await world.of(RESOURCES.pods).delete("stranger");
  await until("one may go again", async () => (await allowed("mixed")) === 1);
});

test("a pod that was to be disrupted and runs on is told so after two minutes", async () => {
  const { spec } = podTemplate("marked") as { spec: object };
  await world.create(RESOURCES.pods, { metadata: { name: "marked" }, spec });
  await until("it runs", async () => (await world.of(RESOURCES.pods).get("marked")).status?.["phase"] === "Running");
  const lastTransitionTime = new Date(Date.now() - 60_000).toISOString().replace(/\.\d+/, "");
  const condition = {
    type: "DisruptionTarget",
    status: "True",
    reason: "EvictionByEvictionAPI",
    message: "Eviction API",
    lastTransitionTime,
  };
  const mark = { status: { conditions: [condition] } };
  const target = () => world.condition(RESOURCES.pods, "default", "marked", "DisruptionTarget");
  await world.of(RESOURCES.pods).patch("marked", "strategic", mark, { subresource: "status" });
  expect((await target())?.status).toBe("True");
  world.jump(70_000);
  await world.of(RESOURCES.pods).patch("marked", "merge", { metadata: { labels: { seen: "again" } } });
  await until("it is called off", async () => (await target())?.status === "False");
  expect((await target())?.reason).toBeUndefined();
});
