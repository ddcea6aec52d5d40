import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { longCases } from "../kit/long.ts";
import { missingLinux } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { type Calibration, calibrate, listOtherFailures, type Outcome } from "../libraries/calibrate.ts";
import { NODE_SUBJECTS } from "../libraries/subjects.ts";

/** With this seed, the first fault kills the leader and the fifth kills another master. */
const SEED = 2;
const KILLS = 2;
const RUN_MS_MAX = 300_000;
const VERDICT_OF_BUG = { skips: "skipped", "loses deletions": "skipped", deaf: "deaf" } as const;

describe.skipIf(lacks(missingLinux())).each(["store", ...longCases(["api"] as const)] as const)(
  "the verdicts of run --chaos on clients of the %s",
  (side) => {
    const subjects = NODE_SUBJECTS.filter((subject) => subject.side === side);
    const stopping = new AbortController();
    let calibration: Calibration;
    beforeAll(async () => {
      calibration = await calibrate({ side, subjects, seed: SEED, kills: KILLS, signal: stopping.signal });
    }, RUN_MS_MAX);
    afterAll(() => stopping.abort());

    test.each(subjects)("agree with the own list of $name", (subject) => {
      const { report, outcomes } = calibration;
      const { disagreements, findings } = outcomes.find((outcome) => outcome.subject === subject) as Outcome;
      expect(disagreements, report).toEqual([]);
      const verdicts = findings.map(({ kind }) => kind);
      if (subject.bug !== undefined) expect(verdicts, report).toContain(VERDICT_OF_BUG[subject.bug]);
      else
        expect(
          findings.filter(({ kind, text }) => kind !== "repeated" && !text.includes("the command ended")),
          report,
        ).toEqual([]);
    });

    test("blame no client for its conduct", () => {
      expect(calibration.report).toMatch(/faults ended \d+ watches, [1-9]\d* resumed without a gap/);
      expect(listOtherFailures(calibration)).toEqual([]);
    });
  },
);
