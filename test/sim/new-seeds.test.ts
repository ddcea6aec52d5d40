// Plays the simulator's seeds that once found a bug, and new ones whenever the sources change.
import { test } from "vitest";
import { RUN_SEED, seedsFrom, seedsOf } from "../kit/seeds.ts";
import { expectClean, QUICK_SEEDS } from "./clean.ts";

test.each([
  { scenario: "safety", count: 36 },
  { scenario: "starts", count: 14 },
  { scenario: "liveness", count: 12 },
  { scenario: "kubernetes", count: 2 },
  { scenario: "writes", count: 2 },
] as const)(`$count seeds of $scenario from ${RUN_SEED}, and the pinned ones, run clean`, async ({ scenario, count }) => {
  const ofQuickTier = seedsFrom(RUN_SEED, QUICK_SEEDS[scenario] ?? 0);
  await expectClean(
    scenario,
    seedsOf(scenario, count).filter((seed) => !ofQuickTier.includes(seed)),
  );
});
