// A finalizer that is set here needs a loop here that takes it off: one object of every kind is made and deleted.
// Tier change: it is too slow for the quick tier.
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  type ApiObject,
  RESOURCES,
  type Resource,
  resource,
  startCluster,
  type VirtualCluster,
} from "../../../src/testing/cluster/index.ts";
import { MINIMAL_OBJECTS, minimalName } from "../../kit/minimal-objects.ts";

/** Of the cluster's own time: a range of services stays for ten seconds, an empty namespace for five. */
const WITHIN = "1m";
let cluster: VirtualCluster;
let all: readonly Resource[];
beforeAll(async () => {
  cluster = await startCluster({ loops: true, nodes: 1, time: "virtual" });
  all = await collections();
});
afterAll(() => cluster?.stop());

interface Served {
  readonly name: string;
  readonly kind: string;
  readonly namespaced: boolean;
  readonly verbs: readonly string[];
}
/** Every collection in which objects are made and deleted. */
async function collections(): Promise<readonly Resource[]> {
  const read = async <T>(path: string): Promise<T> => {
    const server = await cluster.client.text({ method: "GET", path });
    return JSON.parse(server) as T;
  };
  const { groups } = await read<{ readonly groups: readonly { readonly preferredVersion: { readonly groupVersion: string } }[] }>("/apis");
  const versions = ["v1", ...groups.map((g) => g.preferredVersion.groupVersion)];
  const lists = await Promise.all(
    versions.map(async (version) => {
      const { resources } = await read<{ readonly resources: readonly Served[] }>(version === "v1" ? "/api/v1" : `/apis/${version}`);
      const [group = "", name = ""] = version.includes("/") ? version.split("/") : ["", version];
      return resources
        .filter((r) => !r.name.includes("/") && ["create", "delete", "get"].every((verb) => r.verbs.includes(verb)))
        .map((r) => resource(group, name, r.name, r.kind, r.namespaced));
    }),
  );
  return lists.flat();
}

test.each(["Background", "Foreground"] as const)("an object of every kind goes when it is deleted (%s)", async (propagationPolicy) => {
  expect(all.length).toBeGreaterThan(50);
  const made: { readonly of: Resource; readonly name: string }[] = [];
  // Events of both groups are the same objects: each kind has a name of its own.
  for (const [i, of] of all.entries()) {
    const groupKind = `${of.group}/${of.kind}`;
    const least = MINIMAL_OBJECTS[groupKind];
    expect(least, `${groupKind} has a least object`).toBeDefined();
    const name = minimalName(groupKind, `going-${i}-${propagationPolicy.toLowerCase()}`);
    await cluster.until(
      () => cluster.client.resource<ApiObject>(of, of.namespaced ? "default" : "").create({ metadata: { name }, ...least } as ApiObject),
      WITHIN,
    );
    made.push({ of, name });
  }
  for (const { of, name } of made)
    await cluster.client
      .resource(of, of.namespaced ? "default" : "")
      .delete(name, { propagationPolicy })
      .catch(() => undefined);
  await cluster.until(async () => {
    const left = [];
    for (const { of, name } of made) {
      const found = await cluster.client
        .resource<ApiObject>(of, of.namespaced ? "default" : "")
        .get(name)
        .catch(() => undefined);
      if (found) left.push(`${of.kind} ${name} ${JSON.stringify(found.metadata.finalizers ?? [])}`);
    }
    if (left.length > 0) throw new Error(left.join(", "));
    return true;
  }, WITHIN);
});

test("a pod and the claims of its own volumes do not wait for each other", async () => {
  const claim = { accessModes: ["ReadWriteOnce"], storageClassName: "manual", resources: { requests: { storage: "1Gi" } } };
  const volume = { capacity: { storage: "1Gi" }, accessModes: ["ReadWriteOnce"], storageClassName: "manual", hostPath: { path: "/x" } };
  await cluster.client.resource(RESOURCES.persistentVolumes).create({ metadata: { name: "scratch" }, spec: volume } as never);
  const pods = cluster.client.resource<ApiObject & { readonly status?: { readonly phase?: string } }>(RESOURCES.pods, "default");
  const volumes = [{ name: "scratch", ephemeral: { volumeClaimTemplate: { spec: claim } } }];
  const containers = [{ name: "c", image: "i", volumeMounts: [{ name: "scratch", mountPath: "/s" }] }];
  await pods.create({ metadata: { name: "own" }, spec: { terminationGracePeriodSeconds: 1, containers, volumes } } as never);
  await cluster.until(async () => (await pods.get("own")).status?.phase === "Running", WITHIN);
  await pods.delete("own", { propagationPolicy: "Foreground" });
  await cluster.until(async () => {
    const claims = (await cluster.client.resource(RESOURCES.persistentVolumeClaims, "default").list()).items;
    return [...claims, ...(await pods.list()).items].every(({ metadata }) => !metadata.name.startsWith("own"));
  }, WITHIN);
});

test("endpoints that come before their service stay", async () => {
  const subsets = [{ addresses: [{ ip: "192.0.2.10" }], ports: [{ port: 5432 }] }];
  const endpoints = cluster.client.resource<ApiObject & { readonly subsets?: unknown }>(RESOURCES.endpoints, "default");
  await endpoints.create({ metadata: { name: "outside" }, subsets } as never);
  await cluster.client
    .resource(RESOURCES.services, "default")
    .create({ metadata: { name: "outside" }, spec: { ports: [{ port: 5432 }] } } as never);
  // A service that has a selector is worked on after this one: by then the controller has seen both.
  const spec = { selector: { a: "b" }, ports: [{ port: 1 }] };
  await cluster.client.resource(RESOURCES.services, "default").create({ metadata: { name: "later" }, spec } as never);
  await cluster.until(() => endpoints.get("later"), WITHIN);
  expect((await endpoints.get("outside")).subsets).toMatchObject(subsets);
});
