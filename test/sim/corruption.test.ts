import { expect, test } from "vitest";
import { utf8 } from "../../src/lib/base/index.ts";
import { putRequest } from "../../src/store/etcd/api/index.ts";
import { MemberApi, type StoreMember } from "../../src/store/etcd/member/index.ts";
import { findOtherData } from "../../src/store/etcd/member/upkeep/corruption.ts";
import { World } from "./world.ts";

const START_MS = 3_000;
const SETTLE_MS = 20_000;

/** Three members that have a key, and one of which has another value for it at the same revision. */
async function withOtherData(): Promise<{ readonly world: World; readonly bad: StoreMember; readonly leader: StoreMember }> {
  const world = new World({ seed: 11, members: 3 });
  for (const node of world.nodes) void world.start(node);
  await world.run(START_MS);
  const members = world.nodes.flatMap(({ member }) => (member === undefined ? [] : [member]));
  const leader = members.find((m) => m.isLeader);
  const bad = members.find((m) => !m.isLeader);
  if (leader === undefined || bad === undefined) throw new Error("no leader");
  const put = (value: string) => putRequest({ key: utf8("k"), value: utf8(value) });
  await settled(world, new MemberApi(leader).put({}, put("as all have it")));
  await world.run(world.nowMs + START_MS);
  for (const member of members) member.mvcc.apply(put(member === bad ? "as one has it" : "as most have it"));
  return { world, bad, leader };
}

/** Runs the world until the promise has an outcome. */
async function settled(world: World, promise: Promise<unknown>): Promise<unknown> {
  let outcome: unknown;
  promise.then(
    (value) => {
      outcome = value ?? "done";
    },
    (error: unknown) => {
      outcome = error;
    },
  );
  await world.run(world.nowMs + SETTLE_MS, () => outcome !== undefined);
  return outcome;
}

test("a member with other data than the majority is found, and the cluster takes no writes until somebody looked", async () => {
  const { world, bad, leader } = await withOtherData();
  expect(await settled(world, findOtherData(leader))).toBe("done");
  expect(leader.mvcc.alarms()).toEqual([{ memberId: bad.id, alarm: "corrupt" }]);
  const put = new MemberApi(leader).put({}, putRequest({ key: utf8("k"), value: utf8("more") }));
  expect(await settled(world, put)).toMatchObject({ message: "etcdserver: corrupt cluster" });
});

test("a member does not begin to serve other data than the others have", async () => {
  const { world, bad, leader } = await withOtherData();
  expect(await settled(world, bad.compareData())).toMatchObject({
    message: expect.stringContaining("found data inconsistency with peers"),
  });
  expect(leader.mvcc.alarms()).toEqual([]);
});

test("members that agree raise no alarm, also while one is away", async () => {
  const world = new World({ seed: 12, members: 3 });
  for (const node of world.nodes) void world.start(node);
  await world.run(START_MS);
  const leader = world.nodes.find(({ member }) => member?.isLeader)?.member as StoreMember;
  const away = world.nodes.find(({ member }) => member !== leader);
  if (away) world.crash(away, "kill");
  expect(await settled(world, findOtherData(leader))).toBe("done");
  expect(await settled(world, leader.compareData())).toBe("done");
  expect(leader.mvcc.alarms()).toEqual([]);
});
