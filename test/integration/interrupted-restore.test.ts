// A restore, import or replay that is killed leaves a directory that is whole, or that every start refuses.

import { appendFileSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { throwIfRestoreUnfinished } from "../../src/cluster/directory/index.ts";
import { open } from "../../src/library/entries/kv.ts";
import { startMaster } from "../../src/master/process/index.ts";
import { putRequest, rangeRequest } from "../../src/store/etcd/api/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { connect } from "../kit/etcd.ts";
import { clusterFlag, launchEtcd } from "../kit/etcd-member.ts";
import { KILLER } from "../kit/killer.ts";
import { IS_LONG_RUN } from "../kit/long.ts";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { nodeOptionsWith } from "../kit/node-options.ts";
import { freePorts } from "../kit/ports.ts";
import { stopProcess } from "../kit/processes.ts";
import { until } from "../kit/until.ts";

const BEFORE_UNMARKING = "rmSync .*/restoring";
const VOLUME = "node/here/claims/pvc-1";
const SILENT = { debug() {}, info() {}, warn() {}, error() {}, with: () => SILENT };

let at: Workshop;
beforeAll(async () => {
  at = new Workshop();
  at.write("killer.mjs", KILLER);
  await at.done("up", "--detach", "--masters", "1", "--nodes", "0", "--ports", "auto", "--no-context", "--data-dir", "old");
  at.write(`old/${VOLUME}/orders`, "three\n");
  await at.done("kv", "put", "kept", "yes", "--timeout", "60s", "--data-dir", "old");
  await at.done("snapshot", "save", "b.db", "--volumes", "--data-dir", "old");
  await at.done("record", "r.gz", "--for", "1s", "--data-dir", "old");
  await at.done("down", "--data-dir", "old");
});
afterAll(() => at.close());

/** Runs a command and kills it at `point`. Returns false if the command finished before that. */
async function isKilled(point: number | string, args: readonly string[]): Promise<boolean> {
  const env = { KILL_AT: String(point), NODE_OPTIONS: nodeOptionsWith(`--import ${pathToFileURL(at.path("killer.mjs"))}`) };
  const { code, stderr } = await at.run(args, { env });
  if (code !== null) expect([code, stderr]).toEqual([0, ""]);
  return code === null;
}
const restoreTo = (dataDir: string, masters = "1") =>
  ["snapshot", "restore", "b.db", "--masters", masters, "--ports", "auto", "--data-dir", dataDir] as const;

async function expectWhole(dataDir: string): Promise<void> {
  const { spec } = at.clusterFile(dataDir);
  const masters = spec.masters.map(({ apiUrl: _api, ...master }) => ({ ...master, clientUrls: [] }));
  for (const { name } of masters) {
    const fatal = (error: unknown): never => {
      throw error;
    };
    const options = { cluster: { ...spec, masters }, name, dataDir: at.path(dataDir, name), log: SILENT, fatal };
    const master = await startMaster({ ...options, initialState: "new" });
    const read = master.api.range({}, rangeRequest({ key: Buffer.from("kept"), serializable: true }));
    expect((await Promise.resolve(read).finally(() => master.stop({ transfer: false }))).count).toBe(1);
  }
  expect(at.read(`${dataDir}/${VOLUME}/orders`)).toBe("three\n");
  for (const key of ["ca.crt", "ca.key", "sa.key"]) expect(at.read(`${dataDir}/pki/${key}`)).toBe(at.read(`old/pki/${key}`));
}

describe("a restore that is killed", () => {
  if (IS_LONG_RUN)
    test("at any step is refused in all its directories, and can be repeated", async () => {
      let step = 1;
      for (; await isKilled(step, restoreTo("each", "3")); step++) {
        for (const directory of ["", "m1", "m2", "m3"])
          expect(() => throwIfRestoreUnfinished(at.path("each", directory)), `step ${step}`).toThrow(/did not finish/);
        await at.done(...restoreTo("each", "3"));
        await expectWhole("each");
        rmSync(at.path("each"), { recursive: true });
      }
      expect(step).toBeGreaterThan(15);
    });

  test("while it discards an earlier attempt can be repeated too", async () => {
    await isKilled(BEFORE_UNMARKING, restoreTo("twice"));
    for (const point of ["renameSync .*m1/backend .*", "rmSync .*m1/restoring.new", "renameSync .* twice/m1/wal"])
      expect(await isKilled(point, restoreTo("twice")), point).toBe(true);
    await at.done(...restoreTo("twice"));
    await expectWhole("twice");
  });

  test("is refused by every kind of start, with the command to repeat", async () => {
    // The lost+found folder imitates a file system that is mounted at m1.
    mkdirSync(at.path("mounted/m1/lost+found"), { recursive: true });
    expect(await isKilled(1, restoreTo("mounted"))).toBe(true);
    const starts = [["up"], ["start", "--all"], ["master", "--name", "m1"], ["etcd"]].map((verb) => [...verb, "--data-dir", "mounted"]);
    for (const args of [...starts, ["etcd", "--data-dir", "mounted/m1"]]) {
      const { code, stderr } = await at.run(args);
      expect([code, stderr], args.join(" ")).toEqual([1, expect.stringContaining("TE0118")]);
      expect(stderr).toContain(`trimast ${restoreTo("mounted").join(" ")}`);
    }
    await expect(open({ dataDir: at.path("mounted/m1") })).rejects.toThrow(/did not finish/);
    await at.done(...restoreTo("mounted"));
    await at.done("up", "--detach", "--no-context", "--data-dir", "mounted");
    expect(await at.done("kv", "get", "kept", "--timeout", "60s", "--data-dir", "mounted")).toContain("yes");
    await at.done("down", "--data-dir", "mounted");
  });

  test("stays refused when its repetition fails, until it is reset", async () => {
    await isKilled(1, restoreTo("failing"));
    at.write("bad.db", "no backup");
    expect((await at.run(["snapshot", "restore", "bad.db", "--masters", "1", "--data-dir", "failing"])).stderr).toContain("TE0601");
    expect(() => throwIfRestoreUnfinished(at.path("failing"))).toThrow(/did not finish/);
    await at.done("reset", "--yes", "--data-dir", "failing");
    expect(existsSync(at.path("failing"))).toBe(false);
  });

  test("does not let its repetition delete a log or a volume that it did not write", async () => {
    await isKilled(BEFORE_UNMARKING, restoreTo("used"));
    renameSync(at.path("used/node"), at.path("node-of-the-backup"));
    at.write(`used/${VOLUME}/orders`, "mine\n");
    const segment = readdirSync(at.path("used/m1/wal")).find((name) => name.endsWith(".wal")) ?? "";
    appendFileSync(at.path("used/m1/wal", segment), "written by an earlier release");
    expect((await at.run(restoreTo("used"))).stderr).toContain("TE0602 used/m1 is not empty");
    expect(existsSync(at.path("used/m1/wal", segment))).toBe(true);
    rmSync(at.path("used/m1"), { recursive: true });
    expect((await at.run(restoreTo("used"))).stderr).toContain("pvc-1 already exists");
    expect(at.read(`used/${VOLUME}/orders`)).toBe("mine\n");
  });
});

test("a replay that is killed is refused, and can be repeated", async () => {
  const replay = ["replay", "r.gz", "--detach", "--data-dir", "replayed"];
  for (const point of [1, BEFORE_UNMARKING]) {
    expect(await isKilled(point, replay)).toBe(true);
    expect((await at.run(["up", "--detach", "--data-dir", "replayed"])).stderr).toContain("TE0118");
  }
  await at.done(...replay);
  await at.done("down", "--data-dir", "replayed");
});

test.skipIf(lacks(missingProgram("etcd")))(
  "an import can be repeated, and leaves out writes that etcd refused under an alarm",
  async () => {
    const [client, peer] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`) as [string, string];
    const member = { name: "default", dataDir: resolve(at.path("etcd")), endpoint: client, peerUrl: peer };
    const put = (key: string) => putRequest({ key: Buffer.from(key), value: Buffer.from("x") });
    const withEtcd = async (signal: NodeJS.Signals, use: (api: Awaited<ReturnType<typeof connect>>["api"]) => Promise<unknown>) => {
      // The database is written at a clean stop only.
      const etcd = launchEtcd(["etcd"], member, [...clusterFlag([member]), "--backend-batch-interval=1h"]);
      try {
        const store = await connect([client]);
        await use(store.api).finally(() => store.close());
      } finally {
        await stopProcess(etcd, signal);
      }
    };
    await withEtcd("SIGTERM", async (api) => {
      const { header } = await until("etcd takes a write", () => api.put({}, put("before")));
      await api.put({}, put("gone"));
      await api.alarm({}, { action: "activate", memberId: header.memberId, alarm: "nospace" });
      // Only a change of keys moves the index of etcd 3.4's database past the alarm.
      await api.deleteRange({}, { kind: "deleteRange", key: Buffer.from("gone"), rangeEnd: Buffer.alloc(0), prevKv: false });
    });
    await withEtcd("SIGKILL", async (api) => {
      // etcd's WAL records that an entry is committed only when a later one is written, so several writes are needed.
      for (let i = 0; i < 3; i++) await expect(api.put({}, put("refused"))).rejects.toThrow(/space exceeded/);
    });
    const args = ["import", "etcd", "--masters", "1", "--ports", "auto", "--data-dir", "imported"];
    expect(await isKilled("renameSync .* imported/m1/wal", args)).toBe(true);
    expect((await at.run(["up", "--detach", "--data-dir", "imported"])).stderr).toContain("TE0118");
    await at.done(...args);
    await at.done("up", "--detach", "--data-dir", "imported");
    const keys = await at.done("kv", "get", "a", "z", "--keys-only", "--timeout", "60s", "--data-dir", "imported");
    expect(keys.trim()).toBe("before");
    await at.done("kv", "put", "after", "x", "--timeout", "60s", "--data-dir", "imported");
  },
);
