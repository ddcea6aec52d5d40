// Tier quick: it is cheap for its folder.
import { expect, test } from "vitest";
import { ClientObserver } from "../../src/faults/findings/index.ts";
import { RelayedCalls } from "../../src/testing/chaos/relayed.ts";

const CLIENT = { side: "store", user: "replica-1", agent: "app" } as const;
const PUT = { ...CLIENT, instance: "replica-1", method: "Put", key: "k", expects: "response", master: "m2", outcome: "answered" };
const EVENT = { watch: { ...CLIENT, resource: "jobs/*" }, dueMs: 11_000, heldUntilMs: 19_000, sentMs: 19_000, isCertain: true };

function measure(faultName: string, calls = [{ ...PUT, startMs: 12_000, endMs: 12_010 }], event = {}, fault = {}, stalls: object[] = []) {
  const faults = [{ name: faultName, victims: ["m1"], startMs: 10_000, endMs: 19_000, healedMs: 20_000, ...fault }] as never[];
  const observer = new ClientObserver(() => 0);
  const relayed = new RelayedCalls(faults, observer, 5_000);
  relayed.addBatch({ atMs: 30_000, ended: calls, waiting: [], connections: [], stalls, notSeen: [], refusals: [] } as never, 30_000);
  relayed.addLateEvent(faults, { ...EVENT, ...event } as never, "m1");
  relayed.finish(30_000);
  return { experience: relayed.summary.byFault[0], findings: observer.findings.all.map(({ text }) => text) };
}

test("a late event is the longest wait, is no call, and counts for --max-wait", () => {
  expect(measure("pause")).toMatchObject({
    experience: { calls: 1, longestWait: { method: "an event", key: "jobs/*", master: "m1" }, servedAgainMs: 9_000 },
    findings: ["waited 8 s for an event of jobs/* at m1, and --max-wait is 5 s"],
  });
});

test.each(["watch-drop", "all-down"])("no client is blamed for an event that %s withheld from all", (faultName) => {
  expect(measure(faultName)).toMatchObject({ experience: { longestWait: { method: "an event", key: "jobs/*" } }, findings: [] });
});

test.each([
  ["replica-1", 0],
  ["replica-2", 2],
])("a fault that is aimed at %s excuses only that replica's waits", (instance, count) => {
  const calls = [{ ...PUT, startMs: 11_000, endMs: 18_000 }];
  const fault = { victims: [], services: [instance] };
  const findings = [measure("cut@replica", calls, { dueMs: 19_000 }, fault), measure("cut@replica", undefined, {}, fault)];
  expect(findings.flatMap((each) => each.findings)).toHaveLength(count);
});

test("the waits of a client that bypasses the relay are not judged", () => {
  expect(measure("pause", [])).toMatchObject({ experience: { longestWait: undefined }, findings: [] });
});

test("a stall of the machine is no part of a wait", () => {
  const stalled = (endMs: number) => measure("pause", undefined, {}, {}, [{ startMs: 12_000, endMs }]).findings.length;
  expect([stalled(14_000), stalled(16_000)]).toEqual([1, 0]);
});

test("a call that the run's own stop cancels has waited only until the end", () => {
  const calls = [{ ...PUT, outcome: "cancelled", startMs: 27_000, endMs: 39_000 }];
  expect(measure("pause", calls, { dueMs: 19_000 }).findings).toEqual([]);
});

test("a fault that withholds events excuses neither a slow call nor a slow reconnection", () => {
  expect(measure("watch-drop", [{ ...PUT, startMs: 11_000, endMs: 18_000 }]).findings).toEqual([expect.stringContaining("7 s for Put")]);
  expect(measure("watch-drop", undefined, { heldUntilMs: 12_000 }).findings).toEqual([expect.stringContaining("8 s for an event")]);
});

test.each([
  ["was still waiting for a lock", 19_100, 1],
  ["had given up its lock", 15_000, 0],
])("an event for a watch that may have been closed counts only with proof: the client %s", (_, endMs, count) => {
  const lock = { ...PUT, method: "Lock", expects: "nothing", master: "m1", startMs: 5_000, endMs };
  expect(measure("pause", [lock], { isCertain: false }).findings).toHaveLength(count);
});

const REFUSED = [11, 13, 15, 17].map((second) => ({ ...PUT, outcome: "failed", startMs: second * 1_000, endMs: second * 1_000 }));
const NO_EVENT = { dueMs: 19_000 };

test.each([
  ["cut", REFUSED, ["had every Put of k fail for 6 s (4 calls, the last at m2), and --max-wait is 5 s"]],
  [
    "cut",
    [11, 18].map((second) => ({ ...PUT, master: "m1", outcome: "failed", startMs: second * 1_000, endMs: second * 1_000 })),
    ["had every Put of k fail for 7 s (2 calls, the last at m1), and --max-wait is 5 s"],
  ],
  ["overload", REFUSED, []],
  ["majority-down", REFUSED, []],
  ["pause", [{ ...PUT, isProbe: true, startMs: 10_000, endMs: 19_000 }], []],
])("failing counts as waiting does, unless no master would have served the call: %s", (faultName, calls, findings) => {
  expect(measure(faultName, calls, NO_EVENT).findings).toEqual(findings);
});
