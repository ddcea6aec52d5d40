import { expect, test } from "vitest";
import { IdleWriteDelay } from "../../../src/lib/host/index.ts";

/** Makes one write in each turn of the event loop that `writesAt` names, and returns how many turns each one waited. */
function waits(turnMs: number, writesAt: readonly number[]): readonly number[] {
  const soon: (() => void)[] = [];
  const waited: number[] = [];
  let turn = 0;
  const silence = new IdleWriteDelay({ monotonicMs: () => turn * turnMs, soon: (run) => void soon.push(run) });
  for (; turn < 100; turn++) {
    for (const run of soon.splice(0)) run();
    const began = turn;
    const write = (): void => void waited.push(turn - began);
    if (!writesAt.includes(turn)) continue;
    if (silence.mustWait()) silence.defer(write);
    else write();
  }
  return waited;
}
const every = (step: number, count: number): readonly number[] => Array.from({ length: count }, (_, i) => i * step);

test("each write of a backlog waits its own turns", () => expect(waits(1, every(1, 20))).toEqual(Array(20).fill(6)));

test("later writes do not prolong a wait, however slow the turns are", () => expect(waits(60, every(5, 10))).toEqual(Array(10).fill(6)));

test("a steady stream stops waiting, and keeps its order meanwhile", () =>
  expect(waits(100, every(1, 11))).toEqual([6, 6, 6, 5, 4, 3, 2, 1, 0, 0, 0]));
