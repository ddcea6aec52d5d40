import { expect, test } from "vitest";
import { utf8 } from "../../src/lib/base/index.ts";
import { putRequest } from "../../src/store/etcd/api/index.ts";
import { MemberApi, type StoreMember } from "../../src/store/etcd/member/index.ts";
import { cluster } from "./three-members.ts";
import { World } from "./world.ts";

const START_MS = 3_000;
/** Disks are looked at every 5 s. */
const SEEN_MS = 12_000;
const MEGABYTE = 1024 * 1024;

async function started(seed: number): Promise<World> {
  const world = new World({ seed, members: 3 });
  for (const node of world.nodes) void world.start(node);
  await world.run(START_MS);
  return world;
}
const membersOf = (world: World): readonly StoreMember[] => world.nodes.flatMap(({ member }) => (member === undefined ? [] : [member]));
async function put(world: World): Promise<string> {
  let outcome = "none";
  const request = putRequest({ key: utf8("k"), value: utf8("v") });
  new MemberApi(membersOf(world).find((m) => m.isLeader) as StoreMember).put({}, request).then(
    () => (outcome = "ok"),
    (error: Error) => (outcome = error.message),
  );
  await world.run(world.nowMs + START_MS, () => outcome !== "none");
  return outcome;
}
/** Free megabytes of each member's disk. */
async function leave(world: World, free: readonly number[]): Promise<void> {
  for (const [i, { disk }] of world.nodes.entries()) {
    disk.limitTo(Number.MAX_SAFE_INTEGER);
    disk.limitTo(Number.MAX_SAFE_INTEGER - disk.freeBytes() + (free[i] ?? 0) * MEGABYTE);
  }
  await world.run(world.nowMs + SEEN_MS);
}

test("a snapshot that would fill a member's disk is refused until there is room, and the member keeps running", async () => {
  const { world, nodes, leader, follower, put: write } = await cluster({ keepEntries: 3 });
  world.crash(follower, "kill");
  for (let i = 0; i < 16; i++) await write(leader, `k${i}`, MEGABYTE);
  const free = (megabytes: number) => nodes.map((node) => (node === follower ? megabytes : 500));
  await leave(world, free(8));
  void world.start(follower);
  await world.run(world.nowMs + SEEN_MS);
  expect(follower.member.counters.snapshotsInstalled).toBe(0);
  await leave(world, free(500));
  expect([follower.member.counters.snapshotsInstalled, follower.member.mvcc.revision()]).toEqual([1, leader.member.mvcc.revision()]);
});

test("a cluster whose members share a full disk refuses writes, and takes them again when there is room", async () => {
  const world = await started(21);
  await leave(world, [50, 50, 50]);
  expect(await put(world)).toBe("etcdserver: mvcc: database space exceeded");
  await leave(world, [500, 500, 500]);
  expect(await put(world)).toBe("ok");
});

test("one member with a full disk does not keep the others from writing", async () => {
  const world = await started(22);
  await leave(world, [50, 500, 500]);
  expect(await put(world)).toBe("ok");
  await leave(world, [50, 50, 500]);
  expect(await put(world)).toBe("etcdserver: mvcc: database space exceeded");
});

test("an alarm that people raised stays, though there is room", async () => {
  const world = await started(23);
  const [member] = membersOf(world) as [StoreMember];
  void new MemberApi(member).alarm({}, { action: "activate", memberId: member.id, alarm: "nospace" });
  await world.run(world.nowMs + SEEN_MS);
  expect(await put(world)).toBe("etcdserver: mvcc: database space exceeded");
});

test.each(["killed", "paused"])(
  "a member that was %s and catches up does not raise the quota's alarm again after it was disarmed",
  async (how) => {
    const { world, leader, follower, other, outcome, put: write } = await cluster({ quotaBytes: 10_000 });
    // The follower is healthy and up to date when it stops.
    await write(leader, "k");
    await world.run(world.nowMs + START_MS);
    if (how === "killed") world.crash(follower, "kill");
    else follower.clock.pause();
    const puts = ["a", "b", "c"].map((key) => leader.api.put({}, putRequest({ key: utf8(key), value: new Uint8Array(4_000) })));
    await outcome(Promise.allSettled(puts));
    await world.run(world.nowMs + START_MS);
    expect(leader.member.mvcc.alarms()).toHaveLength(2);
    await outcome(leader.api.deleteRange({}, { kind: "deleteRange", key: utf8("a"), rangeEnd: utf8("d"), prevKv: false }));
    await outcome(leader.api.compact({}, { kind: "compact", revision: leader.member.mvcc.revision(), physical: true }));
    for (const { id } of [leader, other]) await outcome(leader.api.alarm({}, { action: "deactivate", memberId: id, alarm: "nospace" }));
    if (how === "killed") void world.start(follower);
    else follower.clock.resume();
    await world.run(world.nowMs + START_MS);
    expect(follower.member.mvcc.revision()).toBe(leader.member.mvcc.revision());
    expect(await write(leader, "k")).not.toHaveProperty("error");
  },
);
