// Tier long: it is a short form of `npm run chaos -- writes`, and repeats on real masters what test/sim/writes checks.
import { expect, test } from "vitest";
import { seedsOf } from "../kit/seeds.ts";
import { violation } from "../kit/violation.ts";
import { EXERCISED } from "../sim/writes/exercised.ts";
import { runWritesChaos, writesReportText } from "./writes/run.ts";

test.each(seedsOf("real writes"))(
  "seed %i: a call stores at most once, as its answer says, and not after its end, while the quorum is lost and the leader is cut off",
  async (seed) => {
    const disconnects = ["HTTP/1.1", "HTTP/2"].map((protocol) => `${protocol}: disconnects that the server confirmed`);
    const wanted = [...EXERCISED, ...disconnects, "fault: pause followers", "fault: cut off leader"];
    const report = await runWritesChaos({ seed, durationMs: 0, wanted, progress: () => {} });
    console.log(writesReportText(report));
    expect(report.wrong, violation(report.wrong.join("\n"))).toEqual([]);
    expect(wanted.filter((what) => !report.counts.has(what))).toEqual([]);
  },
  600_000,
);
