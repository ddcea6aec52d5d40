import { spawnSync } from "node:child_process";

/** The randomized tests that use the run's seed: simulator scenarios and chaos campaigns. */
export type Campaign =
  | ("safety" | "starts" | "liveness" | "kubernetes" | "writes" | "simulated loops" | "guarantees" | "raft")
  | ("store" | "definitions" | "disks" | "loops" | "nodes" | "traffic" | "volumes" | "watches" | "webhooks" | "real writes");

/** Every run replays these seeds, which once found a bug. A property test's counterexample becomes a separate test instead. */
const PINNED: readonly { readonly campaign: Campaign; readonly seed: number; readonly found: string }[] = [
  { campaign: "safety", seed: 202, found: "a member without its log waited for a leader that needed its vote" },
  { campaign: "safety", seed: 2141, found: "a snapshot that was never begun counted as sent" },
  { campaign: "safety", seed: 2142, found: "a replay raised an alarm again that was disarmed" },
  { campaign: "safety", seed: 154688885, found: "the checker wanted a verdict about a successor from an old member without a state" },
  { campaign: "safety", seed: 161357404, found: "the late end of a fault healed a disk that the accident had filled" },
  { campaign: "safety", seed: 122776, found: "voters with torn logs split the vote in term after term over slow links" },
  { campaign: "starts", seed: 500565, found: "force did not ask a member that had been added since the last checkpoint" },
  { campaign: "starts", seed: 500791, found: "the checker took a verdict that had been overruled for the next one" },
  { campaign: "starts", seed: 500893, found: "the checker took the leaders of two clusters with different IDs for those of one" },
  { campaign: "starts", seed: 501008, found: "the checker wanted a second founding to go on that cannot tell itself from an old copy" },
  { campaign: "starts", seed: 240382280, found: "a peer that died between two replies counted as restored, and stopped a sound member" },
  { campaign: "liveness", seed: 88221491, found: "a probe that left just before a link became slow delayed the notice of it" },
  { campaign: "liveness", seed: 72890408, found: "the checker counted the last append of a deposed leader as catch-up traffic" },
  {
    campaign: "liveness",
    seed: 700023,
    found: "a leader with a slow disk never handed over, because each response came between two stalls",
  },
  { campaign: "safety", seed: 119366925, found: "under a leader of 0.3.0, a torn log's floor stays until the next term" },
  { campaign: "guarantees", seed: 42464066, found: "a suspended Job released a pod that had just succeeded, and ran its index again" },
];

/** Seeds have 32 bits. This limit leaves room for a sweep to count up from the run's seed. */
const SEED_MAX = 2 ** 31 - 1;
const HASH_DIGITS = 7;
/** `npm run test:change` plays this seed, and so does a run without Git. It is above the simulators' own fixed seeds. */
const FIXED_SEED = 122_930_838;

/** Returns `TRIMAST_SEED`, or the first digits of the Git hash of src/, so that a commit always runs with the same seeds. */
export function seedOfRun(env: NodeJS.ProcessEnv): number {
  const given = env["TRIMAST_SEED"];
  if (given === undefined) {
    // A contributor's failure must come from the change, and not from the new seeds that any change of src/ brings.
    if (env["npm_lifecycle_event"] === "test:change") return FIXED_SEED;
    const { status, stdout } = spawnSync("git", ["rev-parse", "HEAD:src"], { encoding: "utf8" });
    return status === 0 ? Number.parseInt(stdout.slice(0, HASH_DIGITS), 16) : FIXED_SEED;
  }
  if (!/^\d+$/.test(given) || Number(given) > SEED_MAX) throw new Error(`TRIMAST_SEED is "${given}": give a number from 0 to ${SEED_MAX}`);
  return Number(given);
}

export const RUN_SEED = seedOfRun(process.env);

/** The campaign's pinned seeds, then `count` seeds that begin at the run's. */
export const seedsOf = (campaign: Campaign, count = 1): readonly number[] => [
  ...PINNED.filter((each) => each.campaign === campaign).map(({ seed }) => seed),
  ...seedsFrom(RUN_SEED, count),
];
export const seedsFrom = (first: number, count: number): readonly number[] => Array.from({ length: count }, (_, i) => first + i);
