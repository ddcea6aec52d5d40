import { expect, test } from "vitest";
import { RUN_SEED } from "../kit/seeds.ts";
import { violation } from "../kit/violation.ts";
import { runCachesChaos } from "./caches/run.ts";

test("real masters that restart under writes list what the store has", async () => {
  const { wrong, restarts } = await runCachesChaos({ seed: RUN_SEED, restarts: 2, progress: () => {} });
  expect(wrong, violation("a master's cache differs from the store")).toEqual([]);
  expect(restarts).toBe(2);
});
