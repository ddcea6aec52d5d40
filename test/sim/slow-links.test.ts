import { describe, expect, test } from "vitest";
import { NO_LEASE, utf8 } from "../../src/lib/base/index.ts";
import { rangeRequest } from "../../src/store/etcd/api/index.ts";
import { cluster, MEGABYTE } from "./three-members.ts";

/* Times here are virtual, so they are exact. */

const FAR_AND_NARROW = { delayMs: 300, bytesPerMs: 200 };

test.each([500, 2_000, 15_000, 50_000])(
  "a silent leader is replaced between one and two election timeouts of %i ms",
  async (electionMs) => {
    const { world, leader, follower, other } = await cluster({ electionMs, heartbeatMs: electionMs / 10 });
    const beganMs = world.nowMs;
    leader.clock.pause();
    await world.run(beganMs + 10 * electionMs, () => follower.member.isLeader || other.member.isLeader);
    expect((world.nowMs - beganMs) / electionMs).toBeGreaterThan(0.89);
    expect((world.nowMs - beganMs) / electionMs).toBeLessThan(2.1);
  },
);

test("two survivors 600 ms apart split their vote at most once", async () => {
  const terms: number[] = [];
  for (let seed = 1; seed <= 16; seed++) {
    const { world, leader, follower, other, shape, cutOff } = await cluster({}, seed);
    shape(follower, { delayMs: 300, bytesPerMs: 10_000 });
    shape(other, { delayMs: 300, bytesPerMs: 10_000 });
    await world.run(world.nowMs + 60_000);
    const { term } = follower.member.status;
    cutOff(leader);
    await world.run(world.nowMs + 60_000, () => follower.member.isLeader || other.member.isLeader);
    terms.push(follower.member.status.term - term);
  }
  expect(Math.max(...terms)).toBe(2);
});

describe("a follower whose link becomes slow under a steady load", () => {
  /** Returns the longest wait of a read while the follower reported itself healthy, and its final health. */
  async function underLoad(link: { readonly delayMs: number; readonly bytesPerMs: number }) {
    const { world, leader, follower, put, shape } = await cluster({ keepEntries: 5_000 });
    await put(leader, "first", 10);
    shape(follower, link);
    const waiting = new Set<{ readonly sinceMs: number }>();
    let longestMs = 0;
    for (let i = 0; i < 200; i++) {
      await put(leader, "k", 10_000);
      const read = { sinceMs: world.nowMs };
      waiting.add(read);
      follower.member.readable({}).tell({ done: () => waiting.delete(read), failed: () => waiting.delete(read) });
      await world.run(world.nowMs + 50);
      const [oldest] = waiting;
      if (follower.member.health.sickness === undefined) longestMs = Math.max(longestMs, world.nowMs - (oldest?.sinceMs ?? world.nowMs));
    }
    return { longestMs, sickness: follower.member.health.sickness };
  }

  test("keeps up if the link carries the load", async () => {
    const { longestMs, sickness } = await underLoad({ delayMs: 300, bytesPerMs: 10_000 });
    expect(sickness).toBeUndefined();
    expect(longestMs).toBeLessThan(2_000);
  });

  test("is sick as soon as a read has waited two election timeouts, if it does not", async () => {
    const { longestMs, sickness } = await underLoad({ delayMs: 300, bytesPerMs: 100 });
    expect(sickness).toBe("behind");
    expect(longestMs).toBeLessThan(2_600);
  });
});

describe("a member that is 600 ms away at 200 kB/s", () => {
  test.each([
    { from: "a snapshot", keepEntries: 3, snapshots: 1, valueBytes: 10_000 },
    { from: "a snapshot of large values", keepEntries: 3, snapshots: 1, valueBytes: MEGABYTE },
    { from: "the log", keepEntries: 5_000, snapshots: 0, valueBytes: 10_000 },
    { from: "a log of large values", keepEntries: 5_000, snapshots: 0, valueBytes: MEGABYTE },
  ])("catches up from $from, and is sent little more than it lacks", async ({ keepEntries, snapshots, valueBytes }) => {
    const { world, leader, follower, put, shape } = await cluster({ keepEntries });
    const missing = 6 * MEGABYTE;
    world.crash(follower, "kill");
    for (let bytes = 0; bytes < missing; bytes += valueBytes) await put(leader, `k${bytes}`, valueBytes);
    await world.run(world.nowMs + 5_000);
    shape(follower, FAR_AND_NARROW);
    const [beganMs, before, { term }] = [world.nowMs, world.net.bytesSentTo(follower.name), leader.member.status];
    void world.start(follower);
    await world.run(beganMs + 300_000, () => follower.member?.state.appliedIndex === leader.member.state.appliedIndex);
    expect(follower.member.mvcc.revision()).toBe(leader.member.mvcc.revision());
    expect(follower.member.counters.snapshotsInstalled).toBe(snapshots);
    expect((world.net.bytesSentTo(follower.name) - before) / missing).toBeLessThan(1.1);
    expect((world.nowMs - beganMs) / (missing / FAR_AND_NARROW.bytesPerMs)).toBeLessThan(1.6);
    expect(leader.member.status.term).toBe(term);
  });

  test("keeps the leader in office while it catches up, though the third member is down", async () => {
    const { world, leader, follower, other, put, shape } = await cluster({ keepEntries: 5_000 });
    world.crash(follower, "kill");
    for (let i = 0; i < 300; i++) await put(leader, `k${i}`, 10_000);
    shape(follower, FAR_AND_NARROW);
    void world.start(follower);
    await world.run(world.nowMs + 5_000);
    world.crash(other, "kill");
    const caughtUp = () => follower.member.state.appliedIndex === leader.member.state.appliedIndex;
    await world.run(world.nowMs + 60_000, () => caughtUp() || !leader.member.isLeader);
    expect([caughtUp(), leader.member.isLeader]).toEqual([true, true]);
  });

  test("does not make the leader sick while it catches up on large entries", async () => {
    const { world, leader, follower, other, put, shape } = await cluster({ keepEntries: 5_000 });
    world.crash(follower, "kill");
    for (let i = 0; i < 50; i++) await put(leader, `k${i}`, 100_000);
    await world.run(world.nowMs + 5_000);
    shape(follower, FAR_AND_NARROW);
    void world.start(follower);
    await world.run(world.nowMs + 5_000);
    world.crash(other, "kill");
    for (let i = 0; i < 100; i++) {
      leader.member.readable({}).then(undefined, () => {});
      await world.run(world.nowMs + 200);
      expect(leader.member.health.sickness).toBeUndefined();
    }
  });

  test("gets a snapshot whose chunks were lost for a while", async () => {
    const { world, leader, follower, put, shape } = await cluster({ keepEntries: 3 });
    world.crash(follower, "kill");
    for (let i = 0; i < 200; i++) await put(leader, `k${i}`, 10_000);
    await world.run(world.nowMs + 5_000);
    shape(follower, FAR_AND_NARROW);
    void world.start(follower);
    await world.run(world.nowMs + 60_000, () => world.net.bytesSentTo(follower.name) > MEGABYTE);
    world.net.setHole(leader.name, follower.name, true);
    await world.run(world.nowMs + 3_000);
    world.net.setHole(leader.name, follower.name, false);
    await world.run(world.nowMs + 60_000, () => follower.member.counters.snapshotsInstalled > 0);
    await world.run(world.nowMs + 2_000);
    expect([follower.member.counters.snapshotsInstalled, leader.member.counters.snapshotsSent]).toEqual([1, 1]);
  });

  test("hands the leadership to a nearer one", async () => {
    const { world, leader, follower, other, put, shape } = await cluster();
    shape(leader, FAR_AND_NARROW);
    for (let i = 0; i < 8 && leader.member.isLeader; i++) await put(follower, "k");
    await world.run(world.nowMs + 1_000);
    expect(follower.member.isLeader || other.member.isLeader).toBe(true);
  });

  test("stays the leader where all are as far, and everybody reads and renews", async () => {
    const { nodes, leader, outcome, put, shape } = await cluster();
    const { id } = await outcome(leader.api.leaseGrant({}, { id: NO_LEASE, ttl: 60 }));
    const { term } = leader.member.status;
    for (const node of nodes) shape(node, FAR_AND_NARROW);
    for (const node of [...nodes, ...nodes]) {
      expect(await put(node, "k")).not.toHaveProperty("error");
      expect(await outcome(node.api.range({}, rangeRequest({ key: utf8("k") })))).toMatchObject({ count: 1 });
      expect(await outcome(node.api.leaseKeepAlive({}, id))).toMatchObject({ ttl: 60 });
      expect(node.member.health.sickness).toBeUndefined();
    }
    expect(leader.member.status.term).toBe(term);
  });
});

test("a request of 20 MB passes a leader whose own limit is smaller", async () => {
  const { world, leader, follower, put } = await cluster();
  Object.assign(world.weather.settings, { requestBytesMax: 20 * MEGABYTE });
  world.crash(follower, "kill");
  void world.start(follower);
  await world.run(world.nowMs + 3_000);
  expect(await put(follower, "large", 20 * MEGABYTE - 100)).not.toHaveProperty("error");
  expect(await put(leader, "small")).not.toHaveProperty("error");
});

test("a lease that is renewed at a healthy member outlives a leader whose disk hangs", async () => {
  const { world, leader, follower, outcome, put } = await cluster();
  const { id } = await outcome(follower.api.leaseGrant({}, { id: NO_LEASE, ttl: 3 }));
  leader.latency.hang();
  for (let i = 0; i < 10; i++) {
    await put(follower, "k");
    expect(await outcome(follower.api.leaseKeepAlive({}, id))).toMatchObject({ ttl: 3 });
    await world.run(world.nowMs + 1_000);
  }
  expect([leader.member.isLeader, leader.member.health.sickness]).toEqual([false, "diskStalled"]);
});

test("a renewal at a follower goes to the next leader as soon as there is one", async () => {
  const { leader, follower, outcome, cutOff } = await cluster();
  const { id } = await outcome(follower.api.leaseGrant({}, { id: NO_LEASE, ttl: 3 }));
  cutOff(leader);
  // A call to a peer is given up after 3 s.
  expect(await outcome(follower.api.leaseKeepAlive({}, id), 2_500)).toMatchObject({ ttl: 3 });
});

test("a promotion whose response was lost is reported as done", async () => {
  const { world, leader, follower, outcome } = await cluster();
  // Members are added only while all have been connected for a while.
  await world.run(world.nowMs + 6_000);
  const { member } = await outcome(leader.api.memberAdd({}, { peerUrls: ["http://m4:2380"], isLearner: true }));
  void world.start(world.addJoiner(member.id, 3));
  await world.run(world.nowMs + 6_000);
  world.net.setHole(leader.name, follower.name, true);
  world.schedule.after(500, () => world.net.setHole(leader.name, follower.name, false));
  const { error, members } = await outcome(follower.api.memberPromote({}, member.id));
  expect([error, members?.some((one) => one.isLearner)]).toEqual([undefined, false]);
});
