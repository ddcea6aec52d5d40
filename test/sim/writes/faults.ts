import type { Random } from "../../../src/lib/base/index.ts";
import { pick } from "../weather.ts";
import { MASTERS, type Surroundings, sleep } from "./client.ts";

export type Harm = "kill" | "pause" | "cut off" | "hang the disk of" | "slow down";
/** With this one-way delay to its peers, a master's cache lags, but the master stays in service. */
export const SLOW_LINK_MS = 400;

/** The faults that a driver can inject into its masters. */
export interface Harms {
  leader(): Promise<number>;
  begin(harm: Harm, master: number): Promise<void>;
  /** Called when a fault has begun, with the master that led until then. */
  struck?(leader: number): void;
  /** Resolves when all masters run again, without faults. */
  heal(): Promise<void>;
}

/** A master that is cut off, or whose disk hangs, steps aside. */
export const FAULTS = {
  "pause followers": { harm: "pause", victims: "followers" },
  "cut off leader": { harm: "cut off", victims: "leader" },
  "kill leader": { harm: "kill", victims: "leader" },
  "slow down follower": { harm: "slow down", victims: "follower" },
  "hang the disk of follower": { harm: "hang the disk of", victims: "follower" },
  "pause leader": { harm: "pause", victims: "leader" },
  "kill followers": { harm: "kill", victims: "followers" },
  "cut off follower": { harm: "cut off", victims: "follower" },
  "hang the disk of leader": { harm: "hang the disk of", victims: "leader" },
  "kill follower": { harm: "kill", victims: "follower" },
  "cut off followers": { harm: "cut off", victims: "followers" },
  "pause follower": { harm: "pause", victims: "follower" },
} as const satisfies Record<string, { readonly harm: Harm; readonly victims: "leader" | "follower" | "followers" }>;
export type Fault = keyof typeof FAULTS;
export const FAULT_NAMES = Object.keys(FAULTS) as readonly Fault[];

/** The outage outlasts both the store's request timeout and the apiserver's timeout for store calls. */
const NO_QUORUM_MS = 10_000;
const HARM_MS = { min: 1_500, spread: 2_500 };
const CALM_MS = { min: 800, spread: 1_200 };

/** Injects one fault, heals it, and gives the masters time to recover. */
export async function strike(around: Surroundings, harms: Harms, fault: Fault, random: Random): Promise<void> {
  const { harm, victims } = FAULTS[fault];
  const leader = await harms.leader();
  const followers = MASTERS.filter((master) => master !== leader);
  const chosen = { leader: [leader], follower: [pick(random, followers)], followers }[victims];
  around.count(`fault: ${fault}`);
  around.note(`${fault}: ${chosen.map((master) => `m${master + 1}`).join(" ")}`);
  await Promise.all(chosen.map((master) => harms.begin(harm, master)));
  harms.struck?.(leader);
  await sleep(around, victims === "followers" ? NO_QUORUM_MS : HARM_MS.min + random.below(HARM_MS.spread));
  await harms.heal();
  around.note("everything heals");
  await calm(around, random);
}
export const calm = (around: Surroundings, random: Random): Promise<void> => sleep(around, CALM_MS.min + random.below(CALM_MS.spread));
