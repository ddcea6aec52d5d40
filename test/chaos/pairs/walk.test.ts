// Tier change: it is cheap for its folder.
import { expect, test } from "vitest";
import { allPairs } from "./run.ts";

test("the long run of pairs plays each operation after each other one exactly once", () => {
  const walk = allPairs(["a", "b", "c", "d"]);
  const pairs = walk.slice(1).map((second, i) => `${walk[i]}${second}`);
  expect([pairs.length, new Set(pairs).size]).toEqual([16, 16]);
});
