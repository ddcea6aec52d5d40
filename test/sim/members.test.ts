import { expect, test } from "vitest";
import type { MemberId } from "../../src/lib/base/index.ts";
import { MemberApi } from "../../src/store/etcd/member/index.ts";
import { SWEEP_MS } from "../../src/store/etcd/member/limits.ts";
import { copyOf, putBack } from "./damage.ts";
import { cluster, type Running } from "./three-members.ts";
import { World } from "./world.ts";

/** With the time after which members count as healthy. */
const START_MS = 10_000;
const ROUNDS = 20;
/** A change and its undoing: a few ways and syncs each. */
const SOON_MS = 200;

test("members measure the way to each other", async () => {
  const world = new World({ seed: 6, members: 3 });
  for (const node of world.nodes) void world.start(node);
  await world.run(START_MS * 2);
  expect(world.roundTripsMs.length).toBeGreaterThanOrEqual(6);
  for (const ms of world.roundTripsMs) expect(ms).toBeGreaterThan(0);
});

test("a learner that one follower added is removed through another at once", async () => {
  const world = new World({ seed: 5, members: 3 });
  for (const node of world.nodes) void world.start(node);
  await world.run(START_MS);
  const [one, other] = world.nodes.flatMap(({ member }) => (member === undefined || member.isLeader ? [] : [new MemberApi(member)]));
  if (one === undefined || other === undefined) throw new Error("no followers");
  const change = async (round: number): Promise<void> => {
    const { member } = await one.memberAdd({}, { peerUrls: [`http://127.0.0.1:${1_000 + round}`], isLearner: true });
    await other.memberRemove({}, member.id);
  };
  for (let round = 0; round < ROUNDS; round++) {
    const beganMs = world.nowMs;
    let outcome: unknown = "nothing";
    void change(round).then(
      () => {
        outcome = "changed";
      },
      (error: unknown) => {
        outcome = error;
      },
    );
    await world.run(beganMs + 10_000, () => outcome !== "nothing");
    expect(outcome).toBe("changed");
    expect(world.nowMs - beganMs).toBeLessThan(SOON_MS);
  }
});

test.each([
  ["leader", "leader"],
  ["leader", "other"],
  ["follower", "follower"],
  ["follower", "other"],
] as const)("a %s that is removed through the %s turns its clients away at its next health check", async (role, through) => {
  const members = await cluster();
  const { world, outcome, other, put } = members;
  const { member, api } = members[role];
  await world.run(world.nowMs + START_MS);
  expect(await outcome(members[through].api.memberRemove({ requireLeader: true }, member.id))).not.toHaveProperty("error");
  await world.run(world.nowMs + SOON_MS + SWEEP_MS);
  expect(member.health.sickness).toBe("noLeader");
  expect(await outcome(api.memberList({ requireLeader: true }, { linearizable: true }), SOON_MS)).toEqual({ error: "noLeader" });
  expect(await put(other, "k")).not.toHaveProperty("error");
});

test("a removed leader has not left the cluster while it still hands over", async () => {
  const { world, leader, cutOff } = await cluster();
  const { member, api } = leader;
  await world.run(world.nowMs + START_MS);
  void api.memberRemove({}, member.id);
  await world.run(world.nowMs + SOON_MS, () => member.state.members.wasRemoved(member.id));
  cutOff(leader);
  expect([member.state.members.wasRemoved(member.id), member.isLeader, member.health.hasLeftCluster]).toEqual([true, true, false]);
  await world.run(world.nowMs + START_MS);
  expect(member.health.hasLeftCluster).toBe(true);
});

test("a copy of the only voter elects itself, and the learner does not follow it", async () => {
  const world = new World({ seed: 5, members: 1 });
  const [voter] = world.nodes as [Running];
  void world.start(voter);
  await world.run(START_MS);
  let added: { id: MemberId } | undefined;
  void voter.api.memberAdd({}, { peerUrls: ["http://m2:2380"], isLearner: true }).then(({ member }) => {
    added = member;
  });
  await world.run(world.nowMs + START_MS, () => added !== undefined);
  const learner = world.addJoiner(added?.id as MemberId, 1) as Running;
  void world.start(learner);
  await world.run(world.nowMs + START_MS);
  const { term } = voter.member.status;
  expect(learner.member.status).toMatchObject({ leader: voter.id, term });

  const copy = world.addDouble(voter) as Running;
  putBack(copy, copyOf(voter));
  void world.start(copy);
  await world.run(world.nowMs + START_MS);
  expect(world.violation).toBeUndefined();
  expect(copy.member.status.term).toBeGreaterThan(term);
  expect(learner.member.status.term).toBe(term);
});
