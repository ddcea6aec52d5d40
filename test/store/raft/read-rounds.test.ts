import { expect, test } from "vitest";
import { DEFAULT_RAFT_LIMITS, type RaftConfig } from "../../../src/store/raft/index.ts";
import { FLOOR_CONTEXT_MIN } from "../../../src/store/raft/limits.ts";
import { config, ELECTION_TICKS, Single, sent } from "./single.ts";

const { heartbeatTicks } = config();

/** Returns a leader whose first read has just been confirmed. */
function leaderAfterRead(over: Partial<RaftConfig> = {}): Single {
  const leader = new Single({}, over);
  leader.leadSettled();
  leader.do({ kind: "readIndex", context: 1 });
  expect(leader.hear("heartbeatAnswer", 2, 1, { round: 1 }).reads).toHaveLength(1);
  return leader;
}

test("a lease for reads ends one heartbeat before the voters may elect another leader", () => {
  const leader = leaderAfterRead({ leaseReads: true });
  const isReadAtOnce = (context: number) => leader.do({ kind: "readIndex", context }).reads.length > 0;
  leader.tick(ELECTION_TICKS - heartbeatTicks - 1);
  expect(isReadAtOnce(2)).toBe(true);
  leader.tick(1);
  expect(isReadAtOnce(3)).toBe(false);
});

test("a confirmed read no longer counts against the limit", () => {
  const leader = leaderAfterRead({ limits: { ...DEFAULT_RAFT_LIMITS, pendingReadsMax: 1 } });
  expect([2, 3].map((context) => leader.do({ kind: "readIndex", context }).readsRefused)).toEqual([[], [3]]);
});

test("without lease reads, a timed heartbeat opens no round", () => {
  expect(sent(leaderAfterRead().tick(heartbeatTicks))).toMatchObject([{ round: 1 }, { round: 1 }]);
});

test("the only voter sends no heartbeat for a read", () => {
  const leader = new Single({ voters: 1, learners: [2] });
  leader.tick(2 * ELECTION_TICKS);
  leader.persisted();
  const effects = leader.do({ kind: "readIndex", context: 1 });
  expect([effects.reads.length, sent(effects)]).toEqual([1, []]);
});

test("only a follower that asks for its floor gets the leader's last index", () => {
  const leader = new Single();
  leader.leadSettled();
  for (const context of [FLOOR_CONTEXT_MIN - 1, FLOOR_CONTEXT_MIN]) leader.hear("readIndex", 3, 1, { context });
  const responses = sent(leader.hear("heartbeatAnswer", 2, 1, { round: 2 }));
  expect(responses.map((m) => (m.kind === "readIndexAnswer" ? m.lastIndex : m.kind))).toEqual([undefined, 1]);
});
