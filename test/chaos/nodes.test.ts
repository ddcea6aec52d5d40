// Tier long: it is a short form of `npm run chaos -- nodes`, and test/integration/containers.test.ts kills nodes too.
import { expect, test } from "vitest";
import { lacks } from "../kit/needs.ts";
import { missingForNodeCluster } from "../kit/node-cluster.ts";
import { seedsOf } from "../kit/seeds.ts";
import { isGoodNodes, nodesReportText, runNodesChaos } from "./nodes/run.ts";

const missing = missingForNodeCluster();

test.skipIf(lacks(missing)).each(seedsOf("nodes"))(
  "seed %i: no container runs twice or stays behind while nodes, supervisors, containers and masters are killed",
  async (seed) => {
    const report = await runNodesChaos({ seed, durationMs: 0, faultsMin: 6, calmMs: 600, settleMs: 120_000, progress: () => {} });
    console.log(nodesReportText(report));
    expect(isGoodNodes(report), nodesReportText(report)).toBe(true);
    expect(report.podsSeen).toBeGreaterThan(3);
  },
  600_000,
);
