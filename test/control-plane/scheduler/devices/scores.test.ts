import { describe, expect, test } from "vitest";
import { balancedAllocation, nodeResourcesFit, podInfo, scoresOf } from "../../../../src/control-plane/scheduler/cycle/index.ts";
import { DeviceFinder } from "../../../../src/control-plane/scheduler/devices/index.ts";
import type { DeviceClass, ResourceClaim, ResourceSlice } from "../../../../src/kube/api/index.ts";
import { clusterOf, node, pod } from "../cycle/kit.ts";
import { claim, DRIVER, device, exactly, shared, slice } from "./kit.ts";

/**
 * How kube-scheduler 1.36 scores a node for extended resources that DeviceClasses stand for (noderesources/resource_allocation.go). `at`: the
 * function that decides; `score`: what LeastAllocated gives for one more device.
 */
const GPU = "example.com/gpu";
const CLASS = { metadata: { name: "gpu" }, spec: { extendedResourceName: GPU } };
const selecting = (expression: string) => ({ ...CLASS, spec: { ...CLASS.spec, selectors: [{ cel: { expression } }] } });
const FOUR = ["a", "b", "c", "d"].map((name, i) => device(name, { model: i < 2 ? "x" : "y" }));
const taken = (...results: object[]): ResourceClaim =>
  ({
    ...claim([exactly("r")], {}, "taken"),
    status: { allocation: { devices: { results: results.map((one) => ({ request: "r", driver: DRIVER, pool: "n1", ...one })) } } },
  }) as unknown as ResourceClaim;
const only = (nodeName: string) => ({ nodeName });

interface State {
  readonly slices?: readonly ResourceSlice[];
  readonly classes?: readonly object[];
  readonly claims?: readonly ResourceClaim[];
  readonly allocatable?: string;
  readonly resource?: string;
}
function clusterWith({ slices = [slice("n1", FOUR)], classes = [CLASS], claims = [], allocatable }: State) {
  const all = classes as readonly DeviceClass[];
  const devices = new DeviceFinder({
    objects: {
      claim: (_, name) => claims.find(({ metadata }) => metadata.name === name),
      claims: () => claims,
      claimsVersion: () => "1",
      slices: () => slices,
      slicesVersion: () => "1",
      classes: () => all,
      classOf: (name) => all.find(({ metadata }) => metadata.name === name),
    },
    shareId: () => "a-share",
    nowMs: () => 0,
    bindingMs: () => 0,
    monotonicMs: () => 0,
    searchMs: () => undefined,
  });
  const offered = allocatable === undefined ? {} : { allocatable: { [GPU]: allocatable } };
  return clusterOf({ nodes: [node("n1", offered)], objects: { devices } });
}
function scoreOf(state: State): number | undefined {
  const { resource = GPU } = state;
  const cluster = clusterWith(state);
  const asks = podInfo(pod("p", { requests: { [resource]: "1" } }));
  const resources = [{ name: resource, weight: 1 }];
  const weighted = [{ plugin: nodeResourcesFit({ type: "LeastAllocated", resources }), weight: 1 }];
  return scoresOf(asks, cluster, cluster.nodes, weighted)[0]?.scores[0];
}

const DECISIONS: readonly { readonly at: string; readonly state: string; readonly given: State; readonly score: number }[] = [
  { at: "calculateDRAResourceTotals", state: "four devices, all free", given: {}, score: 75 },
  { at: "IsDeviceAllocated", state: "a claim has two of them", given: { claims: [taken({ device: "a" }, { device: "b" })] }, score: 25 },
  {
    at: "IsDeviceAllocated",
    state: "a claim has a share of one",
    given: {
      slices: [slice("n1", [shared("a", "8Gi"), shared("b", "8Gi")])],
      claims: [taken({ device: "a", shareID: "s", consumedCapacity: { memory: "1Gi" } })],
    },
    score: 0,
  },
  {
    at: "GatherAllocatedState",
    state: "an administrator looks at two",
    given: { claims: [taken({ device: "a", adminAccess: true }, { device: "b", adminAccess: true })] },
    score: 75,
  },
  {
    at: "deviceMatchesClass",
    state: "the class selects two of four",
    given: { classes: [selecting(`device.attributes["${DRIVER}"].model == "x"`)] },
    score: 50,
  },
  {
    at: "deviceMatchesClass",
    state: "a selector fails",
    given: { classes: [selecting(`device.attributes["${DRIVER}"].nope == "x"`)] },
    score: 0,
  },
  { at: "calculateDRAResourceTotals", state: "the devices are on another node", given: { slices: [slice("n2", FOUR)] }, score: 0 },
  {
    at: "calculateDRAResourceTotals",
    state: "each device names its node",
    given: {
      slices: [
        slice(
          "n1",
          [device("a", only("n1")), device("b", only("n2")), device("c", { allNodes: true }), device("d", only("n2"))],
          {},
          {
            nodeName: undefined,
            perDeviceNodeSelection: true,
          },
        ),
      ],
    },
    score: 50,
  },
  {
    at: "calculateDRAResourceTotals",
    state: "slices of the pool are missing",
    given: { slices: [slice("n1", FOUR, { resourceSliceCount: 2 })] },
    score: 75,
  },
  {
    at: "calculateResourceAllocatableRequest",
    state: "a device plugin offers ten",
    given: { allocatable: "10" },
    score: 90,
  },
  { at: "calculateResourceAllocatableRequest", state: "a device plugin has none left", given: { allocatable: "0" }, score: 75 },
  { at: "GetDeviceClass", state: "no class stands for the resource", given: { classes: [] }, score: 0 },
  { at: "GetDeviceClass", state: "the resource names the class", given: { resource: "deviceclass.resource.kubernetes.io/gpu" }, score: 75 },
];

describe("NodeResourcesFit scores devices", () => {
  test.each(DECISIONS)("$at: $state: $score", ({ given, score }) => expect(scoreOf(given)).toBe(score));
});
test("NodeResourcesBalancedAllocation compares them with other resources", () => {
  const cluster = clusterWith({ claims: [taken({ device: "a" }, { device: "b" })] });
  const asks = podInfo(pod("p", { requests: { [GPU]: "1", cpu: "3" } }));
  const plugin = balancedAllocation([
    { name: "cpu", weight: 1 },
    { name: GPU, weight: 1 },
  ]);
  // Before: 0 of 4 and 2 of 4, which is 75. With the pod: 3 of 4 both, which is 100: half the gain over 75.
  expect(scoresOf(asks, cluster, cluster.nodes, [{ plugin, weight: 1 }])[0]?.scores).toEqual([87]);
});
