import { expect, test } from "vitest";
import { RUN_SEED } from "../../kit/seeds.ts";
import { expectClean } from "../clean.ts";

test("after restarts under writes to every built-in kind, each master lists what the store has", async () => {
  // Seed 2 loses Events if a master loads them twice.
  const counts = await expectClean("caches", [2, RUN_SEED]);
  expect(counts.get("restarts")).toBe(6);
  expect(counts.get("writes")).toBeGreaterThan(100);
});
