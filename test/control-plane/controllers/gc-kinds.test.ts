// Owners whose kind goes with them, and those whose kind is only out of reach.
// Tier change: it is too slow for the quick tier.
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, expect, test } from "vitest";
import { selfSigned } from "../../../src/lib/pki/index.ts";
import { type ApiObject, RESOURCES, resource, startCluster, type TestCluster } from "../../../src/testing/cluster/index.ts";
import { until } from "../../kit/until.ts";

const API_SERVICES = resource("apiregistration.k8s.io", "v1", "apiservices", "APIService", false);
type ApiService = ApiObject & { readonly status?: { readonly conditions?: readonly { readonly status: string }[] } };
let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster({ loops: ["controllers"] });
});
afterAll(() => cluster.stop());

type Owner = Pick<ApiObject["metadata"], "name" | "uid"> & { readonly apiVersion: string; readonly kind: string };
const configMaps = () => cluster.client.resource<ApiObject>(RESOURCES.configMaps, "default");
const ownedBy = (name: string, { apiVersion, kind, name: owner, uid }: Owner): Promise<ApiObject> =>
  configMaps().create({ metadata: { name, labels: { of: kind }, ownerReferences: [{ apiVersion, kind, name: owner, uid }] } } as never);
const left = async (kind: string, limit = Number.MAX_SAFE_INTEGER): Promise<number> =>
  (await configMaps().list({ labelSelector: `of=${kind}`, limit })).items.length;

const CASES = [
  { name: "one object with 2,000 dependents", kind: "Tree", owners: 1, dependents: 2_000 },
  { name: "300 objects with one each", kind: "Bush", owners: 300, dependents: 1 },
];
test.each(CASES)("a deleted definition takes along what its objects own: $name", async ({ kind, owners, dependents }) => {
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  const definitions = cluster.client.resource(RESOURCES.customResourceDefinitions);
  await definitions.create({
    metadata: { name: `${plural}.garden.dev` },
    spec: {
      group: "garden.dev",
      scope: "Namespaced",
      names: { plural, kind },
      versions: [{ name: "v1", served: true, storage: true, schema }],
    },
  } as never);
  const custom = cluster.client.resource<ApiObject>(resource("garden.dev", "v1", plural, kind, true), "default");
  for (let i = 0; i < owners; i++) {
    const { metadata } = await until("the kind is served", () =>
      custom.create({ metadata: { name: `o-${i}` } } as never).catch(() => false),
    );
    const owner = { apiVersion: "garden.dev/v1", kind, name: metadata.name, uid: metadata.uid };
    for (let n = 0; n < dependents; n += 100)
      await Promise.all(Array.from({ length: Math.min(100, dependents - n) }, (_, k) => ownedBy(`${plural}-${i}-${n + k}`, owner)));
  }
  expect(await left(kind)).toBe(owners * dependents);
  // As in Kubernetes, the collector cannot know of a kind that came and went between two discoveries. It ends a foreground deletion only
  // when its watch has shown that object, and so all earlier ones.
  await custom.create({ metadata: { name: "last" } } as never);
  await custom.delete("last", { propagationPolicy: "Foreground" });
  await until("the collector watches the kind", async () => (await custom.list()).items.length === owners);
  await definitions.delete(`${plural}.garden.dev`);
  await until("all are gone", async () => (await left(kind, 1)) === 0);
});

test("a reference may spell its kind in lower case and name any served version; with another one the dependent stays", async () => {
  const autoscalers = cluster.client.resource<ApiObject>(RESOURCES.horizontalPodAutoscalers, "default");
  const spec = { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "none" }, maxReplicas: 1 };
  const { name, uid } = (await autoscalers.create({ metadata: { name: "owner" }, spec } as never)).metadata;
  const [exact, lower, upper] = ["HorizontalPodAutoscaler", "horizontalpodautoscaler", "HORIZONTALPODAUTOSCALER"] as const;
  await ownedBy("by-removed-version", { apiVersion: "autoscaling/v2beta1", kind: exact, name, uid });
  await ownedBy("by-upper-case", { apiVersion: "autoscaling/v2", kind: upper, name, uid });
  await ownedBy("by-lower-case", { apiVersion: "autoscaling/v2", kind: lower, name, uid });
  await ownedBy("by-older-version", { apiVersion: "autoscaling/v1", kind: exact, name, uid });
  await autoscalers.delete(name);
  const names = async () => (await configMaps().list()).items.map(({ metadata }) => metadata.name).filter((one) => one.startsWith("by-"));
  await until("two are collected", async () => !(await names()).some((one) => one === "by-lower-case" || one === "by-older-version"));
  expect(await names()).toEqual(["by-removed-version", "by-upper-case"]);
});

/** Serves one rose, as other programs serve kinds of their own. */
async function serveRose() {
  const { certPem, keyPem } = selfSigned({ commonName: "roses", dnsNames: ["roses.default.svc"], usages: ["server"] });
  const rose = {
    apiVersion: "flowers.dev/v1",
    kind: "Rose",
    metadata: { name: "red", namespace: "default", uid: "rose-1", resourceVersion: "1" },
  };
  const verbs = ["get", "list", "watch", "delete"];
  const server = createServer({ key: keyPem, cert: certPem }, ({ url = "" }, response) => {
    const { pathname, searchParams } = new URL(url, "https://x");
    const kinds = {
      kind: "APIResourceList",
      groupVersion: "flowers.dev/v1",
      resources: [{ name: "roses", namespaced: true, kind: "Rose", verbs }],
    };
    const list = { apiVersion: "flowers.dev/v1", kind: "RoseList", metadata: { resourceVersion: "1" }, items: [rose] };
    response.writeHead(200, { "content-type": "application/json" });
    // A watch that tells nothing.
    if (searchParams.has("watch")) return void response.flushHeaders();
    response.end(JSON.stringify(pathname.endsWith("/red") ? rose : pathname.endsWith("/roses") ? list : kinds));
  });
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  const stop = (): void => {
    server.closeAllConnections();
    server.close();
  };
  return { stop, port: (server.address() as AddressInfo).port, caBundle: Buffer.from(certPem).toString("base64") };
}

test("what an object of another server owns stays while that server is down, and when it is registered no more", async () => {
  const server = await serveRose();
  const { client } = cluster;
  await client.resource(RESOURCES.services, "default").create({
    metadata: { name: "roses" },
    spec: { type: "ExternalName", externalName: "localhost" },
  } as never);
  const services = client.resource<ApiService>(API_SERVICES);
  const { port, caBundle } = server;
  const service = { namespace: "default", name: "roses", port };
  const spec = { group: "flowers.dev", version: "v1", groupPriorityMinimum: 100, versionPriority: 100, service, caBundle };
  await services.create({ metadata: { name: "v1.flowers.dev" }, spec } as never);
  const isUp = async () => (await services.get("v1.flowers.dev")).status?.conditions?.[0]?.status === "True";
  await until("its server is there", isUp);
  const rose = { apiVersion: "flowers.dev/v1", kind: "Rose", name: "red", uid: "rose-1" };
  /** The collector has looked at all before: this one's owner never was. */
  const collects = async (name: string): Promise<void> => {
    await ownedBy(name, { apiVersion: "v1", kind: "Secret", name: "none", uid: "none" });
    await until("garbage is collected", async () => (await left("Secret")) === 0);
  };
  await ownedBy("while-up", rose);
  await collects("first");
  server.stop();
  await until("it is missed", async () => !(await isUp()));
  await ownedBy("while-down", rose);
  await collects("second");
  await services.delete("v1.flowers.dev");
  await ownedBy("while-unknown", rose);
  await collects("third");
  expect(await left("Rose")).toBe(3);
});
