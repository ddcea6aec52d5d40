import { expect, test } from "vitest";
import { RUN_SEED, seedsFrom } from "../kit/seeds.ts";
import { SCENARIOS } from "./sweep.ts";
import { cluster, MEGABYTE, type Running } from "./three-members.ts";

// Times here are virtual, so they are exact.

const ON = { earlySuspicion: true };
const EARLY_MS_MAX = 400;

async function settled(settings: object = ON) {
  const started = await cluster(settings);
  const { world, nodes } = started;
  const wait = (ms: number) => world.run(world.nowMs + ms);
  await wait(5_000);
  const terms = () => Math.max(...nodes.map(({ member }) => member.status.term));
  const firstTerm = terms();
  const findLeader = () => nodes.find(({ member }) => member.isLeader && member.status.term === terms()) as Running;
  return {
    ...started,
    wait,
    findLeader,
    countElections: () => terms() - firstTerm,
    async timeFailover(strike: (leader: Running) => void) {
      const [beganMs, leader] = [world.nowMs, findLeader()];
      strike(leader);
      await world.run(beganMs + 10_000, () => ![undefined, leader].includes(findLeader()));
      return world.nowMs - beganMs;
    },
    async stall(node: Running, ms: number) {
      node.clock.pause();
      await wait(ms);
      node.clock.resume();
    },
  };
}
const pause = (node: Running) => node.clock.pause();

test("a frozen or cut-off leader is replaced early, and the next one too", async () => {
  const { timeFailover, cutOff, leader, follower, wait, countElections } = await settled();
  expect(await timeFailover(pause)).toBeLessThan(EARLY_MS_MAX);
  expect(follower.member.history.report().events).toContainEqual(expect.objectContaining({ kind: "leaderLost", reason: "suspected" }));
  await wait(3_000);
  leader.clock.resume();
  await wait(1_000);
  expect(await timeFailover(cutOff)).toBeLessThan(EARLY_MS_MAX);
  expect(countElections()).toBe(2);
});

test.each([{}, { ...ON, leaseReads: true }])("with the settings %j, only the election timeout counts", async (settings) => {
  const { timeFailover } = await settled(settings);
  expect(await timeFailover(pause)).toBeGreaterThan(800);
});

test("leaders that stall again and again cost one election, and the early suspicion returns after them", async () => {
  const { stall, wait, findLeader, countElections, timeFailover } = await settled();
  for (let i = 0; i < 20; i++) {
    await stall(findLeader(), 500);
    await wait(2_030);
  }
  expect(countElections()).toBe(1);
  await wait(60_000);
  expect(await timeFailover(pause)).toBeLessThan(EARLY_MS_MAX);
});

test.each([300, 500, 700, 5_000])("followers that stall together for %i ms do not suspect their leader", async (ms) => {
  const { follower, other, wait, countElections } = await settled();
  for (const node of [follower, other]) node.clock.pause();
  await wait(ms);
  for (const node of [follower, other]) node.clock.resume();
  await wait(2_000);
  for (const { member } of [follower, other])
    expect(member.history.report().events).not.toContainEqual(expect.objectContaining({ reason: "suspected" }));
  // After an election timeout without its followers, the leader steps down by itself.
  if (ms < 1_000) expect(countElections()).toBe(0);
});

test("a follower that alone loses its leader causes no election", async () => {
  const { world, leader, follower, wait, countElections } = await settled();
  world.net.setHole(leader.name, follower.name, true);
  await wait(10_000);
  expect(countElections()).toBe(0);
});

test("a sudden jump to round trips of 600 ms costs at most one election", async () => {
  const { nodes, shape, wait, put, findLeader, countElections } = await settled();
  for (const node of nodes) shape(node, { delayMs: 300, bytesPerMs: MEGABYTE });
  await wait(120_000);
  expect((await put(findLeader(), "k")).error).toBeUndefined();
  expect(countElections()).toBeLessThanOrEqual(1);
});

test("only a leader that is cut off suspects that, and a follower reports a silent leader for a short time", async () => {
  const { wait, cutOff, nodes, leader, world } = await settled();
  const suspicions = () => nodes.map(({ member }) => member.health.suspicion);
  const expecting = (ofLeader: object | undefined, ofOthers: object | undefined) =>
    nodes.map((node) => (node === leader ? ofLeader : ofOthers));
  expect(suspicions()).toEqual(expecting(undefined, undefined));
  cutOff(leader);
  await wait(600);
  expect([suspicions(), leader.member.health.sickness]).toEqual([expecting({ isCutOff: true }, { silentLeader: leader.name }), undefined]);
  await wait(2_000);
  expect(suspicions()).toEqual(expecting({ isCutOff: true }, undefined));
  for (const { name } of nodes) {
    world.net.setHole(leader.name, name, false);
    world.net.setHole(name, leader.name, false);
  }
  await wait(10_000);
  expect(suspicions()).toEqual(expecting(undefined, undefined));
});

test("a leader's suspicion ends with the first message of a follower that was only late", async () => {
  const { wait, leader, follower, other } = await settled();
  for (const node of [follower, other]) node.clock.pause();
  await wait(600);
  expect(leader.member.health.suspicion).toEqual({ isCutOff: true });
  follower.clock.resume();
  await wait(10);
  expect(leader.member.health.suspicion).toBeUndefined();
});

const SEEDS = [...seedsFrom(RUN_SEED, 3).map((seed) => ["safety", seed] as const), ["liveness", RUN_SEED] as const];
test.each(SEEDS)("the scenario %s is clean with early suspicion, with seed %i", async (scenario, seed) => {
  expect((await SCENARIOS[scenario](seed, ON)).violation).toBeUndefined();
});
