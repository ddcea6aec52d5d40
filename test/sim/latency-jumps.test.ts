import { expect, test } from "vitest";
import { utf8 } from "../../src/lib/base/index.ts";
import { putRequest } from "../../src/store/etcd/api/index.ts";
import { cluster, MEGABYTE } from "./three-members.ts";

const PHASE_MS = 6_000;
/** This is half of etcdctl's deadline. */
const WAIT_MS_MAX = 2_500;

/** Writes steadily at the leader, with a burst at each change of the round trip. Returns the longest waits; a failure counts as endless. */
async function play(load: { bytes: number; everyMs: number; burst: number }, roundTripsMs: readonly number[], slowed: string) {
  const { world, nodes, leader, follower, shape } = await cluster({ keepEntries: 5_000 });
  const { term } = leader.member.status;
  const longestMs = { write: 0, followerRead: 0 };
  const time = (what: keyof typeof longestMs, call: PromiseLike<unknown>): void => {
    const sinceMs = world.nowMs;
    const record = (ms: number) => Object.assign(longestMs, { [what]: Math.max(longestMs[what], ms) });
    call.then(
      () => record(world.nowMs - sinceMs),
      () => record(Number.POSITIVE_INFINITY),
    );
  };
  const write = () => time("write", leader.api.put({}, putRequest({ key: utf8("k"), value: new Uint8Array(load.bytes) })));
  for (const [phase, roundTripMs] of roundTripsMs.entries()) {
    for (const node of slowed === "all links" ? nodes : [follower]) shape(node, { delayMs: roundTripMs / 2, bytesPerMs: MEGABYTE });
    for (let i = 0; phase > 0 && i < load.burst; i++) write();
    for (let ms = 0; ms < PHASE_MS; ms += load.everyMs)
      world.schedule.after(ms, () => {
        write();
        time("followerRead", follower.member.readable({}));
      });
    await world.run(world.nowMs + PHASE_MS);
  }
  await world.run(world.nowMs + 10_000);
  expect([world.violation, leader.member.status.term]).toEqual([undefined, term]);
  return longestMs;
}

test.each([
  { bytes: 100, everyMs: 20, burst: 1_000, roundTripsMs: [0, 600, 200], slowed: "all links" },
  { bytes: 10_000, everyMs: 50, burst: 30, roundTripsMs: [0, 400, 0, 600], slowed: "all links" },
  { bytes: 10_000, everyMs: 50, burst: 30, roundTripsMs: [0, 600], slowed: "one follower" },
  { bytes: 10_000, everyMs: 20, burst: 30, roundTripsMs: [600, 100, 600], slowed: "all links" },
  { bytes: 100_000, everyMs: 100, burst: 10, roundTripsMs: [200, 600], slowed: "all links" },
  { bytes: MEGABYTE, everyMs: 400, burst: 5, roundTripsMs: [0, 600], slowed: "all links" },
])("writes of $bytes bytes keep up with round trips of $roundTripsMs ms on $slowed", async ({ roundTripsMs, slowed, ...load }) => {
  const { write, followerRead } = await play(load, roundTripsMs, slowed);
  expect(write).toBeLessThan(WAIT_MS_MAX);
  expect(followerRead).toBeLessThan(WAIT_MS_MAX);
});

// The leader may hand over, because its own links are the slow ones.
test.each([2, 8, 9])(
  "a burst on links that have just narrowed to 200 kB/s causes no timeout, and reads are quick again once it has passed: seed %i",
  async (seed) => {
    const { world, nodes, leader, follower, shape, put, outcome } = await cluster({ keepEntries: 5_000 }, seed);
    const { term } = leader.member.status;
    await put(leader, "k", 500_000);
    shape(leader, { delayMs: 1, bytesPerMs: 200 });
    const request = putRequest({ key: utf8("k"), value: new Uint8Array(10_000) });
    const burst = () => Promise.all(Array.from({ length: 80 }, () => leader.api.put({}, request)));
    expect((await outcome(burst())).error).toBeUndefined();
    const second = burst();
    await world.run(world.nowMs + 100);
    expect(await outcome(Promise.all([leader, follower].map(({ member }) => member.readable({}))), 2_000)).toHaveLength(2);
    expect((await outcome(second)).error).toBeUndefined();
    // Only a transfer begins without a pre-vote.
    const events = nodes.flatMap(({ member }) => member.history.report().events);
    expect(events.filter((event) => event.kind === "campaign" && event.preVote && event.term > term)).toEqual([]);
  },
);
