// Tier long: it is a short form of `npm run chaos -- api --only definitions`, whose features have cases in test/integration.
import { expect, test } from "vitest";
import { seedsOf } from "../kit/seeds.ts";
import { soakDefinitions } from "./definitions.ts";

test.each(seedsOf("definitions"))(
  "seed %i: definitions come and go under writes, watches and kills, and nothing is left or stuck",
  async (seed) => {
    const report = await soakDefinitions({ durationMs: 12_000, workers: 3, seed });
    console.log(JSON.stringify(report));
    expect(report.wrong, report.wrong.join("\n")).toEqual([]);
    expect(report.definitions).toBeGreaterThan(3);
    expect(report.kills).toBeGreaterThan(1);
  },
  600_000,
);
