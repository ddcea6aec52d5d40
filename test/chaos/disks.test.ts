import { expect, test } from "vitest";
import { missingLinux } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { seedsOf } from "../kit/seeds.ts";
import { disksReportText, isGoodDisks, runDisksChaos, type ScenarioName } from "./disks/run.ts";

/** The first run of a scenario only discovers its steps, so each scenario that kills at a step runs twice. */
const SCRIPT: readonly ScenarioName[] = [
  ...(["killedStarts", "killedUnderLoad", "killedReceiving", "restore"] as const).flatMap((name) => [name, name]),
  ...(["damaged", "unreadable", "damaged", "damaged"] as const),
];

test.skipIf(lacks(missingLinux())).each(seedsOf("disks"))(
  "seed %i: members are killed at steps of their work on the disk and their files are harmed: each comes back, and nothing acknowledged is lost",
  async (seed) => {
    const unlimited = { faults: Number.POSITIVE_INFINITY, durationMs: Number.POSITIVE_INFINITY };
    const report = await runDisksChaos({ seed, ...unlimited, masters: 3, script: SCRIPT, progress: () => {} });
    expect(isGoodDisks(report), disksReportText(report)).toBe(true);
    expect(report.acknowledged).toBeGreaterThan(100);
    // The preload script still recognises the product's phases.
    const phases = new Set([...report.steps.keys()].map((step) => step.split(":")[0]));
    expect([...phases]).toEqual(expect.arrayContaining(["start", "checkpoint", "log", "receive", "install", "restore"]));
    expect([...report.steps.values()].some((kills) => kills > 0)).toBe(true);
  },
  600_000,
);
