import { expect, test } from "vitest";
import { type BackupReason, checkDiskSpace, planNextBackup, type SizedBackup, selectExpired } from "../../../src/master/backups/plan.ts";

const [HOUR, MB] = [3_600_000, 1024 * 1024];
const at = (hour: number, reason: BackupReason = "scheduled", more: Partial<SizedBackup> = {}): SizedBackup => ({
  path: `${hour}`,
  name: "m1",
  time: new Date(hour * HOUR),
  reason,
  release: "2",
  bytes: MB,
  ...more,
});

test.each([
  { name: "the first is saved shortly after the start", backups: [], reason: "scheduled", atMs: 100 * HOUR + 30_000 },
  { name: "a restart does not move the next one", backups: [at(98), at(92)], reason: "scheduled", atMs: 104 * HOUR },
  { name: "one that was missed follows the start", backups: [at(50)], reason: "scheduled", atMs: 100 * HOUR + 30_000 },
  { name: "another release saves one at once", backups: [at(99, "scheduled", { release: "1" })], reason: "upgrade", atMs: 100 * HOUR },
  { name: "and only one", backups: [at(100, "upgrade"), at(99, "scheduled", { release: "1" })], reason: "scheduled", atMs: 106 * HOUR },
  { name: "one from the future does not stop the schedule", backups: [at(9_000), at(98)], reason: "scheduled", atMs: 104 * HOUR },
])("schedule: $name", ({ backups, reason, atMs }) => {
  expect(planNextBackup({ backups, release: "2", intervalMs: 6 * HOUR, startedMs: 100 * HOUR, nowMs: 100 * HOUR })).toEqual({
    reason,
    atMs,
  });
});

test.each([
  { name: "the oldest beyond the count", saved: at(9), others: [at(8), at(7), at(6)], expired: ["7", "6"] },
  { name: "upgrades have their own count", saved: at(9), others: [at(8), at(7, "upgrade"), at(6)], expired: ["6"] },
  { name: "never a recovery's", saved: at(9), others: [at(8, "recovery", { bytes: 500 * MB }), at(7), at(1, "recovery")], expired: [] },
  { name: "none for a recovery", saved: at(9, "recovery"), others: [at(8), at(7), at(6)], expired: [] },
  { name: "the oldest beyond the share", saved: at(9, "scheduled", { bytes: 99 * MB }), others: [at(8), at(7, "upgrade")], expired: ["7"] },
  { name: "never the new one", saved: at(9, "scheduled", { bytes: 101 * MB }), others: [at(8)], expired: ["8"] },
  { name: "those from the future first", saved: at(9), others: [at(500), at(8)], expired: ["500"] },
])("deleted: $name", ({ saved, others, expired }) => {
  const backups = [saved, ...others].sort((a, b) => b.time.getTime() - a.time.getTime());
  const disk = { totalBytes: 1_000 * MB, freeBytes: 0 };
  expect(selectExpired({ backups, saved, keep: 2, diskPercent: 10, disk }).map(({ path }) => path)).toEqual(expired);
});

test.each([
  { name: "enough", reason: "scheduled", size: 100, written: 0, free: 456, why: undefined },
  { name: "the store's reserve", reason: "scheduled", size: 100, written: 0, free: 455, why: "would leave less than 356 MB free" },
  { name: "what is written counts once", reason: "scheduled", size: 100, written: 60, free: 396, why: undefined },
  { name: "the share", reason: "upgrade", size: 101, written: 0, free: 900, why: "is more than 10% of the disk" },
  { name: "a recovery may exceed the share", reason: "recovery", size: 101, written: 0, free: 900, why: undefined },
  { name: "but not the reserve", reason: "recovery", size: 101, written: 0, free: 300, why: "would leave less" },
] as const)("room: $name", ({ reason, size, written, free, why }) => {
  const disk = { totalBytes: 1_000 * MB, freeBytes: free * MB };
  const refusal = checkDiskSpace({ folder: "/b", disk, reason, bytes: size * MB, writtenBytes: written * MB, diskPercent: 10 });
  expect(refusal?.message).toEqual(why && expect.stringContaining(why));
});
