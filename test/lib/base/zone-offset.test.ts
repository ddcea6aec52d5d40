import { expect, onTestFinished, test, vi } from "vitest";
import { isTimeZone } from "../../../src/control-plane/apiserver/validation/workloads/time-zone.ts";
import { offsetAt } from "../../../src/control-plane/controllers/cronjob/schedule.ts";
import { zoneOffsetMs } from "../../../src/lib/base/index.ts";

test.each([
  ["Europe/London", "2026-03-29T00:59:59.999Z", 0],
  ["Europe/London", "2026-03-29T01:00:00Z", 3_600],
  ["Asia/Kathmandu", "2026-01-01T00:00:00Z", 20_700],
  ["America/St_Johns", "2026-01-01T00:00:00Z", -12_600],
  ["Africa/Monrovia", "1970-01-01T00:00:00Z", -2_670],
  ["Europe/Berlin", "0001-01-01T00:00:00Z", 3_208],
  // Stored CronJobs and CEL rules may have aliases that are not in the IANA database.
  ["PST", "2026-01-01T00:00:00Z", -28_800],
  ["SystemV/EST5", "2026-07-01T00:00:00Z", -18_000],
])("%s at %s is %i s from UTC", (zone, time, seconds) => {
  expect(zoneOffsetMs(Date.parse(time), zone)).toBe(seconds * 1_000);
});

test("an unknown zone is a RangeError", () => {
  expect(() => zoneOffsetMs(0, "Europe/Atlantis")).toThrow(RangeError);
});

test("CronJobs have time zones on a Node.js that was built without Temporal", () => {
  vi.stubGlobal("Temporal", undefined);
  onTestFinished(() => void vi.unstubAllGlobals());
  expect([isTimeZone("Europe/Berlin"), offsetAt(0, "Europe/Berlin")]).toEqual([true, 3_600_000]);
});
