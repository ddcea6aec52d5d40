// Needs Unix: it removes files that are open.
import { spawnSync } from "node:child_process";
import { appendFileSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { formatChaosReport, hasClientViolation, hasVerdict } from "../../src/cli/chaos/report.js";
import { PLAIN } from "../../src/cli/style.js";
import type { FaultRecord } from "../../src/faults/chaos/index.js";
import { Injector } from "../../src/faults/injector/index.js";
import { JournalReader, startJournalFile } from "../../src/faults/journal/index.js";
import { ResponseReporter } from "../../src/faults/store/responses.js";
import { singleKeyScope } from "../../src/faults/table/index.js";
import { utf8 } from "../../src/lib/base/index.js";
import { createNodeClock } from "../../src/lib/host/node/index.js";
import { EtcdError } from "../../src/store/etcd/api/index.js";
import { ClientStats } from "../../src/testing/chaos/client.js";

const SUBJECT = { side: "store", user: "app", verb: "put", resource: "a", subresource: "", name: "" } as const;
const READ = { kind: "read", shown: [] } as const;
const REPORT = {
  isCovered: false,
  relay: { callCount: 0, byFault: [], marks: [], disconnections: [], bypassers: [], notSeen: [], refusals: [] },
  masters: [],
  leaders: [],
  application: undefined,
  seed: 1,
  faultNames: ["cut"],
  startMs: 0,
  endMs: 5_000,
  faults: [],
  masterProblems: [],
  audit: { lost: 0, examples: [], uncheckedReasons: [] },
};

const newTally = (faults: readonly FaultRecord[] = []) => new ClientStats(faults, () => Promise.reject(new Error("no master")));
const response = (atMs: number, more = {}) => ({ kind: "response", isWrite: false, isError: false, atMs, source: "m1", ...more }) as const;

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "trimast-journals-"));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

test("journals are merged by time, half a line waits, and a dead master's file goes", () => {
  const [living, dead] = [`${process.pid}-1-api`, `${spawnSync(process.execPath, ["-v"]).pid}-1-api`];
  appendFileSync(join(folder, living), '{"atMs":2}\n{"at');
  appendFileSync(join(folder, dead), '{"atMs":1}\n{"atMs":4}\n{"at');
  const reader = new JournalReader(folder);
  expect(reader.read(3)).toEqual([
    { atMs: 1, source: dead },
    { atMs: 2, source: living },
  ]);
  appendFileSync(join(folder, living), 'Ms":3}\n');
  expect(reader.read(9)).toMatchObject([{ atMs: 3 }, { atMs: 4 }, { kind: "journal ended", source: dead, atMs: 4 }]);
  expect([reader.problem, readdirSync(folder)]).toEqual([undefined, [living]]);
});

test("a long backlog is read in pieces, and still in order", () => {
  const linesOf = (count: number, stepMs: number) => Array.from({ length: count }, (_, i) => `{"atMs":${i * stepMs}}\n`).join("");
  appendFileSync(join(folder, `${process.pid}-1-api`), linesOf(100_000, 1));
  appendFileSync(join(folder, `${process.pid}-1-store`), linesOf(50_000, 2));
  const reader = new JournalReader(folder);
  const pieces: number[][] = [];
  while (reader.readUntilMs < 200_000) pieces.push(reader.read(200_000).map(({ atMs }) => atMs));
  const times = pieces.flat();
  expect(Math.max(...pieces.map(({ length }) => length))).toBeLessThan(50_000);
  expect([times.length, times.every((atMs, i) => atMs >= (times[i - 1] ?? 0))]).toEqual([150_000, true]);
});

test.each(["full", "gone"])("a journal that is %s makes the verdicts unknown", (state) => {
  const [injector, reader] = [new Injector(createNodeClock()), new JournalReader(folder)];
  startJournalFile(injector, "store", folder, 200);
  injector.record(SUBJECT, READ);
  expect(reader.read(Number.POSITIVE_INFINITY)).toMatchObject([SUBJECT]);
  if (state === "gone") for (const name of readdirSync(folder)) rmSync(join(folder, name));
  injector.record(SUBJECT, READ);
  reader.read(0);
  const text = formatChaosReport(PLAIN, { ...REPORT, journalProblem: reader.problem, client: newTally().summary });
  expect(text).toMatch(new RegExp(`watches could not be checked\n.*not all acknowledged writes could be checked.*\n.*${state}`));
});

const CUT = {
  name: "cut",
  victims: ["m1"],
  startMs: 1_100,
  endMs: 3_900,
  healedMs: 4_100,
  outcome: { hadEffect: true, whyNot: "", targets: [] },
};
async function reportOf(tally: ClientStats, faults: readonly FaultRecord[]): Promise<string> {
  await tally.evaluateRemainingWatches(REPORT.endMs);
  return formatChaosReport(PLAIN, { ...REPORT, faults, journalProblem: undefined, client: tally.summary });
}

test.each([
  [REPORT.endMs - 1, false],
  [REPORT.endMs, true],
])("a long fault that ends at %i ms is listed as not tried: %s", (endMs, isListed) => {
  const played = {
    faultNames: ["compaction"],
    faults: [{ ...CUT, name: "compaction", endMs }],
  };
  const text = formatChaosReport(PLAIN, { ...REPORT, ...played, journalProblem: undefined, client: newTally().summary });
  expect(text.includes("not tried: compaction (the command ended first")).toBe(isListed);
});

test("a server error ends no gap, the command's last sleep is none, and misconduct is reported", async () => {
  const faults = [CUT, { ...CUT, name: "kill", startMs: 4_500, healedMs: 4_900 }];
  const tally = newTally(faults);
  tally.add(response(1_000));
  tally.add(response(2_000, { isError: true }));
  for (let i = 0; i < 20; i++) {
    tally.add({ ...SUBJECT, kind: "write", outcome: "failed", changed: [], atMs: 3_000 + i, source: "m1" });
    tally.add(response(3_000 + i, { isError: true, isWrite: true }));
  }
  tally.add(response(4_000));
  const text = await reportOf(tally, faults);
  expect(text).toMatch(/cut +m1 +2.8 s +200 ms +3 s +- +-\n.* kill .* - +- +-\n/);
  expect(text).toContain("no response and no event after +4 s, so it was not tested against 1 later fault");
  expect(text).toMatch(/23 requests, 21 answered with a server error \(20 writes\)\n.*\n.*conduct: app repeated "put a" 20 times/);
});

test("a resumption whose history cannot be read is counted, and gets no tick", async () => {
  const tally = newTally([CUT]);
  const opened = { ...SUBJECT, kind: "watch opened", watch: 1, selection: "", scope: { start: "a" } } as const;
  tally.add(response(900));
  tally.add({ ...opened, present: 3, atMs: 1_000, source: "m1" });
  tally.add({ kind: "journal ended", atMs: 1_200, noticedMs: 1_300, source: "m1" });
  tally.add({ ...opened, present: 9, atMs: 2_000, source: "m2" });
  const text = await reportOf(tally, [CUT]);
  expect(text).toMatch(/1 of 1 after 800 ms.*! watches: 1 terminated by faults; 1 not judged\n.*could not be read: no master/s);
  expect(text).not.toContain("no broken rule");
  expect(text).toMatch(/not tried: kill-leader, .* cut-leader, slow, long-kill, .*--faults all adds them\)$/);
  expect(hasVerdict({ ...REPORT, journalProblem: undefined, client: tally.summary })).toBe(false);
});

test.each([
  ["m1", 1],
  ["m2", 0],
])("while m1 is cut off, a watch that its client closes at %s counts as %i resumptions", async (source, count) => {
  const tally = newTally([CUT]);
  const watch = { ...SUBJECT, watch: 1, selection: "", scope: { start: "a" } };
  tally.add({ ...watch, kind: "watch opened", present: 3, atMs: 1_000, source });
  tally.add({ ...watch, kind: "watch ended", how: "by the client", atMs: 2_000, source });
  tally.add({ ...watch, kind: "watch opened", after: 3, atMs: 2_100, source: "m3" });
  await tally.evaluateRemainingWatches(REPORT.endMs);
  expect(tally.summary.watches.verdicts.fine).toBe(count);
});

test.each(["failure", "warning"] as const)("a finding fails --strict only as a failure: %s", (level) => {
  const findings = [{ kind: "no deadline", client: SUBJECT, level, text: "", count: 1 }] as const;
  const client = { ...newTally().summary, findings };
  expect(hasClientViolation({ ...REPORT, journalProblem: undefined, client })).toBe(level === "failure");
});

test("a line break in a client's names adds no line to the report", async () => {
  const forged = "jobs/\n::error::forged\n";
  const tally = newTally([CUT]);
  const opened = {
    ...SUBJECT,
    user: forged,
    resource: forged,
    kind: "watch opened",
    watch: 1,
    selection: forged,
    scope: { start: "a" },
  } as const;
  tally.add(response(900));
  tally.add({ ...opened, present: 3, atMs: 1_000, source: "m1" });
  tally.add({ kind: "journal ended", atMs: 1_200, noticedMs: 1_300, source: "m1" });
  tally.add({ ...opened, present: 9, atMs: 2_000, source: "m2" });
  const text = await reportOf(tally, [CUT]);
  expect(text).toContain(`watch of ${JSON.stringify(forged)}`);
  expect(text).not.toMatch(/^\s*::error/m);
});

test("a watch that never comes back is a broken rule", async () => {
  const missed = { count: 1, first: { key: "a", revision: 4 } };
  const tally = new ClientStats([CUT], async (queries) => queries.map(() => ({ all: missed, deletions: { count: 0 } })));
  tally.add({ ...SUBJECT, kind: "watch opened", watch: 1, selection: "", scope: { start: "a" }, present: 3, atMs: 1_000, source: "m1" });
  tally.add({ kind: "journal ended", atMs: 1_200, noticedMs: 1_300, source: "m1" });
  tally.add({ ...SUBJECT, kind: "write", outcome: "stored", changed: [{ name: "a", revision: 4 }], atMs: 2_000, source: "m2" });
  await tally.evaluateRemainingWatches(60_000);
  expect(hasClientViolation({ ...REPORT, journalProblem: undefined, client: tally.summary })).toBe(true);
  expect(hasVerdict({ ...REPORT, journalProblem: undefined, client: tally.summary })).toBe(true);
});

test("the cluster's own writes reach the audit but are not the command's, and an account in kube-system is", async () => {
  const [injector, tally] = [new Injector(createNodeClock()), newTally()];
  const write = { kind: "write", outcome: "stored", changed: [{ name: "a", revision: 2 }] } as const;
  startJournalFile(injector, "store", folder);
  injector.record({ ...SUBJECT, isOwn: true }, READ);
  injector.record({ ...SUBJECT, isOwn: true }, write);
  injector.record({ ...SUBJECT, user: "system:serviceaccount:kube-system:app" }, write);
  const entries = new JournalReader(folder).read(Number.POSITIVE_INFINITY);
  expect(entries).toMatchObject([{ kind: "write" }, { kind: "write" }]);
  for (const entry of entries) tally.add(entry);
  expect(await reportOf(tally, [])).toContain("0 of 1 acknowledged write lost");
});

test("many harmless repetitions do not hide a watch that was not judged", async () => {
  const tally = new ClientStats([CUT], async (queries) => queries.map(() => ({ all: { count: 1 }, deletions: { count: 0 } })));
  const watches = Array.from({ length: 40 }, (_, watch) => ({
    ...SUBJECT,
    watch,
    resource: `k${watch}`,
    selection: "",
    scope: singleKeyScope(`k${watch}`),
  }));
  tally.add(response(900));
  for (const watch of watches) tally.add({ ...watch, kind: "watch opened", after: 3, atMs: 1_000, source: "m1" });
  for (const watch of watches) tally.add({ ...watch, kind: "sent", shown: [{ name: "k", revision: 4 }], atMs: 1_050, source: "m1" });
  tally.add({ kind: "journal ended", atMs: 1_200, noticedMs: 1_300, source: "m1" });
  for (const watch of watches.slice(1)) tally.add({ ...watch, kind: "watch opened", after: 3, atMs: 2_000, source: "m2" });
  expect(await reportOf(tally, [CUT])).toMatch(/k0: 1 not judged.*was sent 1 event again.*and 10 more/s);
});

test.each([
  ["trimast-run", 0],
  ["replica-1", 0],
  ["replica-2", 1],
])("after a restart of replica 1, %s is blamed for %i watches of the former process", (user, count) => {
  const tally = newTally();
  const watch = { ...SUBJECT, user, selection: "", atMs: 1_000, source: "m1" };
  tally.add({ ...watch, kind: "watch ended", how: "cleanly", sent: 9 });
  tally.addRestart(1);
  tally.add({ ...watch, kind: "watch opened", after: 3 });
  expect(tally.summary.misconduct).toHaveLength(count);
});

test("the note of a failed call names its key, so that retries can be recognized", async () => {
  const clock = createNodeClock();
  const injector = new Injector(clock);
  startJournalFile(injector, "store", folder);
  const range = { key: utf8("jobs/1"), rangeEnd: utf8("") };
  const call = new ResponseReporter(injector, clock).track(
    { user: "app", context: {} },
    "read",
    Promise.reject(new EtcdError("timeout")),
    range,
  );
  await expect(call).rejects.toThrow();
  expect(new JournalReader(folder).read(Number.POSITIVE_INFINITY)[0]).toMatchObject({ kind: "call", isError: true, resource: "jobs/1" });
});
