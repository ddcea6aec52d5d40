import { describe, expect, test } from "vitest";
import { RUN_SEED, seedsFrom, seedsOf } from "../../kit/seeds.ts";
import { violation } from "../../kit/violation.ts";
import { BUGS, type Bug, type RunResult, runRaftSeed } from "./run.ts";

const SEEDS = Number(process.env["RAFT_SIM_SEEDS"] ?? 50);
const FIRST_SEED = Number(process.env["RAFT_SIM_FIRST_SEED"] ?? 1);
const RUN_SEEDS = 20;
const CANARY_SEEDS_MAX = 500;

function play(seed: number, hasLosses = false): RunResult {
  try {
    return runRaftSeed(seed, { hasLosses });
  } catch (error) {
    throw new Error(`${violation(`seed ${seed} of the raft simulator`)}: ${String(error)}`, { cause: error });
  }
}

describe("raft in seeded worlds", () => {
  test(`seeds ${FIRST_SEED} to ${FIRST_SEED + SEEDS - 1} keep the paper's promises, and get work done`, () => {
    const total = { acknowledged: 0, reads: 0, leaders: 0, snapshots: 0, changes: 0, discards: 0, refusals: 0, lostTerms: 0 };
    for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      const result = play(seed);
      for (const key of Object.keys(total) as (keyof typeof total)[]) total[key] += result[key];
    }
    if (process.env["RAFT_SIM_SEEDS"] !== undefined) process.stdout.write(`${JSON.stringify(total)}\n`);
    if (SEEDS < 50) return;
    // A world in which nothing happens proves nothing.
    expect(total.acknowledged).toBeGreaterThan(100 * SEEDS);
    expect(total.reads).toBeGreaterThan(20 * SEEDS);
    expect(total.leaders).toBeGreaterThan(3 * SEEDS);
    expect(total.snapshots).toBeGreaterThan(SEEDS / 2);
    expect(total.discards).toBeGreaterThan(SEEDS);
    expect(total.refusals).toBeGreaterThan(SEEDS);
    expect(total.lostTerms).toBeGreaterThan(0);
    expect(total.changes).toBeGreaterThan(SEEDS);
  });

  test(`so do ${RUN_SEEDS} seeds from ${RUN_SEED}, and the pinned ones`, () => {
    expect(seedsOf("raft", RUN_SEEDS).reduce((sum, seed) => sum + play(seed).acknowledged, 0)).toBeGreaterThan(0);
  });

  test("logs that are torn or shortened, on any number of members and beside changes of membership, cost no committed entry", () => {
    expect(seedsFrom(FIRST_SEED, SEEDS).reduce((sum, seed) => sum + play(seed, true).leaders, 0)).toBeGreaterThan(SEEDS);
  });

  test("the same seed gives the same trace", () => {
    for (const seed of [7, 42, 99]) expect(runRaftSeed(seed)).toEqual(runRaftSeed(seed));
    expect(runRaftSeed(7).hash).not.toBe(runRaftSeed(8).hash);
  });
});

/** A seed that catches each mistake, and what it breaks; caught by anything else, it would be the world that is wrong. */
const BROKEN: Readonly<Record<Bug, { readonly seed: number; readonly breaks: RegExp }>> = {
  voteForgotten: { seed: 3, breaks: /two leaders in term|lacks committed entry/ },
  acknowledgedBeforeSync: { seed: 2, breaks: /two leaders in term|lacks committed entry|commits entry|applies another entry/ },
  readJoinsSentRound: { seed: 6, breaks: /stale read/ },
  readBeforeOwnCommit: { seed: 2, breaks: /stale read/ },
  commitByOldTerm: { seed: 88, breaks: /lacks committed entry|commits entry/ },
  lossesUnlimited: { seed: 24, breaks: /lacks committed entry/ },
  voteForAnyLog: { seed: 9, breaks: /lacks committed entry/ },
};

describe("canaries", () => {
  test.each(Object.keys(BUGS) as Bug[])("%s is caught", (bug) => {
    expect(caughtAt(bug)?.message ?? "not caught").toMatch(BROKEN[bug].breaks);
  });
});

function caughtAt(bug: Bug): { readonly seed: number; readonly message: string } | undefined {
  for (const seed of [BROKEN[bug].seed, ...seedsFrom(1, CANARY_SEEDS_MAX)]) {
    try {
      runRaftSeed(seed, { bug });
    } catch (error) {
      return { seed, message: String(error) };
    }
  }
  return undefined;
}
