import { expect, test } from "vitest";
import { LEASE_SCAN_MS } from "../../../../src/store/etcd/member/limits.js";
import { addUpkeep } from "../../../../src/store/etcd/member/upkeep/upkeep.js";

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
