import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as CLUSTER_LIMITS from "../../../src/cluster/limits/index.ts";
import { type Fleet, joinLines } from "../../kit/fleet.ts";
import { until } from "../../kit/until.ts";
import type { Recovery } from "./clients.ts";

export interface Year {
  readonly fleet: Fleet;
  /** The masters that are members. */
  masters: readonly string[];
  /** The running master on which commands are executed. */
  home: string;
  recovery?: Recovery;
}

export interface Step {
  readonly name: string;
  /** Whether the cluster keeps its quorum throughout the step. */
  readonly hasMajority: boolean;
  run(year: Year): Promise<unknown>;
}

export const pointerOf = (fleet: Fleet): string => join(fleet.directory, "home");
export function moveHome(year: Year, name: string): void {
  year.home = name;
  writeFileSync(pointerOf(year.fleet), year.fleet.dataDir(name));
}

/** A machine stays off long enough for its peers to notice, and for the clients to be measured without it. */
const OFF_MS = 10_000;
const wait = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Commands that only observe, or stand in for a power cut, must not take the cores from what is measured. Each costs about a second of CPU. */
const NICE = ["nice", "-n", "19"];
const POLL_MS = 2_000;
const pollStatus = (fleet: Fleet, on: string) => wait(POLL_MS).then(() => fleet.status(on, NICE));

/** A real power cut also removes containers, network links and rules, which `uninstall --keep-data` imitates. */
async function losePower({ fleet }: Year, names: readonly string[]): Promise<void> {
  await Promise.all(names.map((name) => fleet.powerOff(name)));
  await wait(OFF_MS);
  for (const name of names) await fleet.run(name, [...NICE, ...fleet.command("uninstall", "--keep-data", "--yes")]);
}

/**
 * Clients are recreated when they get another master's credentials, and start at their first endpoint. This must finish before the
 * fault, or one measured wait would include two failovers.
 */
const NEW_CREDENTIALS_MS = 3_000;

/** Moves `year.home` to a master that is not the leader, and returns the leader's name. */
async function takeLeader(year: Year): Promise<string> {
  const leader = (await year.fleet.status(year.home)).quorum.leader ?? "";
  moveHome(year, year.masters.find((name) => name !== leader) ?? "");
  await wait(NEW_CREDENTIALS_MS);
  return leader;
}

async function grow(year: Year, names: readonly string[]): Promise<void> {
  for (const name of names) {
    await year.fleet.join(name, await year.fleet.invite(year.home));
    year.masters = [...year.masters, name];
    await settle(year);
  }
}

async function shrink(year: Year, count: number): Promise<void> {
  while (year.masters.length > count) {
    const name = await takeLeader(year);
    await year.fleet.trimast(year.home, "remove", name);
    year.masters = year.masters.filter((other) => other !== name);
    await year.fleet.stop(name);
    await year.fleet.trimast(name, "uninstall", "--yes");
    await settle(year);
  }
}

export function settle({ fleet, home, masters: { length } }: Year): Promise<unknown> {
  const learners = 1 - (length % 2);
  return fleet.expectMembers(home, length - learners, learners, () => pollStatus(fleet, home));
}

async function recover(year: Year): Promise<void> {
  const { fleet, home } = year;
  const lost = year.masters.filter((name) => name !== home);
  // The survivor falls behind first, so that there are writes to lose.
  fleet.lan.setLink(home, "down");
  await wait(OFF_MS);
  await losePower(year, lost);
  fleet.lan.setLink(home, "up");
  const text = await fleet.trimast(home, "recover", "--yes");
  const revision = Number(/up to revision (\d+)/.exec(text)?.[1]);
  year.recovery = { revision, nextRevision: revision + CLUSTER_LIMITS.RESTORE_REVISION_BUMP };
  fleet.powerOn(home);
  await fleet.expectMembers(home, 1);
  for (const [at, name] of lost.entries()) {
    fleet.powerOn(name);
    await until(`${name} is refused`, () => fleet.staysDown(name));
    await fleet.join(name, joinLines(text)[at] ?? []);
  }
}

export const STEPS: readonly Step[] = [
  { name: "grow from 1 to 3", hasMajority: true, run: (year) => grow(year, ["b", "c"]) },
  { name: "grow to 5", hasMajority: true, run: (year) => grow(year, ["d", "e"]) },
  {
    name: "the leader loses power",
    hasMajority: true,
    run: async (year) => {
      const leader = await takeLeader(year);
      await losePower(year, [leader]);
      year.fleet.powerOn(leader);
    },
  },
  {
    name: "all masters lose power",
    hasMajority: false,
    run: async (year) => {
      await losePower(year, year.masters);
      for (const name of year.masters.toReversed()) year.fleet.powerOn(name);
    },
  },
  { name: "shrink to 3", hasMajority: true, run: (year) => shrink(year, 3) },
  {
    name: "the leader's disk is wiped",
    hasMajority: true,
    run: async (year) => {
      const leader = await takeLeader(year);
      await losePower(year, [leader]);
      rmSync(year.fleet.dataDir(leader), { recursive: true });
      year.fleet.lan.setLink(leader, "up");
      await year.fleet.join(leader, await year.fleet.invite(year.home));
    },
  },
  {
    name: "the leader's address changes",
    hasMajority: true,
    run: async (year) => {
      const address = "10.79.0.20";
      year.fleet.changeAddress(await takeLeader(year), address);
      await until("the others know it", async () =>
        (await pollStatus(year.fleet, year.home)).members.some((m) => m.peerUrl.includes(`${address}:`)),
      );
    },
  },
  { name: "rolling restart", hasMajority: true, run: ({ fleet, home }) => fleet.trimast(home, "restart", "--rolling") },
  { name: "rotate tokens", hasMajority: true, run: ({ fleet, home }) => fleet.trimast(home, "rotate", "tokens") },
  { name: "rotate authority", hasMajority: true, run: ({ fleet, home }) => fleet.trimast(home, "rotate", "authority") },
  { name: "two of three are lost; recover", hasMajority: false, run: recover },
  { name: "shrink to 1", hasMajority: true, run: (year) => shrink(year, 1) },
];
