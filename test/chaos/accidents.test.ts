import { existsSync, renameSync } from "node:fs";
import { test, vi } from "vitest";
import { sampleUnlessLong } from "../kit/long.ts";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { mountSmallDisk, NO_SMALL_DISK } from "../kit/small-disk.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";
import { ACCIDENTS } from "./accidents/cases.ts";
import { faultsOf, playAccident, TRIMAST } from "./accidents/run.ts";
import { Site } from "./accidents/site.ts";

const probe = mountSmallDisk(1);
probe?.remove();
const isLacking = lacks(probe === undefined ? NO_SMALL_DISK : undefined, missingProgram("prlimit"));

// The tests run concurrently, because they mostly wait.
vi.setConfig({ maxConcurrency: 3 });
const PLAYED = sampleUnlessLong(Object.keys(ACCIDENTS), ["room", "copy", "torn-follower", "replacement", "torn-leader", "zeroed-write"]);
for (const [name, accident] of Object.entries(ACCIDENTS)) {
  if (!PLAYED.includes(name)) continue;
  test.skipIf(isLacking).concurrent(`${accident.says}: ${accident.expected}`, async ({ expect }) => {
    const result = await playAccident(TRIMAST, accident);
    const faults = faultsOf(accident, result);
    expect(faults, [...faults, result.lastLines].join("\n")).toEqual([]);
  });
}

test
  .skipIf(isLacking)
  .concurrent("logs that are absent after a clean stop are awaited; force in every unit makes one cluster", async (context) => {
    const { expect, onTestFinished } = context;
    const site = await Site.create(TRIMAST);
    onTestFinished(() => site.close());
    const [first, second] = site.machines;
    const log = `${second.dataDir}/member/wal`;
    const startRefused = async () => {
      second.start();
      await until("the start is refused", () => !second.isRunning);
      return second.log;
    };
    await site.start();
    await Promise.all(site.machines.map((machine) => machine.stop("SIGTERM")));
    renameSync(log, `${second.disk}/away`);
    expect(await startRefused()).toContain("mount the disk that holds the Raft log");
    expect(existsSync(log)).toBe(false);
    renameSync(`${second.disk}/away`, log);

    for (const machine of site.machines) machine.flags = [...machine.flags, "--force-new-cluster"];
    await site.start([first]);
    expect(await startRefused()).toContain("is running without m2");
    await first.stop();
    second.start();
    const { members } = await until("it answers", () => second.call("cluster/member/list"));
    expect(members, violation("a second member was forced")).toHaveLength(3);
  });
