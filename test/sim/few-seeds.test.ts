// The quick tier's share of the simulator. `new-seeds.test.ts` plays the seeds that follow these.
// Tier quick: it shows the product, whatever it costs.
import { test } from "vitest";
import { RUN_SEED, seedsFrom } from "../kit/seeds.ts";
import { expectClean, QUICK_SEEDS } from "./clean.ts";
import type { Scenario } from "./sweep.ts";

test.each(Object.entries(QUICK_SEEDS))(`%s: %i seeds from ${RUN_SEED} run clean`, async (scenario, count) => {
  await expectClean(scenario as Scenario, seedsFrom(RUN_SEED, count));
});
