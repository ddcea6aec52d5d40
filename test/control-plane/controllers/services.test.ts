import { describe, expect, test } from "vitest";
import { plan as planEndpoints } from "../../../src/control-plane/controllers/endpoints/plan.ts";
import { type Action, plan as planSlices } from "../../../src/control-plane/controllers/endpointslice/plan.ts";
import { followsTopology, hintsFor, sharesOf } from "../../../src/control-plane/controllers/endpointslice/topology.ts";
import type { Draft, EndpointSlice, Node, Pod, Service } from "../../../src/kube/api/index.ts";
import { stored } from "../../kit/stored.ts";
import { pod } from "./objects.ts";

const service = (spec: Draft<Service["spec"]> = {}): Service =>
  stored<Service>({
    apiVersion: "v1",
    kind: "Service",
    metadata: {
      name: "s",
      namespace: "ns",
      uid: "u",
      resourceVersion: "1",
      creationTimestamp: "2026-01-01T00:00:00Z",
      labels: { team: "a" },
    },
    spec: {
      clusterIP: "10.0.0.1",
      selector: { app: "web" },
      ports: [{ name: "http", port: 80, targetPort: "main" }],
      ipFamilies: ["IPv4"],
      ...spec,
    },
  });

describe("endpoints", () => {
  test("ready, not ready, terminating and over", () => {
    const pods = [
      pod("a", { ip: "10.1.0.1" }),
      pod("b", { ip: "10.1.0.2", ready: false }),
      pod("c", { ip: "10.1.0.3", deleting: true }),
      pod("d", { ip: "10.1.0.4", phase: "Succeeded" }),
      pod("e"),
    ];
    expect(planEndpoints(service(), pods).subsets).toMatchObject([
      { addresses: [{ ip: "10.1.0.1" }], notReadyAddresses: [{ ip: "10.1.0.2" }], ports: [{ name: "http", port: 8080, protocol: "TCP" }] },
    ]);
    const all = planEndpoints(service({ publishNotReadyAddresses: true }), pods).subsets;
    expect(all.map((s) => [s.addresses?.map((a) => a.ip), s.notReadyAddresses])).toEqual([
      [["10.1.0.1", "10.1.0.2", "10.1.0.3"], undefined],
    ]);
  });
  test("ports with the same addresses stand together, others apart", () => {
    const [a, b] = [pod("a", { ip: "10.1.0.1" }), pod("b", { ip: "10.1.0.2" })];
    const containers = [{ name: "c", ports: [{ name: "main", containerPort: 9090 }] }];
    const other = stored<Pod>({ ...b, spec: { ...b.spec, containers } });
    const ports = [
      { name: "http", port: 80, targetPort: "main" },
      { name: "adm", port: 81, targetPort: 9000 },
    ];
    const { subsets } = planEndpoints(service({ ports }), [a, other]);
    expect(subsets.map((s) => [s.addresses?.map((x) => x.ip), s.ports?.map((p) => p.port)])).toEqual([
      [["10.1.0.1", "10.1.0.2"], [9000]],
      [["10.1.0.1"], [8080]],
      [["10.1.0.2"], [9090]],
    ]);
  });
  test("more than a thousand are cut, ready ones last", () => {
    const pods = Array.from({ length: 1_200 }, (_, i) => pod(`p${i}`, { ip: `10.1.${i >> 8}.${i & 255}`, ready: i < 900 }));
    const { subsets, overCapacity } = planEndpoints(service(), pods);
    expect([overCapacity, subsets[0]?.addresses?.length, subsets[0]?.notReadyAddresses?.length]).toEqual([true, 900, 100]);
  });
});

const node = (name: string, { zone, cpu = "4", ready = "True" }: { zone?: string; cpu?: string; ready?: string } = {}): Node =>
  stored<Node>({
    apiVersion: "v1",
    kind: "Node",
    metadata: {
      ...{ name, uid: name, resourceVersion: "1", creationTimestamp: "2026-01-01T00:00:00Z" },
      labels: zone === undefined ? {} : { "topology.kubernetes.io/zone": zone },
    },
    status: { allocatable: { cpu }, conditions: [{ type: "Ready", status: ready }] },
  });
const nodeOf = (name: string): Node | undefined => (name === "gone" ? undefined : node(name));

describe("endpoint slices", () => {
  const slicesOf = (actions: readonly Action[]): EndpointSlice[] =>
    actions.flatMap((a, i) => {
      if (a.kind !== "create") return [];
      const metadata = {
        ...service().metadata,
        name: `s-${i}`,
        labels: {
          team: "a",
          "kubernetes.io/service-name": "s",
          "endpointslice.kubernetes.io/managed-by": "endpointslice-controller.k8s.io",
        },
      };
      return [
        {
          apiVersion: "discovery.k8s.io/v1",
          kind: "EndpointSlice",
          metadata,
          addressType: a.addressType as EndpointSlice["addressType"],
          endpoints: a.endpoints,
          ports: a.ports,
        },
      ];
    });
  const pods = (count: number, from = 0) =>
    Array.from({ length: count }, (_, i) => pod(`p${from + i}`, { ip: `10.1.${(from + i) >> 8}.${(from + i) & 255}` }));
  const planned = (list: ReturnType<typeof pods>, slices: readonly EndpointSlice[], s = service()) =>
    planSlices({ service: s, pods: list, node: nodeOf, shares: () => undefined, slices });
  const sizes = (actions: readonly Action[]) => actions.map((a) => (a.kind === "delete" ? "delete" : `${a.kind} ${a.endpoints.length}`));

  test("a hundred in each", () => expect(sizes(planned(pods(250), []))).toEqual(["create 100", "create 100", "create 50"]));
  test("nothing changes when nothing did", () => expect(planned(pods(250), slicesOf(planned(pods(250), [])))).toEqual([]));
  test("one pod changes one slice", () => {
    const before = slicesOf(planned(pods(250), []));
    const changed = [...pods(249), pod("p249", { ip: "10.1.0.249", ready: false })];
    expect(sizes(planned(changed, before))).toEqual(["update 50"]);
  });
  test("new ones fill what is not full", () => expect(sizes(planned(pods(260), slicesOf(planned(pods(250), []))))).toEqual(["update 60"]));
  test("an empty slice goes, but the last one stays for those who wait", () => {
    const before = slicesOf(planned(pods(150), []));
    expect(sizes(planned(pods(100), before))).toEqual(["delete"]);
    expect(sizes(planned([], before))).toEqual(["create 0", "delete", "delete"]);
    expect(planned([], slicesOf(planned([], [])))).toEqual([]);
  });
  test("pods of a node that is gone are left out, but for those who publish all", () => {
    const list = [pod("a", { ip: "10.1.0.1", node: "gone" }), pod("b", { ip: "10.1.0.2", node: "n" })];
    expect(sizes(planned(list, []))).toEqual(["create 1"]);
    expect(sizes(planned(list, [], service({ publishNotReadyAddresses: true })))).toEqual(["create 2"]);
  });
  test("traffic stays on its node where nodes have no zones", () => {
    const of = (trafficDistribution: string) =>
      planned([pod("a", { ip: "10.1.0.1", node: "n" })], [], service({ trafficDistribution })).flatMap((a) =>
        a.kind === "create" ? a.endpoints.map((e) => e.hints) : [],
      );
    expect([of("PreferSameNode"), of("PreferSameZone"), of("Other")]).toEqual([[{ forNodes: [{ name: "n" }] }], [undefined], [undefined]]);
  });
  test("who terminates serves, but is not ready; who publishes all calls all ready", () => {
    const list = [pod("a", { ip: "10.1.0.1", deleting: true }), pod("b", { ip: "10.1.0.2", ready: false })];
    const conditions = (s: Service) =>
      planned(list, [], s).flatMap((a) => (a.kind === "create" ? a.endpoints.map((e) => Object.values(e.conditions)) : []));
    expect(conditions(service())).toEqual([
      [false, true, true],
      [false, false, false],
    ]);
    expect(conditions(service({ publishNotReadyAddresses: true }))).toEqual([
      [true, true, true],
      [true, false, false],
    ]);
  });
});

describe("endpoints of a service that follows the topology", () => {
  const shares = (...cpus: readonly (readonly [zone: string | undefined, cpu: string])[]) =>
    sharesOf(cpus.map(([zone, cpu], i) => node(`n${i}`, zone === undefined ? { cpu } : { zone, cpu })));
  /** How many endpoints each zone gets of so many that are there. */
  const given = (there: Readonly<Record<string, number>>, of: ReturnType<typeof shares>) => {
    const endpoints = Object.entries(there).flatMap(([zone, count]) =>
      Array.from({ length: count }, (_, i) => ({ addresses: [`${zone}-${i}`], conditions: { ready: true }, zone })),
    );
    const hints = hintsFor(endpoints, of);
    if (hints.kind === "none") return hints.why;
    const counts: Record<string, number> = {};
    for (const zone of hints.zones.values()) counts[zone] = (counts[zone] ?? 0) + 1;
    return counts;
  };
  test("are for their own zones where these have enough", () => {
    expect(given({ a: 3, b: 3 }, shares(["a", "4"], ["b", "4"]))).toEqual({ a: 3, b: 3 });
  });
  test("go to zones by what their nodes can do", () => {
    expect(given({ a: 6 }, shares(["a", "4"], ["b", "2"]))).toEqual({ a: 4, b: 2 });
    expect(given({ a: 1, b: 8 }, shares(["a", "2"], ["b", "1"], ["b", "3"]))).toEqual({ a: 3, b: 6 });
  });
  test.each([
    [{ a: 6 }, shares(["a", "4"]), "Insufficient Node information"],
    [{ a: 6 }, shares(["a", "4"], [undefined, "2"]), "Insufficient Node information"],
    [{ a: 1 }, shares(["a", "4"], ["b", "4"]), "Insufficient number of endpoints (1 endpoints, 2 zones)"],
    [{ a: 2, "": 2 }, shares(["a", "4"], ["b", "4"]), "One or more endpoints do not have a zone"],
    [{ a: 1, b: 1 }, shares(["a", "9"], ["b", "1"]), "Unable to allocate minimum"],
  ])("of %j have no hints: %#", (there, of, why) => expect(given(there, of)).toContain(why));
  test("are those that the annotation says", () => {
    const of = (annotations: Readonly<Record<string, string>>) =>
      followsTopology(stored<Service>({ ...service(), metadata: { ...service().metadata, annotations } }));
    expect(of({ "service.kubernetes.io/topology-mode": "Auto" })).toBe(true);
    expect(of({ "service.kubernetes.io/topology-mode": "Auto", "service.kubernetes.io/topology-aware-hints": "Disabled" })).toBe(false);
  });
});
