import { cpSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { utf8 } from "../../src/lib/base/index.ts";
import { SILENT } from "../../src/lib/host/index.ts";
import { createNodeDisk } from "../../src/lib/host/node/index.ts";
import { open } from "../../src/library/entries/kv.ts";
import type { VerifyReport } from "../../src/operations/verify/index.ts";
import { openLevelBackend } from "../../src/store/backend/index.ts";
import { putRequest } from "../../src/store/etcd/api/index.ts";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import { MVCC_FROM, MVCC_TO } from "../../src/store/mvcc/index.ts";
import { type Ended, Workshop } from "../kit/command-line.ts";
import { fingerprint, flipBitIn } from "../kit/files.ts";
import { doneInProcess, runInProcess } from "../kit/in-process.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";
import { unpackDirectory } from "../promises/archive.ts";

const VALUE = "Zq7-only-here-Xw3";
const PATIENT = ["--timeout", "60s"] as const;
const D = ["--data-dir", "d"] as const;
const soon = () => ({ deadlineMonotonicMs: performance.now() + 60_000 });

const ask = (where: Workshop, ...args: readonly string[]): Promise<string> => doneInProcess(...args, "--data-dir", where.path("d"));

/** A stopped cluster of three that each test copies. Its ports are in use by one test at a time. */
let template: Workshop;
beforeAll(async () => {
  template = new Workshop();
  await template.done("up", "--detach", "--ports", "auto", "--roles", "store", "--masters", "3", ...D);
  for (const [key, value] of Object.entries({ a: VALUE, b: "2", c: "3" })) await ask(template, "kv", "put", key, value, ...PATIENT);
  // A member that is slow to start may not have published its address yet.
  const api = new RemoteEtcd({ endpoints: template.clusterFile("d").spec.masters.flatMap((m) => m.clientUrls) });
  const havePublished = async () =>
    (await api.memberList(soon(), { linearizable: false })).members.every((member) => member.clientUrls.length > 0);
  await until("all members have published their address", havePublished).finally(() => api.close());
  await ask(template, "verify", ...PATIENT);
  await ask(template, "down");
});
afterAll(() => template.close());

let at: Workshop;
beforeEach(() => {
  at = new Workshop();
  cpSync(template.path("d"), at.path("d"), { recursive: true, filter: (path) => !path.endsWith(".sock") });
});
afterEach(async () => {
  // This is faster than the `down` process that `close` would spawn. It may fail, because some tests leave a damaged directory.
  await runInProcess(["down", "--data-dir", at.path("d")]);
  await at.close();
});

const VERIFY = ["verify", "-o", "json", ...PATIENT] as const;
const verify = async (dataDir = "d") => reportOf(await runInProcess([...VERIFY, "--data-dir", at.path(dataDir)]));
/** Runs `verify` in a child process, so that paths can be relative and are reported as they were typed. */
const verifyAsTyped = async (...args: readonly string[]) => reportOf(await at.run([...VERIFY, ...args]));

function reportOf({ code, stdout, stderr }: Ended) {
  expect(stderr).toBe("");
  const { verdict, checks } = JSON.parse(stdout) as VerifyReport;
  expect(code).toBe(verdict === "sound" ? 0 : 1);
  const faults = checks.filter((check) => check.verdict !== "sound").map((c) => `${c.subject} ${c.part} ${c.verdict}: ${c.detail}`);
  return { verdict, checks, faults };
}
const endpoints = (): readonly string[] => at.clusterFile("d").spec.masters.flatMap((m) => m.clientUrls);
const becomesSound = () => until("all is sound", async () => (await verify()).verdict === "sound");

/** Changes a value under valid checksums, as a defect in apply would. */
async function forgeValue(name: string, value: string): Promise<void> {
  const disk = await createNodeDisk(at.path("d", name));
  const backend = await openLevelBackend({ log: SILENT, disk, directory: "backend", nativeDirectory: at.path("d", name, "backend") });
  for await (const pairs of backend.scan({ from: MVCC_FROM, to: MVCC_TO }))
    for (const [key, bytes] of pairs) {
      const text = Buffer.from(bytes).toString("latin1");
      if (text.includes(VALUE)) backend.put(key, Buffer.from(text.replace(VALUE, value.padEnd(VALUE.length)), "latin1"));
    }
  if (backend.checkpointed !== undefined) await backend.checkpoint(backend.checkpointed);
  await backend.close();
}

describe("stopped", () => {
  test("a sound cluster is sound, and not a file of it changes", async () => {
    const before = fingerprint(at.path("d"));
    const text = await at.done("verify", ...D);
    expect(text).toMatch(/m2\n.*record +both copies.*\n.*log +all checksums.*\n.*state +all checksums match: 3 keys/);
    expect(text).toContain("the same as on m1, m3, up to revision 4");
    expect(text).toContain("All is sound. Nothing was changed.");
    expect((await verify("d/m2")).faults).toEqual([]);
    expect(fingerprint(at.path("d"))).toEqual(before);
  });

  const remove = (...paths: readonly string[]) => paths.map((path) => rmSync(at.path("d/m2", path), { recursive: true }));
  test.each([
    { what: "a record copy", harm: () => at.write("d/m2/promise.1", "x"), part: "record", start: "rewrites the promise record" },
    { what: "the log", harm: () => flipBitIn(at.path("d/m2/wal"), VALUE), part: "log", start: "rewrites the log" },
    { what: "no log", harm: () => remove("wal"), part: "log", start: "rewrites the log" },
    { what: "the state", harm: () => flipBitIn(at.path("d/m2/backend"), VALUE.slice(0, 6)), part: "state", start: "the state from" },
    { what: "no state", harm: () => remove("backend"), part: "state", start: "the state from" },
  ])("damage is named with the repair that a start then makes: $what", async ({ harm, part, start }) => {
    harm();
    const before = fingerprint(at.path("d"));
    expect((await verify()).faults).toEqual([expect.stringContaining(`m2 ${part} unsound`), expect.stringContaining(start)]);
    expect(fingerprint(at.path("d"))).toEqual(before);
    await at.done("start", "--all", ...D);
    await becomesSound();
  });

  test("a start that will refuse is foretold with the same advice", async () => {
    for (const copy of ["promise.1", "promise.2"]) at.write(`d/m2/${copy}`, "x");
    const refusal = (await verifyAsTyped(...D)).checks.find((check) => check.subject === "m2" && check.part === "start");
    expect(refusal?.detail).toContain("the next startup will fail");
    const { stderr } = await at.run(["up", "--detach", ...D]);
    expect(stderr).toContain("TE0108");
    expect(stderr).toContain(refusal?.fix);
  });

  test("an errno is unknown, and other findings are still made", async () => {
    remove("promise.2");
    mkdirSync(at.path("d/m2/promise.2"));
    expect(await verify()).toMatchObject({
      verdict: "unknown",
      faults: [expect.stringMatching(/^m2 directory unknown: .*EISDIR.*promise\.2/)],
    });
    mkdirSync(at.path("d/m1/backend.damaged-1"));
    rmSync(at.path("d/m3"), { recursive: true });
    at.write("d/cluster.json", "");
    at.write("d/pki/ca.key", "x");
    const { faults } = await verifyAsTyped(...D);
    for (const fault of [
      "backend.damaged-1",
      "m3 has run before, but d/m3 holds no data",
      "cluster.json is missing or damaged",
      "ca.key is damaged",
    ])
      expect(faults).toContainEqual(expect.stringContaining(fault));
    expect(readdirSync(at.path("d"))).not.toContain("m3");
  });

  test("members whose data differ have no majority if all three do", async () => {
    await forgeValue("m2", "two");
    expect((await verify()).faults).toEqual([expect.stringContaining("m2 data unsound: differs from the majority (m1, m3)")]);
    await forgeValue("m3", "three");
    expect((await verify()).faults).toEqual([expect.stringContaining("no majority agrees")]);
  });

  test("an embedded store is not read while it is open", async () => {
    const store = await open({ dataDir: at.path("e") });
    try {
      await store.api.put({}, putRequest({ key: utf8("a"), value: utf8(VALUE) }));
      expect((await verifyAsTyped("--data-dir", "e")).faults).toEqual([expect.stringContaining("is in use, so it was not read")]);
    } finally {
      await store.close();
    }
    expect((await verify("e")).faults).toEqual([]);
    expect((await at.run(["verify", "--data-dir", "nowhere"])).stderr).toContain("TE0201");
  });

  const RELEASES = resolve(import.meta.dirname, "../promises/releases");
  test.each(readdirSync(RELEASES).flatMap((release) => ["stopped", "killed", "embedded"].map((kind) => [release, kind] as const)))(
    "data of %s, %s",
    async (release, kind) => {
      unpackDirectory(readFileSync(join(RELEASES, release, `${kind}.gz`)), at.path("old"));
      const before = fingerprint(at.path("old"));
      expect((await verify("old")).faults).toEqual([]);
      expect(fingerprint(at.path("old"))).toEqual(before);
    },
  );
});

describe("running", () => {
  test("one endpoint leads to all members, under writes and compactions", async () => {
    await at.done("start", "--all", ...D);
    const api = new RemoteEtcd({ endpoints: endpoints() });
    const writing = { isOn: true };
    const writer = (async () => {
      for (let i = 1; writing.isOn; i++) {
        const { header } = await api.put(soon(), putRequest({ key: utf8("k"), value: utf8(`${i}`) }));
        if (i % 200 === 0) await api.compact(soon(), { kind: "compact", revision: header.revision, physical: false });
      }
    })();
    const { faults, checks } = await verifyAsTyped("--endpoints", endpoints()[1] ?? "").finally(async () => {
      writing.isOn = false;
      await writer.finally(() => api.close());
    });
    expect(
      faults.filter((fault) => fault.includes(" data unsound")),
      violation("members' data differ"),
    ).toEqual([]);
    expect(faults).toEqual([]);
    expect(
      checks
        .filter((check) => check.part === "data")
        .map((check) => check.subject)
        .sort(),
    ).toEqual(["m1", "m2", "m3"]);
  });

  test("a stopped master is read from disk, and is unknown to who has only endpoints", async () => {
    await at.done("start", "m1", "m2", ...D);
    await ask(at, "kv", "put", "later", "1", ...PATIENT);
    const { faults, checks } = await verify();
    expect(faults).toEqual([]);
    expect(checks).toContainEqual({ subject: "m3", part: "data", verdict: "sound", detail: "the same as on m1, m2, up to revision 4" });
    expect((await verifyAsTyped("--endpoints", endpoints().join())).faults).toEqual([
      expect.stringContaining("m3 status unknown: no status from"),
    ]);
  });

  test("a member that differs is named, and the advice repairs it", async () => {
    await forgeValue("m2", "forged");
    await at.done("start", "--all", ...D);
    const status = await until("m2 is out of service", async () => {
      const { code, stdout: text } = await at.run(["status", ...D]);
      return code === 3 && text.includes("m2 is out of service") && text.includes("alarm m2:corrupt") && text;
    });
    expect(status).toContain("an ALARM is active. Writes are refused.");
    expect(status).toContain("fix: trimast verify --data-dir d");
    const { checks, faults } = await verifyAsTyped(...D);
    expect(faults).toEqual([expect.stringContaining("CORRUPT is raised for m2"), expect.stringContaining("m2 data unsound: differs")]);
    expect(checks.some((check) => check.fix?.includes("move d/m2/backend"))).toBe(true);
    await ask(at, "kill", "m2");
    renameSync(at.path("d/m2/backend"), at.path("kept"));
    await at.done("start", "m2", ...D);
    const api = new RemoteEtcd({ endpoints: endpoints() });
    try {
      const { alarms } = await api.alarm(soon(), { action: "get", memberId: 0n as never, alarm: "none" });
      for (const alarm of alarms) await api.alarm(soon(), { action: "deactivate", ...alarm });
    } finally {
      api.close();
    }
    await becomesSound();
    const read = ["kv", "get", "a", "-o", "value", "--serializable", "--endpoints", endpoints()[1] ?? ""];
    expect(await until("m2 serves", () => doneInProcess(...read)), violation("a repaired member serves a wrong value")).toBe(`${VALUE}\n`);
  });

  test("start and status tell of a master that waits for its state while the others are down", async () => {
    await at.done("start", "--all", ...D);
    await at.done("snapshot", "save", "b.db", ...PATIENT, ...D);
    await ask(at, "down");
    // A restored log does not reach back to the cluster's bootstrap, so the state cannot be replayed from it.
    const R = ["--data-dir", "r"] as const;
    await at.done("snapshot", "restore", "b.db", ...R);
    await at.done("up", "--detach", ...R);
    await at.done("down", ...R);
    rmSync(at.path("r/m2/backend"), { recursive: true });
    expect(await at.done("start", "m2", ...R)).toMatch(/m2 has no state.*fix: trimast start --data-dir r --all/);
    const status = JSON.parse((await at.run(["status", "-o", "json", ...R])).stdout);
    expect(status.members[1]).toMatchObject({ state: "running", repairing: "state" });
    await at.done("start", "--all", ...R);
    await until("m2 counts again", async () => (await doneInProcess("status", "--data-dir", at.path("r"))).includes("can lose 1 more"));
    expect((await verify("r")).faults).toEqual([]);
  });
});
