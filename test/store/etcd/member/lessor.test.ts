import { expect, test } from "vitest";
import { leaseId } from "../../../../src/lib/base/index.ts";
import type { Clock } from "../../../../src/lib/host/index.ts";
import { Lessor } from "../../../../src/store/etcd/member/lessor.ts";
import { LEASE_REVOKES_AT_ONCE } from "../../../../src/store/etcd/member/limits.ts";
import { deriveTimeouts } from "../../../../src/store/etcd/member/timeouts.ts";
import type { LeaseView, Mvcc } from "../../../../src/store/mvcc/types.ts";
import { fresh, grant, revoke } from "../../mvcc/kit.ts";

const ID = leaseId(1n);
const TIMES = deriveTimeouts({ electionMs: 1_000 });
const CHECKPOINT_MS = 60_000;
const checkpointOf = (remainingTtl: number) => ({ kind: "leaseCheckpoint", leases: [{ id: ID, remainingTtl }] }) as const;

/** A member that has applied the grant of one lease. */
function setup(ttl: number, { isLeader = true } = {}) {
  const { mvcc } = fresh();
  let nowMs = 500_000;
  const lessor = new Lessor({ monotonicMs: () => nowMs } as Clock, TIMES, CHECKPOINT_MS);
  const apply = (...commands: Parameters<Mvcc["apply"]>[0][]): void => {
    for (const command of commands) mvcc.apply(command);
    lessor.follow(mvcc);
  };
  if (isLeader) lessor.promote(mvcc);
  apply(grant(ID, ttl));
  const wait = (ms: number): void => {
    nowMs += ms;
  };
  return { mvcc, lessor, apply, wait, lease: () => mvcc.lease(ID) as LeaseView, remaining: () => lessor.remaining(mvcc, ID) };
}

test("a lease expires exactly one TTL after its last renewal", () => {
  const { lessor, wait, lease, remaining } = setup(10);
  wait(4_000);
  expect([remaining(), lessor.renew(lease()), remaining()]).toEqual([6, 10, 10]);
  wait(9_999);
  expect(lessor.expired()).toEqual([]);
  wait(1);
  expect(lessor.expired()).toEqual([ID]);
});

test("a lease whose revocation is in flight is not renewed, and the revocation is repeated until it is applied", () => {
  const { lessor, apply, wait, lease, remaining } = setup(10);
  wait(10_000);
  expect([lessor.expired(), lessor.renew(lease())]).toEqual([[ID], 0]);
  wait(TIMES.leaseRetryMs - 1);
  expect([lessor.expired(), remaining()]).toEqual([[], 0]);
  wait(1);
  expect(lessor.expired()).toEqual([ID]);
  apply(revoke(ID));
  expect([lessor.count, remaining()]).toEqual([0, -1]);
  apply(grant(ID, 5));
  expect([lessor.count, lessor.renew(lease())]).toEqual([1, 5]);
});

test("a lease is gone as soon as its revocation is applied, also in the turn of its grant", () => {
  const { mvcc, lessor, apply, remaining } = setup(10);
  mvcc.apply(revoke(ID));
  expect(remaining()).toBe(-1);
  apply(grant(2n), revoke(2n));
  expect(lessor.count).toBe(0);
});

test("many leases expire in batches", () => {
  const { lessor, apply, wait } = setup(10);
  apply(...Array.from({ length: LEASE_REVOKES_AT_ONCE }, (_, i) => grant(BigInt(i + 2))));
  wait(10_000);
  expect([lessor.expired().length, lessor.expired().length]).toEqual([LEASE_REVOKES_AT_ONCE, 1]);
});

test.each(["follower", "deposed leader"])("a %s neither renews, expires nor checkpoints", (role) => {
  const { mvcc, lessor, wait, lease, remaining } = setup(100, { isLeader: role !== "follower" });
  if (role !== "follower") lessor.demote();
  wait(200_000);
  expect([lessor.renew(lease()), lessor.expired(), lessor.checkpoint(mvcc), remaining()]).toEqual([0, [], [], -1]);
});

test.each([
  [0, 101],
  [30, 31],
])("with a checkpoint of %i s, a new leader gives a lease of 100 s another %i s", (remainingTtl, seconds) => {
  const { mvcc, lessor, apply, remaining } = setup(100, { isLeader: false });
  apply(checkpointOf(remainingTtl));
  lessor.promote(mvcc);
  expect(remaining()).toBe(seconds);
});

test("an earlier leader's entries can extend a lease but not shorten it, and the leader's own checkpoint does neither", () => {
  const { mvcc, lessor, apply, wait, remaining } = setup(100);
  wait(50_000);
  apply(checkpointOf(80));
  expect(remaining()).toBe(50);
  const inherit = (remainingTtl: number): number => {
    mvcc.apply(checkpointOf(remainingTtl));
    lessor.follow(mvcc, true);
    return remaining();
  };
  expect([inherit(10), inherit(0)]).toEqual([50, 101]);
});

test("only leases that outlast the interval are checkpointed, once in each, and never with 0, which means none", () => {
  const { mvcc, lessor, apply, wait } = setup(100);
  apply(grant(2n, CHECKPOINT_MS / 1_000));
  wait(CHECKPOINT_MS - 1);
  expect(lessor.checkpoint(mvcc)).toEqual([]);
  wait(1);
  expect([lessor.checkpoint(mvcc), lessor.checkpoint(mvcc)]).toEqual([checkpointOf(40).leases, []]);
  wait(CHECKPOINT_MS);
  expect(lessor.checkpoint(mvcc)).toEqual(checkpointOf(1).leases);
});

test("a checkpoint counts from its proposal until it is withdrawn, unless another follows meanwhile", async () => {
  const { mvcc, lessor, apply, wait, lease } = setup(1_000);
  const checkpoint = async (): Promise<void> => {
    wait(CHECKPOINT_MS);
    lessor.checkpoint(mvcc);
  };
  await checkpoint();
  await lessor.withdrawCheckpoint(ID, checkpoint);
  expect(lessor.isCheckpointed(lease())).toBe(true);
  await lessor.withdrawCheckpoint(ID, async () => {});
  expect(lessor.isCheckpointed(lease())).toBe(false);
  apply(checkpointOf(5));
  expect(lessor.isCheckpointed(lease())).toBe(true);
});

test("a stall costs a lease no time, and gives none beyond its TTL", () => {
  const { mvcc, lessor, wait, lease, remaining } = setup(10);
  const remainingAfterStall = (): number => {
    lessor.postpone(mvcc, 60_000);
    return remaining();
  };
  wait(64_000);
  expect(remainingAfterStall()).toBe(6);
  lessor.renew(lease());
  expect(remainingAfterStall()).toBe(10);
  lessor.promote(mvcc);
  const inherited = remaining();
  expect(remainingAfterStall()).toBe(inherited);
  lessor.demote();
  expect(remainingAfterStall()).toBe(-1);
});
