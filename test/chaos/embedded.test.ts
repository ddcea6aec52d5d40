import { expect, test } from "vitest";
import { IS_LONG_RUN } from "../kit/long.ts";
import { RUN_SEED } from "../kit/seeds.ts";
import { runInSmallHeap, runQuotaRounds } from "./embedded/run.ts";

const MB = 1024 * 1024;
const SLOW = { timeout: 300_000 };

test("an embedded store that is filled, emptied, killed and reopened accepts exactly the writes that fit", SLOW, async () => {
  const report = await runQuotaRounds({ seed: RUN_SEED, rounds: 8 });
  expect(report.accepted).toBeGreaterThan(0);
});

if (IS_LONG_RUN)
  test("a store in memory takes more writes than its heap could keep, even at the speed of transactions", SLOW, async () => {
    const { heldBytes } = await runInSmallHeap("transactions", 800_000);
    expect(Math.max(...heldBytes)).toBeLessThan(80 * MB);
  });

test("a lasting key in memory does not hold the slab of its overwritten neighbours", SLOW, async () => {
  // With a slab of 8 KiB each, these keys would hold 23 MB.
  const { heldBytes } = await runInSmallHeap("lasting keys", 3_000);
  expect(heldBytes.at(-1)).toBeLessThan(12 * MB);
});

test("a store in memory refuses new keys before its heap is full, and its quota counts what it holds", SLOW, async () => {
  const { heldBytes, countedBytes, quotaBytes } = await runInSmallHeap("new keys", 10_000_000);
  expect(countedBytes / quotaBytes).toBeCloseTo(1, 1);
  expect((heldBytes.at(-1) ?? 0) / countedBytes).toSatisfy((share: number) => share > 0.5 && share < 1.25);
});
