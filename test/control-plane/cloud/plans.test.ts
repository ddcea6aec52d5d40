import { describe, expect, test } from "vitest";
import { isHeld, isLoadBalancerNode, nodeNames, statusPatch, wantsLoadBalancer } from "../../../src/control-plane/cloud/balancing/index.ts";
import { shutdownPatch } from "../../../src/control-plane/cloud/lifecycle/plan.ts";
import { isLocalNode, localInstance } from "../../../src/control-plane/cloud/local/instances.ts";
import { addressPlan, followingLabels, initialPatch, isNew } from "../../../src/control-plane/cloud/nodes/plan.ts";
import { networkCondition, routePlan } from "../../../src/control-plane/cloud/routes/plan.ts";
import type { Node, Service } from "../../../src/kube/api/index.ts";
import { UNINITIALIZED } from "../../../src/kube/meta/index.ts";

const node = (more: { readonly metadata?: object; readonly spec?: object; readonly status?: object } = {}): Node =>
  ({ ...more, metadata: { name: "a", uid: "u", resourceVersion: "7", ...more.metadata } }) as unknown as Node;
const service = (spec: object = {}, status: object = {}, metadata: object = {}): Service =>
  ({ metadata: { name: "s", ...metadata }, spec: { type: "LoadBalancer", ...spec }, status }) as unknown as Service;
const taint = (key: string) => ({ key, effect: "NoSchedule" });
const ip = (address: string, type = "InternalIP") => ({ type, address });

describe("nodes", () => {
  test("are new until they have an id and no taint", () => {
    expect(isNew(node())).toBe(true);
    expect(isNew(node({ spec: { providerID: "x://a", taints: [taint(UNINITIALIZED)] } }))).toBe(true);
    expect(isNew(node({ spec: { providerID: "x://a", taints: [taint("other")] } }))).toBe(false);
  });
  test("keep an id that they were started with, and the taints of others", () => {
    const started = node({ spec: { providerID: "x://own", taints: [taint("other"), taint(UNINITIALIZED)] } });
    expect(initialPatch(started, { providerId: "x://a", addresses: [] })).toEqual({
      metadata: { resourceVersion: "7", labels: {} },
      spec: { taints: [taint("other")] },
    });
  });
  test("have the deprecated labels say what the others say", () => {
    const [zone, old] = ["topology.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/zone"];
    expect(followingLabels(node({ metadata: { labels: { [zone]: "b", [old]: "a" } } }))).toEqual({ [old]: "b" });
    expect(followingLabels(node({ metadata: { labels: { [zone]: "b" } } }))).toBeUndefined();
  });
  test("keep their name, and begin with the address that they were started with", () => {
    const reported = { status: { addresses: [ip("192.0.2.1"), ip("a", "Hostname")] } };
    expect(addressPlan(node(reported), [])).toBeUndefined();
    expect(addressPlan(node(reported), [ip("192.0.2.1")])).toBeUndefined();
    expect(addressPlan(node(reported), [ip("192.0.2.2")])).toEqual([ip("192.0.2.2"), ip("a", "Hostname")]);
    const provided = { metadata: { annotations: { "alpha.kubernetes.io/provided-node-ip": "192.0.2.3" } } };
    expect(addressPlan(node(provided), [ip("192.0.2.2"), ip("192.0.2.3")])).toEqual([ip("192.0.2.3"), ip("192.0.2.2")]);
    expect(() => addressPlan(node(provided), [ip("192.0.2.2")])).toThrow("192.0.2.3");
  });
  test("are marked while their instance is stopped", () => {
    const shutdown = taint("node.cloudprovider.kubernetes.io/shutdown");
    expect(shutdownPatch(node(), false)).toBeUndefined();
    expect(shutdownPatch(node(), true)).toMatchObject({ spec: { taints: [shutdown] } });
    expect(shutdownPatch(node({ spec: { taints: [shutdown] } }), true)).toBeUndefined();
    expect(shutdownPatch(node({ spec: { taints: [shutdown] } }), false)).toMatchObject({ spec: { taints: null } });
  });
});

describe("routes", () => {
  const of = (name: string, range: string, addresses: readonly object[] = []) => ({ node: name, range, addresses: addresses as never });
  test("are those to the nodes' ranges, of both families", () => {
    const nodes = [node({ spec: { podCIDRs: ["10.0.0.0/24", "fd00::/64"] }, status: { addresses: [ip("192.0.2.1")] } })];
    const right = of("a", "fd00::/64", [ip("192.0.2.1")]);
    const old = [of("gone", "10.0.1.0/24"), of("a", "10.0.0.0/24", [ip("192.0.2.9")])];
    expect(routePlan(nodes, [...old, right])).toEqual({ remove: old, create: [of("a", "10.0.0.0/24", [ip("192.0.2.1")])] });
  });
  test("are said in the node's conditions once", () => {
    const said = networkCondition(node(), "missing", "now");
    expect(said).toMatchObject({ type: "NetworkUnavailable", status: "True", reason: "NoRouteCreated" });
    expect(networkCondition(node({ status: { conditions: [said] } }), "missing", "later")).toBeUndefined();
    expect(networkCondition(node({ status: { conditions: [said] } }), "created", "later")).toMatchObject({ status: "False" });
  });
});

describe("services", () => {
  const at = (address: string) => ({ loadBalancer: { ingress: [{ ip: address }] } });
  const ours = { ...at("192.0.2.1"), ...(statusPatch(service(), [{ ip: "192.0.2.1" }], "now") as object) };
  test.each([
    ["one without an address", service(), true],
    ["one with an address that was given here", service({}, ours), true],
    ["one whose address another controller wrote", service({}, { ...ours, ...at("192.0.2.9") }), false],
    ["one with a class", service({ loadBalancerClass: "x/y" }), false],
    ["another type", service({ type: "NodePort" }), false],
    ["one that is being deleted", service({}, {}, { deletionTimestamp: "now" }), false],
  ])("%s wants a balancer here: %s", (_, one, wants) => {
    expect(wantsLoadBalancer(one)).toBe(wants);
  });
  test("lose an address that was given here, and no other", () => {
    expect(statusPatch(service({}, ours), [{ ip: "192.0.2.1" }], "later")).toBeUndefined();
    expect(statusPatch(service({}, ours), [], "later")).toEqual({ loadBalancer: { ingress: [] }, conditions: [] });
    expect(statusPatch(service({}, { ...ours, ...at("192.0.2.9") }), [], "later")).toEqual({ conditions: [] });
    expect(statusPatch(service({}, at("192.0.2.9")), [], "later")).toBeUndefined();
  });
  test("are held for these loops alone where these made the balancer", () => {
    const held = { finalizers: ["service.kubernetes.io/load-balancer-cleanup"] };
    expect(isHeld(service({ type: "ClusterIP" }, {}, held))).toBe(true);
    expect(isHeld(service({}, at("192.0.2.9"), held))).toBe(false);
    expect(isHeld(service({ loadBalancerClass: "x/y" }, {}, held))).toBe(false);
    expect(isHeld(service())).toBe(false);
  });
  test("have the nodes behind them that are not excluded", () => {
    const labelled = (value: string): Node =>
      node({ metadata: { labels: { "node.kubernetes.io/exclude-from-external-load-balancers": value } } });
    expect([labelled("false"), node()].map(isLoadBalancerNode)).toEqual([true, true]);
    const leaving = node({ spec: { taints: [taint("ToBeDeletedByClusterAutoscaler")] } });
    expect([labelled(""), labelled("true"), labelled("no"), leaving].map(isLoadBalancerNode)).toEqual([false, false, false, false]);
    const many = Array.from({ length: 22 }, (_, i) => node({ metadata: { name: `n${i + 10}` } }));
    expect(nodeNames(many)).toMatch(/^\[n10 .* n29 <2 more>\]$/);
  });
});

describe("the local cloud", () => {
  const status = { nodeInfo: { containerRuntimeVersion: "trimast://0.1.0" }, addresses: [ip("192.0.2.1")] };
  test.each([
    ["a node with our runtime", node({ status }), true],
    ["one that has its id already", node({ status, spec: { providerID: "trimast://a" } }), true],
    ["one that waits for the manager of a cloud", node({ status, spec: { taints: [taint(UNINITIALIZED)] } }), false],
    ["one of a cloud", node({ status, spec: { providerID: "aws:///eu-1a/i-0" } }), false],
    ["one with another runtime", node({ status: { nodeInfo: { containerRuntimeVersion: "containerd://2.0" } } }), false],
    ["one that has not said anything yet", node(), false],
  ])("%s is its own: %s", (_, one, isOwn) => {
    expect(isLocalNode(one)).toBe(isOwn);
  });
  test("knows nodes that this machine was under another name", () => {
    expect(localInstance(node({ status }), () => true)).toEqual({ kind: "gone" });
    const labelled = node({ status, metadata: { labels: { "topology.kubernetes.io/zone": "b" } } });
    expect(localInstance(labelled, () => false)).toMatchObject({
      kind: "running",
      facts: { providerId: "trimast://a", zone: "b", region: "local", addresses: [ip("192.0.2.1")] },
    });
  });
});
