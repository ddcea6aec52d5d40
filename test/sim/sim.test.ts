import { describe, expect, test } from "vitest";
import { seedsFrom } from "../kit/seeds.ts";
import { expectClean } from "./clean.ts";
import { COVERAGE, type CoveredScenario } from "./coverage.ts";
import { runSeed } from "./scenario.ts";
import { SICKNESSES } from "./sicknesses.ts";

describe("whole clusters in virtual time", () => {
  test("the same seed gives the same trace", async () => {
    const [a, b] = [await runSeed(42), await runSeed(42)];
    expect(b.fingerprint).toBe(a.fingerprint);
    expect(b.trace).toEqual(a.trace);
  });

  test("different seeds give different traces", async () => {
    expect((await runSeed(1)).fingerprint).not.toBe((await runSeed(2)).fingerprint);
  });

  test.each(Object.keys(COVERAGE) as CoveredScenario[])("the pinned seeds of %s run clean, with every fault and rule", async (scenario) => {
    const { seeds, required } = COVERAGE[scenario];
    const counts = await expectClean(scenario, seeds);
    const fix = `pin the seeds that this prints: npm run sim -- ${scenario} --cover`;
    expect(
      required.filter((name) => !counts.has(name)),
      fix,
    ).toEqual([]);
  });

  test("with each sickness of their master, a client, its informer and a node go on at another, and a pod runs", async () => {
    await expectClean("kubernetes", seedsFrom(1, 2 * Object.keys(SICKNESSES).length));
  });
});
