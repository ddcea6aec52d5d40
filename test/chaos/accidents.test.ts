import { test } from "vitest";
import { missingProgram } from "../kit/missing.js";
import { lacks } from "../kit/needs.js";
import { mountSmallDisk, NO_SMALL_DISK } from "../kit/small-disk.js";
import { ACCIDENTS } from "./accidents/cases.js";
import { faultsOf, playAccident, TRIMAST } from "./accidents/run.js";

const probe = mountSmallDisk(1);
probe?.remove();
const isLacking = lacks(probe === undefined ? NO_SMALL_DISK : undefined, missingProgram("prlimit"));

// Side by side: they mostly wait.
for (const accident of Object.values(ACCIDENTS)) {
  test.skipIf(isLacking).concurrent(`${accident.says}: ${accident.expected}`, async ({ expect }) => {
    const result = await playAccident(TRIMAST, accident);
    const faults = faultsOf(accident, result);
    expect(faults, [...faults, result.lastLines].join("\n")).toEqual([]);
  });
}
