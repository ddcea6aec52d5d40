import { describe, expect, test } from "vitest";
import {
  delayOf,
  EventCounter,
  EventCounters,
  type EventsQuery,
  type FaultSpan,
  WatchResumptionTracker,
} from "../../src/faults/resumption/index.ts";
import { type ClientEvent, type Scope, singleKeyScope } from "../../src/faults/table/index.ts";
import { utf8 } from "../../src/lib/base/index.ts";

const SCOPE: Scope = { start: "k/", end: "k0" };
const SUBJECT = { side: "store", user: "app", verb: "watch", resource: "k/*", subresource: "", name: "" };
/** The fault lasts from second 10 to second 15. */
const FAULT: FaultSpan = {
  startMs: 10_000,
  healedMs: 15_000,
  endMs: 14_000,
  isPause: false,
  isOutage: false,
  stalls: (journal) => journal === "m1",
};
/** The store's history: `k/` changes at these revisions, and 14 is a deletion. Other revisions are of other keys. */
const REVISIONS = [5, 9, 10, 13, 14, 15];

type Step = (ledger: WatchResumptionTracker) => void;
const at =
  (second: number, master: string, happening: object): Step =>
  (ledger) =>
    ledger.add({ ...SUBJECT, atMs: second * 1_000, ...happening } as ClientEvent, master);
const open = (second: number, master: string, start: object, watch = 1) =>
  at(second, master, { kind: "watch opened", watch, selection: "", scope: SCOPE, present: 15, ...start });
const send = (second: number, master: string, revision: number, watch = 1) =>
  at(second, master, { kind: "sent", watch, shown: [{ name: "k/a", revision }] });
const end = (second: number, master: string, how: string, watch = 1) => at(second, master, { kind: "watch ended", watch, how });
const read = (second: number, revision: number, more: object = {}) =>
  at(second, "m3", { kind: "read", shown: [], covers: { scope: SCOPE, revision, ...more } });
const write = (second: number, more: object = {}) => at(second, "m3", { kind: "write", outcome: "stored", changed: [], ...more });
const kill =
  (second: number, source: string): Step =>
  (ledger) =>
    void ledger.endWatchesOfDeadMaster({ source, atMs: second * 1_000 - 200, noticedMs: second * 1_000 + 50 });
const commit =
  (second: number, revision: number): Step =>
  (ledger) =>
    ledger.recordCommit(revision, second * 1_000);

/** A watch at m1 that was sent everything up to revision 10. */
const BEFORE = [open(1, "m1", { present: 4 }), send(2, "m1", 5), send(9, "m1", 10)];
const KILLED = [...BEFORE, kill(10, "m1"), commit(11, 13), commit(11.5, 15)];
const REFUSED = [open(12, "m2", { after: 10 }), end(12.1, "m2", "expired")];
const OTHER_KEY = { resource: "x", scope: singleKeyScope("x") };

function judge(steps: readonly Step[], { endSecond = 60, faults = [FAULT], unknown = undefined as string | undefined } = {}) {
  const ledger = new WatchResumptionTracker(() => faults);
  for (const step of steps) step(ledger);
  const count = (query: EventsQuery | undefined) => {
    if (query === undefined) return undefined;
    const counter = new EventCounter(query.scope);
    for (const modRevision of REVISIONS.filter((revision) => revision > query.after && revision <= query.through && !unknown))
      counter.add({
        type: modRevision === 14 ? "delete" : "put",
        kv: { key: utf8("k/a"), value: utf8(""), modRevision, version: 2 },
        prevKv: undefined,
      });
    return { ...counter.result, ...(unknown && { unknown }) };
  };
  const resumptions = ledger.finish(endSecond * 1_000).map(({ query, gapQuery, conclude }) => conclude(count(query), count(gapQuery)));
  const verdicts = resumptions.map(({ verdict }) =>
    "count" in verdict && verdict.count > 0 ? `${verdict.kind} ${verdict.count} from ${verdict.first?.revision}` : verdict.kind,
  );
  const delays = (ledger.lateEventsByFault.get(0) ?? []).filter(({ isCertain }) => isCertain).map(delayOf);
  return { verdicts, resumptions, gapMs: delays.length === 0 ? undefined : Math.max(...delays) };
}

describe("after its master was killed, a client", () => {
  test.each([
    ["resumes after its last event", [open(12, "m2", { after: 10 })], "fine"],
    ["resumes later, but before the first event that it was not sent", [open(12, "m2", { after: 12 })], "fine"],
    ["resumes earlier", [open(12, "m2", { after: 5 })], "repeated 2 from 9"],
    ["resumes after that event", [open(12, "m2", { after: 13 })], "skipped 1 from 13"],
    ["resumes without a revision", [open(12, "m2", {})], "skipped 3 from 13"],
    ["resumes without a revision while nothing has happened", [open(12, "m2", { present: 12 })], "would skip"],
    ["resumes without a revision at a master that lags", [open(12, "m2", { present: 8 })], "would skip"],
    ["reads, and watches from that revision", [read(12, 14), open(12, "m2", { after: 14 })], "fine"],
    ["reads an older state, and watches from there", [read(12, 5), open(12, "m2", { after: 5 })], "fine"],
    ["reads, and watches from the present", [read(11.8, 13), open(12, "m2", {})], "skipped 2 from 14"],
    ["does so while nothing happens", [read(11.8, 15), open(12, "m2", {})], "would skip"],
    ["watches first, and then reads", [open(12, "m2", {}), read(12.1, 15)], "fine"],
    ["watches first, and its read waits until the fault is over", [open(12, "m2", {}), read(15.5, 15)], "fine"],
    ["watches first, and then reads an older state", [open(12, "m2", {}), read(12.1, 14)], "skipped 1 from 15"],
    ["watches, and reads only at the end of the run", [open(12, "m2", {}), read(50, 15)], "skipped 3 from 13"],
    ["reads other keys", [read(12, 15, { scope: singleKeyScope("x") }), open(12, "m2", { after: 15 })], "skipped 3 from 13"],
    ["reads with another selector", [read(12, 15, { scope: { ...SCOPE, labels: "a=b" } }), open(12, "m2", { after: 15 })], "not judged"],
    ["is continued under another User-Agent", [open(12, "m2", { initial: "marked", client: "kubectl" })], "fine"],
    ["reads a part of its keys", [read(12, 15, { isPartial: true }), open(12, "m2", { after: 15 })], "not judged"],
    ["gets initial events with their bookmark", [open(12, "m2", { initial: "marked" })], "fine"],
    ["gets the state without an end mark", [open(12, "m2", { initial: "unmarked" })], "skipped 1 from 14"],
    ["gets that state, and nothing was deleted", [open(12, "m2", { initial: "unmarked", present: 13 })], "would skip"],
    ["is refused, and stays away", REFUSED, "deaf 3 from 13"],
    ["is refused, and jumps to the present", [...REFUSED, open(13, "m2", {})], "skipped 3 from 13"],
    ["is refused, and reads again", [...REFUSED, read(13, 15), open(13, "m2", { after: 15 })], "fine"],
    ["is refused, and outlasts a simulated compaction", [...REFUSED, open(20, "m2", { after: 10 })], "not judged"],
    [
      "starts its next test, as it later does without a fault",
      [open(12, "m2", {}), send(39.5, "m2", 16), end(40, "m2", "by the client"), write(40.5), open(41, "m2", {})],
      "skipped 3 from 13",
    ],
    [
      "skips, and also reconnects at fixed times while it writes all the time",
      [open(12, "m2", {}), write(39.9), send(39.9, "m2", 16), end(40, "m2", "by the client"), open(40.01, "m2", {}), write(40.1)],
      "skipped 3 from 13",
    ],
    [
      "skips, and has a write refused while it reconnects",
      [open(12, "m2", {}), end(40, "m2", "by the client"), write(40.5, { outcome: "refused" }), open(41, "m2", {})],
      "skipped 3 from 13",
    ],
    [
      "skips, and also reconnects after an idle timeout while it writes at other times",
      [open(12, "m2", {}), write(30), send(30, "m2", 16), end(40, "m2", "by the client"), open(40.1, "m2", {})],
      "skipped 3 from 13",
    ],
    [
      "skips, and also reconnects at fixed times while another program writes",
      [open(12, "m2", {}), end(40, "m2", "by the client"), write(40.5, { agent: "writer" }), open(41, "m2", {})],
      "skipped 3 from 13",
    ],
    [
      "skips, and has short watches of other keys",
      [
        open(12, "m2", {}),
        open(30, "m3", OTHER_KEY),
        send(30.5, "m3", 16),
        end(31, "m3", "by the client"),
        write(31.5),
        open(32, "m3", OTHER_KEY),
      ],
      "skipped 3 from 13",
    ],
    [
      "starts its next test, and its tests expect no event",
      [open(12, "m2", {}), end(40, "m2", "by the client"), write(40.5), open(41, "m2", {})],
      "skipped 3 from 13",
    ],
    [
      "skips, and gives up a watch before it is created",
      [open(12, "m2", {}), open(40, "m3", {}), end(40, "m3", "by the client"), open(41, "m3", {})],
      "skipped 3 from 13",
    ],
    ["never comes back", [], "deaf 3 from 13"],
    ["reads again, but never watches", [read(12, 15)], "deaf 3 from 13"],
    ["comes back with other keys", [open(12, "m2", { scope: { start: "k" } })], "ambiguous"],
    ["comes back after long, at its revision", [open(55, "m2", { after: 10 })], "fine"],
    ["comes back after long, or another client comes", [open(55, "m2", {})], "ambiguous"],
    ["shares its user with a client that begins to watch too", [open(12, "m2", {}), open(13, "m2", { after: 10 }, 2)], "ambiguous"],
    ["is known by its revision beside such a client", [open(12, "m2", { after: 10 }), open(13, "m2", {}, 2)], "fine"],
    ["is not continued by another user", [open(12, "m2", { after: 10, user: "other" })], "deaf 3 from 13"],
  ])("%s", (_, steps, verdict) => {
    expect(judge([...KILLED, ...steps]).verdicts).toEqual([verdict]);
  });

  test("is not called deaf if the command ends soon, but it is if nothing happens", () => {
    expect(judge(KILLED, { endSecond: 20 }).verdicts).toEqual(["too early"]);
    expect(judge([...BEFORE, kill(10, "m1")]).verdicts).toEqual(["deaf"]);
  });
  test.each([
    ["its own second watch", {}, 13, "ambiguous"],
    ["its own second watch, but not all that it passes over", {}, 14, "skipped 2 from 13"],
    ["its second watch, which has another User-Agent", { client: "kubectl" }, 13, "ambiguous"],
  ])("resumes after an event that was sent to %s", (_, other, after, verdict) => {
    const steps = [open(0.5, "m3", { present: 4, ...other }), ...KILLED, send(11.6, "m3", 13), open(12, "m2", { after })];
    expect(judge(steps).verdicts).toEqual([verdict]);
  });
  const TWIN = open(0.5, "m3", { present: 4 });
  test("may resume from a progress notification that its other watch was sent", () => {
    const progress = at(11.8, "m3", { kind: "progress", watch: 1, revision: 17 });
    const steps = [TWIN, ...KILLED, send(11.6, "m3", 15), progress, open(12, "m2", { after: 17, present: 17 })];
    expect(judge(steps).verdicts).toEqual(["ambiguous"]);
  });
  test("is blamed beside its twin if it resumes without a revision", () => {
    expect(judge([TWIN, ...KILLED, send(11.6, "m3", 15), open(12, "m2", {})]).verdicts).toEqual(["skipped 3 from 13"]);
  });
  test("is fine beside its twin if it passes over no event", () => {
    expect(judge([TWIN, ...KILLED, send(11.6, "m3", 15), open(12, "m2", { after: 12 })]).verdicts).toEqual(["fine"]);
  });
  test("keeps its shared position while a third watch repeats older events", () => {
    const others = [TWIN, open(0.6, "m2", { after: 4 }, 2)];
    const steps = [...others, ...KILLED, send(11.6, "m3", 15), send(11.7, "m2", 5, 2), open(12, "m2", { after: 15 })];
    expect(judge(steps).verdicts).toEqual(["ambiguous"]);
  });
  test("is judged by its read, although another watch of its user was sent the same events", () => {
    const steps = [open(0.5, "m3", { present: 4 }), ...KILLED, send(11.6, "m3", 13), read(12, 13), open(12, "m2", { after: 13 })];
    expect(judge(steps).verdicts).toEqual(["fine"]);
  });
  test("is not excused for several gaps by one fresh start", () => {
    const gaps = [open(12, "m2", { present: 13 }), end(13, "m2", "reset"), open(14, "m3", {})];
    const freshStart = [send(39.5, "m3", 16), end(40, "m3", "by the client"), write(40.5), open(41, "m3", {})];
    expect(judge([...KILLED, ...gaps, ...freshStart]).verdicts).toEqual(["skipped 1 from 13", "skipped 2 from 14"]);
  });
  test("is not called deaf for the time of an outage", () => {
    const faults = [{ ...FAULT, isOutage: true, healedMs: 40_000 }];
    expect([120, 140].flatMap((endSecond) => judge(KILLED, { faults, endSecond }).verdicts)).toEqual(["too early", "deaf 3 from 13"]);
  });
  test("gets more time after a second kill, because its backoff may have grown", () => {
    const faults = [FAULT, { ...FAULT, startMs: 20_000, healedMs: 25_000 }];
    const twice = [...KILLED, open(12, "m2", { after: 10 }), kill(20, "m2")];
    expect(judge(twice, { faults, endSecond: 80 }).verdicts).toEqual(["fine", "too early"]);
    expect(judge(twice, { faults, endSecond: 120 }).verdicts).toEqual(["fine", "deaf 3 from 13"]);
    expect(judge([...twice, open(72, "m3", { initial: "marked" })], { faults, endSecond: 120 }).verdicts).toEqual(["fine", "fine"]);
  });
  test("is not judged without the history, unless a bookmark proves that it lacks nothing", () => {
    const options = { unknown: "compacted" };
    expect(judge([...KILLED, open(12, "m2", { after: 12 })], options).verdicts).toEqual(["not judged"]);
    const bookmark = at(9.5, "m1", { kind: "progress", watch: 1, revision: 12 });
    expect(judge([...BEFORE, bookmark, kill(10, "m1"), open(12, "m2", { after: 12 })], options).verdicts).toEqual(["fine"]);
  });
  test("has caught up with a read, even if it polls anyway", () => {
    const [first, ...sent] = BEFORE as [Step, ...Step[]];
    const steps = [first, read(4, 5), read(7, 5), ...sent, kill(10, "m1"), open(12, "m2", {}), read(13, 15)];
    expect(judge(steps).verdicts).toEqual(["fine"]);
    const atItsRevision = [...steps.slice(0, -2), read(11.9, 15), open(12, "m2", { after: 15 })];
    expect(judge(atItsRevision).verdicts).toEqual(["fine"]);
  });
  test("is not judged if its user has also ended an equal watch, which the new one may continue", () => {
    const steps = [open(1, "m3", { present: 4 }), ...KILLED, end(11.8, "m3", "by the client"), open(12, "m2", {})];
    expect(judge(steps).verdicts).toEqual(["ambiguous"]);
  });
  test("has its equal watches matched by count", () => {
    const second = [open(1, "m1", { present: 4 }, 2), send(2, "m1", 10, 2)];
    expect(judge([...second, ...KILLED, open(12, "m2", {}), open(12, "m2", { after: 10 }, 2)]).verdicts).toEqual([
      "skipped 3 from 13",
      "fine",
    ]);
    expect(judge([...second, ...KILLED, open(12, "m2", { after: 10 })]).verdicts).toEqual(["fine", "deaf 3 from 13"]);
  });
  test("that replaces two equal watches with one has no gap until it opens a further one", () => {
    const leaked = [open(1, "m1", { present: 4 }, 2), send(2, "m1", 10, 2)];
    const later = [read(35, 15), open(35, "m3", { after: 15 })];
    expect(judge([...leaked, ...KILLED, read(12, 15), open(12, "m2", { after: 15 }), ...later])).toMatchObject({
      verdicts: ["fine", "ambiguous"],
      gapMs: 1_000,
    });
  });
  test("is judged although an equal watch of its user has long been resumed at its revision", () => {
    const second = [open(1, "m1", { present: 4 }, 2), send(2, "m1", 10, 2)];
    const steps = [...second, ...KILLED, open(12, "m2", { after: 10 }), open(25, "m3", {})];
    expect(judge(steps).verdicts).toEqual(["fine", "skipped 3 from 13"]);
  });
  test("is judged although its other watches end with the command, right after the resumption", () => {
    const steps = [open(1, "m3", { present: 4 }), ...KILLED, open(12, "m2", {}), end(12.1, "m3", "by the client")];
    expect(judge(steps).verdicts).toEqual(["skipped 3 from 13"]);
  });
  test("is not blamed for what it had before it came to a master that lags", () => {
    const steps = [...KILLED, open(11.6, "m2", { present: 4 }), end(12, "m2", "reset"), open(13, "m3", {})];
    expect(judge(steps).verdicts).toEqual(["would skip", "skipped 3 from 13"]);
  });
  test("has a gap from the commit of the first event that it missed", () => {
    const { resumptions, gapMs } = judge([...KILLED, open(12, "m2", { after: 10 }), send(12.5, "m2", 13)]);
    expect([gapMs, resumptions]).toMatchObject([1_500, [{ endedMs: 10_000, fault: 0 }]]);
    expect(judge([...KILLED, read(13, 15), open(13, "m2", { after: 15 })]).gapMs).toBe(2_000);
    expect(judge([...KILLED, read(14, 15), open(14.5, "m2", {})]).gapMs).toBe(3_000);
  });
});

describe("a watch that its client ends", () => {
  test("is of no concern between faults, but needs an answer if a fault held it back", () => {
    expect(judge([...BEFORE, end(9.5, "m1", "by the client"), open(9.6, "m2", {})]).verdicts).toEqual([]);
    expect(judge([...BEFORE, end(11, "m1", "by the client"), open(30, "m2", {})]).verdicts).toEqual(["not judged"]);
    expect(judge([...BEFORE, commit(10.5, 13), end(11, "m1", "by the client")]).verdicts).toEqual(["deaf 1 from 13"]);
    expect(judge([...BEFORE, end(11, "m1", "by the client")]).verdicts).toEqual(["fine"]);
  });
  test("is no fault's doing at its own timeout, or if it began during the fault", () => {
    expect(
      judge([...BEFORE, commit(11, 13), at(12, "m1", { kind: "watch ended", watch: 1, how: "cleanly", isTimeout: true })]).verdicts,
    ).toEqual([]);
    expect(judge([open(11, "m1", { present: 10 }), end(12, "m1", "by the client"), open(12.5, "m2", {})]).verdicts).toEqual([]);
  });
  test("is not judged if the client has many short watches", () => {
    const steps = [...BEFORE, end(11, "m1", "by the client"), open(12, "m2", {}), end(13, "m2", "by the client"), open(13.5, "m3", {})];
    expect(judge(steps).verdicts).toEqual(["not judged"]);
  });
  test.each([
    ["is judged if an event was overdue", FAULT, 10.5, ["skipped 3 from 13"]],
    ["is not judged if no event was overdue", FAULT, 11.5, ["not judged"]],
    ["is no resumption if the fault hit another master", { ...FAULT, stalls: () => false }, 10.5, []],
    ["is not judged if the fault was over", { ...FAULT, endMs: 10_800 }, 10.5, ["not judged"]],
  ])("%s", (_, fault, commitSecond, verdicts) => {
    const steps = [...BEFORE, commit(commitSecond, 13), end(11, "m1", "by the client"), open(12, "m2", {})];
    expect(judge(steps, { faults: [fault] }).verdicts).toEqual(verdicts);
  });
  test("does not get what a paused master sends after the client has left", () => {
    const steps = [...BEFORE, commit(11, 13), open(12, "m2", {}), send(14, "m1", 15), end(14.1, "m1", "by the client")];
    expect(judge(steps, { faults: [{ ...FAULT, isPause: true }] })).toMatchObject({ verdicts: ["skipped 3 from 13"], gapMs: 1_000 });
  });
});

describe("a paused master", () => {
  const faults = [{ ...FAULT, isPause: true }];
  test("ends no watch, and the gap runs from an event's commit to its delivery", () => {
    expect(judge([...BEFORE, commit(11, 13), send(14, "m1", 13)], { faults })).toMatchObject({ verdicts: [], gapMs: 3_000 });
  });
  test("cannot tell how long a client waited that closed its watch", () => {
    expect(judge([...BEFORE, commit(11, 13), send(14, "m1", 13), end(14.1, "m1", "by the client")], { faults }).gapMs).toBeUndefined();
  });
  test("does not excuse a watch that is never reopened", () => {
    expect(judge([...BEFORE, commit(11, 13), end(14, "m1", "cleanly")], { faults }).verdicts).toEqual(["deaf 1 from 13"]);
  });
});

test("a round between two faults returns only what later events cannot change", () => {
  const ledger = new WatchResumptionTracker(() => [FAULT]);
  for (const step of [...KILLED, open(12, "m2", { after: 10 })]) step(ledger);
  expect(
    [ledger.takeFinalResumptions(16_000), ledger.takeFinalResumptions(30_000), ledger.finish(60_000)].map(({ length }) => length),
  ).toEqual([0, 1, 0]);
});

test("one pass over the history counts for each query only its own keys and revisions", () => {
  const scopes = [SCOPE, singleKeyScope("k/a"), singleKeyScope("k/b")];
  const counters = new EventCounters([
    ...scopes.map((scope) => ({ scope, after: 5, through: 13 })),
    { scope: SCOPE, after: 13, through: 99 },
  ]);
  for (const modRevision of REVISIONS)
    counters.add({ type: "put", kv: { key: utf8("k/a"), value: utf8(""), modRevision, version: 2 }, prevKv: undefined });
  expect(counters.all.map(({ counter }) => counter.result.all.count)).toEqual([3, 3, 0, 2]);
});

describe("the events of a watch with selectors", () => {
  const pod = (app: string, more: object = {}) => utf8(JSON.stringify({ metadata: { name: "a", labels: { app } }, ...more }));
  const ENCRYPTED = utf8("k8s:enc:aescbc:v1:key:...");
  test.each([
    ["an object that matches", { labels: "app=x" }, undefined, pod("x"), [1, 0, false]],
    ["one that does not", { labels: "app=x" }, pod("y"), pod("z"), [0, 0, false]],
    ["one that leaves the selector", { labels: "app=x" }, pod("x"), pod("y"), [1, 1, false]],
    ["the deletion of one that matched", { labels: "app in (x)" }, pod("x"), undefined, [1, 1, false]],
    ["the deletion of another", { labels: "app=x" }, pod("y"), undefined, [0, 0, false]],
    ["a field that matches", { fields: "spec.nodeName=n" }, undefined, pod("x", { spec: { nodeName: "n" } }), [1, 0, false]],
    ["a node's name that is absent", { fields: "spec.nodeName=n" }, undefined, pod("x"), [0, 0, false]],
    ["a field with a default", { fields: "spec.hostNetwork=false" }, undefined, pod("x"), [0, 0, true]],
    ["an encrypted object", { labels: "app=x" }, undefined, ENCRYPTED, [0, 0, true]],
    ["an encrypted object without a selector", {}, undefined, ENCRYPTED, [1, 0, false]],
    ["a type that the watch leaves out", { omits: ["put"] as const }, undefined, pod("x"), [0, 0, false]],
  ])("%s", (_, selectors, before, after, expected) => {
    const counter = new EventCounter({ ...SCOPE, ...selectors });
    const kv = { key: utf8("k/a"), value: after ?? utf8(""), modRevision: 7, version: before ? 2 : 1 };
    counter.add({ type: after ? "put" : "delete", kv, prevKv: before && { value: before } });
    const { all, deletions, unknown } = counter.result;
    expect([all.count, deletions.count, unknown !== undefined]).toEqual(expected);
  });
});

test("a resumption is awaited until the watch counts as never reopened", () => {
  const ledger = new WatchResumptionTracker(() => [FAULT]);
  for (const step of KILLED) step(ledger);
  expect([39_000, 40_000].map((nowMs) => ledger.isAwaitingResumption(nowMs))).toEqual([true, false]);
});
