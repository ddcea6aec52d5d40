import { expect, test } from "vitest";
import { fromLatin1, type LeaseId, NO_LEASE } from "../../src/lib/base/index.ts";
import { Later, type LeaseKeepAliveResult, type WithHeader } from "../../src/store/etcd/api/index.ts";
import { renewHere } from "../../src/store/etcd/member/requests/renewals.ts";
import { type Node, World } from "./world.ts";

const START_MS = 3_000;
const MAJORITY_WAITS_MS = 5_000;

async function started(seed: number): Promise<World> {
  const world = new World({ seed, members: 3 });
  for (const node of world.nodes) void world.start(node);
  await world.run(START_MS, () => world.nodes.every((n) => n.member !== undefined) && leaderOf(world.nodes) !== undefined);
  return world;
}
const leaderOf = (nodes: readonly Node[]): Node | undefined => nodes.find((n) => n.member?.isLeader);
function present<T>(value: T | undefined): T {
  if (value === undefined) throw new Error("missing");
  return value;
}

/** What a promise came to, as far as time has gone. */
async function settled<T>(world: World, promise: Promise<T>, ms = MAJORITY_WAITS_MS): Promise<T> {
  let outcome: { readonly value: T } | undefined;
  promise.then(
    (value) => {
      outcome = { value };
    },
    (error: Error) => world.fail(error),
  );
  await world.run(world.nowMs + ms, () => outcome !== undefined);
  if (world.violation) throw world.violation;
  return present(outcome).value;
}

const WAYS = {
  "for its clients": (node: Node, id: LeaseId) => present(node.api).leaseKeepAlive({}, id),
  // That it leads no more is an answer too: the other member asks the next leader.
  "for other members": (node: Node, id: LeaseId) =>
    renewHere(present(node.member), id).then(
      (ttl) => ({ ttl }),
      () => ({ ttl: 0 }),
    ),
};
for (const [way, renew] of Object.entries(WAYS)) {
  test(`a leader that hung while a majority confirmed it renews nothing ${way} when it wakes up replaced`, async () => {
    const world = await started(7);
    const old = present(leaderOf(world.nodes));
    const others = world.nodes.filter((n) => n !== old);
    const { id } = await settled(world, present(old.api).leaseGrant({}, { id: NO_LEASE, ttl: 60 }));

    const renewal = renew(old, id);
    // Its question is on the way; the answers will wait in its sockets.
    await world.run(world.nowMs + 0.1);
    old.clock.pause();
    await world.run(world.nowMs + 10);
    for (const node of others) world.net.setHole(node.name, old.name, true);
    await world.run(world.nowMs + MAJORITY_WAITS_MS, () => leaderOf(others) !== undefined);
    await settled(world, present(present(leaderOf(others)).api).leaseRevoke({}, id));

    old.clock.resume();
    await world.run(world.nowMs + 50);
    world.net.heal();
    expect((await settled(world, renewal)).ttl).toBe(0);
  });
}

test("a leader that a majority confirmed moments ago renews at once, and soon asks again", async () => {
  const world = await started(11);
  const old = present(leaderOf(world.nodes));
  const { id } = await settled(world, present(old.api).leaseGrant({}, { id: NO_LEASE, ttl: 60 }));
  const isAtOnce = (): boolean => {
    let told = false;
    (present(old.api).leaseKeepAlive({}, id) as Later<WithHeader<LeaseKeepAliveResult>>).tell({
      done: ({ ttl }) => {
        told = ttl === 60;
      },
      failed: (e) => world.fail(e as Error),
    });
    return told;
  };
  expect(isAtOnce()).toBe(false);
  // Without a condition, a run goes on to the first event after its limit, which may be much later.
  await world.run(world.nowMs + 20, () => present(old.member).surelyLeads);
  expect(isAtOnce()).toBe(true);
  await world.run(world.nowMs + 200, () => !present(old.member).surelyLeads);
  expect(isAtOnce()).toBe(false);
});

test("a majority's word that is used long after it was given renews nothing", async () => {
  const world = await started(9);
  const old = present(leaderOf(world.nodes));
  const others = world.nodes.filter((n) => n !== old);
  const { id } = await settled(world, present(old.api).leaseGrant({}, { id: NO_LEASE, ttl: 60 }));
  // As if what was confirmed still had to be applied while the process hung.
  const { reads } = present(old.member);
  let confirmed: Later<void> | undefined;
  const wait = reads.wait.bind(reads);
  reads.wait = (deadlineMs) => {
    reads.wait = wait;
    const reader = new Later<void>();
    const done = (): void => {
      confirmed = reader;
    };
    wait(deadlineMs).tell({ done, failed: (error) => reader.reject(error) });
    return reader;
  };
  const renewal = present(old.api).leaseKeepAlive({}, id);
  await world.run(world.nowMs + 50, () => confirmed !== undefined);
  old.clock.pause();
  await world.run(world.nowMs + MAJORITY_WAITS_MS, () => leaderOf(others) !== undefined);
  await settled(world, present(present(leaderOf(others)).api).leaseRevoke({}, id));
  present(confirmed).resolve();
  old.clock.resume();
  expect((await settled(world, renewal)).ttl).toBe(0);
});

test("a renewed lease has its whole time under the next leader, whatever a checkpoint said remained of it", async () => {
  const world = await started(8);
  const old = present(leaderOf(world.nodes));
  const others = world.nodes.filter((n) => n !== old);
  const ttl = 400;
  const { id } = await settled(world, present(old.api).leaseGrant({}, { id: NO_LEASE, ttl }));
  await settled(world, present(old.api).put({}, { ...PUT, lease: id }));
  // A checkpoint is written every five minutes.
  await world.run(world.nowMs + 350_000);
  expect(old.member?.mvcc.lease(id)?.remainingTtl).toBeLessThan(200);
  expect((await settled(world, present(old.api).leaseKeepAlive({}, id))).ttl).toBe(ttl);
  const renewedMs = world.nowMs;
  world.crash(old, "kill");
  await world.run(renewedMs + ttl * 1_000 - 1_000);
  expect(present(others[0]?.member).mvcc.lease(id)?.keyCount).toBe(1);
});
const PUT = {
  kind: "put",
  key: fromLatin1("held"),
  value: fromLatin1("x"),
  prevKv: false,
  ignoreValue: false,
  ignoreLease: false,
} as const;

test("what a follower granted is renewed by a leader whose own disk is behind", async () => {
  const world = await started(13);
  const leader = present(leaderOf(world.nodes));
  const follower = present(world.nodes.find((n) => n !== leader));
  world.slowDisks.add(leader.name);
  for (let round = 0; round < 5; round++) {
    // The reads that are on their way confirm the leader.
    await settled(world, present(leader.member).readable({}));
    const granted = present(follower.api)
      .leaseGrant({}, { id: NO_LEASE, ttl: 60 })
      .then(({ id }) => present(leader.api).leaseKeepAlive({}, id));
    expect((await settled(world, granted)).ttl).toBe(60);
  }
});

test.each(["the old leader", "a follower"])("a renewal that waits at %s for a hanging disk goes to the next leader", async (place) => {
  const world = await started(7);
  const old = present(leaderOf(world.nodes));
  const others = world.nodes.filter((n) => n !== old);
  const { id } = await settled(world, present(old.api).leaseGrant({}, { id: NO_LEASE, ttl: 60 }));
  old.latency.hang();
  // The followers commit this write, which the leader cannot apply. Its reads wait for that from now on.
  await settled(world, present(others[0]?.api).leaseGrant({}, { id: NO_LEASE, ttl: 60 }));

  const renewal = present((place === "a follower" ? others[0] : old)?.api).leaseKeepAlive({}, id);
  renewal.catch(() => {});
  await world.run(world.nowMs + MAJORITY_WAITS_MS, () => leaderOf(others) !== undefined);
  expect((await settled(world, renewal, 500)).ttl).toBe(60);
});
