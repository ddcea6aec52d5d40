import { expect, test } from "vitest";
import { assertDefined, runAll, utf8 } from "../../src/lib/base/index.ts";
import { putRequest, type RecordStream, rangeRequest } from "../../src/store/etcd/api/index.ts";
import { MemberApi, type StoreMember } from "../../src/store/etcd/member/index.ts";
import type { RangeRecords } from "../../src/store/mvcc/index.ts";
import { type Node, World } from "./world.ts";

const START_MS = 3_000;
const STORE_VALUES = 120;
const STORE_VALUE = new Uint8Array(100 * 1024);

const leaderOf = (world: World): Node => world.nodes.find(({ member }) => member?.isLeader) as Node;
const memberOf = (node: Node): StoreMember => node.member as StoreMember;
async function put(world: World, key: string, value: Uint8Array): Promise<void> {
  let isOver = false;
  const over = (): void => {
    isOver = true;
  };
  new MemberApi(memberOf(leaderOf(world))).put({}, putRequest({ key: utf8(key), value })).then(over, over);
  await world.run(world.nowMs + START_MS, () => isOver);
}
/** Some thirty writes a second: the 40 entries that members keep here do not last for two. */
async function writeFor(world: World, ms: number): Promise<void> {
  for (const end = world.nowMs + ms; world.nowMs < end;) {
    await put(world, "small", utf8("v"));
    await world.run(world.nowMs + 20);
  }
}
/** Three members with 12 MB. */
async function filled(seed: number): Promise<World> {
  const world = new World({ seed, members: 3 });
  for (const node of world.nodes) void world.start(node);
  await world.run(START_MS);
  for (let i = 0; i < STORE_VALUES; i++) await put(world, `large/${i}`, STORE_VALUE);
  await writeFor(world, 5_000);
  return world;
}
const lagOf = (world: World, node: Node): number => memberOf(leaderOf(world)).state.appliedIndex - memberOf(node).state.appliedIndex;
const keptOf = (node: Node): number => memberOf(node).state.appliedIndex - memberOf(node).raft.firstIndex();

/** Opens a range of all large values, like a client that has not begun to read. */
function openRange(node: Node): RangeRecords {
  let opened: RangeRecords | undefined;
  const stream = (records: RangeRecords): RecordStream => {
    opened = records;
    return { bytes: records.bytes, next: async () => undefined, close: () => {} };
  };
  runAll(memberOf(node).mvcc.rangeSteps(rangeRequest({ key: utf8("large/"), rangeEnd: utf8("large0") }), { reserve: () => {}, stream }));
  return assertDefined(opened, "a streamed range");
}

test.each(["follower", "leader"])(
  "a %s that was away for a while catches up from the log, where a snapshot would be far larger",
  async (role) => {
    const world = await filled(31);
    const away = role === "leader" ? leaderOf(world) : (world.nodes.find((node) => node !== leaderOf(world)) as Node);
    world.crash(away, "kill");
    await world.run(world.nowMs + START_MS, () => leaderOf(world) !== undefined);
    await writeFor(world, 10_000);
    void world.start(away);
    await writeFor(world, 6_000);
    expect(memberOf(away).counters.snapshotsInstalled).toBe(0);
    expect(lagOf(world, away)).toBeLessThan(5);
    expect(keptOf(leaderOf(world))).toBeLessThan(200);
  },
);

test("members that stopped a few entries apart need no snapshot when all start again", async () => {
  const world = await filled(33);
  const first = world.nodes.find((node) => node !== leaderOf(world)) as Node;
  world.crash(first, "kill");
  for (let i = 0; i < 5; i++) await put(world, "small", utf8("last"));
  // The others have written their checkpoints by then.
  await world.run(world.nowMs + 5_000);
  for (const node of world.nodes) world.crash(node, "kill");
  for (const node of world.nodes) void world.start(node);
  await world.run(world.nowMs + 10_000);
  expect([memberOf(first).counters.snapshotsInstalled, lagOf(world, first)]).toEqual([0, 0]);
});

test("nothing is kept for one that stays away, and one snapshot is enough for it, however slowly it arrives", async () => {
  const world = await filled(32);
  const away = world.nodes.find((node) => node !== leaderOf(world)) as Node;
  const [{ id }, { appliedIndex }] = [memberOf(away), memberOf(away).state];
  world.crash(away, "kill");
  for (let i = 0; i < STORE_VALUES / 2; i++) await put(world, `more/${i}`, STORE_VALUE);
  await writeFor(world, 5_000);
  expect(memberOf(leaderOf(world)).raft.firstIndex()).toBeGreaterThan(appliedIndex + 1);
  memberOf(leaderOf(world)).setFault(id, { drop: false, delayMs: 400 });
  void world.start(away);
  await world.run(world.nowMs + START_MS, () => away.member !== undefined);
  const range = openRange(away);
  expect(memberOf(away).counters.snapshotsInstalled).toBe(0);
  await writeFor(world, 40_000);
  expect(memberOf(away).counters.snapshotsInstalled).toBe(1);
  // The range was opened in the old state, and continues in the snapshot's.
  runAll(range.readAhead());
  expect(range.take()?.length).toBeGreaterThan(STORE_VALUE.length);
  expect(lagOf(world, away)).toBeLessThan(100);
});
