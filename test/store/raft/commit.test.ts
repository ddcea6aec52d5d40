import { describe, expect, test } from "vitest";
import { index, term } from "../../../src/lib/base/index.ts";
import { DEFAULT_RAFT_LIMITS } from "../../../src/store/raft/index.ts";
import { ELECTION_TICKS, id, kinds, log, Single, sent, snapshotAt } from "./single.ts";

describe("a leader", () => {
  const progressOf = (s: Single, peer: number) => s.raft.progress().get(id(peer));

  test("that is the only voter sends before its sync only once the first entry of its term is durable", () => {
    const s = new Single({ voters: 1, learners: [2] });
    s.append(2, 1, { prev: [0, 0], terms: [1] });
    s.tick(ELECTION_TICKS * 2);
    s.persisted(1);
    expect(kinds(s.tick(5).sendNow)).toEqual([]);
    s.persisted(2);
    expect(kinds(s.tick(5).sendNow)).toEqual(["heartbeat>2"]);
  });

  test("that probes ignores an older acknowledgement, and resumes on a repeated one", () => {
    const s = new Single({ entries: log(1) });
    s.leadSettled();
    s.do({ kind: "unreachable", peer: id(2) });
    s.accepted(2, 1);
    expect(progressOf(s, 2)).toMatchObject({ kind: "probe", match: 2 });
    s.accepted(2, 2);
    expect(progressOf(s, 2)).toMatchObject({ kind: "replicate", match: 2 });
  });

  test("does not send an entry that a follower acknowledged ahead of the window", () => {
    const limits = { ...DEFAULT_RAFT_LIMITS, appendBytesMax: 1, inflightAppendsMax: 1 };
    const s = new Single({ entries: log(1, 1, 1, 1) }, { limits });
    s.lead();
    expect(sent(s.accepted(2, 1))).toMatchObject([{ entries: [{ index: 2 }] }]);
    expect(sent(s.accepted(2, 3))).toMatchObject([{ entries: [{ index: 4 }] }]);
  });

  test("sends more at a time to a follower that acknowledges promptly", () => {
    const limits = { ...DEFAULT_RAFT_LIMITS, inflightBytesMin: 100 };
    const s = new Single({}, { limits });
    s.leadSettled();
    s.propose(...Array.from({ length: 200 }, () => "0123456789"));
    const entriesInFlight = [1, 2, 3].map(() => {
      const { next = 0, match = 0 } = { ...progressOf(s, 2) } as { next?: number; match?: number };
      s.accepted(2, next - 1);
      return next - 1 - match;
    });
    expect(entriesInFlight[2]).toBeGreaterThan(entriesInFlight[0] as number);
  });

  test("that sends a snapshot notes acknowledgements of compacted entries, and sends no second one", () => {
    const s = new Single({ entries: log(1, 1, 1) });
    s.leadSettled();
    s.do({ kind: "compact", index: index(4) });
    expect(s.hear("appendRejected", 3, 2, { rejected: index(3), hintIndex: index(0), hintTerm: term(0) }).sendSnapshots).toEqual([id(3)]);
    expect(s.accepted(3, 2).sendSnapshots).toEqual([]);
    s.accepted(3, 1);
    expect(progressOf(s, 3)).toMatchObject({ kind: "snapshot", match: 2 });
  });
});

describe("a follower", () => {
  test.each([
    ["reports an append that would replace its last committed entry", 2, 2, [1, 1, 1]],
    ["replaces its first uncommitted entry without a report", 3, undefined, [1, 1, 2]],
  ])("%s", (_, at, contradicted, terms) => {
    const s = new Single({ entries: log(1, 1, 1), commit: 2 });
    expect(s.append(2, 2, { prev: [at - 1, 1], terms: [2] }).contradicted).toBe(contradicted);
    expect(s.terms()).toEqual(terms);
  });

  test("keeps an entry that a snapshot showed to be committed", () => {
    const s = new Single({ entries: log(1, 1, 1) });
    s.hear("snapshot", 2, 2, snapshotAt(3, 1));
    expect(s.append(2, 2, { prev: [2, 1], terms: [2] }).contradicted).toBe(3);
    expect(s.terms()).toEqual([1, 1, 1]);
  });

  test("keeps the last entry that it acknowledged to this leader, which may have counted it", () => {
    const s = new Single({ entries: log(1) });
    s.append(2, 2, { prev: [1, 1], terms: [1] });
    s.append(2, 2, { prev: [1, 1], terms: [2] });
    expect(s.terms()).toEqual([1, 1]);
  });

  test("answers a first probe that also advances its commit index", () => {
    const s = new Single({ entries: log(1, 1) });
    expect(sent(s.append(2, 2, { prev: [2, 1], commit: 2 }))).toMatchObject([{ kind: "appendAccepted", match: 2 }]);
  });

  test("still commits what it has verified after a late, shorter append", () => {
    const s = new Single();
    s.append(2, 1, { prev: [0, 0], terms: [1, 1, 1] });
    s.append(2, 1, { prev: [0, 0], terms: [1] });
    s.hear("heartbeat", 2, 1, { commit: index(3), round: 0 });
    expect(s.raft.status().commit).toBe(3);
  });
});
