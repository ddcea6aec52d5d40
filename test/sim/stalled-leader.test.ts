// Tier quick: it is cheap for its folder.
import { expect, test } from "vitest";
import { cluster } from "./three-members.ts";

const HANGS = Number.POSITIVE_INFINITY;

test.each([
  { syncsMs: [6_000, 0, "down"], serves: true },
  { syncsMs: [6_000, 3_000, 6_500], serves: true },
  { syncsMs: [6_000, 0, 6_500], serves: true },
  { syncsMs: [HANGS, 0, "down"], serves: false },
] as const)("with syncs of $syncsMs ms the leader stays, because no election would end", async ({ syncsMs, serves }) => {
  const { world, leader, follower, other, put } = await cluster();
  await world.run(world.nowMs + 5_000);
  const { term } = leader.member.status;
  for (const [i, node] of [leader, follower, other].entries()) {
    const ms = syncsMs[i] ?? 0;
    if (ms === "down") world.crash(node, "kill");
    else if (ms === HANGS) node.latency.hang();
    else node.latency.slow(ms);
  }
  for (let round = 0; round < 3; round++) {
    expect((await put(follower, "k")).error === undefined).toBe(serves);
    await world.run(world.nowMs + 2_000);
  }
  expect([leader.member.isLeader, follower.member.status.term]).toEqual([true, term]);
});
