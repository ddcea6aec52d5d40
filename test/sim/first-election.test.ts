import { expect, test } from "vitest";
import { LEADERLESS_RETRY_MS } from "../../src/store/etcd/member/limits.ts";
import { World } from "./world.ts";

const START_MS = 3_000;

test.each([1, 2, 3])("a new cluster elects its leader as soon as its links are up, without a second campaign: seed %i", async (seed) => {
  const world = new World({ seed, members: 3 });
  for (const node of world.nodes) void world.start(node);
  const findLeader = () => world.nodes.find(({ member }) => member?.isLeader)?.member;
  await world.run(START_MS, () => world.nodes.every(({ member }) => member !== undefined));
  const openedMs = world.nowMs;
  await world.run(START_MS, () => findLeader() !== undefined);
  expect(world.nowMs - openedMs).toBeLessThan(LEADERLESS_RETRY_MS);
});
