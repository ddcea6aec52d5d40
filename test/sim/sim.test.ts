import { describe, expect, test } from "vitest";
import { BUGS, type Bug } from "./bugs.js";
import { lastRelease } from "./last-release.js";
import { runSeed } from "./scenario.js";
import { SICKNESSES } from "./sicknesses.js";
import { sweep } from "./sweep.js";

const SEEDS = 300;
const SICK_SEEDS = 150;
const CANARY_SEEDS_MAX = 1_500;
/** Time in these worlds is virtual: how long they take is the machine's matter. */
const REAL = { timeout: 900_000 };
/** A world in which a fault never strikes proves nothing about it. */
const FAULTS = [
  ...["crash", "leaderCrash", "powerCut", "crashAtDiskCall", "crashInStart", "crashInInstallation", "cleanStop", "pause"],
  ...["partition", "reset", "isolatedLeader", "diskError", "slowLink", "hungDisk", "membership", "release", "forcedNewCluster"],
  ...["damage", "damageWhileRunning", "damageOfTheOnlyCopy", "olderCopy", "olderState"],
];

describe("whole clusters in virtual time", () => {
  test("the same seed gives the same trace", async () => {
    const [a, b] = [await runSeed(42), await runSeed(42)];
    expect(b.fingerprint).toBe(a.fingerprint);
    expect(b.trace).toEqual(a.trace);
  });

  test("different seeds give different traces", async () => {
    expect((await runSeed(1)).fingerprint).not.toBe((await runSeed(2)).fingerprint);
  });

  test(`${SEEDS} seeds of crashes, damage, partitions, upgrades and membership changes run clean`, REAL, async () => {
    const counts = new Map<string, number>();
    const found = await sweep({ from: 1, to: SEEDS, counts });
    expect(found?.report ?? "clean").toBe("clean");
    expect(FAULTS.filter((fault) => !counts.has(fault))).toEqual([]);
  });

  test(`in ${SICK_SEEDS} seeds with a sick minority the healthy members serve in time, and the sick ones say so`, REAL, async () => {
    const counts = new Map<string, number>();
    const found = await sweep({ from: 1, to: SICK_SEEDS, counts, scenario: "liveness" });
    expect(found?.report ?? "clean").toBe("clean");
    const wanted = Object.keys(SICKNESSES).flatMap((name) => [`${name} leader`, `${name} follower`]);
    expect(wanted.filter((sickness) => !counts.has(sickness))).toEqual([]);
  });

  test("with each sickness of their master, a client, its informer and a node go on at another, and a pod runs", REAL, async () => {
    const found = await sweep({ from: 1, to: 2 * Object.keys(SICKNESSES).length, scenario: "kubernetes" });
    expect(found?.report ?? "clean").toBe("clean");
  });
});

describe("canaries: each way to break a member is caught", () => {
  for (const bug of Object.keys(BUGS).filter((name): name is Bug => name !== "none")) {
    const { says, seed, caughtAs = /./, scenario } = BUGS[bug];
    test(says, REAL, async ({ skip }) => {
      if (bug === "stampedTooNew" && lastRelease() === undefined) skip("this clone lacks the last release");
      const known = seed === undefined ? undefined : await sweep({ from: seed, to: seed, bug, scenario });
      const found = known ?? (await sweep({ from: 1, to: CANARY_SEEDS_MAX, bug, scenario }));
      expect(found?.message ?? `not caught in ${CANARY_SEEDS_MAX} seeds`).toMatch(found === undefined ? "caught by a checker" : caughtAs);
    });
  }
});
