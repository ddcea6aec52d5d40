import { expect, test } from "vitest";
import { seedsOf } from "../../kit/seeds.js";
import { expectClean } from "../clean.js";
import { runLoopsSeed } from "./run.js";

/** The simulation uses virtual time. Its wall-clock duration depends on the machine, so the timeout is generous. */
const REAL = { timeout: 900_000 };

test("the same seed gives the same trace", REAL, async () => {
  const [a, b] = [await runLoopsSeed(10), await runLoopsSeed(10)];
  expect(b.trace).toEqual(a.trace);
});

test("while masters and nodes die, each workload ends as it was asked for", REAL, async () => {
  const counts = await expectClean("loops", seedsOf("simulated loops"));
  expect(counts.get("pods")).toBeGreaterThan(0);
});
