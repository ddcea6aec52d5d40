import { describe, expect, test } from "vitest";
import { index, term } from "../../../src/lib/base/index.ts";
import { type Objection, UNKNOWN_INDEX } from "../../../src/store/raft/index.ts";
import { type Ballot, tallyVotes } from "../../../src/store/raft/quorum.ts";
import { ELECTION_TICKS, floorAt, id, ids, kinds, log, Single, sent, snapshotAt } from "./single.ts";

const askVote = (s: Single, lastTerm: number, lastIndex: number, preVote = false) =>
  sent(s.hear("vote", 2, 9, { preVote, transfer: false, lastTerm: term(lastTerm), lastIndex: index(lastIndex) }))[0];
const heartbeat = (s: Single, atTerm: number, commit = 0, more = {}) =>
  s.hear("heartbeat", 2, atTerm, { commit: index(commit), round: 0, ...more });
const objecting = (objection: Objection) => ({ preVote: true, granted: false, objection });

describe("a member below its floor", () => {
  const below = (floor = floorAt(2, 5)) => new Single({ entries: log(1, 2), floor });

  describe.each([false, true])("as a voter (pre-vote: %s)", (preVote) => {
    test.each([
      ["a log as short as its own", 2, 2, { granted: false, objection: "loss" }],
      ["a log that reaches the floor", 2, 5, { granted: true }],
      ["a log of a later term", 3, 3, { granted: true }],
    ])("answers %s", (_, lastTerm, lastIndex, answer) => expect(askVote(below(), lastTerm, lastIndex, preVote)).toMatchObject(answer));

    test("refuses a log that is behind its own, without an objection", () => {
      expect(askVote(below(), 1, 9, preVote)).not.toHaveProperty("objection");
    });
  });

  test("has used its vote when it objects", () => {
    const s = below();
    askVote(s, 2, 2);
    const second = s.hear("vote", 3, 9, { preVote: false, transfer: false, lastTerm: term(2), lastIndex: index(5) });
    expect(sent(second)).toMatchObject([{ granted: false }]);
  });

  test("needs a majority of the others to be elected, also when the leader asks it to take over", () => {
    const s = below();
    heartbeat(s, 2);
    s.hear("timeoutNow", 2, 2, {});
    s.hear("voteAnswer", 2, 3, { preVote: false, granted: true });
    expect(s.raft.status().role).toBe("candidate");
    s.hear("voteAnswer", 3, 3, { preVote: false, granted: true });
    expect(s.raft.status().role).toBe("leader");
  });

  test("goes on when all voters answer and only torn tails stand in the way", () => {
    const s = below(floorAt(2, UNKNOWN_INDEX, false));
    s.tick(ELECTION_TICKS * 2);
    s.hear("voteAnswer", 2, 2, objecting("doubt"));
    expect(s.raft.status().role).toBe("preCandidate");
    s.hear("voteAnswer", 3, 2, objecting("doubt"));
    expect(s.raft.status().role).toBe("candidate");
  });

  test("clears it when its durable log reaches it, and has that stored", () => {
    const s = below();
    s.append(2, 2, { prev: [2, 2], terms: [2, 2, 2] });
    expect(s.raft.floor()).toBeDefined();
    expect(s.persisted().persist).toMatchObject({ floor: null, mustSync: true });
    expect(s.raft.floor()).toBeUndefined();
  });

  test("asks the leader of its term where an unknown end can lie at most, and believes only the answer to that", () => {
    const s = below(floorAt(2, UNKNOWN_INDEX));
    const request = sent(heartbeat(s, 2)).find((m) => m.kind === "readIndex");
    const answer = (context: number) => s.hear("readIndexAnswer", 2, 2, { context, index: index(2), lastIndex: index(4) });
    answer((request?.context ?? 0) + 1);
    expect(s.raft.floor()).toMatchObject({ index: UNKNOWN_INDEX });
    answer(request?.context ?? 0);
    expect(s.raft.floor()).toMatchObject({ term: 2, index: 4 });
  });
});

test.each([
  ["its commit index", 3, {}],
  ["an acknowledgement that it had to take back", 0, { acknowledged: index(3) }],
])("a follower learns of a loss from the leader's heartbeat: by %s", (_, commit, more) => {
  const s = new Single({ entries: log(1, 2) });
  expect(heartbeat(s, 2, commit, more).persist).toMatchObject({ floor: floorAt(2, UNKNOWN_INDEX) });
});

test.each<[readonly (Ballot | undefined)[], string]>([
  [[true, true, "loss"], "won"],
  [[true, "doubt", undefined], "pending"],
  [[true, "doubt", "doubt"], "won"],
  [["doubt", "doubt", "loss"], "won"],
  [[true, "doubt", false], "lost"],
  [[true, "loss", "loss"], "lost"],
  [[true, "loss"], "won"],
  [["loss", "loss"], "lost"],
  [["doubt"], "won"],
  [["loss"], "lost"],
  [[false, false, undefined], "lost"],
  [[], "lost"],
])("an election with the ballots %j is %s", (ballots, outcome) => {
  const voters = ids(...ballots.map((_, i) => i + 1));
  expect(tallyVotes(voters, new Map(ballots.flatMap((ballot, i) => (ballot === undefined ? [] : [[id(i + 1), ballot] as const]))))).toBe(
    outcome,
  );
});

describe("a member that lost its state", () => {
  /** Returns a member that lost its state after it had applied index 2. */
  function lost(): Single {
    const s = new Single({ entries: log(1, 1, 1, 1), commit: 2 });
    s.tick(1);
    s.applied();
    s.do({ kind: "stateLost" });
    return s;
  }

  test("votes by its log, and does not campaign", () => {
    expect(askVote(lost(), 1, 4)).toMatchObject({ granted: true });
    expect(askVote(lost(), 1, 3)).toMatchObject({ granted: false, objection: "loss" });
    expect(sent(lost().tick(ELECTION_TICKS * 2))).toEqual([]);
  });

  test("acknowledges entries until the leader has committed what it had applied, then asks for a snapshot", () => {
    const s = lost();
    expect(sent(s.append(2, 2, { prev: [4, 1], terms: [2], commit: 1 }))).toMatchObject([{ kind: "appendAccepted", match: 5 }]);
    const effects = heartbeat(s, 2, 4);
    expect(effects.apply).toEqual([]);
    expect(effects.sendNow[0]).toMatchObject({ kind: "appendRejected", hintIndex: 0 });
  });

  test("asks an idle leader for a snapshot by rejecting an index that it never acknowledged, so that the rejection is not stale", () => {
    expect(heartbeat(lost(), 1, 2).sendNow[0]).toMatchObject({ kind: "appendRejected", rejected: 5, hintIndex: 0 });
  });

  test("keeps its leader if it follows", () => {
    const s = new Single({ entries: log(1) });
    heartbeat(s, 1);
    s.do({ kind: "stateLost" });
    expect(s.raft.status().leader).toBe(id(2));
  });

  test("gives up its campaign", () => {
    const s = new Single();
    s.tick(ELECTION_TICKS * 2);
    s.hear("voteAnswer", 2, 1, { preVote: true, granted: true });
    s.do({ kind: "stateLost" });
    s.hear("voteAnswer", 2, 1, { preVote: false, granted: true });
    expect(s.raft.status().role).toBe("follower");
  });

  test("steps down immediately if it leads and no follower has answered", () => {
    const s = new Single();
    s.lead();
    expect(s.do({ kind: "stateLost" }).status).toMatchObject({ role: "follower", term: 1 });
  });

  test("takes no commit index from a heartbeat while it installs a snapshot", () => {
    const s = lost();
    s.append(2, 1, { prev: [4, 1] });
    s.hear("snapshot", 2, 1, snapshotAt(3, 1));
    heartbeat(s, 1, 4);
    expect(s.raft.status().commit).toBe(3);
  });

  test("takes no snapshot that is older than what it had applied", () => {
    expect(lost().hear("snapshot", 2, 1, snapshotAt(1, 1)).installSnapshot).toBeNull();
  });

  test("keeps the log that continues the snapshot, and applies it", () => {
    const s = lost();
    expect(s.hear("snapshot", 2, 1, snapshotAt(3, 1))).toMatchObject({ installSnapshot: { index: 3 }, keepsLog: true });
    s.do({ kind: "snapshotInstalled", ...snapshotAt(3, 1) });
    expect(s.append(2, 1, { prev: [4, 1], commit: 4 }).apply).toMatchObject([{ index: 4 }]);
  });

  test("hands over if it leads, and steps down if that fails", () => {
    const s = new Single();
    s.leadSettled();
    expect(kinds(s.do({ kind: "stateLost" }).sendNow)).toContain("timeoutNow>2");
    s.tick(ELECTION_TICKS - 1);
    s.accepted(2, 1);
    s.tick(1);
    s.tick(1);
    expect(s.raft.status().role).toBe("follower");
  });
});

test("a leader with another entry at a committed index is reported", () => {
  const s = new Single({ entries: log(1, 1, 1), commit: 2 });
  expect(s.append(2, 5, { prev: [2, 4] }).contradicted).toBe(2);
  expect(s.append(2, 5, { prev: [3, 4] }).contradicted).toBeUndefined();
});
