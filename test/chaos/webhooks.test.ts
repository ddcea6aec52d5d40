// Tier long: it is a short form of `npm run chaos -- api --only webhooks`, whose features have cases in test/integration.
import { expect, test } from "vitest";
import { seedsOf } from "../kit/seeds.ts";
import { violation } from "../kit/violation.ts";
import { runWebhooksChaos } from "./webhooks/run.ts";

test.each(seedsOf("webhooks"))(
  "seed %i: no write passes that a webhook refuses, and none is lost that it allows, while masters die and a webhook is added",
  async (seed) => {
    const faults = ["kill leader", "kill one", "kill two", "restart"] as const;
    const times = { durationMs: 0, harmMs: 800, calmMs: 800 };
    const report = await runWebhooksChaos({ seed, ...times, writers: 6, roundsMax: 200, faults, progress: () => {} });
    console.log(JSON.stringify(report));
    expect(report.wrong, violation(report.wrong.join("\n"))).toEqual([]);
    expect(report.faults).toHaveLength(faults.length);
    expect(Math.min(report.accepted, report.refused)).toBeGreaterThan(30);
  },
  600_000,
);
