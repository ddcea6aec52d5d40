// Tier long: it is a short form of `npm run chaos -- commands`, and the commands have cases in test/integration.
import { describe, expect, test } from "vitest";
import { IS_LONG_RUN } from "../kit/long.ts";
import { missingLinux } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { RUN_SEED } from "../kit/seeds.ts";
import { OWN_PROGRAM, playRound, randomSteps } from "./commands/run.ts";
import { REPAIR, signalled, typed } from "./commands/steps.ts";

const DETACHED = { program: process.env["TRIMAST_CLI"] ?? OWN_PROGRAM, masters: 3, isAttached: false, imitatesMacOs: true };
const ONLY_A_PAUSED_MASTER_SURVIVES = [typed("pause m3"), typed("kill m1 m2"), typed("start --all")];

describe.skipIf(lacks(missingLinux()))("a cluster works, and status tells the truth", { timeout: 600_000 }, () => {
  test.each([
    [
      "after starts beside a paused master, with and without the supervisor",
      DETACHED,
      [signalled("supervisor", "SIGSTOP"), REPAIR].concat(
        ONLY_A_PAUSED_MASTER_SURVIVES,
        signalled("supervisor"),
        ONLY_A_PAUSED_MASTER_SURVIVES.slice(1),
      ),
    ],
    ["after simultaneous starts", { ...DETACHED, masters: 1 }, [typed("kill m1"), typed("up --detach", "up --detach", "start m1")]],
    ["after the nodes of a foreground up have died", { ...DETACHED, masters: 1, isAttached: true }, [signalled("nodes-1")]],
  ])("%s", async (_, options, steps) => {
    expect((await playRound(options, () => steps)).failure).toBeUndefined();
  });

  if (IS_LONG_RUN)
    test("after random commands", async () => {
      const options = { ...DETACHED, isAttached: RUN_SEED % 3 === 2 };
      expect((await playRound(options, (session) => randomSteps(session, RUN_SEED, 6))).failure).toBeUndefined();
    });
});
