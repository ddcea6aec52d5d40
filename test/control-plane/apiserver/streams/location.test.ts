import { describe, expect, test } from "vitest";
import type { ObjectReader } from "../../../../src/control-plane/apiserver/resources/index.ts";
import {
  containerOf,
  isGlobalUnicast,
  nodePlace,
  nodeProxyPlace,
  podOf,
  podProxyPlace,
  serviceProxyPlace,
} from "../../../../src/control-plane/apiserver/streams/location.ts";
import { type KubeObject, StatusError } from "../../../../src/kube/meta/index.ts";

const reader = (objects: Readonly<Record<string, object>>): ObjectReader => ({
  get: async (_group, resource, namespace, name) => objects[`${resource}/${namespace}/${name}`] as KubeObject | undefined,
  list: async (_group, resource, namespace) =>
    Object.entries(objects).flatMap(([key, object]) => (key.startsWith(`${resource}/${namespace}/`) ? [object as KubeObject] : [])),
});
const said = async (answer: Promise<unknown> | (() => unknown)): Promise<unknown> => {
  try {
    await (typeof answer === "function" ? answer() : answer);
  } catch (error) {
    if (error instanceof StatusError) return `${error.status.code} ${error.status.message}`;
  }
  return "nothing was said";
};
const pod = (containers: readonly object[], more: object = {}) => ({ metadata: { name: "web" }, spec: { containers, ...more } }) as never;
const address = (type: string, value: string) => ({ type, address: value });

describe("a pod's container", () => {
  const two = pod([{ name: "a" }, { name: "b" }], { initContainers: [{ name: "init" }], ephemeralContainers: [{ name: "debug" }] });
  test("the only one is meant when none is named", () => expect(containerOf(pod([{ name: "a" }]), "")).toBe("a"));
  test.each(["a", "b", "init", "debug"])("%s is found by its name", (name) => expect(containerOf(two, name)).toBe(name));
  test("of several one must be named", async () => {
    expect(await said(() => containerOf(two, ""))).toBe(
      "400 a container name must be specified for pod web, choose one of: [init a b debug]",
    );
    expect(await said(() => containerOf(two, "c"))).toBe("400 container c is not valid for pod web");
  });
});

describe("a node's endpoint", () => {
  const node = (addresses: readonly object[], port?: number) =>
    reader({ "nodes//n": { status: { addresses, daemonEndpoints: { kubeletEndpoint: { Port: port } } } } });
  test.each([
    ["the inner address first", [address("Hostname", "h"), address("InternalIP", "10.0.0.1")], "10.0.0.1"],
    ["then the outer one", [address("Hostname", "h"), address("ExternalIP", "1.2.3.4")], "1.2.3.4"],
    ["the host's name before one of a DNS", [address("InternalDNS", "n.internal"), address("Hostname", "h")], "h"],
  ])("%s", async (_name, addresses, host) => {
    expect(await nodePlace(node(addresses, 1234), "n")).toEqual({
      scheme: "https",
      host,
      port: 1234,
      node: { name: "n", isVouchedFor: false },
    });
  });
  test("without a port it is the kubelet's", async () =>
    expect((await nodePlace(node([address("Hostname", "h")]), "n")).port).toBe(10_250));
  test("no address, no node, no pod", async () => {
    expect(await said(nodePlace(node([address("Other", "x")]), "n"))).toBe(
      "500 no preferred addresses found; known addresses: [{Other x}]",
    );
    expect(await said(nodePlace(reader({}), "n"))).toBe('404 nodes "n" not found');
    expect(await said(podOf(reader({}), "ns", "web"))).toBe('404 pods "web" not found');
  });
});

describe("where a proxy leads", () => {
  const web = {
    metadata: { name: "web" },
    spec: { containers: [{ name: "a" }, { name: "b", ports: [{ containerPort: 8080 }] }] },
    status: { podIPs: [{ ip: "10.1.0.5" }] },
  };
  const service = { spec: { ports: [{ name: "http", port: 80 }] } };
  const endpoint = (ip: string, name: string, ready = true) => ({
    addresses: [ip],
    conditions: { ready },
    targetRef: { namespace: "d", name },
  });
  const slice = (service: string, addressType: string, ...endpoints: readonly object[]) => ({
    metadata: { labels: { "kubernetes.io/service-name": service } },
    addressType,
    endpoints,
    ports: [{ name: "http", port: 8080 }],
  });
  const proxied = (id: string, first = 0, serviceCidrs = ["10.96.0.0/16"]) =>
    serviceProxyPlace({ reader: all, pick: (n) => first % n, serviceCidrs }, "d", id);
  const all = reader({
    "pods/d/web": web,
    "pods/d/local": { ...web, status: { podIPs: [{ ip: "127.0.0.1" }] } },
    "pods/d/fresh": { ...web, status: {} },
    "services/d/s": service,
    "pods/d/six": { ...web, status: { podIPs: [{ ip: "fd00::5" }] } },
    "endpointslices/d/s-6": slice("s", "IPv6", endpoint("fd00::5", "six")),
    "endpointslices/d/s-4": slice("s", "IPv4", endpoint("10.1.0.9", "gone"), endpoint("10.1.0.5", "web")),
    "endpointslices/d/unready": slice("unready", "IPv4", endpoint("10.1.0.5", "web", false)),
    "endpointslices/d/foreign": slice("foreign", "IPv4", endpoint("10.1.0.6", "web")),
    "nodes//n": { status: { addresses: [address("InternalIP", "192.0.2.7")], daemonEndpoints: { kubeletEndpoint: { Port: 10250 } } } },
    "nodes//vouched": {
      metadata: { annotations: { "trimast.dev/serving-certificate": "cluster" } },
      status: { addresses: [address("InternalIP", "127.0.0.1")] },
    },
    "nodes//here": { status: { addresses: [address("Hostname", "127.0.0.1")] } },
  });
  test.each([
    ["web", "http", 8080],
    ["web:90", "http", 90],
    ["https:web:443", "https", 443],
    ["https:web:", "https", 8080],
  ])("pod %s", async (id, scheme, port) => expect(await podProxyPlace(all, "d", id)).toEqual({ scheme, host: "10.1.0.5", port }));
  test.each(["s:http", "s:80"])("service %s: an endpoint that is a pod", async (id) => {
    for (const first of [0, 1])
      expect(await proxied(id, first)).toEqual({
        scheme: "http",
        host: "10.1.0.5",
        port: 8080,
      });
  });
  test("service: an endpoint of the primary IP family comes first", async () =>
    expect((await proxied("s:http", 0, ["fd01::/108", "10.96.0.0/16"])).host).toBe("fd00::5"));
  test("node: its endpoint with the apiserver's certificate, another port without", async () => {
    expect(await nodeProxyPlace(all, "n")).toEqual({
      scheme: "https",
      host: "192.0.2.7",
      port: 10_250,
      node: { name: "n", isVouchedFor: false },
    });
    expect(await nodeProxyPlace(all, "n:10250")).toMatchObject({ node: { name: "n", isVouchedFor: false } });
    expect(await nodeProxyPlace(all, "http:n:9100")).toEqual({ scheme: "http", host: "192.0.2.7", port: 9100 });
  });
  test("node on loopback: its endpoint, which has to show the node's own certificate", async () => {
    expect(await nodeProxyPlace(all, "vouched")).toMatchObject({
      host: "127.0.0.1",
      port: 10_250,
      node: { name: "vouched", isVouchedFor: true },
    });
  });
  test.each([
    ["a pod on loopback", () => podProxyPlace(all, "d", "local"), "400 address not allowed"],
    ["a pod without an address", () => podProxyPlace(all, "d", "fresh"), "400 address not allowed"],
    ["a node on loopback", () => nodeProxyPlace(all, "here"), "400 address not allowed"],
    ["another port of a node on loopback", () => nodeProxyPlace(all, "vouched:6443"), "400 address not allowed"],
    ["a name that is none", () => podProxyPlace(all, "d", "ftp:web:80"), '400 invalid pod request "ftp:web:80"'],
    ["too many parts", () => nodeProxyPlace(all, "a:b:c:d"), '400 invalid node request "a:b:c:d"'],
    ["a port that the service has not", () => proxied("s:81"), '503 no service port 81 found for service "s"'],
    ["an unnamed port where all have names", () => proxied("s"), '503 no endpoints available for service "s"'],
    ["an endpoint that is not ready", () => proxied("unready:http"), '503 no endpoints available for service "unready"'],
    ["an address that is not the pod's", () => proxied("foreign:http"), '503 no endpoints available for service "foreign"'],
    ["no service", () => proxied("missing"), '503 no endpoints available for service "missing"'],
  ])("%s is refused", async (_name, asked, text) => expect(await said(asked())).toBe(text));

  test("only addresses that can belong to somebody else are let through", () => {
    expect(["10.0.0.1", "8.8.8.8", "fd00::1", "2001:db8::1"].map(isGlobalUnicast)).toEqual([true, true, true, true]);
    const others = [
      "127.0.0.1",
      "0.0.0.0",
      "169.254.169.254",
      "224.0.0.1",
      "255.255.255.255",
      "::1",
      "::",
      "fe80::1",
      "ff02::1",
      "::ffff:127.0.0.1",
      "name",
      "",
    ];
    expect(others.filter(isGlobalUnicast)).toEqual([]);
  });
});
