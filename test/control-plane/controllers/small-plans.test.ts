import { describe, expect, test } from "vitest";
import { plan as planRules } from "../../../src/control-plane/controllers/clusterroleaggregation/plan.ts";
import { isMirrored, plan as planMirror } from "../../../src/control-plane/controllers/endpointslicemirroring/plan.ts";
import { hasOwnClaim, plan as planOwnClaims, podNamesOf } from "../../../src/control-plane/controllers/ephemeralvolume/plan.ts";
import { nodePatch } from "../../../src/control-plane/controllers/nodelifecycle/plan.ts";
import { ttlPlan } from "../../../src/control-plane/controllers/ttl/plan.ts";
import type { ClusterRole, EndpointSlice, Endpoints, Node, PersistentVolumeClaim, Pod, Service } from "../../../src/kube/api/index.ts";
import { stored } from "../../kit/stored.ts";

const metadata = (name: string, more: object = {}) => ({
  name,
  namespace: "n",
  uid: `u-${name}`,
  resourceVersion: "1",
  creationTimestamp: "2026-01-01T00:00:00Z",
  ...more,
});

describe("endpoints that a person wrote", () => {
  const written = (more: object = {}): Endpoints =>
    stored<Endpoints>({
      apiVersion: "v1",
      kind: "Endpoints",
      metadata: metadata("db", {
        labels: { a: "b" },
        annotations: { "kubectl.kubernetes.io/last-applied-configuration": "{}", note: "x" },
        ...more,
      }),
      subsets: [
        {
          addresses: [{ ip: "10.0.0.1" }, { ip: "fd00::1" }],
          notReadyAddresses: [{ ip: "10.0.0.2" }],
          ports: [{ port: 5432, protocol: "TCP" }],
        },
      ],
    });
  const service = (spec: object): Service => stored<Service>({ apiVersion: "v1", kind: "Service", metadata: metadata("db"), spec });

  test("are copied into a slice for each kind of address", () => {
    const { create, update, remove } = planMirror(written(), []);
    expect([update, remove]).toEqual([[], []]);
    const ports = [{ name: "", protocol: "TCP", port: 5432 }];
    const [ready, not] = [{ conditions: { ready: true } }, { conditions: { ready: false } }];
    expect(create).toEqual([
      {
        addressType: "IPv4",
        ports,
        endpoints: [
          { addresses: ["10.0.0.1"], ...ready },
          { addresses: ["10.0.0.2"], ...not },
        ],
      },
      { addressType: "IPv6", ports, endpoints: [{ addresses: ["fd00::1"], ...ready }] },
    ]);
  });
  test("are written again only when they changed, with what people wrote about them", () => {
    const slices = planMirror(written(), []).create.map(
      (s, i) => ({ apiVersion: "v1", kind: "EndpointSlice", metadata: metadata(`s${i}`), ...s }) as EndpointSlice,
    );
    const { update } = planMirror(written(), slices);
    expect(update[0]?.metadata.annotations).toEqual({ note: "x" });
    expect(update[0]?.metadata.labels).toMatchObject({ a: "b", "kubernetes.io/service-name": "db" });
    expect(planMirror(written(), update)).toEqual({ create: [], update: [], remove: [] });
    expect(planMirror({ ...written(), subsets: [] }, update).remove).toHaveLength(2);
  });
  test.each([
    ["of a service without a selector", service({}), {}, true],
    ["not of one that selects pods", service({ selector: { a: "b" } }), {}, false],
    ["not without a service", undefined, {}, false],
    ["not where it is refused", service({}), { labels: { "endpointslice.kubernetes.io/skip-mirror": "true" } }, false],
  ])("are copied %s", (_name, of, more, copied) => expect(isMirrored(written(more), of)).toBe(copied));
});

describe("a pod's own volumes", () => {
  const volumes = [
    { name: "v", ephemeral: { volumeClaimTemplate: { metadata: { labels: { a: "b" } }, spec: { accessModes: ["x"] } } } },
    { name: "e" },
  ];
  const pod = { apiVersion: "v1", kind: "Pod", metadata: metadata("p"), spec: { containers: [], volumes } } as unknown as Pod;
  const claimOf = (ownerReferences: object[]): PersistentVolumeClaim =>
    stored<PersistentVolumeClaim>({
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: metadata("p-v", { ownerReferences }),
      spec: {},
    });
  test("get claims that are the pod's", () => {
    const [action] = planOwnClaims(pod, () => undefined);
    expect(action).toMatchObject({
      create: {
        metadata: { name: "p-v", labels: { a: "b" }, ownerReferences: [{ uid: "u-p", controller: true }] },
        spec: { accessModes: ["x"] },
      },
    });
    expect(planOwnClaims(pod, () => claimOf([{ uid: "u-p", controller: true }]))).toEqual([]);
  });
  test("are looked at again when a claim of that name is gone, whosever it was", () => {
    expect(podNamesOf("a-b-v")).toEqual(["a", "a-b"]);
    expect([hasOwnClaim(pod, "p-v"), hasOwnClaim(pod, "p-e")]).toEqual([true, false]);
  });
  test("do not take another's", () => {
    expect(planOwnClaims(pod, () => claimOf([]))).toEqual([
      { fault: "ephemeral volume v: PVC n/p-v was not created for pod n/p (pod is not owner)" },
    ]);
  });
});

test("a role that gathers others has the rules of all, each once", () => {
  const role = (name: string, rules: object[], more: object = {}): ClusterRole =>
    stored<ClusterRole>({
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "ClusterRole",
      metadata: metadata(name, { labels: { to: "all" } }),
      rules,
      ...more,
    });
  const all = role("all", [], { aggregationRule: { clusterRoleSelectors: [{ matchLabels: { to: "all" } }] } });
  const roles = [role("b", [{ verbs: ["get"] }, { verbs: ["list"] }]), role("a", [{ verbs: ["get"] }]), all];
  const rules = [{ verbs: ["get"] }, { verbs: ["list"] }];
  expect(planRules(all, roles)).toEqual(rules);
  expect(planRules({ ...all, rules }, roles)).toBeUndefined();
  expect(planRules(role("c", []), roles)).toBeUndefined();
});

describe("a node that changed", () => {
  const node = { apiVersion: "v1", kind: "Node", metadata: metadata("n") } as Node;
  test("is written once for all that it should have, and not at all when it has that", () => {
    const podRanges = ["10.244.0.0/24", "fd00:10:244::/64"];
    const changes = { taints: [], labels: { a: "b" }, annotations: { c: "d" }, podRanges };
    const metadata = { resourceVersion: "1", labels: { a: "b" }, annotations: { c: "d" } };
    expect(nodePatch(node, changes)).toEqual({ metadata, spec: { taints: null, podCIDR: podRanges[0], podCIDRs: podRanges } });
    expect(nodePatch(node, {})).toBeUndefined();
  });
  test("is written whatever its version, unless a list is replaced", () => {
    expect(nodePatch(node, { annotations: { c: "d" } })).toEqual({ metadata: { annotations: { c: "d" } }, spec: {} });
  });
});

describe("how long a kubelet may keep what it reads", () => {
  const TTL = "node.alpha.kubernetes.io/ttl";
  const node = (ttl?: string): Node =>
    stored<Node>({ apiVersion: "v1", kind: "Node", metadata: metadata("a", ttl === undefined ? {} : { annotations: { [TTL]: ttl } }) });
  test.each([
    { name: "is said to a new node", ttl: undefined, nodes: 3, said: "0" },
    { name: "grows with the cluster", ttl: "0", nodes: 101, said: "15" },
    { name: "stays while the cluster is only a little smaller", ttl: "15", nodes: 95, said: undefined },
    { name: "shrinks with the cluster", ttl: "15", nodes: 89, said: "0" },
    { name: "has a longest", ttl: "0", nodes: 5_000, said: "300" },
    { name: "is put right", ttl: "soon", nodes: 600, said: "30" },
  ])("$name", ({ ttl, nodes, said }) => {
    expect(ttlPlan(node(ttl), nodes)?.[TTL]).toBe(said);
  });
});
