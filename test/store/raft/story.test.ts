import { expect, onTestFinished, test, vi } from "vitest";
import { createNewsFilter } from "../../../src/cli/status/raft.ts";
import { parseLogFields } from "../../../src/lib/host/index.ts";
import {
  describeEvent,
  EVENTS_MAX,
  EventHistory,
  mergeEvents,
  parseEventFields,
  resolveNames,
  tabulateLogEnds,
  tellStory,
} from "../../../src/store/raft/story/index.ts";

const MEMBERS = ["m1", "m2", "m3"].map((name) => ({ name }));
let clock = 0;
const event = (member: string, term: number, fields: object) => ({ member, term, atMs: ++clock, ...fields }) as never;
const campaign = (member: string, term: number) =>
  event(member, term, { kind: "campaign", preVote: true, isTransfer: false, lastTerm: 3, lastIndex: 9 });
const texts = (events: readonly never[]) => tellStory(events, MEMBERS).map(({ text }) => text);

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

const candidacy = (member: string, term: number) =>
  event(member, term, { kind: "campaign", preVote: false, isTransfer: false, lastTerm: 3, lastIndex: 18 });
const follows = (member: string, term: number, leader: string) => event(member, term, { kind: "leaderKnown", leader });
const refuses = (reason: string, other?: string) => event("m3", 4, { kind: "voteRefused", preVote: true, candidate: "m1", reason, other });

test("each campaign for one term has its line, and an election has only its own refusals, in one clause", () => {
  expect(
    texts([
      campaign("m1", 4),
      refuses("hasLeader", "m2"),
      refuses("olderLog"),
      follows("m1", 3, "m2"),
      campaign("m1", 4),
      refuses("shorterLog"),
      candidacy("m3", 4),
      refuses("alreadyVoted", "m3"),
      campaign("m3", 5),
      event("m3", 4, { kind: "won", voters: ["m1", "m3"] }),
      follows("m3", 4, "m3"),
      follows("m1", 4, "m3"),
    ]).filter((text) => !text.startsWith("m2 won")),
  ).toEqual([
    "m1 asked whether the others would elect it for term 4 (a pre-vote); its log ends with entry 9 of term 3",
    "m3 refused its pre-vote for term 4 to m1, because m2 was still leading",
    "m3 refused its pre-vote for term 4 to m1, whose log ends in an older term",
    "m1 gave up, and follows m2, the leader of term 3",
    "m1 asked whether the others would elect it for term 4 (a pre-vote); its log ends with entry 9 of term 3",
    "m3 became a candidate in term 4 and asked for votes; its log ends with entry 18 of term 3",
    "m3 asked whether the others would elect it for term 5 (a pre-vote); its log ends with entry 9 of term 3; the votes for term 4 had not reached it yet",
    "m3 won term 4 with the votes of m1 and m3; m3 had refused m1 because m1's log was shorter, and later because it had voted for itself",
    "m1 gave up, and follows m3, the leader of term 4",
  ]);
});

test("a term has no winner only if the known votes leave none possible", () => {
  const tell = (...events: never[]) => texts(events).filter((text) => text.includes("won term 4"));
  expect(tell(candidacy("m2", 4), candidacy("m3", 4))).toEqual([]);
  expect(tell(candidacy("m2", 4), candidacy("m3", 4), candidacy("m3", 5), follows("m2", 5, "m3"))).toEqual([
    "nobody won term 4: m2 and m3 each voted for itself",
  ]);
  expect(tell(candidacy("m2", 4), candidacy("m2", 5))).toEqual(["whether m1 or m3 won term 4 is unknown: m2 voted for itself"]);
});

test("a member that keeps its leader counts the refusals of two incidents apart", () => {
  const history = new EventHistory();
  for (const pauseMs of [0, 100, 100, 3_000, 100]) {
    clock += pauseMs;
    history.add(refuses("hasLeader", "m2"));
  }
  expect(history.events.map(({ count }) => count)).toEqual([3, 2]);
});

test("a member that had no name yet gets it afterwards", () => {
  const joined = event("m1", 2, { kind: "membersChanged", change: "addLearner", peer: "c11a" });
  expect(texts([resolveNames(joined, new Map([["c11a", "m4"]])) as never])[0]).toMatch(/^m1 learned that m4 became a learner/);
});

test("--follow prints a line again when its count has settled, and every 10 s while it rises", () => {
  const select = createNewsFilter(new Map(), 0);
  const at = (second: number, count: number) => select(new Map([["id", `${count} times`]]), second * 1_000);
  expect([at(0, 1), at(1, 2), at(10, 3), at(11, 4), at(12, 4), at(30, 4)]).toEqual([["1 times"], [], ["3 times"], [], ["4 times"], []]);
});

test.each([
  [["m1"], "m1"],
  [["m1", "m2"], "m1 and m2"],
  [["m1", "m2", "m3"], "m1, m2 and m3"],
])("the voters %j are named without a locale, whose loading would delay a failover", (voters, text) => {
  vi.stubGlobal("Intl", undefined);
  onTestFinished(() => void vi.unstubAllGlobals());
  expect(describeEvent(event("m1", 5, { kind: "won", voters }))).toContain(text);
});
