// Needs Unix: it removes files that are open.
import { spawnSync } from "node:child_process";
import { appendFileSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { formatChaosReport } from "../../src/cli/chaos/report.ts";
import { PLAIN } from "../../src/cli/style.ts";
import type { FaultRecord } from "../../src/faults/chaos/index.ts";
import { Injector } from "../../src/faults/injector/index.ts";
import { type JournalEntry, JournalReader, startJournalFile } from "../../src/faults/journal/index.ts";
import { ResponseReporter } from "../../src/faults/store/responses.ts";
import { singleKeyScope } from "../../src/faults/table/index.ts";
import { decide } from "../../src/faults/verdict/index.ts";
import { utf8 } from "../../src/lib/base/index.ts";
import { createNodeClock } from "../../src/lib/host/node/index.ts";
import { EtcdError } from "../../src/store/etcd/api/index.ts";
import { collectEvidence } from "../../src/testing/chaos/index.ts";
import { Judges } from "../../src/testing/chaos/judges.ts";

const APP = "service:app";
const SUBJECT = { side: "store", user: "root", instance: APP, verb: "put", resource: "a", subresource: "", name: "" } as const;
const READ = { kind: "read", shown: [] } as const;
const END_MS = 5_000;
const POLICY = { isStrict: true, requiresVerdict: true, failOn: [], allow: [], hasMaxWait: false, namedFaults: [], groupedFaults: [] };

type CountEvents = ConstructorParameters<typeof Judges>[0]["countEvents"];

/** The only service is called "app". The relay sees it served at 4 s, and the quorum is probed. */
function newTally(faults: readonly FaultRecord[] = [], countEvents: CountEvents = () => Promise.reject(new Error("no master"))) {
  const judges = new Judges({ instances: [APP], faults, maxWaitMs: undefined, countEvents, findMaster: (journal) => journal });
  const call = {
    side: "store",
    instance: APP,
    method: "Put",
    key: "a",
    expects: "response",
    outcome: "answered",
    startMs: 4_000,
    endMs: 4_000,
  };
  const batch = { atMs: 4_000, ended: [call], waiting: [], connections: [], stalls: [], notSeen: [], refusals: [], ownResets: 0 };
  judges.add({ kind: "batch", batch: batch as never });
  judges.add({ kind: "probe", state: { revision: 1, leases: [] }, startMs: 0, endMs: 0 });
  return { judges, add: (entry: JournalEntry) => judges.add({ kind: "entry", entry }) };
}

/** Returns the text of a run's report. The command exits with 0 at the end, unless it is a server. */
async function reportOf({ judges }: ReturnType<typeof newTally>, faults: readonly FaultRecord[], more = {}): Promise<string> {
  const { endMs, journalProblem, isServer, isTestSuite } = {
    endMs: END_MS,
    journalProblem: "",
    isServer: false,
    isTestSuite: false,
    ...more,
  };
  if (!isServer) judges.add({ kind: "exit", instance: APP, atMs: endMs });
  judges.add({ kind: "end", atMs: endMs, isCutShort: false });
  await judges.finishWatches(endMs);
  const report = {
    ...{
      seed: 1,
      startMs: 0,
      endMs,
      faults,
      coverage: {},
      masters: [],
      raft: { leaders: [], story: [] },
      masterProblems: [],
      ...{ application: undefined, ...more },
    },
    audit: { lost: 0, examples: [], uncheckedReasons: [], rounds: 1 },
    journalProblem: journalProblem || undefined,
    ...judges.conclude(endMs),
  };
  const verdict = decide(collectEvidence(report, { code: 0, wasInterrupted: false, isTestSuite }), { ...POLICY, endsWhenCovered: false });
  return formatChaosReport(PLAIN, { report, jobs: [report], verdict, command: [], exitCode: 0, replayCommand: () => "" });
}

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

test.each(["full", "gone"])("a journal that is %s makes the verdicts unknown", async (state) => {
  const [injector, reader] = [new Injector(createNodeClock()), new JournalReader(folder)];
  startJournalFile(injector, "store", folder, 200);
  injector.record(SUBJECT, READ);
  expect(reader.read(Number.POSITIVE_INFINITY)).toMatchObject([SUBJECT]);
  if (state === "gone") for (const name of readdirSync(folder)) rmSync(join(folder, name));
  injector.record(SUBJECT, READ);
  reader.read(0);
  const text = await reportOf(newTally(), [], { journalProblem: reader.problem ?? "" });
  expect(text).toMatch(new RegExp(`no verdict.*\n.*not judged: .*${state}.*\n.*not all acknowledged writes could be checked`));
});

const CUT = {
  name: "cut",
  victims: ["m1"],
  startMs: 1_100,
  endMs: 3_900,
  healedMs: 4_100,
  outcome: { hadEffect: true, whyNot: "", targets: [] },
};

test.each([
  [3_900, /passed: 1 fault/],
  [END_MS, /no verdict: 1 fault.*the command ended during the fault/s],
])("a long fault that ends at %i ms gives: %s", async (endMs, words) => {
  const faults = [{ ...CUT, name: "overload", endMs }];
  const tally = newTally(faults);
  tally.add(response(900));
  tally.add({ ...SUBJECT, kind: "fault", fault: "overload", atMs: 1_200, source: "m1" });
  expect(await reportOf(tally, faults)).toMatch(words);
});

test("a server that is not served after a fault is not judged, and a broken rule of conduct fails the run", async () => {
  const faults = [CUT, { ...CUT, name: "kill", startMs: 4_500, endMs: 4_800, healedMs: 4_900 }];
  const tally = newTally(faults);
  tally.add(response(1_000));
  for (let i = 0; i < 20; i++) tally.add({ ...SUBJECT, kind: "write", outcome: "failed", changed: [], atMs: 3_000 + i, source: "m1" });
  const text = await reportOf(tally, faults, { isServer: true });
  expect(text).toMatch(/^ +✗ failed \(1 failure\).*\n +✗ no-backoff: app repeated "put a" 20 times.*fault 1 \(cut\)/);
  expect(text).toMatch(/1 cut .* ok +FAILED +- .*\n +2 kill .* \? +- +- /);
  expect(text).toContain("not judged: gave-up: app fell silent; fault 2");
});

test("a resumption whose history cannot be read leaves the run without a verdict", async () => {
  const tally = newTally([CUT]);
  const opened = { ...SUBJECT, kind: "watch opened", watch: 1, selection: "", scope: { start: "a" } } as const;
  tally.add(response(900));
  tally.add({ ...opened, present: 3, atMs: 1_000, source: "m1" });
  tally.add({ kind: "journal ended", atMs: 1_200, noticedMs: 1_300, source: "m1" });
  tally.add({ ...opened, present: 9, atMs: 2_000, source: "m2" });
  const text = await reportOf(tally, [CUT]);
  expect(text).toMatch(/no verdict.*\n(.*\n)*.*not judged: the history could not be read: no master/);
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
  await tally.judges.finishWatches(END_MS);
  expect(tally.judges.conclude(END_MS).client.watches.verdicts.fine).toBe(count);
});

test("a line break in a client's names adds no line to the report", async () => {
  const forged = "jobs/\n::error::forged\n";
  const tally = newTally([CUT]);
  const opened = {
    ...SUBJECT,
    user: forged,
    instance: undefined,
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
  expect(text).toContain(`watch of ${JSON.stringify(forged).slice(1, -1)}`);
  expect(text).not.toMatch(/^\s*::error/m);
});

const LEASED = { kind: "stored", revision: 3, resource: "leader/1", lease: "1", atMs: 1_100 };

test.each([
  ["shows nothing else", []],
  ["opens another watch", [{ kind: "watch opened", watch: 2, resource: "b", scope: singleKeyScope("0") }]],
  ["reads those keys again", [READ]],
  ["gives up a lease", [{ kind: "lease revocation", lease: "1" }]],
  ["lets its Kubernetes Lease run out", [{ kind: "stored", leaseSeconds: 0.5, atMs: 1_100 }]],
  ["resigns", [LEASED, { kind: "deletion", resource: "leader/1" }]],
])("a client that never reopens its watch is not judged, also if it %s", async (_, entries) => {
  const missed = { count: 1, first: { key: "a", revision: 4 } };
  const tally = newTally([CUT], async (queries) => queries.map(() => ({ all: missed, deletions: { count: 0 } })));
  tally.add(response(900));
  tally.add({ ...SUBJECT, kind: "watch opened", watch: 1, selection: "", scope: { start: "a" }, present: 3, atMs: 1_000, source: "m1" });
  tally.add({ kind: "journal ended", atMs: 1_200, noticedMs: 1_300, source: "m1" });
  for (const entry of entries) tally.add({ ...SUBJECT, atMs: 1_500, source: "m2", ...entry } as never);
  tally.add({ ...SUBJECT, kind: "write", outcome: "stored", changed: [{ name: "a", revision: 4 }], atMs: 2_000, source: "m2" });
  expect(await reportOf(tally, [CUT], { endMs: 60_000 })).toContain("✗ not judged: deaf: app never reopened its watch of a");
});

test.each([
  [false, /✗ failed.*✗ skipped/s],
  [true, /passed \(1 warning\).*! skipped/s],
])(
  "a watch that comes back without a token is still its service's, and its gap is only shown for a suite: %s",
  async (isTestSuite, words) => {
    const tally = newTally([CUT], async (queries) => queries.map(() => ({ all: { count: 1 }, deletions: { count: 0 } })));
    const opened = { ...SUBJECT, kind: "watch opened", watch: 1, selection: "", scope: { start: "a" } } as const;
    tally.add(response(900));
    tally.add({ ...opened, present: 3, atMs: 1_000, source: "m1" });
    tally.add({ kind: "journal ended", atMs: 1_200, noticedMs: 1_300, source: "m1" });
    tally.add({ ...opened, user: "", present: 9, atMs: 2_000, source: "m2" });
    expect(await reportOf(tally, [CUT], { isTestSuite })).toMatch(words);
  },
);

test("a forced restart does not hide that a service had fallen silent before", async () => {
  const faults = [{ ...CUT, startMs: 5_000, endMs: 6_000, healedMs: 6_100 }];
  const tally = newTally(faults);
  tally.add(response(900));
  faults.push({ ...CUT, name: "kill@app", startMs: 39_000, endMs: 42_000, healedMs: 42_000 });
  tally.judges.add({ kind: "exit", instance: APP, isForced: true, atMs: 39_100 });
  tally.judges.add({ kind: "restart", instance: APP, atMs: 42_000 });
  tally.add({ ...SUBJECT, kind: "sent", shown: [], atMs: 43_000, source: "m1" });
  expect(await reportOf(tally, faults, { endMs: 50_000, isServer: true })).toContain("✗ not judged: gave-up: app fell silent; fault 1");
});

test.each([
  [2_000, "no verdict"],
  [4_000, "passed"],
])("a check that last passed at %i ms answers an exit at 3 s with: %s", async (lastCheckMs, outcome) => {
  const tally = newTally([CUT]);
  tally.add(response(900));
  tally.judges.add({ kind: "error exit", instance: APP, code: 9, atMs: 3_000 });
  const application = { end: { kind: "covered" }, hooks: ["--check"], checkedFaults: 1, lastCheckMs, restarts: [] };
  expect((await reportOf(tally, [CUT], { application })).split("\n")[0]).toContain(outcome);
});

test("a stall and a replay do not erase a skipped event", async () => {
  const faults = [{ ...CUT, replay: "queued" } as const, { ...CUT, startMs: 4_200, endMs: 4_300, healedMs: 4_400 }];
  const tally = newTally(faults, async (queries) => queries.map(() => ({ all: { count: 1 }, deletions: { count: 0 } })));
  const opened = { ...SUBJECT, kind: "watch opened", watch: 1, selection: "", scope: { start: "a" } } as const;
  tally.judges.observer.premises.addStall({ startMs: 2_100, endMs: 3_900 });
  tally.add(response(900));
  tally.add({ ...opened, present: 3, atMs: 1_000, source: "m1" });
  tally.add({ kind: "journal ended", atMs: 1_200, noticedMs: 1_300, source: "m1" });
  tally.add({ ...opened, present: 9, atMs: 2_000, source: "m2" });
  expect(await reportOf(tally, faults)).toMatch(/✗ not judged: skipped: .*but the machine stalled for 1.8 s.*\n.*quieter machine/);
});

test("a client has bypassed the relay even if only some of its calls did", async () => {
  const tally = newTally([CUT]);
  tally.add(response(900));
  for (const instance of [APP, undefined]) tally.add({ ...SUBJECT, instance, kind: "call", isError: false, atMs: 1_000, source: "m1" });
  expect(await reportOf(tally, [CUT])).toMatch(/no verdict.*\n.*calls of root did not pass the relay/);
});

test("the cluster's own writes reach the audit but are not the command's, and an account in kube-system is", async () => {
  const [injector, tally] = [new Injector(createNodeClock()), newTally()];
  const write = { kind: "write", outcome: "stored", changed: [{ name: "a", revision: 2 }] } as const;
  startJournalFile(injector, "store", folder);
  injector.record({ ...SUBJECT, isOwn: true }, READ);
  injector.record({ ...SUBJECT, isOwn: true }, write);
  injector.record({ ...SUBJECT, user: "system:serviceaccount:kube-system:app", instance: undefined }, write);
  const entries = new JournalReader(folder).read(Number.POSITIVE_INFINITY);
  expect(entries).toMatchObject([{ kind: "write" }, { kind: "write" }]);
  for (const entry of entries) tally.add(entry);
  expect(await reportOf(tally, [])).toContain("0 of 1 acknowledged write lost");
});

test("one watch that was not judged is shown among many that were, and the run passes", async () => {
  const tally = newTally([CUT], async (queries) => queries.map(() => ({ all: { count: 1 }, deletions: { count: 0 } })));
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
  expect(await reportOf(tally, [CUT])).toMatch(/passed: .*\n.*not judged: 1 end of the watch of k0 by app/);
});

test.each([
  ["replica-1", 0],
  ["replica-2", 1],
])("after a restart of replica 1, %s is blamed for %i watches of the former process", (instance, count) => {
  const tally = newTally();
  const watch = { ...SUBJECT, instance, selection: "", atMs: 1_000, source: "m1" };
  tally.add({ ...watch, kind: "watch ended", how: "cleanly", sent: 9 });
  tally.judges.add({ kind: "restart", instance: "replica-1", atMs: 1_000 });
  tally.add({ ...watch, kind: "watch opened", after: 3 });
  expect(tally.judges.conclude(END_MS).client.findings).toHaveLength(count);
});

test("the note of a failed call names its key, so that retries can be recognized", async () => {
  const clock = createNodeClock();
  const injector = new Injector(clock);
  startJournalFile(injector, "store", folder);
  const range = { key: utf8("jobs/1"), rangeEnd: utf8("") };
  const call = new ResponseReporter(injector, undefined).track(
    { user: "app", context: {} },
    "read",
    Promise.reject(new EtcdError("timeout")),
    range,
  );
  await expect(call).rejects.toThrow();
  expect(new JournalReader(folder).read(Number.POSITIVE_INFINITY)[0]).toMatchObject({ kind: "call", isError: true, resource: "jobs/1" });
});
