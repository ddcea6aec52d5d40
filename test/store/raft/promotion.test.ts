// Tests elections while a membership change is in the log, but not known to be committed.
import { describe, expect, test } from "vitest";
import { index, memberId, NO_MEMBER, seededRandom, term } from "../../../src/lib/base/index.ts";
import { type Ballot, createRaft, DEFAULT_RAFT_LIMITS, decideElection, type MembershipChange } from "../../../src/store/raft/index.ts";
import { decodeChange, encodeChange } from "../../sim/raft/member.ts";
import { Stage } from "./stage.ts";

const ids = (...numbers: readonly number[]) => numbers.map((n) => memberId(BigInt(n)));

/** The members that apply `w` after the last "heal". */
function applyAtLast(script: string): readonly string[] {
  const lines = new Stage().run(script.replaceAll(/^ +/gm, "")).split("\n");
  const after = lines.slice(lines.lastIndexOf("> heal")).map((line) => line.trim());
  return after.flatMap((line) => (line.includes(" applies ") && line.endsWith(" w") ? [line[0] as string] : [])).sort();
}

describe("one of two voters loses entries while a learner is promoted, and the leader restarts", () => {
  const WITH_LEARNER = "nodes 3 founders 2 / timeout 1 / settle / member 1 addLearner 3 / tick 10";
  const UNCOMMITTED = `${WITH_LEARNER} / propose 1 w / tick 10 / crash 2 / member 1 promote 3 / settle`;

  test("the learner's vote decides", () => {
    expect(applyAtLast(`${UNCOMMITTED} / crash 1 / lose 2 1 / heal / restart 1 / restart 2 / timeout 1 / tick 40`)).toEqual(["1", "2"]);
  });

  test("without the learner nobody is elected", () => {
    expect(applyAtLast(`${UNCOMMITTED} / crash 1 / crash 3 / lose 2 1 / restart 1 / restart 2 / tick 5 / heal / tick 100`)).toEqual([]);
  });

  test("the learner is elected if it has entries that the leader had not synced", () => {
    const script = `${UNCOMMITTED} / hold 1 / propose 1 x / settle / crash 1 / sync 1 / lose 2 1 / heal / restart 1 / restart 2 / tick 100`;
    expect(applyAtLast(script)).toEqual(["1", "2"]);
  });

  test("a write that the next voters committed without the old leader is kept", () => {
    const script = `${WITH_LEARNER} / hold 2 / member 1 promote 3 / settle / sync 2 / drop appendAccepted 2>1 / settle / pass / tick 10
      hold 1 / propose 1 w / settle / crash 1 / sync 1 / crash 2 / crash 3 / lose 2 1
      restart 1 / restart 2 / tick 60 / heal / restart 3 / tick 100`;
    expect(applyAtLast(script)).toEqual(["1", "2", "3"]);
  });
});

test.each<[string, readonly number[] | "unknown" | undefined, readonly (Ballot | undefined)[], string]>([
  ["no change", undefined, [true, "loss"], "won"],
  ["several changes", "unknown", [true, "loss", true], "lost"],
  ["several changes, and only a doubt", "unknown", [true, "doubt"], "won"],
  ["an addition, and only a doubt", [1, 2, 5], [true, "doubt"], "won"],
  ["a promotion", [1, 2, 3], [true, "loss", true], "won"],
  ["a promotion, and only a doubt", [1, 2, 3], [true, "doubt", false], "won"],
  ["a promotion whose learner has not answered", [1, 2, 3], [true, "loss"], "pending"],
  ["a promotion whose learner refuses", [1, 2, 3], [true, "loss", false], "lost"],
  ["a promotion whose learner has a loss too", [1, 2, 3], [true, "loss", "loss"], "lost"],
  ["a promotion, and a voter that refuses", [1, 2, 3], [true, false, true], "lost"],
  ["a promotion, and a voter that has not answered", [1, 2, 3], [true, undefined, false], "pending"],
  ["the candidate's own removal", [2], [true, "loss"], "lost"],
])("an election among two voters with %s", (_, next, ballots, outcome) => {
  const votes = new Map(ballots.flatMap((ballot, at) => (ballot === undefined ? [] : [[memberId(BigInt(at + 1)), ballot] as const])));
  expect(decideElection({ voters: ids(1, 2), next: typeof next === "object" ? ids(...next) : next }, votes)).toBe(outcome);
});

describe("a voter beside the learners 3 and 4", () => {
  function start(changes: readonly string[], decode: ((entry: never) => MembershipChange | null) | undefined) {
    const entries = changes.map((text, at) => {
      const [kind, member] = text.split(" ");
      const data = encodeChange({ kind, member: BigInt(member ?? 0) } as MembershipChange);
      return { index: index(at + 2), term: term(1), kind: "membership" as const, data };
    });
    const ticks = { electionTicks: 20, heartbeatTicks: 5, leaderlessRetryTicks: 4, staggerTicks: 3, jitterTicks: 1 };
    const config = { id: memberId(1n), random: seededRandom(1), ...ticks, leaseReads: false, limits: DEFAULT_RAFT_LIMITS };
    const snapshot = { index: index(1), term: term(1), membership: { voters: ids(1, 2), learners: ids(3, 4) } };
    const hardState = { term: term(1), vote: NO_MEMBER, commit: index(1) };
    return createRaft({ ...config, ...(decode && { decodeChange: decode as never }) }, { snapshot, hardState, entries, firstStart: false });
  }

  test.each([
    { changes: [], decode: decodeChange, next: undefined, asks: [2] },
    { changes: ["promote 3"], decode: decodeChange, next: ids(1, 2, 3), asks: [2, 3] },
    { changes: ["addVoter 5"], decode: decodeChange, next: ids(1, 2, 5), asks: [2] },
    { changes: ["promote 3", "promote 4"], decode: decodeChange, next: "unknown", asks: [2] },
    { changes: ["promote 3"], decode: undefined, next: "unknown", asks: [2] },
    { changes: ["update 3"], decode: () => null, next: ids(1, 2), asks: [2] },
  ])("with $changes in its log asks $asks", ({ changes, decode, next, asks }) => {
    const raft = start(changes, decode);
    expect(raft.electorate()).toEqual({ voters: ids(1, 2), next });
    expect(raft.step({ kind: "tick", ticks: 40 }).sendNow.map(({ to }) => to)).toEqual(ids(...asks));
  });
});
