// Checks that the simulator triggers every recovery rule. A rule that never fires is untested, however many seeds pass.
import { expect, test } from "vitest";
import { RULES, type Rule } from "../../src/store/etcd/member/index.js";
import { seedsFrom } from "../kit/seeds.js";
import { expectClean } from "./clean.js";

const SEEDS_MAX = 300;
/** Maps each rule to a seed that triggers it. */
const PINNED: Readonly<Record<Rule, number>> = {
  failedRepairRemoved: 65,
  floorAtStart: 1,
  floorLowered: 1,
  floorReached: 1,
  forced: 2,
  formerLeaderTrusted: 9,
  incarnationAdopted: 3,
  logRewritten: 1,
  lossRevealed: 27,
  objectionAfterLoss: 5,
  objectionInDoubt: 9,
  objectionSpendsVote: 7,
  objectionWithoutState: 23,
  otherIncarnationRefused: 3,
  repairDelayed: 65,
  repairVerified: 1,
  roomAlarmEnded: 8,
  roomAlarmRaised: 8,
  secondProcessRefused: 23,
  snapshotDelayed: 2,
  snapshotWithoutRoom: 16,
  stateGivenUp: 16,
  stateReplayed: 39,
  tooManyLosses: 6,
  unanimousOverride: 54,
};

const played = new Map<number, ReadonlyMap<string, number>>();

/** Tries the pinned seed and then searches, because a code change can alter what a seed does. */
async function findSeed(rule: Rule): Promise<number | undefined> {
  for (const seed of [PINNED[rule], ...seedsFrom(1, SEEDS_MAX)]) {
    if (!played.has(seed)) played.set(seed, await expectClean("safety", [seed]));
    if (played.get(seed)?.has(`rule ${rule}`)) return seed;
  }
  return undefined;
}

for (const rule of Object.keys(RULES) as Rule[]) {
  test(RULES[rule], async () => {
    const seed = await findSeed(rule);
    expect(seed, `it decides in none of ${SEEDS_MAX} seeds`).toBeDefined();
    if (seed !== PINNED[rule]) console.log(`${rule} no longer decides in seed ${PINNED[rule]}: pin seed ${seed}`);
  });
}
