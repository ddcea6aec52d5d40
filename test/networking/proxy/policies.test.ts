import { describe, expect, test } from "vitest";
import type { Namespace, NetworkPolicy, Node, Pod } from "../../../src/kube/api/index.ts";
import { type PolicyRules, policyRules, type Way } from "../../../src/networking/proxy/policies/index.ts";

const namespaces = ["shop", "ops"].map((name) => ({ metadata: { name, labels: { name } } }) as unknown as Namespace);
interface Sample {
  readonly at?: string;
  readonly node?: string;
  readonly port?: number;
  readonly spec?: object;
  readonly phase?: string;
}
const pod = (namespace: string, app: string, { at, node = "n2", port = 80, spec, phase = "Running" }: Sample): Pod =>
  ({
    metadata: { namespace, name: app, labels: { app } },
    spec: { nodeName: node, containers: [{ ports: [{ name: "web", protocol: "TCP", containerPort: port }] }], ...spec },
    status: { phase, podIP: at },
  }) as unknown as Pod;
const PODS = [
  pod("shop", "web", { at: "10.0.0.1", node: "n1" }),
  pod("shop", "db", { at: "10.0.0.2", node: "n1", port: 81 }),
  pod("shop", "api", { at: "10.0.1.1", port: 82 }),
  pod("ops", "api", { at: "10.0.1.2", port: 83 }),
  pod("ops", "web", { at: "10.0.1.3" }),
  pod("shop", "api", { at: "10.0.1.4", phase: "Succeeded" }),
  pod("shop", "api", { at: "192.0.2.1", spec: { hostNetwork: true } }),
];
const policy = (spec: object, uid = "p"): NetworkPolicy =>
  ({
    metadata: { namespace: "shop", name: uid, uid },
    spec: { podSelector: { matchLabels: { app: "web" } }, policyTypes: ["Ingress"], ...spec },
  }) as unknown as NetworkPolicy;
const rulesOf = (policies: readonly NetworkPolicy[], pods: readonly Pod[] = PODS): PolicyRules =>
  policyRules({ policies, namespaces, pods, nodeName: "n1" });

/** One line for what a pod's guard lets through. */
function shown({ gates, guards }: PolicyRules, address: string, way: Way): string {
  const names = guards.find((guard) => guard.address === address)?.[way];
  if (names === undefined) return "open";
  const texts = names.map((name) => {
    const gate = gates.find((one) => one.name === name);
    if (gate === undefined) return "?";
    const { peers, ports } = gate;
    const blocks = peers.kind === "all" ? [] : peers.blocks.map(({ range, except }) => [range, ...except].join(" but "));
    const who = peers.kind === "all" ? "all" : [...peers.pods, ...blocks].join(",");
    if (ports.kind === "all") return who;
    const ranges = ports.ranges.map(({ protocol, first, last }) => `${protocol} ${first}-${last}`);
    return `${who} at ${[...ranges, ...ports.places.map((place) => `${place.address}:${place.port}`)].join(",")}`;
  });
  return texts.length === 0 ? "shut" : texts.join(" or ");
}
const labels = (app: string) => ({ matchLabels: { app } });
const ops = { matchLabels: { name: "ops" } };

const CASES: readonly { readonly name: string; readonly spec: object; readonly in?: string; readonly out?: string }[] = [
  { name: "no rules deny all", spec: {}, in: "shut" },
  { name: "an empty rule allows all", spec: { ingress: [{}] }, in: "all" },
  { name: "egress alone leaves ingress open", spec: { policyTypes: ["Egress"] }, out: "shut" },
  { name: "both ways", spec: { policyTypes: ["Ingress", "Egress"], egress: [{}] }, in: "shut", out: "all" },
  { name: "other pods are open", spec: { podSelector: labels("other") } },
  { name: "pods of the same namespace", spec: { ingress: [{ from: [{ podSelector: labels("api") }] }] }, in: "10.0.1.1" },
  { name: "all pods of a namespace", spec: { ingress: [{ from: [{ namespaceSelector: ops }] }] }, in: "10.0.1.2,10.0.1.3" },
  {
    name: "some pods of a namespace",
    spec: { ingress: [{ from: [{ namespaceSelector: ops, podSelector: labels("web") }] }] },
    in: "10.0.1.3",
  },
  {
    name: "all pods of all namespaces",
    spec: { ingress: [{ from: [{ namespaceSelector: {} }] }] },
    in: "10.0.0.1,10.0.0.2,10.0.1.1,10.0.1.2,10.0.1.3",
  },
  {
    name: "a block with exceptions; one of IPv6 allows nobody",
    spec: { ingress: [{ from: [{ ipBlock: { cidr: "10.0.0.0/8", except: ["10.1.0.0/16"] } }, { ipBlock: { cidr: "2001:db8::/64" } }] }] },
    in: "10.0.0.0/8 but 10.1.0.0/16",
  },
  {
    name: "ports, ranges of them, and a protocol alone",
    spec: { ingress: [{ ports: [{ protocol: "TCP", port: 80 }, { protocol: "UDP", port: 5, endPort: 9 }, { protocol: "SCTP" }] }] },
    in: "all at tcp 80-80,udp 5-9,sctp 0-65535",
  },
  { name: "a port's name, here", spec: { ingress: [{ ports: [{ protocol: "TCP", port: "web" }] }] }, in: "all at 10.0.0.1:80" },
  { name: "a name that nobody has", spec: { ingress: [{ ports: [{ protocol: "UDP", port: "web" }] }] }, in: "all at " },
  {
    name: "a port's name, there",
    spec: {
      policyTypes: ["Egress"],
      egress: [{ to: [{ namespaceSelector: {}, podSelector: labels("api") }], ports: [{ protocol: "TCP", port: "web" }] }],
    },
    out: "10.0.1.1,10.0.1.2 at 10.0.1.1:82,10.0.1.2:83",
  },
];

describe("network policies", () => {
  test.each(CASES)("$name", ({ spec, in: into = "open", out = "open" }) => {
    const rules = rulesOf([policy(spec)]);
    expect([shown(rules, "10.0.0.1", "in"), shown(rules, "10.0.0.1", "out")]).toEqual([into, out]);
    expect(shown(rules, "10.0.0.2", "in")).toBe("open");
  });
  test("add up, in an order that does not depend on the API's", () => {
    const policies = [
      policy({ ingress: [{ from: [{ podSelector: labels("db") }] }] }, "a"),
      policy({}, "b"),
      policy({ podSelector: {}, ingress: [{ from: [{ podSelector: labels("api") }] }] }, "c"),
    ];
    const rules = rulesOf(policies);
    expect(shown(rules, "10.0.0.1", "in")).toBe("10.0.0.2 or 10.0.1.1");
    expect(shown(rules, "10.0.0.2", "in")).toBe("10.0.1.1");
    expect(rulesOf([...policies].reverse())).toEqual(rules);
  });
  test("shut out pods without an address while one that they select starts here", () => {
    const starting = (node: string, app: string): PolicyRules =>
      rulesOf([policy({})], [...PODS, pod("shop", app, { node, phase: "Pending" })]);
    expect(starting("n1", "web").isStarting).toEqual({ in: true, out: false });
    expect([starting("n1", "db"), starting("n2", "web")].map(({ isStarting }) => isStarting.in)).toEqual([false, false]);
  });
});

test.each([
  ["192.0.2.0/24", [], ["10.0.1.1"]],
  ["192.0.2.8/32", [], []],
  ["192.0.2.0/24", ["192.0.2.7/32"], []],
  ["0.0.0.0/0", ["10.0.0.0/16"], []],
])("the block %s without %j also admits the tunnel addresses %j, but only inbound", (cidr, except, admitted) => {
  const node = { spec: { podCIDRs: ["fd00::/64", "10.0.1.0/24"] }, status: { addresses: [{ type: "InternalIP", address: "192.0.2.7" }] } };
  const peers = [{ ipBlock: { cidr, except } }];
  const policies = [policy({ policyTypes: ["Ingress", "Egress"], ingress: [{ from: peers }], egress: [{ to: peers }] })];
  const { gates } = policyRules({ policies, namespaces, pods: PODS, nodes: [node as unknown as Node], nodeName: "n1" });
  expect(gates).toMatchObject([{ peers: { pods: admitted } }, { peers: { pods: [] } }]);
});
