import { describe, expect, test } from "vitest";
import { MisconductDetector, RETRIES_MAX, summarizeClients } from "../../src/faults/conduct/index.ts";
import { type ClientEvent, type ClientsReport, LEASES } from "../../src/faults/table/index.ts";

const event = (fields: object): ClientEvent =>
  ({ side: "api", user: "a", verb: "", resource: "pods", subresource: "", name: "", atMs: 0, ...fields }) as ClientEvent;
const sent = (revision: number, more = {}) => event({ kind: "sent", shown: [{ name: "x", revision, ...more }] });
const listed = (revision: number, more = {}) => event({ kind: "read", shown: [], revision, ...more });
const wrote = (verb: string, more = {}) => event({ kind: "write", verb, name: "x", outcome: "stored", changed: [], ...more });
const replaced = (revision: number, createdAt: number) => ({ replaced: { revision, createdAt } });
const ended = (how: string, more = {}) => event({ kind: "watch ended", selection: "", how, ...more });
const opened = (after?: number, more = {}) => event({ kind: "watch opened", selection: "", after, ...more });
const holds = (user: string, holder: string, name = "lock") => wrote("update", { user, resource: LEASES, name, holder });
const failures = (count: number, everyMs: number, more = {}) =>
  Array.from({ length: count }, (_, i) => wrote("update", { outcome: "failed", atMs: i * everyMs, ...more }));
const DEPOSED = [holds("a", "one"), { ...holds("b", "two"), atMs: 10 }];
const tried = (outcome: string, more = {}) => wrote("patch", { outcome, atMs: 20, tookMs: 5, ...more });
const STORE = { side: "store", resource: "jobs/*" };

function rulesBroken(history: readonly ClientEvent[]): readonly string[] {
  const judge = new MisconductDetector();
  return history.flatMap((one) => judge.check(one)?.rule ?? []);
}

describe("a client is blamed if it", () => {
  test.each([
    ["deletes an object that was made anew behind its back", "deleted unseen", [sent(5), wrote("delete", replaced(9, 9))]],
    [
      "does so after a restart has taken it back in time",
      "deleted unseen",
      [sent(9), event({ kind: "restarted" }), sent(5), wrote("delete", replaced(9, 9))],
    ],
    ["replaces a version that it was not sent", "overwrote unseen", [sent(5), wrote("update", replaced(9, 2))]],
    ["writes while another holds its Lease", "wrote without its Lease", [holds("a", "one"), holds("b", "two"), wrote("patch")]],
    ["loses the race for such a write", "wrote without its Lease", [...DEPOSED, tried("refused")]],
    ["finds such a write done by the new holder", "wrote without its Lease", [...DEPOSED, tried("unchanged")]],
    ["meets an error with such a write", "wrote without its Lease", [...DEPOSED, tried("failed")]],
    [
      "is refused after a renewal by the new holder",
      "wrote without its Lease",
      [...DEPOSED, { ...holds("b", "two"), atMs: 19 }, tried("refused")],
    ],
    ["stores what it also tried as a candidate", "wrote without its Lease", [tried("refused"), ...DEPOSED, tried("stored")]],
    ["resumes before an event that has surely arrived", "resumed too early", [ended("cleanly", { sent: 9 }), opened(8)]],
    ["resumes behind an event that it was not sent", "resumed too late", [ended("reset", { unsent: 9 }), opened(9)]],
    [
      "watches the store from the present after a gap",
      "resumed too late",
      [ended("cleanly", { ...STORE, unsent: 9 }), opened(undefined, STORE)],
    ],
    ["repeats a failing write at once", "retried without waiting", failures(RETRIES_MAX, 2)],
    ["repeats a failing put at once", "retried without waiting", failures(RETRIES_MAX, 2, { ...STORE, name: "" })],
  ])("%s", (_, rule, history) => expect(rulesBroken(history)).toEqual([rule]));
});

describe("and not if it", () => {
  test.each([
    ["deletes the object that it knows, in a newer version", [sent(5), wrote("delete", replaced(9, 2))]],
    ["deletes by name what it has never looked at", [wrote("delete", replaced(9, 9))]],
    ["deletes by name what it believes to be gone", [sent(5, { isGone: true }), wrote("delete", replaced(9, 9))]],
    ["has listed since the object was made anew", [sent(5), listed(9), wrote("delete", replaced(9, 9))]],
    ["replaces its own last write", [sent(5), wrote("patch", { changed: [{ name: "x", revision: 9 }] }), wrote("update", replaced(9, 2))]],
    ["patches a version that it was not sent", [sent(5), wrote("patch", replaced(9, 2))]],
    ["tries a dry run without its Lease", [...DEPOSED, tried("unchanged", { isDryRun: true })]],
    ["fails late with a write that it sent as the holder", [...DEPOSED, tried("failed", { tookMs: 20 })]],
    ["is refused what it also tried as a candidate", [tried("refused"), ...DEPOSED, tried("refused")]],
    ["fails to take its Lease back", [...DEPOSED, tried("refused", { resource: LEASES })]],
    ["reports the loss of its Lease in an Event", [holds("a", "one"), holds("b", "two"), wrote("create", { resource: "events" })]],
    ["still holds another Lease", [holds("a", "one"), holds("a", "one", "shard"), holds("b", "two"), wrote("patch")]],
    ["shares its user with the new holder", [holds("a", "one"), holds("a", "two"), wrote("patch")]],
    ["resumes at the last event", [ended("cleanly", { sent: 9, unsent: 12 }), opened(9)]],
    ["resumes early after a reset, which may have lost events", [ended("reset", { sent: 9 }), opened(8)]],
    ["lists before it watches again", [ended("expired", { unsent: 9 }), listed(12), opened(12)]],
    ["reads a key of the range before it watches again", [ended("reset", { ...STORE, unsent: 9 }), listed(12, STORE), opened(12, STORE)]],
    ["begins again with the whole state", [ended("reset", { unsent: 9 }), opened(undefined)]],
    ["streams a new list from an older version", [ended("cleanly", { sent: 9 }), opened(8, { initial: "marked" })]],
    ["opens a watch with another selection", [ended("cleanly", { sent: 9 }), opened(3, { selection: "other" })]],
    ["has two equal watches at different places", [ended("cleanly", { sent: 9 }), ended("cleanly", { sent: 4 }), opened(4), opened(9)]],
    ["waits between its attempts", failures(3 * RETRIES_MAX, 100)],
    ["creates many objects at once", failures(RETRIES_MAX, 0, { verb: "create", name: "" })],
  ])("%s", (_, history) => expect(rulesBroken(history)).toEqual([]));
});

describe("the clients of several masters", () => {
  const report = (events: readonly ClientEvent[], sinceMs = 0): readonly ClientsReport[] => [
    { faults: [], watches: [], watchesLeftOut: 0, events, sinceMs },
  ];
  const first = {
    master: "m1",
    reports: report([
      { ...sent(5), atMs: 1 },
      { ...wrote("delete", replaced(9, 9)), atMs: 3 },
    ]),
  };
  const conductWith = (reports: readonly ClientsReport[] | undefined) =>
    summarizeClients([first, { master: "m2", reports }]).clients.flatMap(({ conduct }) => conduct.map(({ rule }) => rule));

  test("are judged by what all of them sent", () => {
    expect(conductWith(report([]))).toEqual(["deleted unseen"]);
    expect(conductWith(report([{ ...sent(9), atMs: 2 }]))).toEqual([]);
  });
  test("are not judged by a time of which one master knows nothing", () => {
    expect(conductWith(report([], 2))).toEqual([]);
    expect(conductWith(undefined)).toEqual([]);
    expect(summarizeClients([first, { master: "m2", reports: undefined }]).unknown).toEqual(["m2"]);
  });
});
