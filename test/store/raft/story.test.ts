import { expect, test } from "vitest";
import { parseLogFields } from "../../../src/lib/host/index.ts";
import {
  EVENTS_MAX,
  EventHistory,
  mergeEvents,
  parseEventFields,
  tabulateLogEnds,
  tellStory,
} from "../../../src/store/raft/story/index.ts";

let clock = 0;
const event = (member: string, term: number, fields: object) => ({ member, term, atMs: ++clock, ...fields }) as never;
const campaign = (member: string, term: number) =>
  event(member, term, { kind: "campaign", preVote: true, isTransfer: false, lastTerm: 3, lastIndex: 9 });
const texts = (events: readonly never[]) => tellStory(events).map(({ text }) => text);

test("an election is one sentence with the refusals before it, and a later refusal is told by itself", () => {
  const refusal = (reason: string, more = {}) => event("m3", 5, { kind: "voteRefused", preVote: true, candidate: "m1", reason, ...more });
  expect(
    texts([
      event("m3", 4, { kind: "leaderLost", leader: "m4", reason: "connectionClosed" }),
      refusal("olderLog"),
      event("m3", 5, { kind: "voteGranted", preVote: false, candidate: "m2", hasObjection: false }),
      event("m2", 5, { kind: "won", voters: ["m2", "m3"] }),
      event("m3", 5, { kind: "leaderKnown", leader: "m2" }),
      refusal("hasLeader", { other: "m2" }),
    ]),
  ).toEqual([
    "m3 saw the connection to its leader m4 close",
    "m2 won term 5 with the votes of m2 and m3; m3 had refused m1, whose log ends in an older term",
    "m3 refused its pre-vote for term 5 to m1, because m2 was still leading",
  ]);
});

test("without the winner's own events, the votes that nobody has reported are unknown", () => {
  const follows = event("m3", 5, { kind: "leaderKnown", leader: "m2" });
  const voted = event("m3", 5, { kind: "voteGranted", preVote: false, candidate: "m2", hasObjection: false });
  expect(texts([follows])).toEqual(["m2 won term 5; its voters are unknown"]);
  expect(texts([voted, follows])).toEqual(["m2 won term 5; m3 voted for it, and further votes are unknown"]);
  expect(texts([voted])).toEqual([]);
});

test("an outage of 2,500 campaigns takes one event and five log lines, the last with the final count", () => {
  const history = new EventHistory();
  const logged = Array.from({ length: 2_500 }, () => history.add(campaign("m1", 4))).flat();
  logged.push(...history.add(event("m1", 4, { kind: "leaderKnown", leader: "m2" })));
  expect(logged.map(({ count }) => count)).toEqual([undefined, 10, 100, 1_000, 2_500, undefined]);
  expect(history.events).toHaveLength(2);
  expect(mergeEvents(logged)).toEqual(history.events);
  expect(texts(history.events as never)[0]).toMatch(/^m1 asked whether .* \(2500 times in 2 s\)$/);
  // The next outage is a new event.
  expect(history.add(campaign("m1", 4))).toHaveLength(1);
  for (let term = 5; term < 2_000; term++) history.add(campaign("m1", term));
  expect(history.events).toHaveLength(EVENTS_MAX);
});

test("a client's text in a log line cannot pass for an event", () => {
  const line = `2027-01-01T00:00:00.000Z WARN  slow request member=m1 key=${JSON.stringify('x" raft=won term=9 atMs=1 voters=m1')}`;
  expect(parseEventFields(parseLogFields(line))).toBeUndefined();
  const long = `2027-01-01T00:00:00.000Z WARN  slow request member=m1 key="${"x".repeat(9_000)} raft=won term=9 atMs=1 "`;
  expect(parseEventFields(parseLogFields(long))).toBeUndefined();
});

test("the logs' ends show where a former leader differs, and what is unknown", () => {
  const run = (term: number, firstIndex: number, lastIndex: number) => ({ term, firstIndex, lastIndex });
  expect(
    tabulateLogEnds([
      { name: "m1", role: "preCandidate", term: 4, log: { terms: [run(4, 2, 38)], lastIndex: 38, commitIndex: 34, appliedIndex: 34 } },
      {
        name: "m2",
        role: "leader",
        term: 5,
        log: { terms: [run(4, 2, 34), run(5, 35, 35)], lastIndex: 35, commitIndex: 35, appliedIndex: 34 },
      },
      { name: "m3", role: "unknown", why: "down" },
    ]),
  ).toEqual([
    ["", "m1", "m2", "m3"],
    ["ENTRIES", "pre-candidate in term 4", "leader in term 5", "down"],
    ["2-34", "term 4, applied", "term 4, applied", "unknown"],
    ["35", "term 4, uncommitted", "term 5, committed", "unknown"],
    ["36-38", "term 4, uncommitted", "-", "unknown"],
  ]);
});
