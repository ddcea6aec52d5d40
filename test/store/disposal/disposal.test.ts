import { expect, test } from "vitest";
import { seededRandom } from "../../../src/lib/base/index.ts";
import type { Disk } from "../../../src/lib/host/index.ts";
import { SimDisk } from "../../../src/lib/host/sim/index.ts";
import {
  eraseTornTail,
  removeDisposableFile,
  removeGeneration,
  removeQuarantined,
  retireSegment,
  setAside,
} from "../../../src/store/disposal/index.ts";

const FILES = ["backend/gen-2/CURRENT", "wal/1.wal", "wal/1.wal.damaged-1"];
const SEGMENT = { path: "wal/1.wal", sequence: 1, maxIndex: 10 };

function withFiles(): SimDisk {
  const sim = new SimDisk({ random: seededRandom(1) });
  for (const path of FILES) sim.place(path, Uint8Array.of(1, 2, 3));
  return sim;
}

const WITHOUT_PROOF: Readonly<Record<string, (disk: Disk) => Promise<unknown>>> = {
  "a segment as a scratch file": (disk) => removeDisposableFile(disk, "wal/1.wal"),
  "a segment with an entry beyond the checkpoint": (disk) => retireSegment(disk, SEGMENT, { kind: "checkpointed", startIndex: 9 }),
  "the segment that begins the log": (disk) => retireSegment(disk, SEGMENT, { kind: "superseded", firstSequence: 1 }),
  "bytes of a complete batch": async (disk) => eraseTornTail(await disk.open("wal/1.wal", "write"), { from: 0, to: 3 }, { wholeUpTo: 1 }),
  "the current database": (disk) => removeGeneration(disk, { path: "backend/gen-2", number: 2 }, { current: 2 }),
  "damaged data before the state is verified": (disk) => removeQuarantined(disk, "wal", { isStateVerified: false, isLogComplete: true }),
  "damaged data before the log is complete": (disk) => removeQuarantined(disk, "wal", { isStateVerified: true, isLogComplete: false }),
};

test.each(Object.entries(WITHOUT_PROOF))("refuses to delete %s", async (_, remove) => {
  const sim = withFiles();
  await expect(remove(sim.disk)).rejects.toMatchObject({ name: "Bug" });
  expect(sim.paths().map((path) => [path, [...(sim.peek(path) ?? [])]])).toEqual(FILES.map((path) => [path, [1, 2, 3]]));
});

test("what is set aside overwrites nothing, survives a power cut, and alone is removed after the repair", async () => {
  const sim = withFiles();
  expect(await setAside(sim.disk, "wal/1.wal")).toBe("wal/1.wal.damaged-2");
  sim.crash();
  sim.place("wal/2.wal", Uint8Array.of(1));
  sim.place("wal/0.wal.damaged-1.kept-17", Uint8Array.of(1));
  const removed = await removeQuarantined(sim.disk, "wal", { isStateVerified: true, isLogComplete: true });
  expect(removed).toEqual(["wal/1.wal.damaged-1", "wal/1.wal.damaged-2"]);
  expect(sim.paths()).toEqual(["backend/gen-2/CURRENT", "wal/0.wal.damaged-1.kept-17", "wal/2.wal"]);
});
