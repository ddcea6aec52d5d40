import { expect, test } from "vitest";
import { runAll, WorkMeter } from "../../../src/lib/base/index.ts";
import { indexesByInteger } from "../../../src/store/mvcc/sort.ts";

test.each([1, 255, 257, 70_000, 2 ** 32])("integers below %d are sorted stably, in steps", (limit) => {
  const keys = Array.from({ length: 3_000 }, (_, i) => (i * 2_654_435_761) % limit);
  const steps = indexesByInteger(keys, new WorkMeter(1_000));
  expect(steps.next().done).toBe(false);
  expect([...runAll(steps)]).toEqual([...keys.keys()].sort((a, b) => Number(keys[a]) - Number(keys[b])));
});
