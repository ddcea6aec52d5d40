import { expect, test } from "vitest";
import {
  CLUSTER_VERSION_CHECK_MS,
  FREE_DISK_CHECK_MS,
  LEASE_SCAN_MS,
  REPAIR_CHECK_MS,
  ROUND_TRIP_EVERY_MS,
} from "../../../../src/store/etcd/member/limits.ts";
import { addUpkeep } from "../../../../src/store/etcd/member/upkeep/upkeep.ts";

const ELECTION_MS = 1_000;
const TERM = 3;
const REMAINING = [{ id: 8n, remainingTtl: 600 }];
const REVOKE = { kind: "leaseRevoke", id: 7n };
const CHECKPOINT = { kind: "leaseCheckpoint", leases: REMAINING };

/** By this member's clock, lease 7 has ended, and the remaining time of lease 8 is due for the log. */
function openMember({ isLeader = true, isLeftBehind = false, appliedTerm = TERM, remaining = REMAINING, commits = true } = {}) {
  const proposed: object[] = [];
  const postponedMs: number[] = [];
  const member = {
    isLeader,
    status: { term: TERM },
    state: { appliedTerm },
    health: { isLeftBehind },
    counters: { leasesExpired: 0 },
    parts: { config: { electionMs: ELECTION_MS, autoCompaction: { kind: "off" } } },
    lessor: { expired: () => [7n], checkpoint: () => remaining, postpone: (_mvcc: unknown, ms: number) => postponedMs.push(ms) },
    proposeAsLeader: async (command: object) => {
      proposed.push(command);
      if (!commits) throw new Error("the leader has changed");
    },
  };
  const chores: { periodMs: number; run: (lateMs: number) => void }[] = [];
  const every = (periodMs: number, run: (lateMs: number) => void) => chores.push({ periodMs, run });
  addUpkeep({ every } as never, member as never, { repair: { cleanUp: () => {} } } as never);
  const scan = async (lateMs = 0) => {
    for (const { periodMs, run } of chores) if (periodMs === LEASE_SCAN_MS) run(lateMs);
    await new Promise(setImmediate);
    return { proposed: proposed.splice(0), postponedMs: postponedMs.splice(0) };
  };
  return { member, scan };
}

test("a new leader expires and checkpoints no lease until it has applied an entry of its own term", async () => {
  const { member, scan } = openMember({ appliedTerm: TERM - 1 });
  expect((await scan()).proposed).toEqual([]);
  member.state.appliedTerm = TERM;
  expect((await scan()).proposed).toEqual([REVOKE, CHECKPOINT]);
});

test("a follower leaves leases alone", async () => {
  expect(await openMember({ isLeader: false, isLeftBehind: true }).scan()).toEqual({ proposed: [], postponedMs: [] });
});

test("no empty checkpoint is proposed", async () => {
  expect((await openMember({ remaining: [] }).scan()).proposed).toEqual([REVOKE]);
});

test.each([
  ["a stall as long as the election timeout", false, ELECTION_MS, []],
  ["a longer stall", false, ELECTION_MS + 1, [ELECTION_MS + 1]],
  ["a scan of a sick leader", true, 20, [LEASE_SCAN_MS + 20]],
])("after %s, leases get back the time in which no client could renew them", async (_what, isLeftBehind, lateMs, postponedMs) => {
  expect((await openMember({ isLeftBehind }).scan(lateMs)).postponedMs).toEqual(postponedMs);
});

test("a lease counts as expired only if its revocation commits", async () => {
  const members = [true, false].map((commits) => openMember({ commits }));
  for (const { scan } of members) await scan();
  expect(members.map(({ member }) => member.counters.leasesExpired)).toEqual([1, 0]);
});

const PERIODS_MS = { spotCheck: 11, progress: 12, compaction: 13, corruption: 14 };

/** Runs each chore of a leader once, and returns what they did, each with its period. Member 2 responds to pings, and member 3 does not. */
async function runChores({ hasOptions = true, stopped = false } = {}) {
  const done: string[] = [];
  let periodNow = 0;
  const note = (what: string) => () => void done.push(`${periodNow} ${what}`);
  const config = {
    progressNotifyMs: PERIODS_MS.progress,
    autoCompaction: { kind: "periodic", retentionMs: 10 * PERIODS_MS.compaction },
    corruptCheckMs: hasOptions ? PERIODS_MS.corruption : undefined,
  };
  const member = {
    ...{ id: 1n, isLeader: true, stopped, nowMs: () => 0, status: { term: TERM }, health: {} },
    state: { appliedTerm: 0, members: { shortOfRoom: [], list: () => [{ id: 1n }, { id: 2n }, { id: 3n }] } },
    peers: { call: async (id: bigint) => (id === 3n ? "unreachable" : {}) },
    mvcc: { watches: { notifyProgress: note("progress") }, revision: note("compaction"), compactRevision: () => -1, alarms: () => [] },
    parts: {
      config,
      tuning: hasOptions ? { spotCheckMs: PERIODS_MS.spotCheck } : undefined,
      roundTrip: hasOptions ? (id: bigint) => note(`round trip to ${id}`)() : undefined,
      host: {
        log: { warn: (text: string, { why }: { why: string }) => note(`${text}: ${why}`)() },
        disk: { freeBytes: () => Promise.reject(new Error("no statfs")) },
      },
    },
  };
  const keepers = {
    limits: { check: note("limits"), warnIfOverridden: note("overrides") },
    spotCheck: { run: () => Promise.reject(new Error("no peer")) },
    repair: { cleanUp: note("repair") },
    promise: { record: {} },
  };
  const chores: { periodMs: number; run: (lateMs: number) => void }[] = [];
  addUpkeep({ every: (periodMs: number, run: () => void) => chores.push({ periodMs, run }) } as never, member as never, keepers as never);
  for (const { periodMs, run } of chores) {
    periodNow = periodMs;
    run(0);
    await new Promise(setImmediate);
  }
  return { done, periodsMs: chores.map(({ periodMs }) => periodMs) };
}

test("each chore runs at its period, and one that fails is logged", async () => {
  const cannotCompare = "cannot compare this member's data with the others'";
  expect((await runChores()).done).toEqual([
    `${CLUSTER_VERSION_CHECK_MS} limits`,
    `${CLUSTER_VERSION_CHECK_MS} overrides`,
    `${PERIODS_MS.spotCheck} ${cannotCompare}: Error: no peer`,
    `${REPAIR_CHECK_MS} repair`,
    `${PERIODS_MS.progress} progress`,
    `${PERIODS_MS.compaction} compaction`,
    `${ROUND_TRIP_EVERY_MS} round trip to 2`,
    `${PERIODS_MS.corruption} ${cannotCompare}: EtcdError: etcdserver: unhealthy cluster`,
    `${FREE_DISK_CHECK_MS} cannot check the free space of the disk: Error: no statfs`,
  ]);
});

test("a member that has stopped logs no failed comparison", async () => {
  expect((await runChores({ stopped: true })).done.join()).not.toContain("cannot compare");
});

test("round trips and hashes are only checked on request", async () => {
  const [all, fewer] = [await runChores(), await runChores({ hasOptions: false })];
  expect(all.periodsMs.length - fewer.periodsMs.length).toBe(2);
});
