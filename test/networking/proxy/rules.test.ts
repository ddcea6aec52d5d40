import { describe, expect, test } from "vitest";
import type { Endpoint, EndpointSlice, Service } from "../../../src/kube/api/index.ts";
import {
  healthOf,
  RuleBook,
  rulesFor,
  type ServiceRule,
  type Target,
  withExpected,
  withoutSpared,
} from "../../../src/networking/proxy/rules/index.ts";

const here = { name: "n1", zone: "z1", hollow: new Set(["h1"]), machine: new Set(["n1", "n1-2"]) };
type Spec = Partial<Service["spec"]>;
const service = (spec: Spec = {}, status: object = {}): Service =>
  ({
    metadata: { namespace: "ns", name: "web" },
    spec: {
      type: "ClusterIP",
      clusterIP: "10.96.0.5",
      sessionAffinity: "None",
      ports: [{ name: "http", protocol: "TCP", port: 80, targetPort: 8080 }],
      ...spec,
    },
    status: { loadBalancer: status },
  }) as Service;

interface Sample extends Partial<Omit<Endpoint, "conditions" | "hints">> {
  readonly ready?: boolean;
  readonly serving?: boolean;
  readonly terminating?: boolean;
  readonly zones?: readonly string[];
  readonly nodes?: readonly string[];
}
const slice = (endpoints: readonly Sample[], port: object = { name: "http", protocol: "TCP", port: 8080 }): EndpointSlice =>
  ({
    metadata: { namespace: "ns", name: "web-1", labels: { "kubernetes.io/service-name": "web" } },
    addressType: "IPv4",
    ports: [port],
    endpoints: endpoints.map(({ ready, serving, terminating, zones = [], nodes = [], ...rest }, i) => ({
      addresses: [`10.244.0.${i + 1}`],
      conditions: { ready, serving, terminating },
      hints: { forZones: zones.map((name) => ({ name })), forNodes: nodes.map((name) => ({ name })) },
      ...rest,
    })),
  }) as unknown as EndpointSlice;
const rule = (spec: Spec, slices: readonly EndpointSlice[], status?: object): ServiceRule | undefined =>
  rulesFor({ services: [service(spec, status)], slices, here, own: new Map() })[0];
/** The last number of each backend's address. */
const ends = (target: Target | undefined): string =>
  target?.kind === "to" ? target.backends.map(({ address }) => address.split(".").at(-1)).join(" ") : (target?.kind ?? "");

const gone = { ready: false, serving: false };
const ending = { ready: false, serving: true, terminating: true };
const CHOICES: readonly { readonly name: string; readonly endpoints: readonly Sample[]; readonly inside: string; readonly spec?: Spec }[] =
  [
    { name: "none", endpoints: [], inside: "refuse" },
    { name: "without conditions they count as ready", endpoints: [{}, {}], inside: "1 2" },
    { name: "those that are not ready get nothing", endpoints: [gone, {}], inside: "2" },
    { name: "one that ends, while none is ready", endpoints: [ending, gone], inside: "1" },
    { name: "one that ends, beside one that is ready", endpoints: [ending, {}], inside: "2" },
    { name: "serving but neither ready nor ending", endpoints: [{ ready: false, serving: true }], inside: "refuse" },
    { name: "on a node that runs nothing", endpoints: [{ nodeName: "h1" }, {}], inside: "2" },
    { name: "of this zone", endpoints: [{ zones: ["z1"] }, { zones: ["z2"] }], inside: "1" },
    {
      name: "of this node before its zone",
      endpoints: [
        { zones: ["z1"], nodes: ["n2"] },
        { zones: ["z1"], nodes: ["n1"] },
      ],
      inside: "2",
    },
    { name: "one without a hint", endpoints: [{ zones: ["z1"] }, {}], inside: "1 2" },
    { name: "hints for other zones alone", endpoints: [{ zones: ["z2"] }, { zones: ["z3"] }], inside: "1 2" },
    { name: "local ones", spec: { internalTrafficPolicy: "Local" }, endpoints: [{ nodeName: "n1" }, { nodeName: "n2" }], inside: "1" },
    { name: "no local one", spec: { internalTrafficPolicy: "Local" }, endpoints: [{ nodeName: "n2" }, {}], inside: "drop" },
    { name: "none at all for a local policy", spec: { internalTrafficPolicy: "Local" }, endpoints: [gone], inside: "refuse" },
  ];
describe("endpoints that get connections", () => {
  test.each(CHOICES)("$name", ({ endpoints, inside, spec = {} }) => {
    expect(ends(rule(spec, [slice(endpoints)])?.inside)).toBe(inside);
  });
});

describe("rules of services", () => {
  test("a slice belongs to a port by name and protocol, and each slice has its own number", () => {
    const slices = [
      slice([{}]),
      slice([{ addresses: ["10.244.0.9"] }], { name: "http", protocol: "TCP", port: 9090 }),
      slice([{ addresses: ["10.244.0.8"] }], { name: "http", protocol: "UDP", port: 1 }),
      slice([{ addresses: ["10.244.0.7"] }], { name: "other", protocol: "TCP", port: 1 }),
    ];
    expect(rule({}, slices)?.inside).toEqual({
      kind: "to",
      backends: [
        { address: "10.244.0.1", port: 8080 },
        { address: "10.244.0.9", port: 9090 },
      ],
    });
  });

  test("headless services, those of other proxies, and names of others have none", () => {
    const others = [service({ clusterIP: "None" }), service({ type: "ExternalName", clusterIP: "" })];
    const labelled = {
      ...service(),
      metadata: { name: "x", namespace: "ns", labels: { "service.kubernetes.io/service-proxy-name": "y" } },
    };
    expect(rulesFor({ services: [...others, labelled as unknown as Service], slices: [], here, own: new Map() })).toEqual([]);
  });

  test("a slice that is labelled as headless gives its service no backends", () => {
    const plain = slice([{}]);
    const labels = { ...plain.metadata.labels, "service.kubernetes.io/headless": "" };
    expect(ends(rule({}, [plain])?.inside)).toBe("1");
    expect(rule({}, [{ ...plain, metadata: { ...plain.metadata, labels } }])).toEqual(rule({}, []));
  });

  test("a local policy for the outside leaves the cluster's address alone", () => {
    const made = rule({ type: "NodePort", externalTrafficPolicy: "Local" }, [slice([{ nodeName: "n2" }])]);
    expect([ends(made?.inside), ends(made?.outside), ends(made?.outsideFromHere), made?.keepsClient]).toEqual(["1", "drop", "1", true]);
  });

  test.each(["UDP", "TCP"] as const)("flows of %s may go on to every endpoint that answers, whichever gets new clients", (protocol) => {
    const port = { name: "names", protocol, port: 53, targetPort: 53 } as const;
    const made = rule({ ports: [port], internalTrafficPolicy: "Local" }, [slice([ending, gone, { nodeName: "n1" }, {}], port)]);
    expect([ends(made?.inside), ends({ kind: "to", backends: made?.serving ?? [] })]).toEqual(["3", "1 3 4"]);
  });

  test("balancers' addresses count unless their packets arrive for the node's", () => {
    const ingress = [{ ip: "192.0.2.1" }, { ip: "192.0.2.2", ipMode: "VIP" }, { ip: "192.0.2.3", ipMode: "Proxy" }, { hostname: "a" }];
    expect(rule({ type: "LoadBalancer" }, [], { ingress })?.balancerIps).toEqual(["192.0.2.1", "192.0.2.2"]);
  });

  test("the node's own services have the node's own backend", () => {
    const own = new Map([["ns/web", new Map([["http", { address: "10.244.0.1", port: 7 }]])]]);
    const [made] = rulesFor({ services: [service({ internalTrafficPolicy: "Local" })], slices: [], here, own });
    expect(made?.inside).toEqual({ kind: "to", backends: [{ address: "10.244.0.1", port: 7 }] });
  });

  test("from outside, endpoints on all nodes of the machine are local: they share its address", () => {
    const spec: Spec = { type: "NodePort", externalTrafficPolicy: "Local", internalTrafficPolicy: "Local" };
    const made = rule(spec, [slice([{ nodeName: "n2" }, { nodeName: "n1-2" }])]);
    expect([ends(made?.outside), ends(made?.inside)]).toEqual(["2", "drop"]);
  });

  test("rules of services that did not change are kept, those of others made anew", () => {
    const book = new RuleBook();
    const [web, other] = [service(), { ...service(), metadata: { namespace: "ns", name: "other" } } as unknown as Service];
    const input = { services: [web, other], slices: [slice([{}])], here, own: new Map() };
    const before = book.rulesFor(input);
    const after = book.rulesFor({ ...input, slices: [slice([{}, {}])] });
    expect([after[0] === before[0], ends(after[1]?.inside)]).toEqual([true, "1 2"]);
    expect(book.rulesFor({ ...input, slices: [slice([{ nodeName: "n2" }])], here: { ...here, name: "n2" } })[0]).not.toBe(before[0]);
  });

  test("an expected service is carried out until something else has its address", () => {
    const expected = [service()];
    expect(withExpected([], expected)).toEqual(expected);
    const coredns = { ...service(), metadata: { namespace: "ns", name: "coredns" } } as unknown as Service;
    expect(withExpected([coredns], expected)).toEqual([coredns]);
  });

  test("balancers hear of ready endpoints on this node", () => {
    const asked = service({ type: "LoadBalancer", externalTrafficPolicy: "Local", healthCheckNodePort: 30_001 });
    const endpoints = [{ nodeName: "n1" }, { nodeName: "n2" }, { nodeName: "n1", ...ending }];
    expect(healthOf([asked, service()], [slice(endpoints)], here)).toEqual([
      { port: 30_001, service: { namespace: "ns", name: "web" }, localEndpoints: 1 },
    ]);
  });
});

test("services of two families have rules in each, with the addresses and endpoints of that family", () => {
  const two = { clusterIPs: ["10.96.0.5", "fd00:10:96::5"], externalIPs: ["192.0.2.1", "2001:db8::1"] };
  const six = { ...slice([{ addresses: ["fd00:10:244::7"] }]), addressType: "IPv6" } as EndpointSlice;
  const input = { slices: [slice([{}]), six], here, own: new Map() };
  const [rule, ...others] = rulesFor({ ...input, services: [service(two)], family: "IPv6" });
  expect(others).toEqual([]);
  expect(rule).toMatchObject({
    clusterIp: "fd00:10:96::5",
    externalIps: ["2001:db8::1"],
    inside: { backends: [{ address: "fd00:10:244::7", port: 8080 }] },
  });
  expect(rulesFor({ ...input, services: [service(two)] })[0]).toMatchObject({ clusterIp: "10.96.0.5", externalIps: ["192.0.2.1"] });
  expect(rulesFor({ ...input, services: [service()], family: "IPv6" })).toEqual([]);
  const guarded = service({ ...two, loadBalancerSourceRanges: ["192.0.2.0/24"] });
  const rangesIn = (family: "IPv4" | "IPv6") => rulesFor({ ...input, services: [guarded], family })[0]?.sourceRanges;
  expect([rangesIn("IPv4"), rangesIn("IPv6")]).toEqual([["192.0.2.0/24"], ["::/128"]]);
});

describe("ports of this machine's masters", () => {
  const spared = { addresses: new Set(["127.0.0.1", "192.0.2.1"]), ports: [6443, 30_443] };
  test.each([
    { name: "are not taken at the machine's own address", port: 6443, externalIPs: ["192.0.2.1", "192.0.2.9"], left: ["192.0.2.9"] },
    { name: "leave others alone", port: 80, externalIPs: ["192.0.2.1"], left: ["192.0.2.1"] },
    { name: "are not taken as a node port", port: 80, externalIPs: [], nodePort: 30_443, left: [], leftPort: undefined },
    { name: "leave other node ports alone", port: 80, externalIPs: [], nodePort: 30_080, left: [], leftPort: 30_080 },
  ])("$name", ({ port, nodePort, externalIPs, left, leftPort }) => {
    const made = rule(
      { type: "NodePort", externalIPs, ports: [{ name: "http", protocol: "TCP", port, targetPort: port, ...(nodePort && { nodePort }) }] },
      [],
    );
    const kept = withoutSpared(made as ServiceRule, spared);
    expect([kept.externalIps, kept.nodePort]).toEqual([left, leftPort]);
  });
});
