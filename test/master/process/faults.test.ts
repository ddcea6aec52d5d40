// Tier change: it is too slow for the quick tier.
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Disk, DiskFile } from "../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { MasterFaults, offsetClock } from "../../../src/master/faults/index.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const NO_LINKS = { views: () => [], setFault: () => {} };
async function brakedFile(): Promise<{ faults: MasterFaults; file: DiskFile; done: string[] }> {
  const done: string[] = [];
  const real = { write: async () => void done.push("write"), sync: async () => void done.push("sync") };
  const faults = new MasterFaults();
  const file = await faults.brake.disk({ open: async () => real } as unknown as Disk).open("a", "write");
  return { faults, file, done };
}

test("a slow disk delays each sync, and no plain write", async () => {
  const { faults, file, done } = await brakedFile();
  faults.setDisk({ kind: "slow", delayMs: 300 });
  void file.write(0, new Uint8Array()).then(() => file.sync());
  await vi.advanceTimersByTimeAsync(299);
  expect(done).toEqual(["write"]);
  await vi.advanceTimersByTimeAsync(1);
  expect(done).toEqual(["write", "sync"]);
});

test("a disk that hangs goes on at heal", async () => {
  const { faults, file, done } = await brakedFile();
  faults.setDisk({ kind: "hang" });
  const written = file.write(0, new Uint8Array());
  await vi.advanceTimersByTimeAsync(3_600_000);
  expect(done).toEqual([]);
  faults.heal(NO_LINKS);
  await written;
  expect(faults.own).toEqual({});
});

test("a fault ends by itself, but not the one that replaced it", async () => {
  const faults = new MasterFaults();
  const clock = offsetClock(createNodeClock(), faults.clockOffsetMs);
  faults.setClock(-60_000, 1_000);
  faults.setDisk({ kind: "slow", delayMs: 1 }, 1_000);
  faults.setDisk({ kind: "hang" });
  expect(clock.wallMs() - Date.now()).toBe(-60_000);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(faults.own).toEqual({ disk: { kind: "hang" } });
});
