import { describe, expect, test } from "vitest";
import { index, term } from "../../../src/lib/base/index.ts";
import { type Effects, type Floor, raiseFloor, UNKNOWN_INDEX } from "../../../src/store/raft/index.ts";
import type { ElectionRule } from "../../../src/store/raft/types.ts";
import { ELECTION_TICKS, floorAt, log, Single, sent, snapshotAt } from "./single.ts";

const UNKNOWN = floorAt(2, UNKNOWN_INDEX);
/** A member whose log ends at entry 2 of term 2, and the rules that it has reported. */
function member(floor?: Floor) {
  const rules: ElectionRule[] = [];
  return { s: new Single({ entries: log(1, 2), floor }, { onRule: (rule) => rules.push(rule) }), rules };
}
const heartbeat = (s: Single, atTerm: number, commit = 0) => s.hear("heartbeat", 2, atTerm, { commit: index(commit), round: 0 });
const floorRequest = (effects: Effects) => sent(effects).find((m) => m.kind === "readIndex");
const answerRequest = (s: Single, atTerm: number, context = 0) =>
  s.hear("readIndexAnswer", 2, atTerm, { context, index: index(2), lastIndex: index(4) });

test.each([
  ["a later loss raises it", floorAt(2, 5, false), floorAt(3, 1, false), floorAt(3, 1, false)],
  ["an earlier loss does not lower it", floorAt(3, 1), floorAt(2, 5), floorAt(3, 1)],
  ["a later doubt does not make a proven loss doubtful", floorAt(2, 5), floorAt(3, 1, false), floorAt(3, 1)],
  ["an earlier proven loss makes it proven", floorAt(3, 1, false), floorAt(2, 5), floorAt(3, 1)],
])("a floor after a second loss: %s", (_, existing, loss, raised) => expect(raiseFloor(existing, loss)).toEqual(raised));

describe("a voter's answer and the rules that it reports", () => {
  const ask = (s: Single, last: number, hasWholeTerm = false) =>
    sent(s.hear("vote", 2, 9, { preVote: false, transfer: false, lastTerm: term(2), lastIndex: index(last), hasWholeTerm }))[0];

  test.each([
    ["a proven loss", UNKNOWN, false, { objection: "loss" }, ["objectionAfterLoss", "objectionSpendsVote"]],
    ["a torn tail", floorAt(2, UNKNOWN_INDEX, false), false, { objection: "doubt" }, ["objectionInDoubt", "objectionSpendsVote"]],
    ["the former leader of the floor's term", UNKNOWN, true, { granted: true }, ["formerLeaderTrusted"]],
    ["the former leader of an earlier term", floorAt(3, 3), true, { objection: "loss" }, ["objectionAfterLoss", "objectionSpendsVote"]],
  ])("%s", (_, floor, hasWholeTerm, answer, expected) => {
    const { s, rules } = member(floor);
    expect(ask(s, 2, hasWholeTerm)).toMatchObject(answer);
    expect(rules).toEqual(expected);
  });

  test("a lost state and the better log", () => {
    const { s, rules } = member();
    s.do({ kind: "stateLost" });
    ask(s, 1);
    expect(rules).toEqual(["objectionWithoutState", "objectionSpendsVote"]);
  });
});

describe("a former leader claims to have its whole term", () => {
  /** Returns a member that led term 2, appended entries 2 and 3, and was deposed by member 2 in term 3. */
  function deposed(): Single {
    const s = new Single({ entries: log(1) });
    s.lead();
    s.propose("a");
    heartbeat(s, 3);
    return s;
  }
  const claims = (s: Single) => sent(s.tick(ELECTION_TICKS * 2)).flatMap((m) => (m.kind === "vote" ? [m.hasWholeTerm === true] : []));

  test("while its log is unchanged", () => expect(claims(deposed())).toEqual([true, true]));

  test("not after one leader replaced that term's entries and the next brought back a part of them", () => {
    const s = deposed();
    s.append(2, 3, { prev: [1, 1], terms: [3] });
    s.append(3, 4, { prev: [1, 1], terms: [2] });
    expect([s.terms(), claims(s)]).toEqual([
      [1, 2],
      [false, false],
    ]);
  });

  test("not after a leader revealed that it lost entries", () => {
    const s = deposed();
    heartbeat(s, 3, 4);
    expect(claims(s)).toEqual([false, false]);
  });
});

describe("a follower's floor", () => {
  test("is raised by a heartbeat, lowered by the leader's answer and cleared by the sync, and each step is reported once", () => {
    const { s, rules } = member();
    answerRequest(s, 2, floorRequest(heartbeat(s, 2, 3))?.context);
    heartbeat(s, 2, 3);
    expect(s.raft.floor()).toEqual(floorAt(2, 4));
    s.append(2, 2, { prev: [2, 2], terms: [2, 2] });
    s.persisted();
    expect(rules).toEqual(["lossRevealed", "floorLowered", "floorReached"]);
  });

  test("becomes proven when the leader holds an acknowledgement for the torn tail", () => {
    const { s } = member(floorAt(2, UNKNOWN_INDEX, false));
    expect(heartbeat(s, 2, 3).persist?.floor).toEqual(UNKNOWN);
  });

  test("stays until a snapshot that reaches it is durable", () => {
    const { s } = member(floorAt(2, 4));
    s.hear("snapshot", 2, 2, snapshotAt(5, 2));
    expect(s.raft.floor()).toBeDefined();
    s.do({ kind: "snapshotInstalled", ...snapshotAt(5, 2) });
    expect(s.raft.floor()).toBeUndefined();
  });

  test("is not raised while a snapshot replaces the log, but by the first heartbeat after that", () => {
    const { s } = member();
    s.hear("snapshot", 2, 2, snapshotAt(5, 2));
    heartbeat(s, 2, 6);
    expect(s.raft.floor()).toBeUndefined();
    s.do({ kind: "snapshotInstalled", ...snapshotAt(5, 2) });
    heartbeat(s, 2, 6);
    expect(s.raft.floor()).toEqual(UNKNOWN);
  });
});

describe("the request for the end of the leader's log", () => {
  test("is repeated once in a heartbeat interval, however many heartbeats arrive", () => {
    const { s } = member(UNKNOWN);
    const requested = [0, 4, 1].map((ticks) => {
      s.tick(ticks);
      return floorRequest(heartbeat(s, 2)) !== undefined;
    });
    expect(requested).toEqual([true, false, true]);
  });

  test("is not sent to the leader of a later term, whose first entry clears the floor", () => {
    expect(floorRequest(heartbeat(member(UNKNOWN).s, 3))).toBeUndefined();
  });

  test("lowers nothing if it is answered in a later term, and sets no floor after that was cleared", () => {
    const { s } = member(UNKNOWN);
    const context = floorRequest(heartbeat(s, 2))?.context;
    heartbeat(s, 3);
    answerRequest(s, 3, context);
    expect(s.raft.floor()).toEqual(UNKNOWN);
    s.append(2, 3, { prev: [2, 2], terms: [3] });
    s.persisted();
    answerRequest(s, 3, context);
    expect(s.raft.floor()).toBeUndefined();
  });
});
