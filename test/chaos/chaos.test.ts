// Tier change: it is costly, but checks what many changes can break.
import { expect, test } from "vitest";
import { seedsOf } from "../kit/seeds.ts";
import { violation } from "../kit/violation.ts";
import { reportText } from "./report.ts";
import { isGood, isSafe, runChaos } from "./run.ts";

test.each(seedsOf("store"))(
  "seed %i: three masters are killed, paused, cut off, slowed, filled and restarted under load, and nothing acknowledged is lost",
  async (seed) => {
    const times = { durationMs: 10_000, faultsMin: 6, writesMin: 101, harmMs: 400, calmMs: 200 };
    const report = await runChaos({ masters: 3, seed, ...times, workers: 6, progress: () => {} });
    console.log(reportText(report));
    expect(isSafe(report), `${violation("the history is wrong, or a master crashed")}\n${reportText(report)}`).toBe(true);
    expect(isGood(report), reportText(report)).toBe(true);
    expect(report.acknowledged).toBeGreaterThan(100);
    expect(report.faults.length).toBeGreaterThan(3);
  },
  600_000,
);
