// Tier change: it is too slow for the quick tier.
import { afterAll, beforeAll, expect, test } from "vitest";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import { until } from "../../kit/until.ts";
import { ROOT_CA, World } from "./world.ts";

let world: World;
beforeAll(async () => {
  world = await World.start(0);
  await until("the controllers run", () => world.of(RESOURCES.configMaps).get("kube-root-ca.crt"));
});
afterAll(() => world.stop());

/** Counts the watches of all ConfigMaps. The garbage collector always has one, for metadata only. */
const watchesOfAll = (): number =>
  world.cluster
    .clients()
    .clients.flatMap(({ watches }) => watches)
    .filter(({ resource, selection }) => resource === "configmaps" && !selection.includes("metadata.name")).length;

test("controllers cache all ConfigMaps only once a quota counts them, and a deletion then frees its place", async () => {
  await until("the garbage collector watches", () => watchesOfAll() > 0);
  expect(watchesOfAll()).toBe(1);
  const ns = await world.namespace("counted");
  const uses = (count: string) =>
    until(`the quota counts ${count}`, async () => {
      const used = (await world.of(RESOURCES.resourceQuotas, ns).get("maps")).status?.["used"] as Record<string, string> | undefined;
      return used?.["configmaps"] === count && used["count/configmaps"] === count;
    });
  await until("the CA is published", () => world.of(RESOURCES.configMaps, ns).get("kube-root-ca.crt"));
  for (const name of ["a", "b"]) await world.create(RESOURCES.configMaps, { metadata: { name } }, ns);
  await world.create(
    RESOURCES.resourceQuotas,
    { metadata: { name: "maps" }, spec: { hard: { configmaps: "3", "count/configmaps": "3" } } },
    ns,
  );
  await uses("3");
  await expect(world.create(RESOURCES.configMaps, { metadata: { name: "c" } }, ns)).rejects.toThrow("exceeded quota");
  await world.of(RESOURCES.configMaps, ns).delete("a");
  await uses("2");
  expect(watchesOfAll()).toBe(2);
});

test("the CA's ConfigMap is restored, and one whose name only ends alike is left alone", async () => {
  const maps = world.of(RESOURCES.configMaps, await world.namespace("restored"));
  const isRight = async (): Promise<boolean> => JSON.stringify(await maps.get("kube-root-ca.crt")).includes(JSON.stringify(ROOT_CA));
  await until("it is published", isRight);
  await maps.create({ metadata: { name: "my-kube-root-ca.crt" } });
  await maps.patch("kube-root-ca.crt", "merge", { data: { "ca.crt": "another" } });
  await until("it is corrected", isRight);
  await maps.delete("kube-root-ca.crt");
  await until("it is back", isRight);
  const selected = await world.cluster.client.resource(RESOURCES.configMaps).list({ fieldSelector: "metadata.name=kube-root-ca.crt" });
  expect(new Set(selected.items.map(({ metadata }) => metadata.name))).toEqual(new Set(["kube-root-ca.crt"]));
});

test("after a creation, a quota that has lost a charge is corrected, and one with a charge under way keeps it", async () => {
  const ns = await world.namespace("charged");
  const quotas = world.of(RESOURCES.resourceQuotas, ns);
  const usedBy = async (name: string) => ((await quotas.get(name)).status?.["used"] as Record<string, string> | undefined)?.["secrets"];
  await world.create(RESOURCES.secrets, { metadata: { name: "first" } }, ns);
  for (const [name, secrets] of Object.entries({ ahead: "5", behind: "0" })) {
    await world.create(RESOURCES.resourceQuotas, { metadata: { name }, spec: { hard: { secrets: "9" } } }, ns);
    await until(`${name} is counted`, async () => (await usedBy(name)) === "1");
    await quotas.updateStatus({ ...(await quotas.get(name)), status: { hard: { secrets: "9" }, used: { secrets } } });
  }
  await world.create(RESOURCES.secrets, { metadata: { name: "second" } }, ns);
  await until("the lost charge is back", async () => (await usedBy("behind")) === "2");
  expect(await usedBy("ahead")).toBe("6");
});
