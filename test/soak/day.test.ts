import { expect, test } from "vitest";
import { IS_LONG_RUN } from "../kit/long.ts";
import { missingForNodeCluster } from "../kit/node-cluster.ts";
import { playDayApart } from "./day/apart.ts";
import { dayText, growthOf } from "./day/run.ts";
import { hourlyGrowth } from "./day/slope.ts";

const CONTAINER_NODE = missingForNodeCluster() === undefined ? ["container-node"] : [];

if (IS_LONG_RUN)
  test("some seconds of a busy day: all that happens in a cluster happens, and each process is measured", async () => {
    const report = await playDayApart({ durationMs: 10_000, sampleMs: 2_000, killMs: 5_000 });
    expect(report.failures, dayText(report)).toEqual([]);
    expect(Object.keys(growthOf(report.samples)).sort()).toEqual([...CONTAINER_NODE, "m1", "m2", "m3", "nodes-1"]);
    expect(Object.entries(report.rounds).filter(([, count]) => count === 0)).toEqual([]);
  }, 600_000);

test("what grows is told from what a start needs", () => {
  const points = (value: (minute: number) => number) => Array.from({ length: 21 }, (_, minute) => ({ minute, value: value(minute) }));
  expect(hourlyGrowth(points((minute) => Math.min(minute, 5) * 100))).toBeCloseTo(0);
  expect(hourlyGrowth(points((minute) => minute * 2))).toBeCloseTo(120);
  expect(hourlyGrowth([{ minute: 1, value: 5 }])).toBeUndefined();
});
