import { expect, test } from "vitest";
import { processPlans } from "../../src/cluster/processes/index.ts";
import { defaultClusterSpec } from "../../src/cluster/settings/index.ts";

const spec = { ...defaultClusterSpec(3), nodes: 2 };
const added = { first: 1, count: 1, stages: [] };

test("hollow nodes have a process a group", () => {
  const plans = processPlans({ spec, addedNodes: [added] });
  expect(plans.map(({ name, readyMessage }) => [name, readyMessage])).toEqual([
    ["nodes-2", "node-2 to node-3 joined"],
    ["nodes-1", "node-1 joined"],
  ]);
});

test("without an API there is nothing beside the masters", () => {
  const { front: _none, ...alone } = spec;
  expect(processPlans({ spec: alone })).toEqual([]);
});
