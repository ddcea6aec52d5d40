import { describe, expect, test } from "vitest";
import { index, type Random, term } from "../../../src/lib/base/index.ts";
import type { Ballot } from "../../../src/store/raft/quorum.ts";
import type { ElectionRule, RaftConfig } from "../../../src/store/raft/types.ts";
import { entry, floorAt, id, log, Single, type Start, sent } from "./single.ts";

/** Every random delay is the longest possible, so deadlines are exact. */
const LONGEST = { below: (bound: number) => bound - 1 } as Random;
const TIMEOUT = 39;
const RETRY = 7;

const member = (start: Start = {}, config: Partial<RaftConfig> = {}) =>
  new Single({ entries: log(1, 1), ...start }, { random: LONGEST, ...config });
const role = (s: Single) => s.raft.status().role;
const deadline = (s: Single) => s.raft.ticksUntilDeadline();
const expire = (s: Single) => s.tick(deadline(s));
const heartbeat = (s: Single, from: number) => s.hear("heartbeat", from, 1, { commit: index(0), round: 0 });
const ask = (s: Single, from: number, atTerm: number, { preVote = false, last = 2 } = {}) =>
  sent(s.hear("vote", from, atTerm, { preVote, transfer: false, lastTerm: term(1), lastIndex: index(last) }))[0];
const grantPreVote = (s: Single, from: number) => s.hear("voteAnswer", from, s.raft.status().term + 1, { preVote: true, granted: true });
const answer = (s: Single, from: number, ballot: Ballot, preVote = false) =>
  s.hear("voteAnswer", from, s.raft.status().term, {
    preVote,
    granted: ballot === true,
    ...(typeof ballot === "string" && { objection: ballot }),
  });
/** Member 3 leads term 1 and hands over, so the member is a candidate in term 2. */
function candidate(start: Start = {}, config: Partial<RaftConfig> = {}): Single {
  const s = member(start, config);
  heartbeat(s, 3);
  s.hear("timeoutNow", 3, 1, {});
  return s;
}

describe("when a member campaigns", () => {
  test("each unanswered election doubles the wait for votes, up to the election timeout", () => {
    const s = member();
    const waits = [1, 2, 3, 4].map(() => {
      expire(s);
      grantPreVote(s, 2);
      return deadline(s);
    });
    expect(waits).toEqual([RETRY, 15, 31, TIMEOUT]);
  });

  test("a voter that cannot campaign yet tries again soon", () => {
    const s = member();
    s.do({ kind: "diskStalled", isStalled: true });
    expire(s);
    expect([role(s), deadline(s)]).toEqual(["follower", RETRY]);
  });

  test("a learner has no reason to wake early, after a timeout or when it loses its leader", () => {
    const s = member({ learners: [4] }, { id: id(4) });
    expire(s);
    expect(deadline(s)).toBe(TIMEOUT);
    heartbeat(s, 2);
    s.tick(10);
    s.do({ kind: "connectionLost", peer: id(2) });
    expect(deadline(s)).toBe(TIMEOUT - 10);
  });

  test("a leader goes on if a connection to its own id is reported lost", () => {
    const s = member();
    s.lead();
    s.do({ kind: "connectionLost", peer: id(1) });
    expect(s.raft.status()).toMatchObject({ role: "leader", leader: id(1) });
  });

  test.each([
    { name: "yields to a lower id", from: 1, last: 2, ticks: 2 * RETRY },
    { name: "does not yield to a higher id", from: 3, last: 2, ticks: RETRY },
    { name: "does not yield to a log that cannot win", from: 1, last: 1, ticks: RETRY },
  ])("after a split vote, a candidate $name", ({ from, last, ticks }) => {
    const s = candidate({}, { id: id(2) });
    ask(s, from, 2, { last });
    expect(deadline(s)).toBe(ticks);
  });

  test("a candidate that has yielded still waits after a refusal has ended its election", () => {
    const s = candidate({ floor: floorAt(1, 9, false) }, { id: id(2) });
    ask(s, 1, 2);
    answer(s, 1, false);
    expect([role(s), deadline(s)]).toEqual(["follower", 2 * RETRY]);
  });

  test("a pre-candidate that has lost waits for one retry, however long it would have waited for answers", () => {
    const s = member();
    s.do({ kind: "roundTrip", ticks: 10 });
    expire(s);
    s.do({ kind: "roundTrip", ticks: 0 });
    for (const from of [2, 3]) answer(s, from, false, true);
    expect([role(s), deadline(s)]).toEqual(["follower", RETRY]);
  });

  test.each([
    { name: "a vote", floor: undefined },
    { name: "a vote with an objection", floor: floorAt(1, 9, false) },
  ])("after $name, a follower waits for a whole timeout, even if it refuses a second candidate", ({ floor }) => {
    const s = member({ term: 2, floor });
    s.tick(10);
    ask(s, 2, 2);
    expect(deadline(s)).toBe(TIMEOUT);
    ask(s, 3, 2);
    expect(deadline(s)).toBe(TIMEOUT);
  });

  test.each([
    { name: "grants and was about to campaign lets the other go first", waited: TIMEOUT - 1, last: 2, ticks: RETRY },
    { name: "grants does not campaign earlier", waited: 1, last: 2, ticks: TIMEOUT - 1 },
    { name: "refuses campaigns soon", waited: 1, last: 1, ticks: RETRY },
    { name: "refuses does not campaign later", waited: TIMEOUT - 1, last: 1, ticks: 1 },
    { name: "refuses and has voted waits for that election", vote: 3, waited: 1, last: 1, ticks: TIMEOUT - 1 },
    { name: "grants and has a silent leader keeps its timeout", leader: 3, waited: TIMEOUT - 1, last: 2, ticks: 1 },
    { name: "refuses and has a silent leader keeps its timeout", leader: 3, waited: 20, last: 1, ticks: TIMEOUT - 20 },
  ])("asked for a pre-vote, a follower that $name", ({ vote, leader, waited, last, ticks }) => {
    const s = member(vote === undefined ? {} : { vote });
    if (leader !== undefined) heartbeat(s, leader);
    s.tick(waited);
    expect(ask(s, 2, 2, { preVote: true, last })).toMatchObject({ granted: last === 2 });
    expect([role(s), deadline(s)]).toEqual(["follower", ticks]);
  });

  test("a pre-candidate that refuses a pre-vote still waits for its own answers", () => {
    const s = member();
    s.do({ kind: "roundTrip", ticks: 10 });
    expire(s);
    s.do({ kind: "roundTrip", ticks: 0 });
    ask(s, 2, 2, { preVote: true, last: 1 });
    expect(deadline(s)).toBe(TIMEOUT);
  });
});

describe("a voter", () => {
  test.each([1, TIMEOUT - 1])("that has followed this term's leader for %i ticks refuses a vote, and keeps its timeout", (waited) => {
    const s = member({}, { id: id(2) });
    heartbeat(s, 3);
    s.tick(waited);
    expect(ask(s, 1, 1)).toMatchObject({ granted: false });
    expect(deadline(s)).toBe(TIMEOUT - waited);
  });

  test("refuses a pre-vote for a term in which it has voted for another member", () => {
    expect(ask(member({ term: 2, vote: 3 }), 2, 2, { preVote: true })).toMatchObject({ granted: false });
  });

  test("names its commit index and that entry's term in a refusal, and not in a grant", () => {
    const common = { kind: "voteAnswer", from: id(1), to: id(2), term: 2, preVote: false };
    expect(ask(member({ commit: 1 }), 2, 2)).toEqual({ ...common, granted: true });
    expect(ask(member({ commit: 1 }), 2, 2, { last: 1 })).toEqual({ ...common, granted: false, commit: 1, commitTerm: 1 });
  });
});

describe("a candidate", () => {
  test("that won the pre-vote claims no transfer, which would override a leader's lease", () => {
    const s = member();
    expire(s);
    expect(sent(grantPreVote(s, 2))[0]).toMatchObject({ kind: "vote", preVote: false, transfer: false });
  });

  test("does not take answers to its pre-vote for votes", () => {
    const s = candidate();
    for (const from of [2, 3]) answer(s, from, "doubt", true);
    expect(role(s)).toBe("candidate");
  });

  test("counts only the first answer of a voter", () => {
    const s = candidate();
    answer(s, 2, false);
    answer(s, 2, true);
    expect(role(s)).toBe("candidate");
  });

  test.each([
    ["another entry at that index", { commit: index(2), commitTerm: term(2) }],
    ["no entry at that index", { commit: index(3) }],
  ])("takes no commit index from a refusal if it has %s", (_, commit) => {
    const s = candidate();
    s.hear("voteAnswer", 2, 2, { preVote: false, granted: false, ...commit });
    expect(s.raft.status().commit).toBe(0);
  });

  test("vouches for its own log once that reaches its floor", () => {
    const s = member({ floor: floorAt(1, 3) });
    s.append(3, 1, { prev: [2, 1], terms: [1] });
    s.hear("timeoutNow", 3, 1, {});
    answer(s, 2, true);
    expect(role(s)).toBe("leader");
  });

  test.each<[readonly Ballot[], string, readonly ElectionRule[]]>([
    [[true], "leader", []],
    [["doubt", "loss"], "leader", ["unanimousOverride"]],
    [["loss", "loss"], "follower", ["tooManyLosses"]],
    [[false, false], "follower", []],
  ])("with the answers %j becomes %s, and reports the rules %j", (ballots, outcome, expected) => {
    const rules: ElectionRule[] = [];
    for (const s of [candidate(), candidate({}, { onRule: (rule) => rules.push(rule) })]) {
      for (const [i, ballot] of ballots.entries()) answer(s, i + 2, ballot);
      expect(role(s)).toBe(outcome);
    }
    expect(rules).toEqual(expected);
  });
});

describe("a pre-candidate", () => {
  test.each<[readonly (readonly [number, Ballot])[], string]>([
    [[[2, true]], "leader"],
    [[[2, false]], "preCandidate"],
    [[[2, "doubt"]], "preCandidate"],
    [
      [
        [2, "doubt"],
        [3, "doubt"],
      ],
      "leader",
    ],
    [
      [
        [2, false],
        [2, true],
      ],
      "preCandidate",
    ],
  ])("that gets the late votes %j of its last election is %s in that term", (ballots, outcome) => {
    const s = candidate();
    expire(s);
    expire(s);
    for (const [from, ballot] of ballots) answer(s, from, ballot);
    expect(s.raft.status()).toMatchObject({ role: outcome, term: 2 });
  });

  test("does not add pre-votes to late votes", () => {
    const s = candidate({ voters: 5 });
    expire(s);
    grantPreVote(s, 2);
    expire(s);
    answer(s, 3, true);
    expect(role(s)).toBe("preCandidate");
  });

  test.each([
    ["a vote in a term in which this process was no candidate", false],
    ["a pre-vote for the term that it already has", true],
  ])("ignores %s", (_, preVote) => {
    const s = member();
    expire(s);
    answer(s, 2, true, preVote);
    expect(role(s)).toBe("preCandidate");
  });
});

describe("proven losses during a change of members", () => {
  const WITH_CHANGE = [entry(1, 1), { ...entry(2, 1), kind: "membership" as const }];

  // If the change removes a voter and is in force elsewhere, two members can have committed an entry, and both can have lost it.
  test.each<[string, readonly Ballot[], string]>([
    ["no change", [true, "loss", "loss"], "leader"],
    ["a change", [true, "loss", "loss"], "follower"],
    ["a change", [true, "doubt", "loss"], "leader"],
  ])("one of four voters, with %s in its log and the answers %j, becomes %s", (change, ballots, outcome) => {
    const s = candidate({ voters: 4, ...(change === "a change" && { entries: WITH_CHANGE }) });
    for (const [i, ballot] of ballots.entries()) answer(s, i + 2, ballot);
    expect(role(s)).toBe(outcome);
  });

  test("a member whose own loss already decides the election requests no votes", () => {
    const s = member({ voters: 2, entries: WITH_CHANGE, floor: floorAt(1, 3) });
    expect(sent(expire(s))).toEqual([]);
  });
});
