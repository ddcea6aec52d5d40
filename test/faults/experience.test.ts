import { expect, test } from "vitest";
import type { Call } from "../../src/faults/calls/index.ts";
import { Experience, lengthOf, type Outage, Outages } from "../../src/faults/experience/index.ts";

const FAULT = { startMs: 10_000, healedMs: 20_000 };
const PARTY = { side: "store", instance: "", agent: "a" } as const;
const call = (fromSecond: number, toSecond: number, more: Partial<Call> = {}): Call => ({
  ...{
    ...PARTY,
    method: "Put",
    key: "",
    isProbe: false,
    isGrpc: true,
    hasDeadline: false,
    expects: "response",
    master: "m1",
    outcome: "answered",
    firstResponseMs: undefined,
  },
  ...{ startMs: fromSecond * 1_000, endMs: toSecond * 1_000, ...more },
});

test.each([
  ["is not disturbed", [call(1, 1), call(11, 11), call(30, 30)], { calls: 1, failed: 0, servedAgainMs: undefined }],
  ["waits for the master", [call(9, 19)], { calls: 1, longestWait: { endMs: 19_000 }, servedAgainMs: 9_000 }],
  ["fails, and is served after the fault", [call(11, 11, { outcome: "failed" }), call(25, 25)], { failed: 1, servedAgainMs: 15_000 }],
  ["gives up for good", [call(11, 13, { outcome: "cancelled" })], { cancelled: 1, servedAgainMs: Number.POSITIVE_INFINITY }],
  [
    "fails beside another client",
    [call(11, 11, { outcome: "failed" }), call(12, 12, { instance: "b" }), call(14, 14)],
    { servedAgainMs: 4_000 },
  ],
  ["waits for a lock", [call(1, 19, { expects: "nothing" })], { calls: 1, longestWait: undefined, servedAgainMs: undefined }],
])("a client that %s", (_, calls, expected) => {
  const experience = new Experience([FAULT]);
  for (const one of calls) experience.addCall(one);
  expect(experience.of(FAULT)).toMatchObject(expected);
});

test.each([
  ["lost", 3_000],
  ["closed", undefined],
] as const)("the time without a connection counts if the last one was %s", (kind, noConnectionMs) => {
  const experience = new Experience([FAULT]);
  experience.addConnectionEvent({ ...PARTY, kind: "opened", atMs: 0 });
  experience.addConnectionEvent({ ...PARTY, kind, atMs: 11_000 });
  experience.addConnectionEvent({ ...PARTY, kind: "opened", atMs: 14_000 });
  expect(experience.of(FAULT).noConnectionMs).toBe(noConnectionMs);
});

test("quick calls take one mark for each second, and a slow one keeps its own", () => {
  const experience = new Experience([FAULT]);
  for (let i = 0; i < 100_000; i++) experience.addCall(call(i / 1_000, i / 1_000));
  experience.addCall(call(50, 101, { method: "Range" }));
  const { all } = experience.marks;
  expect([all.length, all.reduce((sum, { count }) => sum + count, 0)]).toEqual([101, 100_001]);
  expect(all.at(-1)).toMatchObject({ method: "Range", count: 1, waitMs: 51_000 });
});

const fail = (second: number, key: string, more: Partial<Call> = {}): Call => call(second, second, { outcome: "failed", key, ...more });

test.each([
  ["failures below one prefix", [fail(1, "a/1"), fail(3, "a/2"), fail(5, "a/3")], "4 s of a/*"],
  ["retries of one key", [fail(1, "a/1"), fail(3, "a/1")], "2 s of a/1"],
  ["a success between them", [fail(1, "a/1"), call(3, 3, { key: "a/2" }), fail(5, "a/3")], ""],
  ["a success below another prefix", [fail(1, "app/a/1"), call(3, 3, { key: "app/beat" }), fail(5, "app/a/3")], "4 s of app/a/*"],
  ["a success of another method", [fail(1, "a/1"), call(3, 3, { key: "a/1", method: "Range" }), fail(5, "a/1")], "4 s of a/1"],
  ["a success of another client", [fail(1, "a/1"), call(3, 3, { key: "a/1", instance: "b" }), fail(5, "a/1")], "4 s of a/1"],
  [
    "refused watches",
    [fail(1, "a/1", { method: "Watch" }), call(2, 2, { method: "Range", key: "b/" }), fail(3, "a/1", { method: "Watch" })],
    "2 s of a/1",
  ],
  [
    "a read of their keys between them",
    [fail(1, "a/1", { method: "Watch" }), call(2, 2, { method: "Range", key: "a/" }), fail(3, "a/1", { method: "Watch" })],
    "",
  ],
  [
    "logins that fail between served calls",
    [fail(1, "", { method: "Authenticate" }), call(2, 2), fail(3, "", { method: "Authenticate" })],
    "",
  ],
  ["a doubling backoff", [1, 2, 4, 8, 15, 29].map((second) => fail(second, "a")), "28 s of a"],
  ["rare calls that fail by chance", [fail(1, "a"), fail(15, "a"), fail(29, "a")], ""],
  ["rare calls that fail while their master is faulty", [101, 115, 129].map((second) => fail(second, "a")), "28 s of a"],
  [
    "a call of another method that another master serves between them",
    [fail(101, "a"), call(110, 110, { master: "m2", method: "Range" }), fail(115, "a")],
    "14 s of a",
  ],
  ["the end of the fault between them", [fail(145, "a"), fail(155, "a")], ""],
  ["a very long silence between them", [fail(101, "a"), fail(140, "a")], ""],
  ["a timeout and its slow retry", [call(1, 4, { outcome: "cancelled", key: "a" }), call(4.5, 7, { key: "a" })], "6 s of a"],
  ["a failure and a much later success", [fail(1, "a"), call(4, 4, { key: "a" })], ""],
  ["campaigns that are refused", [1, 3, 5].map((second) => fail(second, "a", { expects: "nothing" })), "4 s of a"],
  ["campaigns that wait until a fault ends them", [1, 4, 7].map((at) => call(at, at + 2, { outcome: "failed", expects: "nothing" })), ""],
  [
    "handshakes that fail between served calls",
    [fail(1, "", { method: "a connection" }), call(2, 2), fail(3, "", { method: "a connection" })],
    "",
  ],
])("the longest outage with %s", (_, calls, expected) => {
  let [longestMs, text] = [0, ""];
  const keepLongest = (outage: Outage): void => {
    if (lengthOf(outage) > longestMs) [longestMs, text] = [lengthOf(outage), `${lengthOf(outage) / 1_000} s of ${outage.keys}`];
  };
  const outages = new Outages(keepLongest, (master, fromMs, toMs) => master === "m1" && fromMs >= 100_000 && toMs <= 150_000);
  for (const one of calls) outages.update([one], [], one.endMs);
  outages.finish();
  expect(text).toBe(expected);
});
