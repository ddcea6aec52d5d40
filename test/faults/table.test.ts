import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { createAttacks, toFlagName } from "../../src/faults/chaos/index.ts";
import { Injector } from "../../src/faults/injector/index.ts";
import { BUFFERED_BYTES_MAX, FAULTS_MAX, JOURNAL_EVENTS_MAX, OBSERVE_MS } from "../../src/faults/injector/limits.ts";
import {
  CHAOS_FAULTS,
  type ClientFault,
  FAULT_KINDS,
  FAULT_MS_MAX,
  getFaultDefinition,
  matchesRequest,
  type RequestAttributes,
  validateFault,
} from "../../src/faults/table/index.ts";
import { Schedule, SimClock } from "../../src/lib/host/sim/index.ts";

const FAULT: ClientFault = { kind: "write-error", side: "api", user: "app" };
const WRITE: RequestAttributes = { side: "api", user: "app", verb: "update", resource: "pods", subresource: "", name: "default/a" };

test.each(FAULT_KINDS)("%s can be set on the sides of its row, and has that row in docs/testing/fault-list.md", (kind) => {
  const { extraParameter: needs, api, store, finds } = getFaultDefinition(kind);
  const fault = { ...FAULT, kind, ...(needs === "delay" && { delayMs: 1 }), ...(needs === "revision" && { revision: 1 }) };
  for (const side of ["api", "store"] as const)
    expect(validateFault({ ...fault, side }) === undefined).toBe(getFaultDefinition(kind)[side] !== undefined);
  const row = `| \`${kind}${needs === "delay" ? " DELAY" : ""}\` | ${api ?? "-"} | ${store === api ? "the same" : (store ?? "-")} | ${finds} |`;
  expect(readFileSync("docs/testing/fault-list.md", "utf8").split("\n")).toContain(row);
});

test("each name of a chaos run has one attack, in the order on which the seeds depend", () => {
  const names = Object.keys(CHAOS_FAULTS);
  expect(
    createAttacks(names.toReversed(), { observer: {}, services: { processes: [] } } as never).map(({ name }) => toFlagName(name)),
  ).toEqual(names);
});

test.each<[object, string]>([
  [{ kind: "toString" }, "unknown fault"],
  [{ side: "disk" }, "neither"],
  [{ user: "" }, "requires a user"],
  [{ kind: "watch-late" }, "needs a delay"],
  [{ delayMs: 5 }, "takes no delay"],
  [{ revision: 5 }, "takes no revision"],
  [{ forMs: FAULT_MS_MAX + 1 }, "24 days"],
  [{ forMs: 0 }, "24 days"],
  [{ times: 0 }, "whole number"],
  [{ times: 1.5 }, "whole number"],
  [{ skip: -1 }, "whole number, at least 0"],
  [{ target: 5 }, "must be a string"],
  [{ kind: "watch-end", skip: 1 }, "does not affect writes"],
  [{ verb: "get" }, "is not a write verb"],
  [{ name: "default/a" }, "requires a resource"],
  [{ target: "pods", name: "default/a", verb: "create" }, "cannot be used with the verb create"],
  [{ target: "pods", name: "default/a", verb: "deletecollection" }, "has no name"],
  [{ side: "store", target: "a", name: "a" }, "not an object name"],
  [{ kind: "renewals-withheld", target: "pods" }, "takes no resource"],
  [{ kind: "watch-gone", revision: 1, times: 2 }, "has no count"],
  [{ kind: "write-conflict", verb: "create" }, "cannot fail with a conflict"],
  [{ kind: "write-conflict", side: "store", verb: "put" }, "cannot fail with a conflict"],
  [{ kind: "kill", times: 2 }, "hits once"],
])("%j is refused: %s", (wrong, text) => expect(validateFault({ ...FAULT, ...wrong })).toContain(text));

test.each<[Partial<ClientFault>, Partial<RequestAttributes>, boolean]>([
  [{}, {}, true],
  [{}, { user: "app2" }, false],
  [{}, { side: "store" }, false],
  [{ target: "pod" }, {}, false],
  [{ verb: "patch" }, {}, false],
  [{ subresource: "status" }, {}, false],
  [{ name: "default/b" }, {}, false],
  [{ side: "store", target: "a/" }, { side: "store", resource: "a/b" }, true],
  [{ side: "store", target: "a/b" }, { side: "store", resource: "a/*" }, true],
  [{ side: "store", target: "a/b" }, { side: "store", resource: "a/" }, false],
])("a fault with %j is aimed at a call with %j: %s", (fault, call, isHit) => {
  expect(matchesRequest({ ...FAULT, ...fault }, { ...WRITE, ...call })).toBe(isHit);
});

function injectorInTime() {
  const schedule = new Schedule();
  return { schedule, injector: new Injector(new SimClock(schedule, 1, 0)) };
}

test("faults are limited in number, and one with a known id replaces the earlier one", () => {
  const { injector } = injectorInTime();
  for (let i = 0; i < FAULTS_MAX; i++) injector.set(FAULT, `f${i}`);
  expect(() => injector.set(FAULT)).toThrow("heal them first");
  injector.set({ ...FAULT, times: 3 }, "f0");
  expect(injector.faults().filter(({ id }) => id === "f0")).toMatchObject([{ times: 3 }]);
});

test("a watch that is held beyond the limit is reset, and gets nothing out of order", () => {
  const { injector } = injectorInTime();
  const seen: string[] = [];
  const controls = { end: () => {}, expire: () => {}, reset: () => void seen.push("reset"), unreadBytes: () => 0 };
  const gate = injector.openWatch({ ...WRITE, verb: "watch", selection: "" }, controls);
  injector.set({ ...FAULT, kind: "watch-silent" });
  for (const bytes of [BUFFERED_BYTES_MAX, 1, 1]) gate.pass({ shown: [], isInitial: false, bytes, send: () => void seen.push("sent") });
  injector.heal();
  expect(seen).toEqual(["reset"]);
});

test("the journal is bounded, and the injector rests when nobody has looked for a while", () => {
  const { injector, schedule } = injectorInTime();
  expect(injector.isActive).toBe(false);
  injector.observe();
  for (let i = 0; i <= JOURNAL_EVENTS_MAX; i++) injector.record(WRITE, { kind: "restarted" });
  expect(injector.report().events).toHaveLength(JOURNAL_EVENTS_MAX / 2);
  expect(injector.report().sinceMs).toBe(1);
  schedule.step();
  expect([schedule.nowMs, injector.isActive, injector.report().events]).toEqual([OBSERVE_MS, false, []]);
});
