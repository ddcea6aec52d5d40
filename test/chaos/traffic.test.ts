// Tier long: it is a short form of `npm run chaos -- traffic`, whose features have cases in test/integration.
import { expect, test } from "vitest";
import { lacks } from "../kit/needs.ts";
import { missingForNodeCluster } from "../kit/node-cluster.ts";
import { seedsOf } from "../kit/seeds.ts";
import { isGoodTraffic, runTrafficChaos, trafficReportText } from "./traffic/run.ts";

const missing = missingForNodeCluster();

test.skipIf(lacks(missing)).each(seedsOf("traffic"))(
  "seed %i: no request fails while pods leave their Service, and while the node's process and masters are killed",
  async (seed) => {
    const report = await runTrafficChaos({ seed, durationMs: 0, calmMs: 600, perSecond: 50, progress: () => {} });
    console.log(trafficReportText(report));
    expect(isGoodTraffic(report), trafficReportText(report)).toBe(true);
    expect(report.answered).toBeGreaterThan(100);
    expect(report.posted).toBeGreaterThan(100);
  },
  600_000,
);
