import { expect, test } from "vitest";
import { createNodeAttack } from "../../src/faults/chaos/node-attacks.ts";
import type { Stage } from "../../src/faults/chaos/stage.ts";

test.each([
  ["is noticed", async () => true],
  ["is never noticed", async () => false],
  ["cannot be observed", () => Promise.reject(new Error("no response"))],
])("a chaos run restores a node whose fault %s", async (_, areNotReady) => {
  const calls: string[] = [];
  const record = (what: string) => async (victim: string, verb: string) => void calls.push(`${what} ${verb} ${victim}`);
  let nowMs = 0;
  const stage: Pick<Stage, "nodes" | "nowMs" | "isOver" | "waitUntil"> = {
    nodes: { disturb: record("disturb"), restore: record("restore"), areNotReady },
    nowMs: () => nowMs,
    isOver: () => false,
    waitUntil: async (_condition, ms) => {
      nowMs += ms;
    },
  };
  const { perform } = createNodeAttack(stage as Stage, "kill", "node-1");
  await Promise.allSettled([(perform as () => Promise<unknown>)()]);
  expect(calls).toEqual(["disturb kill node-1", "restore kill node-1"]);
});
