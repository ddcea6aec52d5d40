import { spawnSync } from "node:child_process";
import { appendFileSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { ClientTally } from "../../../src/app/chaos/client.js";
import { JournalReader, keepJournalFile } from "../../../src/app/chaos/journal/index.js";
import { PLAIN } from "../../../src/app/cli/style.js";
import { chaosText } from "../../../src/app/cli/try/chaos-report.js";
import { Injector } from "../../../src/faults/injector/index.js";
import { createNodeClock } from "../../../src/lib/host/node/index.js";

const SUBJECT = { side: "store", user: "app", verb: "put", resource: "a", subresource: "", name: "" } as const;
const READ = { kind: "read", shown: [] } as const;
const REPORT = { seed: 1, startMs: 0, endMs: 5_000, faults: [], troubles: [], audit: { lost: 0, examples: [], unknown: [] } };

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
  expect(reader.read(3)).toEqual([{ atMs: 1 }, { atMs: 2 }]);
  appendFileSync(join(folder, living), 'Ms":3}\n');
  expect(reader.read(9)).toEqual([{ atMs: 3 }, { atMs: 4 }]);
  expect([reader.problem, readdirSync(folder)]).toEqual([undefined, [living]]);
});

test.each(["full", "gone"])("a journal that is %s makes the verdicts unknown", (state) => {
  const [injector, reader] = [new Injector(createNodeClock()), new JournalReader(folder)];
  keepJournalFile(injector, "store", folder, 200);
  injector.record(SUBJECT, READ);
  expect(reader.read(Number.POSITIVE_INFINITY)).toMatchObject([SUBJECT]);
  if (state === "gone") for (const name of readdirSync(folder)) rmSync(join(folder, name));
  injector.record(SUBJECT, READ);
  reader.read(0);
  const text = chaosText(PLAIN, { ...REPORT, journalProblem: reader.problem, client: new ClientTally().finish(0) });
  expect(text).toMatch(new RegExp(`conduct are unknown\n.*lost is unknown.*\n.*${state}`));
});

test("neither failed writes nor the nodes' requests end a gap, and misconduct is reported", () => {
  const tally = new ClientTally();
  tally.add({ ...SUBJECT, ...READ, atMs: 1_000 });
  tally.add({ ...SUBJECT, ...READ, user: "kubernetes-admin", atMs: 2_000 });
  for (let i = 0; i < 20; i++) tally.add({ ...SUBJECT, kind: "write", outcome: "failed", changed: [], atMs: 3_000 + i });
  tally.add({ ...SUBJECT, ...READ, atMs: 4_000 });
  const faults = [{ name: "cut", who: ["m1"], startMs: 1_100, endMs: 3_900, healedMs: 4_100 }];
  const text = chaosText(PLAIN, { ...REPORT, faults, journalProblem: undefined, client: tally.finish(5_000) });
  expect(text).toMatch(/22 requests, 20 writes .* longest gap 3 s, at \+1 s \(cut\)\n.*conduct: app repeated "put a" 20 times/);
});

test("the writes of an account in kube-system reach the audit, and are not counted as the command's", () => {
  const [injector, tally] = [new Injector(createNodeClock()), new ClientTally()];
  const subject = { ...SUBJECT, user: "system:serviceaccount:kube-system:app" };
  keepJournalFile(injector, "store", folder);
  injector.record(subject, READ);
  injector.record(subject, { kind: "write", outcome: "stored", changed: [{ name: "a", revision: 2 }] });
  const events = new JournalReader(folder).read(Number.POSITIVE_INFINITY);
  expect(events).toMatchObject([{ kind: "write" }]);
  for (const event of events) tally.add(event);
  expect(chaosText(PLAIN, { ...REPORT, journalProblem: undefined, client: tally.finish(0) })).toContain("none of the command was seen");
});
