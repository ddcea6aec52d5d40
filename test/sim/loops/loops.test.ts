import { expect, test } from "vitest";
import { seedsOf } from "../../kit/seeds.js";
import { expectClean } from "../clean.js";
import { runLoopsSeed } from "./run.js";

test("the same seed gives the same trace", async () => {
  const [a, b] = [await runLoopsSeed(10), await runLoopsSeed(10)];
  expect(b.trace).toEqual(a.trace);
});

test("while masters and nodes die, each workload ends as it was asked for", async () => {
  const counts = await expectClean("loops", seedsOf("simulated loops"));
  expect(counts.get("pods")).toBeGreaterThan(0);
});
