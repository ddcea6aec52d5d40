import { describe, expect, test } from "vitest";
import { balancerAddresses, findBalancerNodes, ingressAddresses } from "../../../src/control-plane/cloud/addresses/plan.ts";
import type { EndpointSlice, Node, Service } from "../../../src/kube/api/index.ts";
import { ADDONS, ADDONS_KEY, OPEN_PORTS_KEY } from "../../../src/kube/meta/index.ts";

interface Traits {
  readonly ip?: string;
  readonly ready?: string;
  readonly labels?: object;
  readonly report?: object;
  readonly annotations?: object;
}
function node(n: number, { ip = `10.0.0.${n}`, ready = "True", labels = {}, report = {}, annotations }: Traits = {}): Node {
  const ports = { addresses: [ip], hasFilter: true, balancers: { uid: { "TCP/80": 80, "TCP/6443": 6443 } }, ingress: [80, 443], ...report };
  return {
    metadata: {
      name: `n${n}`,
      labels,
      annotations: annotations ?? { [ADDONS_KEY]: ADDONS.join(), [OPEN_PORTS_KEY]: JSON.stringify(ports) },
    },
    spec: { podCIDR: `10.244.${n}.0/24` },
    status: { conditions: [{ type: "Ready", status: ready }], addresses: [{ type: "InternalIP", address: ip }] },
  } as unknown as Node;
}
const [FIRST, SECOND] = ["10.0.0.1", "10.0.0.2"];

describe("a load balancer's addresses", () => {
  const api = { ports: [{ port: 6443 }], endpoints: [{ addresses: [SECOND] }] } as unknown as EndpointSlice;
  const local = { externalTrafficPolicy: "Local" };
  const cases: readonly { name: string; second: Traits; spec?: object; pods?: readonly string[]; expected: readonly string[] }[] = [
    { name: "are those of all ready nodes", second: {}, expected: [FIRST, SECOND] },
    { name: "lack a dead node", second: { ready: "Unknown" }, expected: [FIRST] },
    { name: "name a machine with two nodes once", second: { ip: FIRST }, expected: [FIRST] },
    { name: "lack a node whose port is taken", second: { report: { balancers: {} } }, expected: [FIRST] },
    { name: "are none until a new port is open", second: {}, spec: { ports: [{ port: 80 }, { port: 81 }] }, expected: [] },
    { name: "lack a node that is switched off", second: { labels: { "trimast.dev/load-balancer": "false" } }, expected: [FIRST] },
    { name: "lack an address that is not the node's", second: { report: { addresses: ["192.0.2.9"] } }, expected: [FIRST] },
    {
      name: "ignore a report that is no JSON",
      second: { annotations: { [ADDONS_KEY]: "load-balancer", [OPEN_PORTS_KEY]: "{" } },
      expected: [FIRST],
    },
    {
      name: "ignore a report of wrong types",
      second: { report: { balancers: { uid: { "TCP/80": "x" } }, ingress: 5 } },
      expected: [FIRST],
    },
    { name: "never take the API's port of a master", second: {}, spec: { ports: [{ port: 6443 }] }, expected: [FIRST] },
    { name: "have the gateway for a machine without a network", second: { ip: "127.0.0.1" }, expected: [FIRST, "10.244.2.1"] },
    { name: "are those with pods under the policy Local", second: {}, spec: local, pods: ["n2"], expected: [SECOND] },
    { name: "stay under that policy while there is no pod", second: {}, spec: local, expected: [FIRST, SECOND] },
  ];
  test.each(cases)("$name", ({ second, spec, pods = [], expected }) => {
    const nodes = [node(2, second), node(1)];
    const service = { metadata: { uid: "uid" }, spec: { type: "LoadBalancer", ports: [{ port: 80 }], ...spec } } as unknown as Service;
    const slices = [{ endpoints: pods.map((nodeName) => ({ nodeName })) }] as unknown as readonly EndpointSlice[];
    expect(
      balancerAddresses(service, { balancerNodes: findBalancerNodes(nodes), nodes, slices, apiServerSlice: api }).map(({ ip }) => ip),
    ).toEqual(expected);
  });
});

describe("an Ingress's addresses", () => {
  const shifted = { ip: SECOND, ports: [8080, 8443].map((port) => ({ port, protocol: "TCP" })) };
  test.each([
    { name: "lack a dead node, and one that is gone", second: { ready: "False" }, others: [] },
    { name: "name the ports of a rootless node", second: { report: { ingress: [8080, 8443] } }, others: [shifted] },
    { name: "lack a node that reports no ports", second: { annotations: {} }, others: [] },
  ])("$name", ({ second, others }) => {
    expect(ingressAddresses([node(1), node(2, second)])).toEqual([{ ip: FIRST }, ...others]);
  });
});
