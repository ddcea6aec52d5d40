// Tier quick: it is cheap for its folder.
import { expect, test } from "vitest";
import { type Node, World } from "./world.ts";

const START_MS = 3_000;
/** Two ways there and back, at 3 ms each, and what a busy schedule adds. */
const TWO_ROUNDS_MS = 15;

test("a read that comes while a round is on its way has the next one at once, though nobody else asks for anything", async () => {
  const world = new World({ seed: 3, members: 3 });
  for (const node of world.nodes) void world.start(node);
  await world.run(START_MS);
  const leader = world.nodes.find((n) => n.member?.isLeader)?.member;
  if (leader === undefined) throw new Error("no leader");
  // With one follower there is no second answer to a round, which would wake the leader by chance.
  world.crash(world.nodes.find((n) => n.member !== leader) as Node, "kill");
  await world.run(world.nowMs + 100);
  for (let i = 0; i < 10; i++) {
    const beganMs = world.nowMs;
    let endedMs: number | undefined;
    void leader.readable({});
    // The first round has left.
    world.schedule.after(0.1, () => {
      void leader.readable({}).then(() => {
        endedMs = world.nowMs;
      });
    });
    await world.run(beganMs + 1_000, () => endedMs !== undefined);
    expect((endedMs ?? Number.POSITIVE_INFINITY) - beganMs).toBeLessThan(TWO_ROUNDS_MS);
    await world.run(world.nowMs + 37);
  }
});
