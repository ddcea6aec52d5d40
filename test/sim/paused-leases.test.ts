// Tier quick: it is cheap for its folder.
import { expect, test } from "vitest";
import { type LeaseId, NO_LEASE } from "../../src/lib/base/index.ts";
import { cluster, MEGABYTE } from "./three-members.ts";
import type { World } from "./world.ts";

test("a lease does not run out while its leader is paused and no other can be elected, but it does afterwards", async () => {
  const { world, leader, follower, outcome } = await cluster();
  const { id } = await outcome(leader.api.leaseGrant({}, { id: NO_LEASE, ttl: 20 }));
  const existsAfter = async (ms: number): Promise<boolean> => {
    await world.run(world.nowMs + ms);
    return follower.member.mvcc.lease(id) !== undefined;
  };
  for (const { clock } of [leader, follower]) clock.pause();
  await world.run(world.nowMs + 60_000);
  for (const { clock } of [leader, follower]) clock.resume();
  expect([await existsAfter(15_000), await existsAfter(10_000)]).toEqual([true, false]);
});

/** Renews every three seconds at whichever member leads, and requires a leader, as etcd's Go client does. Returns how many renewals failed. */
async function keepAlive(world: World, id: LeaseId, forMs: number): Promise<number> {
  let failed = 0;
  for (const endMs = world.nowMs + forMs; world.nowMs < endMs; await world.run(world.nowMs + 3_000)) {
    const leader = world.nodes.find(({ member }) => member?.isLeader);
    if (leader?.api === undefined || leader.member?.health.isLeftBehind) failed++;
    else leader.api.leaseKeepAlive({ requireLeader: true }, id).then(undefined, () => failed++);
  }
  return failed;
}

test("a lease's time starts when the new leader can renew it, which a lagging follower delays", async () => {
  const { world, leader, follower, other, outcome, put, shape } = await cluster();
  shape(other, { delayMs: 1, bytesPerMs: 250 });
  for (let i = 0; i < 120; i++) await put(leader, `key-${i}`, 50_000);
  const { id } = await outcome(leader.api.leaseGrant({}, { id: NO_LEASE, ttl: 10 }));
  world.crash(leader, "kill");
  const [diedMs, { member }] = [world.nowMs, follower];
  await world.run(diedMs + 60_000, () => member.isLeader && member.state.appliedTerm === member.status.term);
  expect(world.nowMs - diedMs).toBeGreaterThan(15_000);
  expect(member.lessor.remaining(member.mvcc, id)).toBeGreaterThanOrEqual(10);
  await keepAlive(world, id, 15_000);
  expect(follower.member.mvcc.lease(id)).toBeDefined();
  await world.run(world.nowMs + 12_000);
  expect(follower.member.mvcc.lease(id)).toBeUndefined();
});

test("a lease does not run out while its leader keeps the term but is too sick to renew it", async () => {
  const { world, nodes, leader, outcome, shape } = await cluster();
  const { term } = leader.member.status;
  const { id } = await outcome(leader.api.leaseGrant({}, { id: NO_LEASE, ttl: 10 }));
  const setDelay = (delayMs: number) => nodes.map((node) => shape(node, { delayMs, bytesPerMs: MEGABYTE }));
  // The delay grows in steps, so that no member ever misses the heartbeats.
  for (const delayMs of [400, 800, 1_200]) {
    setDelay(delayMs);
    await keepAlive(world, id, 1);
  }
  expect(await keepAlive(world, id, 30_000)).toBeGreaterThan(3);
  setDelay(1);
  await keepAlive(world, id, 12_000);
  expect([leader.member.status.term, leader.member.mvcc.lease(id)?.id]).toEqual([term, id]);
  await world.run(world.nowMs + 12_000);
  expect(leader.member.mvcc.lease(id)).toBeUndefined();
});
