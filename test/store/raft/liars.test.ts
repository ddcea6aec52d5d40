import { describe, expect, test } from "vitest";
import { index, term } from "../../../src/lib/base/index.ts";
import { entry, id, log, Single } from "./single.ts";

describe("messages are input: what cannot be true is ignored", () => {
  test("an acknowledgement of what was never sent", () => {
    const s = new Single();
    s.leadSettled();
    s.propose("a");
    s.accepted(2, 99);
    expect(s.raft.progress().get(id(2))).toMatchObject({ match: 1 });
    expect(s.raft.status().commit).toBe(1);
  });

  test("an acknowledgement that falls back", () => {
    const s = new Single();
    s.leadSettled();
    s.propose("a", "b");
    s.accepted(2, 3);
    s.accepted(2, 1);
    expect(s.raft.progress().get(id(2))).toMatchObject({ kind: "replicate", match: 3, next: 4 });
  });

  test("an append that contradicts what is committed", () => {
    const s = new Single({ entries: log(1, 1, 1), term: 1, commit: 2 });
    const effects = s.append(2, 5, { prev: [0, 0], terms: [4, 4, 4] });
    expect(s.terms()).toEqual([1, 1, 1]);
    expect([...effects.sendNow, ...effects.sendAfterPersist]).toEqual([]);
  });

  test("an append that takes back what its leader sent before", () => {
    const s = new Single({ term: 1 });
    s.append(2, 5, { prev: [0, 0], terms: [1, 1, 1] });
    s.append(2, 5, { prev: [1, 1], terms: [4] });
    expect(s.terms()).toEqual([1, 1, 1]);
  });

  test.each([
    { name: "entries with a gap", entries: [entry(1, 1), entry(3, 1)] },
    { name: "entries of falling terms", entries: [entry(1, 2), entry(2, 1)] },
    { name: "entries of a term that has not come", entries: [entry(1, 9)] },
  ])("$name", ({ entries }) => {
    const s = new Single({ term: 3 });
    s.hear("append", 2, 3, { prevIndex: index(0), prevTerm: term(0), commit: index(0), entries });
    expect(s.raft.status().lastIndex).toBe(0);
  });

  test("a second leader of the same term", () => {
    const s = new Single();
    s.append(2, 1, { prev: [0, 0], terms: [1] });
    s.append(3, 1, { prev: [0, 0], terms: [1, 1] });
    expect(s.raft.status()).toMatchObject({ leader: 2n, lastIndex: 1 });
  });

  test("what is for somebody else, from nobody, from ourselves, or from a term beyond reason", () => {
    const s = new Single();
    const m = { kind: "append", prevIndex: index(0), prevTerm: term(0), commit: index(0), entries: [] } as const;
    for (const [from, to, at] of [
      [2, 3, 4],
      [0, 1, 4],
      [1, 1, 4],
      [2, 1, Number.MAX_SAFE_INTEGER],
    ] as const) {
      s.do({ kind: "receive", message: { ...m, from: id(from), to: id(to), term: term(at) } });
    }
    expect(s.raft.status().term).toBe(0);
  });

  test("a heartbeat round that was never opened confirms nothing", () => {
    const s = new Single();
    s.leadSettled();
    s.do({ kind: "readIndex", context: 7 });
    expect(s.hear("heartbeatAnswer", 2, 1, { round: 99 }).reads).toEqual([]);
    expect(s.hear("heartbeatAnswer", 9, 1, { round: 1 }).reads).toEqual([]);
    expect(s.hear("heartbeatAnswer", 3, 1, { round: 1 }).reads).toEqual([{ context: 7, index: 1 }]);
  });

  test("a follower that denies what it acknowledged is brought up again", () => {
    const s = new Single();
    s.leadSettled();
    s.propose("a", "b");
    s.persisted();
    s.accepted(2, 3);
    s.hear("appendRejected", 2, 1, { rejected: index(4), hintIndex: index(0), hintTerm: term(0) });
    // Never beyond our own log; but a rejection of what was sent after its acknowledgement is heard.
    s.propose("c");
    s.hear("appendRejected", 2, 1, { rejected: index(4), hintIndex: index(0), hintTerm: term(0) });
    expect(s.raft.progress().get(id(2))).toMatchObject({ kind: "probe", match: 3 });
    const { sendNow } = s.hear("appendRejected", 2, 1, { rejected: index(3), hintIndex: index(0), hintTerm: term(0) });
    expect(s.raft.progress().get(id(2))).toMatchObject({ kind: "probe", match: 0, next: 1 });
    expect(sendNow.filter((m) => m.to === 2n)).toMatchObject([
      { kind: "append", prevIndex: 0 },
      { kind: "heartbeat", acknowledged: 3 },
    ]);
    expect(s.raft.status().commit).toBe(3);
  });
});

test.each([
  { name: "all that it has from this leader", terms: [5, 5, 5], match: 3 },
  { name: "only the probed entry if the rest is of an earlier term", terms: [4, 4, 4], match: 1 },
])("after lost acknowledgements, a follower answers a probe with $name", ({ terms, match }) => {
  const s = new Single({ term: 1 });
  s.append(2, 5, { prev: [0, 0], terms });
  const { sendNow, sendAfterPersist } = s.append(2, 5, { prev: [1, terms[0] ?? 0], terms: [] });
  expect([...sendNow, ...sendAfterPersist]).toMatchObject([{ kind: "appendAccepted", match }]);
});
