import { expect, test } from "vitest";
import { seedsOf } from "../../kit/seeds.ts";
import { expectClean } from "../clean.ts";
import { runLoopsSeed } from "./run.ts";

test("the same seed gives the same trace", async () => {
  const [a, b] = [await runLoopsSeed(10), await runLoopsSeed(10)];
  expect(b.trace).toEqual(a.trace);
});

test("while masters and nodes die, each workload ends as it was asked for", async () => {
  const counts = await expectClean("loops", seedsOf("simulated loops"));
  expect(counts.get("pods")).toBeGreaterThan(0);
});
