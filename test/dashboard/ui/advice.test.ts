import { expect, test } from "vitest";
import { closestFittingNode, listRemedies, type NodeResult, type Shortage } from "../../../src/dashboard/ui/why/advice.ts";

const SHORT: Shortage = {
  ...{ reason: "Insufficient cpu", resource: "cpu", asked: "500m", free: "200m", missing: "300m", allocatable: "1" },
  ...{ share: 0.4, exceedsNode: false, text: "" },
};
const lacking = (node: string, more: Partial<Shortage>): NodeResult => ({
  ...{ node, scores: [], total: 0 },
  refusals: [{ plugin: "NodeResourcesFit", reasons: [SHORT.reason], shortages: [{ ...SHORT, ...more }] }],
});

test.each([
  [{}, "lower the pod's request of cpu from 500m to 200m or less, or free 300m of cpu by deleting other pods there, or add a node"],
  [{ share: 0, exceedsNode: true, allocatable: "400m" }, "add a node with at least 500m of cpu; even empty, this one has only 400m"],
  [{ resource: "pods", allocatable: "110" }, "the node takes 110 pods and is full: delete one of them, or add a node"],
])("only what can help is advised: %o", (more, step) => {
  expect(listRemedies(lacking("n1", more).refusals, "n1")).toEqual([step]);
});

test("the closest node is one that can be made to fit, and lacks least", () => {
  const nodes = [lacking("small", { share: 0.9, exceedsNode: true }), lacking("busy", { share: 0.1 }), lacking("near", { share: 0.8 })];
  expect(closestFittingNode(nodes)?.node).toBe("near");
});
