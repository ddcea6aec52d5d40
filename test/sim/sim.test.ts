import { describe, expect, test } from "vitest";
import { seedsFrom } from "../kit/seeds.js";
import { ACCIDENTS } from "./accidents.js";
import { expectClean } from "./clean.js";
import { earlierRelease, LAST_VERSION } from "./earlier-releases.js";
import { ENDINGS } from "./endings.js";
import { runSeed } from "./scenario.js";
import { SICKNESSES } from "./sicknesses.js";
import { HISTORIES } from "./starts/histories.js";

const SEEDS = 300;
const SICK_SEEDS = 150;
const STARTS_SEEDS = 4 * Object.keys(HISTORIES).length;
/** Time in these worlds is virtual: how long they take is the machine's matter. */
const REAL = { timeout: 900_000 };
/** A world in which a fault never strikes proves nothing about it. */
const FAULTS = [
  ...["crash", "leaderCrash", "powerCut", "crashAtDiskCall", "crashInStart", "crashInInstallation", "cleanStop", "pause"],
  ...["partition", "reset", "isolatedLeader", "diskError", "slowLink", "hungDisk", "membership", "release", "tornWrite", "demotion"],
  ...["damage", "damageWhileRunning", "damageOfTheOnlyCopy", "olderCopy", "olderState", "membershipBesideDamage"],
  ...(earlierRelease(LAST_VERSION) === undefined ? [] : ["damageOnLastRelease"]),
  ...Object.keys({ ...ACCIDENTS, ...ENDINGS }),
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

  // Beside real clusters on two cores, these seeds come close to the usual limit.
  test(`${SEEDS} seeds of crashes, damage, partitions, upgrades and membership changes run clean`, {
    timeout: 3 * REAL.timeout,
  }, async () => {
    const counts = await expectClean("safety", seedsFrom(1, SEEDS));
    expect(FAULTS.filter((fault) => !counts.has(fault))).toEqual([]);
  });

  test(`${STARTS_SEEDS} seeds of starts with lost disks, old flags, force and changes of members run clean`, REAL, async () => {
    const counts = await expectClean("starts", seedsFrom(0, STARTS_SEEDS));
    const rules = ["directoryWiped", "oldCopy", "secondBootstrap", "removedByPeers", "removed", "quorumNotLost", "replaced", "keptQuorum"];
    expect([...Object.keys(HISTORIES), ...rules.map((rule) => `rule ${rule}`)].filter((name) => !counts.has(name))).toEqual([]);
  });

  test(`in ${SICK_SEEDS} seeds with a sick minority the healthy members serve in time, and the sick ones say so`, REAL, async () => {
    const counts = await expectClean("liveness", seedsFrom(1, SICK_SEEDS));
    const wanted = Object.keys(SICKNESSES).flatMap((name) => [`${name} leader`, `${name} follower`]);
    expect(wanted.filter((sickness) => !counts.has(sickness))).toEqual([]);
  });

  test("with each sickness of their master, a client, its informer and a node go on at another, and a pod runs", REAL, async () => {
    await expectClean("kubernetes", seedsFrom(1, 2 * Object.keys(SICKNESSES).length));
  });
});
