// The directory of `trimast etcd` has two layouts (src/cluster/directory/FORMAT.md). Each meets today's commands and the data of earlier releases.
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { etcdSettings, prepareMember } from "../../src/compat/etcd/index.ts";
import { SILENT } from "../../src/lib/host/index.ts";
import { open } from "../../src/library/entries/kv.ts";
import { TRIMAST } from "../chaos/accidents/run.ts";
import { type Machine, Site } from "../chaos/accidents/site.ts";
import { dataDigests } from "../chaos/disks/files.ts";
import { Workshop } from "../kit/command-line.ts";
import { missingLinux } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";
import { relinkLog, unpackRecorded } from "./recorded.ts";

const LOST = violation("the member does not serve its data");
const WARNING = "Directories of earlier releases";
let site: Site;
let machine: Machine;
const inData = (path: string): string => join(machine.dataDir, path);

/** Runs the member for one write. Returns how many runs its store has seen, or the output of a refusal. */
async function run(...flags: readonly string[]): Promise<number | string> {
  rmSync(`${machine.disk}.log`, { force: true });
  machine.flags = flags;
  machine.start();
  await until("it serves or ends", () => !machine.isRunning || machine.log.includes("ready to serve"));
  if (!machine.isRunning) return machine.log;
  const key = btoa(crypto.randomUUID());
  await until("a put", () => machine.call("kv/put", { key }));
  const { count } = await until("a read", () => machine.call("kv/range", { key: btoa("\0"), range_end: btoa("\0") }));
  await machine.stop();
  return Number(count);
}

/** The archives `etcd-flat.gz` have a machine's disk for each of these, under its index. */
const LOG_FOLDERS = ["", "member/wal", "wal", "../log"];
const logFlags = (folder: string): readonly string[] => (folder === "" ? [] : ["--wal-dir", inData(folder)]);

describe.skipIf(lacks(missingLinux()))("the directory of trimast etcd", () => {
  beforeEach(async () => {
    site = await Site.create(TRIMAST);
    [machine] = site.machines;
  });
  afterEach(() => site.close());

  test("has all data in member, which can be moved, deleted and put back", async () => {
    expect([await run(), await run()]).toEqual([1, 2]);
    expect(machine.log).not.toContain(WARNING);
    expect(readdirSync(machine.dataDir)).toEqual(["member"]);
    renameSync(inData("member"), inData("member.old"));
    expect(await run()).toBe(1);
    rmSync(inData("member"), { recursive: true });
    renameSync(inData("member.old"), inData("member"));
    expect(await run(), LOST).toBe(3);
  });

  test("opens with a damaged, empty or missing placeholder", async () => {
    let runs = Number(await run());
    const path = inData("member/snap/db");
    for (const harm of [() => writeFileSync(path, "x"), () => writeFileSync(path, ""), () => rmSync(path)]) {
      harm();
      expect(await run(), LOST).toBe(++runs);
      expect(readFileSync(path, "utf8")).not.toBe("");
    }
  });

  test("does not start empty from a copy of snap/db, but does after a failed first start", async () => {
    await prepareMember(etcdSettings(["--data-dir", machine.dataDir], {}), SILENT);
    expect(await run()).toBe(1);
    const before = join(machine.disk, "before");
    renameSync(inData("member"), before);
    cpSync(join(before, "snap"), inData("member/snap"), { recursive: true });
    const refusal = String(await run());
    expect(refusal, violation("a copy of snap/db becomes an empty store")).toContain("only a placeholder");
    await expect(open({ dataDir: machine.dataDir })).rejects.toThrow("only a placeholder");
    execFileSync("sh", ["-c", /to start empty: (.*)/.exec(refusal)?.[1] ?? "false"]);
    expect(await run()).toBe(1);
  });

  test("is found by the other commands and the library, and keeps certificates where etcd does", async () => {
    const workshop = new Workshop();
    onTestFinished(() => workshop.close());
    await run("--peer-auto-tls", "--listen-peer-urls", machine.peerUrl.replace("http", "https"));
    expect(existsSync(inData("fixtures/peer/cert.pem"))).toBe(true);
    expect(await workshop.done("verify", "--data-dir", machine.dataDir)).toContain("m1");
    await expect(workshop.done("import", machine.dataDir, "--data-dir", "d")).rejects.toThrow("only a snapshot can move");
    await expect(workshop.done("snapshot", "restore", inData("member/snap/db"), "--data-dir", "d")).rejects.toThrow("as a backup");
    const kv = await open({ dataDir: machine.dataDir, name: "m1", peers: { m1: new URL(machine.peerUrl).host } });
    try {
      await kv.put("a", "1");
      expect(await run()).toContain("is in use");
    } finally {
      await kv.close();
    }
    expect(await run(), LOST).toBe(3);
  });

  test("is refused with data in both layouts, and the advice keeps either", async () => {
    await run();
    const copy = join(machine.disk, "copy");
    cpSync(inData("member"), copy, { recursive: true });
    await run();
    for (const [choice, runs] of Object.entries({ "to keep the second: ": 3, "to keep the first: ": 2 })) {
      cpSync(copy, machine.dataDir, { recursive: true });
      await expect(open({ dataDir: machine.dataDir })).rejects.toThrow("hold a member's data");
      execFileSync("sh", [
        "-c",
        String(await run())
          .split(choice)[1]
          ?.split("\n")[0] ?? "false",
      ]);
      expect(await run(), LOST).toBe(runs);
    }
  });

  test("outlasts the empty start of 0.1.0, and is refused until the advice sets that store aside", async () => {
    await run();
    await run();
    const before = dataDigests(inData("member"));
    unpackRecorded("0.1.0", "etcd-flat.gz", machine.disk, "0");
    const refusal = String(await run());
    expect(refusal).toContain("Release 0.1.0");
    expect(dataDigests(inData("member")), LOST).toEqual(before);
    execFileSync("sh", ["-c", /to keep the second: (.*)/.exec(refusal)?.[1] ?? "false"]);
    expect(await run(), LOST).toBe(3);
  });

  test.for(LOG_FOLDERS.slice(1))("starts again with the log folder '%s'", async (folder) => {
    expect([await run(...logFlags(folder)), await run(...logFlags(folder))], LOST).toEqual([1, 2]);
  });

  test.for(LOG_FOLDERS)("stays as 0.7.0 wrote it, with a warning and the log folder '%s'", async (folder) => {
    const flags = logFlags(folder);
    unpackRecorded("0.7.0", "etcd-flat.gz", machine.disk, String(LOG_FOLDERS.indexOf(folder)));
    relinkLog(machine.dataDir, inData(folder));
    expect(await run(...flags), LOST).toBe(2);
    expect(machine.log).toContain(WARNING);
    expect(await run(...flags), LOST).toBe(3);
    expect(existsSync(inData("backend"))).toBe(true);
  });
});
