import { afterAll, beforeAll, expect, test } from "vitest";
import { endpointsRow } from "../../../src/control-plane/controllers/endpoints/reconcile.ts";
import { resourceClaimRow } from "../../../src/control-plane/controllers/resourceclaim/reconcile.ts";
import { pvcProtectionController } from "../../../src/control-plane/controllers/volumeprotection/claims.ts";
import type { PersistentVolumeClaim, ResourceClaim } from "../../../src/kube/api/index.ts";
import type { RestClient } from "../../../src/kube/client/index.ts";
import { RESOURCES, startCluster, type TestCluster } from "../../../src/testing/cluster/index.ts";
import { until } from "../../kit/until.ts";
import { OneLoop } from "./one-loop.ts";

// Nothing is given up because a cache does not show its user yet.

let cluster: TestCluster;
let client: RestClient;
beforeAll(async () => {
  cluster = await startCluster();
  client = cluster.client;
  await client.resource(RESOURCES.serviceAccounts, "default").create({ metadata: { name: "default" } } as never);
});
afterAll(() => cluster.stop());
const makePod = (name: string, spec: object) =>
  client
    .resource(RESOURCES.pods, "default")
    .create({ metadata: { name }, spec: { nodeName: "n1", containers: [{ name: "c", image: "none" }], ...spec } } as never);

test("a claim whose pod is not in the cache keeps its protection until that pod is gone; an unused one loses it", async () => {
  const claims = client.resource<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims, "default");
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  for (const name of ["used", "unused"]) await claims.create({ metadata: { name }, spec } as never);
  await makePod("p", { volumes: [{ name: "v", persistentVolumeClaim: { claimName: "used" } }] });
  for (const name of ["used", "unused"]) await claims.delete(name);
  const loop = await OneLoop.start(client, pvcProtectionController, [RESOURCES.pods]);
  loop.lookAgain("default/used", "default/unused");
  await loop.turn();
  expect((await claims.list()).items.map(({ metadata }) => metadata.name)).toEqual(["used"]);
  await client.resource(RESOURCES.pods, "default").delete("p", { gracePeriodSeconds: 0 });
  loop.lookAgain("default/used");
  await loop.turn();
  expect((await claims.list()).items).toEqual([]);
  await loop.stop();
});

test("devices stay reserved for a pod that is not in the cache, and are given back when it is gone", async () => {
  const claims = client.resource<ResourceClaim>(RESOURCES.resourceClaims, "default");
  const devices = { requests: [{ name: "gpu", exactly: { deviceClassName: "gpu" } }] };
  const made = await claims.create({ metadata: { name: "gpu" }, spec: { devices } } as never);
  const pod = await makePod("q", { resourceClaims: [{ name: "gpu", resourceClaimName: "gpu" }] });
  const reservedFor = [{ resource: "pods", name: "q", uid: pod.metadata.uid }];
  const results = [{ request: "gpu", driver: "gpu.dev", pool: "n1", device: "g1" }];
  await claims.updateStatus({ ...made, status: { allocation: { devices: { results } }, reservedFor } } as never);
  const loop = await OneLoop.start(client, resourceClaimRow, [RESOURCES.pods]);
  const look = async (): Promise<number> => {
    loop.lookAgain("claim default/gpu");
    await loop.turn();
    return (await claims.get("gpu")).status?.reservedFor?.length ?? 0;
  };
  expect(await look()).toBe(1);
  await client.resource(RESOURCES.pods, "default").delete("q", { gracePeriodSeconds: 0 });
  await until("it is given back", async () => (await look()) === 0);
  await loop.stop();
});

test("the Endpoints of a deleted service go, but not those that a user has made under their name since", async () => {
  const all = client.resource(RESOURCES.endpoints, "default");
  for (const name of ["left", "anew"]) await all.create({ metadata: { name } });
  const loop = await OneLoop.start(client, endpointsRow);
  // Its caches stay as they are.
  await loop.stop();
  await all.delete("anew");
  await all.create({ metadata: { name: "anew" } });
  loop.lookAgain("default/left", "default/anew");
  await loop.turn();
  expect((await all.list()).items.map(({ metadata }) => metadata.name).filter((name) => name !== "kubernetes")).toEqual(["anew"]);
});
