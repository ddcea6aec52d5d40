import { expect, test } from "vitest";
import { copyOf, putBack } from "./damage.ts";
import { cluster } from "./three-members.ts";

test("the quorum's age outlives a rolling restart, and begins again after a loss, during which the silent members are named", async () => {
  const { world, nodes, leader, follower, other } = await cluster();
  const pass = (ms: number) => world.run(world.nowMs + ms);
  await pass(30_000);
  for (const node of nodes) {
    world.crash(node, "kill");
    void world.start(node);
    await pass(2_000);
  }
  for (const { member } of nodes) expect(member.quorum.ageMs).toBeGreaterThan(30_000);
  for (const node of [follower, other]) world.crash(node, "kill");
  await pass(10_000);
  expect(leader.member.quorum.ageMs).toBe(0);
  expect(leader.member.quorum.deadlock).toEqual({ silent: [follower.name, other.name], incomplete: [] });
  void world.start(follower);
  await pass(3_000);
  expect(leader.member.quorum.deadlock).toBeUndefined();
  expect(leader.member.quorum.ageMs).toBeLessThan(3_000);
});

test("members that follow a move do not follow a copy while the original answers, also when the copy greets them first", async () => {
  const { world, leader, follower, other, put } = await cluster({ followsMoves: true });
  const copy = world.addDouble(follower);
  putBack(copy, copyOf(follower));
  void world.start(copy);
  world.net.shape(other.name, follower.name, { delayMs: 700 });
  world.crash(other, "kill");
  void world.start(other);
  await world.run(world.nowMs + 10_000);
  world.net.heal();
  for (const node of [copy, leader]) world.crash(node, "kill");
  await world.run(world.nowMs + 3_000);
  expect(await put(follower, "k")).not.toHaveProperty("error");
});
