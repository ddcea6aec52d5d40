import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { seededRandom } from "../../../src/lib/base/index.ts";
import { SimDisk } from "../../../src/lib/host/sim/index.ts";
import { createWal } from "../../../src/store/wal/index.ts";
import { append, DIRECTORY, entry, hard, IDENTITY, NO_LOG, ORIGIN } from "./bed.ts";

const SEGMENT_BYTES = 2 * 1024 * 1024;

/** Appends entries on a disk whose calls complete only in the next turn of the event loop. Returns the most turns and calls that one saw. */
async function appendInTurns(sizes: readonly number[]): Promise<{ readonly turns: number; readonly callsAtOnce: number }> {
  const calls: (() => void)[] = [];
  const { disk } = new SimDisk({ random: seededRandom(1), delay: (run) => void calls.push(run) });
  let callsAtOnce = 0;
  const countTurns = async (work: Promise<unknown>): Promise<number> => {
    const done = work.then(() => true);
    let turns = 0;
    for (; !(await Promise.race([done, setImmediate(false)])); turns++) {
      callsAtOnce = Math.max(callsAtOnce, calls.length);
      for (const run of calls.splice(0)) run();
    }
    return turns;
  };
  const limits = { firstSegmentBytes: SEGMENT_BYTES, segmentBytes: SEGMENT_BYTES };
  const creating = createWal({
    disk,
    directory: DIRECTORY,
    log: NO_LOG,
    limits,
    identity: IDENTITY,
    start: ORIGIN,
    hardState: hard(1, 0n, 0),
  });
  await countTurns(creating);
  const wal = await creating;
  callsAtOnce = 0;
  let turns = 0;
  for (const [i, size] of sizes.entries()) turns = Math.max(turns, await countTurns(append(wal, entry(i + 1, "x".repeat(size)))));
  return { turns, callsAtOnce };
}

test("large appends find the next segment ready, although each turn of the event loop has one", async () => {
  // The segment's header, its name, its directory and the batch take one turn each.
  expect((await appendInTurns(Array(40).fill(100_000))).turns).toBeLessThanOrEqual(4);
});

test("an append that needs a segment without warning waits for a few turns, not one for each piece", async () => {
  expect((await appendInTurns([100, SEGMENT_BYTES])).turns).toBeLessThan(10);
});

test("beside small appends, the next segment is filled one piece at a time", async () => {
  expect((await appendInTurns(Array(600).fill(3_000))).callsAtOnce).toBe(2);
});
