import { expect, test } from "vitest";
import { utf8Text } from "../../../src/lib/base/index.ts";
import { openWal, readIdentity, rewriteWal, salvageWal, WalCorrupt } from "../../../src/store/wal/index.ts";
import { append, bed, DIRECTORY, entry, hard, IDENTITY, NO_LOG, ORIGIN, SMALL, texts } from "./bed.ts";

const ENTRIES = 20;

/** Writes each entry as a batch of one sector. Seven land in the first segment, and the rest in the second. */
async function written() {
  const log = bed();
  const wal = await log.create();
  for (let at = 1; at <= ENTRIES; at++) await append(wal, entry(at, `e${at}`));
  await wal.close();
  const salvage = () => salvageWal({ disk: log.sim.disk, directory: DIRECTORY }, IDENTITY);
  return { ...log, salvage, paths: log.segments() as [string, string] };
}

test("a flipped bit anywhere costs at most one batch, and nothing that is salvaged is wrong", async () => {
  const { sim, paths, salvage } = await written();
  for (const path of paths) {
    for (let offset = 0; offset < (sim.peek(path)?.length ?? 0); offset += 23) {
      sim.flip(path, offset);
      const { runs, isEndKnown } = await salvage();
      sim.flip(path, offset);
      const entries = runs.flatMap((run) => run.entries);
      expect(entries.length, `${path} at ${offset}`).toBeGreaterThanOrEqual(ENTRIES - 1);
      expect(entries.filter((e) => utf8Text(e.data) !== `e${e.index}`)).toEqual([]);
      // If salvage claims to know the end of the log and reports an index, that index must be correct.
      const last = runs.at(-1)?.entries.at(-1) ?? runs.at(-1)?.before;
      if (isEndKnown && last !== undefined) expect(last.index, `${path} at ${offset}`).toBe(ENTRIES);
    }
  }
});

test("the runs end and begin at the damage", async () => {
  const { sim, paths, salvage } = await written();
  sim.flip(paths[0], 4096 + 2 * 512 + 90);
  const { runs, isEndKnown } = await salvage();
  expect(runs.map(({ before, entries }) => [before?.index, entries[0]?.index, entries.at(-1)?.index])).toEqual([
    [0, 1, 2],
    [undefined, 4, 20],
  ]);
  expect(isEndKnown).toBe(true);
});

test("a segment that was cut short has no known end", async () => {
  const { sim, paths, salvage } = await written();
  sim.place(paths[1], sim.peek(paths[1])?.subarray(0, 4096 + 3 * 512));
  expect(await salvage()).toMatchObject({ isEndKnown: false });
});

test("a log whose headers are all damaged is not taken for no log", async () => {
  const { sim, paths } = await written();
  sim.flip(paths[1], 10);
  expect(await readIdentity(sim.disk, DIRECTORY)).toEqual(IDENTITY);
  sim.flip(paths[0], 10);
  await expect(readIdentity(sim.disk, DIRECTORY)).rejects.toBeInstanceOf(WalCorrupt);
});

test("a rewritten log takes the damaged one's place, whose files are renamed and stay as they were", async () => {
  const { sim, paths, open, salvage } = await written();
  sim.flip(paths[0], 10);
  const before = paths.map((path) => sim.peek(path));
  const contents = { identity: IDENTITY, start: ORIGIN, hardState: hard(3, 7n, 1), entries: [entry(1, "a".repeat(30_000))] };
  await rewriteWal({ disk: sim.disk, directory: DIRECTORY, log: NO_LOG, limits: SMALL }, contents, (await salvage()).position);
  sim.crash();
  const opened = await open();
  expect(texts(opened.contents)).toEqual([`1:${"a".repeat(30_000)}`]);
  expect(opened.contents.hardState).toEqual(contents.hardState);
  expect(paths.map((path) => sim.peek(`${path}.damaged-1`))).toEqual(before);
});

test("with a deferred repair, opening and closing change no byte, not even of a torn tail", async () => {
  const { sim, create, segments } = bed();
  await append(await create(), entry(1, "x".repeat(2_000)));
  const [path = ""] = segments();
  sim.overwrite(path, 4096 + 512, new Uint8Array(512));
  const before = sim.peek(path);
  const opened = await openWal({ disk: sim.disk, directory: DIRECTORY, log: NO_LOG, deferRepair: true });
  if (opened !== "absent") await opened.wal.close();
  expect(opened).toMatchObject({ contents: { entries: [], isTailInDoubt: true } });
  expect(sim.peek(path)).toEqual(before);
});
