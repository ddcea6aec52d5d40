import { expect, test } from "vitest";
import { NO_LEASE } from "../../src/lib/base/index.js";
import { cluster } from "./three-members.js";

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
