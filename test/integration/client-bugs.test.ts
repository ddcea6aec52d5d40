// Tier long: it is a short form of `npm run chaos -- bugs`, and faults and verdicts have cases in client-faults.test.ts and run-application.test.ts.
// It plays only faults whose verdicts do not depend on the speed of the machine.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { missingLinux } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { RUN_SEED } from "../kit/seeds.ts";
import { type Played, playUntilAllMet } from "../libraries/bugs/play.ts";
import { ROWS } from "../libraries/bugs/table.ts";
import { formatResults, isNamed, listProblems } from "../libraries/bugs/verdicts.ts";

const FAULTS = ["watch-drop", "compaction", "lease-loss", "lost-response"];
const RUN_MS_MAX = 400_000;

describe.skipIf(lacks(missingLinux()))("run --chaos --faults", () => {
  const rows = ROWS.filter(
    ({ side, bug, install }) => side === "store" && install === undefined && (bug === undefined || FAULTS.includes(bug.fault)),
  );
  const stopping = new AbortController();
  let played: Played;
  const describeRun = (): string => `${played.report}\n${formatResults(played.results)}`;
  beforeAll(async () => {
    played = await playUntilAllMet(rows, { seed: RUN_SEED, faults: FAULTS.join(), signal: stopping.signal });
  }, RUN_MS_MAX);
  afterAll(() => stopping.abort());

  test.each(rows.filter(({ bug }) => bug !== undefined))("names the bug $name", (row) => {
    expect(isNamed(row, played.results), describeRun()).toBe(true);
  });

  test.each(rows.filter(({ bug }) => bug === undefined))("passes the correct client $name", ({ name }) => {
    expect(played.results.filter((result) => result.name === name).map(listProblems), describeRun()).toEqual([[]]);
  });
});
