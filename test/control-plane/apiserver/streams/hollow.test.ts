// Tier change: it is too slow for the quick tier.
import { createServer, type Server } from "node:net";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { ObjectReader } from "../../../../src/control-plane/apiserver/resources/index.ts";
import { isMadeUp } from "../../../../src/control-plane/apiserver/resources/index.ts";
import { nodePlace, podProxyPlace, serviceProxyPlace } from "../../../../src/control-plane/apiserver/streams/location.ts";
import type { KubeObject } from "../../../../src/kube/meta/index.ts";
import { type ApiObject, RESOURCES, resource, startCluster, type TestCluster } from "../../../../src/testing/cluster/index.ts";
import { until } from "../../../kit/until.ts";

/** Addresses of hollow pods exist nowhere, or are somebody else's. */

const reader = (objects: Readonly<Record<string, object>>): ObjectReader => ({
  get: async (_group, resource, namespace, name) => objects[`${resource}/${namespace}/${name}`] as KubeObject | undefined,
  list: async (_group, resource) =>
    Object.entries(objects).flatMap(([key, object]) => (key.startsWith(`${resource}/`) ? [object as KubeObject] : [])),
});
const node = (runtime: string, host = "localhost") => ({
  status: { nodeInfo: { containerRuntimeVersion: runtime }, addresses: [{ type: "Hostname", address: host }] },
});
const pod = (nodeName: string, ip: string, more = {}) => ({
  spec: { nodeName, containers: [{ name: "c", ports: [{ containerPort: 80 }] }] },
  status: { podIPs: [{ ip }], ...more },
});
const ref = (name: string) => ({ targetRef: { namespace: "d", name } });
const slice = (service: string, ips: Readonly<Record<string, string>>) => ({
  metadata: { labels: { "kubernetes.io/service-name": service } },
  addressType: "IPv4",
  endpoints: Object.entries(ips).map(([name, ip]) => ({ addresses: [ip], ...ref(name) })),
  ports: [{ name: "", port: 80 }],
});
const all = reader({
  "nodes//hollow": node("hollow://1"),
  "nodes//lost": node("hollow://1", "lost"),
  "nodes//real": node("containerd://2.1.0", "real"),
  "pods/d/hollow": pod("hollow", "10.200.0.21"),
  "pods/d/orphan": pod("gone", "10.200.0.22", { containerStatuses: [{ containerID: "hollow://c" }] }),
  "pods/d/real": pod("real", "10.200.0.23"),
  "services/d/s": { spec: { ports: [{ port: 80 }] } },
  "endpointslices/d/s": slice("s", { hollow: "10.200.0.21" }),
  "endpointslices/d/mixed": slice("mixed", { hollow: "10.200.0.21", real: "10.200.0.23" }),
});

describe("which addresses are made up", () => {
  test.each([
    ["a hollow pod's", "10.200.0.21", { ...ref("hollow"), nodeName: "hollow" }, true],
    ["one whose node is gone", "10.200.0.22", ref("orphan"), true],
    ["one whose pod is gone", "10.200.9.9", { ...ref("past"), nodeName: "hollow" }, true],
    ["one whose pod and node are gone", "10.200.9.9", { ...ref("past"), nodeName: "past" }, true],
    ["one that somebody copied by hand", "10.200.0.21", {}, true],
    ["one that is said to be a real pod's", "10.200.0.21", ref("real"), true],
    ["a real pod's, in the same range", "10.200.0.23", ref("real"), false],
    ["one that somebody wrote down", "192.0.2.10", {}, false],
    ["one in the same range that no pod has", "10.200.9.9", {}, false],
    ["a name", "db.example.com", {}, false],
  ])("%s: %s", async (_name, address, origin, expected) => expect(await isMadeUp(all, address, origin)).toBe(expected));
});

test("proxies lead to real pods only, and say why not to others", async () => {
  const place = { scheme: "http", host: "10.200.0.23", port: 80 };
  await expect(podProxyPlace(all, "d", "hollow")).rejects.toThrow('pod "hollow" is hollow: hollow pods serve nothing');
  await expect(podProxyPlace(all, "d", "orphan")).rejects.toThrow("hollow pods serve nothing");
  expect(await podProxyPlace(all, "d", "real")).toEqual(place);
  await expect(serviceProxyPlace({ reader: all, pick: () => 0 }, "d", "s:80")).rejects.toThrow(
    'behind service "s" is hollow: hollow pods serve nothing',
  );
  for (const first of [0, 1]) expect(await serviceProxyPlace({ reader: all, pick: (n) => first % n }, "d", "mixed:")).toEqual(place);
  expect(await nodePlace(all, "hollow")).toMatchObject({ host: "localhost" });
  await expect(nodePlace(all, "lost")).rejects.toThrow('node "lost" is hollow and has no endpoint');
});

describe("an APIService on a deployment of hollow pods", () => {
  let cluster: TestCluster;
  let server: Server;
  let calls = 0;
  beforeAll(async () => {
    cluster = await startCluster({ loops: true, nodes: 1 });
    server = createServer((socket) => {
      calls++;
      socket.destroy();
    });
    await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  });
  afterAll(async () => {
    await cluster.stop();
    await new Promise((done) => server.close(done));
  });
  type ApiService = ApiObject & { readonly status?: { readonly conditions?: readonly object[] } };
  const services = () => cluster.client.resource<ApiService>(resource("apiregistration.k8s.io", "v1", "apiservices", "APIService", false));
  const conditionOf = async (name: string) => (await services().get(name)).status?.conditions?.[0];
  const register = (group: string, service: object) => {
    const spec = { group, version: "v1", groupPriorityMinimum: 100, versionPriority: 100, insecureSkipTLSVerify: true, service };
    return services().create({ metadata: { name: `v1.${group}` }, spec });
  };

  test("says at once that nothing is there, in its condition and to who asks", async () => {
    const [namespace, labels] = ["default", { app: "api" }];
    const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "i" }] } };
    const spec = { replicas: 2, selector: { matchLabels: labels }, template };
    await cluster.client.resource(RESOURCES.deployments, namespace).create({ metadata: { name: "api" }, spec });
    const ports = [{ port: 443, targetPort: 8443 }];
    await cluster.client.resource(RESOURCES.services, namespace).create({ metadata: { name: "api" }, spec: { selector: labels, ports } });
    await register("demo.example.com", { namespace, name: "api", port: 443 });
    const message = 'what is behind service/api in "default" is hollow: hollow pods serve nothing';
    await until("the condition says so", async () => {
      expect(await conditionOf("v1.demo.example.com")).toMatchObject({ status: "False", reason: "MissingEndpoints", message });
      return true;
    });
    const asked = cluster.client.json({ method: "GET", path: "/apis/demo.example.com/v1/things" });
    await expect(asked).rejects.toThrow(message);
    const path = "/api/v1/namespaces/default/services/api:443/proxy/";
    await expect(cluster.client.json({ method: "GET", path })).rejects.toThrow("hollow pods serve nothing");
  });

  test("an external name leads somewhere", async () => {
    const address = server.address();
    const port = typeof address === "object" && address !== null ? address.port : 0;
    await cluster.client
      .resource(RESOURCES.services, "default")
      .create({ metadata: { name: "outside" }, spec: { type: "ExternalName", externalName: "localhost" } });
    await register("outside.example.com", { namespace: "default", name: "outside", port });
    await until("it was tried", () => calls > 0);
    await until("and said", async () => {
      expect(await conditionOf("v1.outside.example.com")).toMatchObject({ status: "False", reason: "FailedDiscoveryCheck" });
      return true;
    });
  });
});
