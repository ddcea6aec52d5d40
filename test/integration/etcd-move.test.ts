import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { open } from "../../src/library/entries/kv.ts";
import { TRIMAST } from "../chaos/accidents/run.ts";
import { type Machine, Site } from "../chaos/accidents/site.ts";
import { Workshop } from "../kit/command-line.ts";
import { has } from "../kit/etcd.ts";
import { clusterFlag } from "../kit/etcd-member.ts";
import { KILLER } from "../kit/killer.ts";
import { IS_LONG_RUN } from "../kit/long.ts";
import { missingLinux, missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";
import { relinkLog, unpackRecorded } from "../promises/recorded.ts";

const UTILITY = has("etcdutl", ["version"]) ? "etcdutl" : "etcdctl";
const run = (program: string, ...args: readonly string[]) => execFileSync(program, args, { stdio: "pipe" });

let folder: string;
let site: Site;
let first: Machine;

/** Leaves the snapshots `older` and `newer`, whose key has their name as its value, and etcd's directory as `used`. */
async function recordEtcd(): Promise<void> {
  folder = mkdtempSync(join(tmpdir(), "trimast-move-"));
  const source = await Site.create(["etcd"]);
  const [machine] = source.machines;
  try {
    machine.flags = [];
    await source.start([machine]);
    for (const value of ["older", "newer"]) {
      await put(machine, value);
      run("etcdctl", "--endpoints", machine.clientUrl, "snapshot", "save", join(folder, value));
    }
    await machine.call("kv/put", { key: btoa("/registry/namespaces/default"), value: btoa("{}") });
    run("etcdctl", "--endpoints", machine.clientUrl, "snapshot", "save", join(folder, "kubernetes"));
    await machine.stop("SIGTERM");
    renameSync(machine.dataDir, join(folder, "used"));
  } finally {
    await source.close();
  }
}

const put = (machine: Machine, value: string) => until("a put", () => machine.call("kv/put", { key: btoa("a"), value: btoa(value) }));

function restore({ name, dataDir, peerUrl, flags }: Machine, snapshot: string, ...more: readonly string[]): void {
  const place = ["--name", name, "--data-dir", dataDir, "--initial-advertise-peer-urls", peerUrl];
  run(UTILITY, "snapshot", "restore", join(folder, snapshot), ...place, ...flags, ...more);
}

/** Starts the member, and returns the value that it serves, or else its output. */
async function start(machine: Machine): Promise<string> {
  const logStart = existsSync(`${machine.disk}.log`) ? machine.log.length : 0;
  machine.start();
  return until("it serves or ends", async () => {
    if (!machine.isRunning) return machine.log.slice(logStart);
    const { kvs = [] } = await machine.call("kv/range", { key: btoa("a") });
    return atob(kvs[0]?.value ?? "");
  }).catch((error: unknown) => Promise.reject(new Error(`${error}\n${machine.log.slice(logStart)}`)));
}

function followAdvice(error: string, after: string, members: readonly Machine[] = [first]): void {
  const [command = "false"] = error.split(after)[1]?.split("\n") ?? [];
  const [, list = ""] = clusterFlag(members);
  run("sh", "-c", command.replace("etcdutl", UTILITY).replace("FILE", join(folder, "newer")).replace("ALL-MEMBERS", list));
}

/** Starts the first member, and kills it before the file operation that `step` matches. */
function killAt(step: string): void {
  const killer = join(first.disk, "killer.mjs");
  writeFileSync(killer, KILLER);
  const args = [
    "--import",
    killer,
    ...TRIMAST.slice(1),
    "--name=m1",
    "--data-dir=data",
    `--listen-peer-urls=${first.peerUrl}`,
    ...first.flags,
  ];
  const { signal } = spawnSync(process.execPath, args, { cwd: first.disk, env: { KILL_AT: step }, timeout: 60_000 });
  expect([step, signal]).toEqual([step, "SIGKILL"]);
}

describe.skipIf(lacks(missingLinux(), missingProgram("etcd", "etcdctl")))("trimast etcd in etcd's directory", () => {
  beforeAll(recordEtcd);
  afterAll(() => rmSync(folder, { recursive: true }));
  beforeEach(async () => {
    site = await Site.create(TRIMAST);
    [first] = site.machines;
    first.flags = clusterFlag([first]);
  });
  afterEach(() => site.close());

  test("refuses a restore in which etcd has run, and its advice moves the data", async () => {
    restore(first, "older");
    first.program = ["etcd"];
    await site.start([first]);
    await first.stop();
    first.program = TRIMAST;
    first.flags = [...first.flags, "--wal-dir", join(first.dataDir, "member", "wal")];
    const error = await start(first);
    expect(error).toContain("TE0111 etcd has run");
    expect(readdirSync(first.dataDir)).toEqual(["member"]);
    followAdvice(error, "then on each: ");
    expect(await start(first)).toBe("newer");
    await first.stop();
    expect(await start(first)).toBe("newer");
  });

  test("refuses a database that does not belong to the restored log", async () => {
    restore(first, "older");
    cpSync(join(folder, "used/member/snap/db"), join(first.dataDir, "member/snap/db"));
    expect(await start(first)).toContain("TE0111");
  });

  test("refuses a restore that was made without the members", async () => {
    const [, second] = site.machines;
    run(UTILITY, "snapshot", "restore", join(folder, "newer"), "--data-dir", second.dataDir);
    expect(await start(second)).toContain("was restored for default");
  });

  test("refuses a conversion whose files are gone, and a log folder that is in use", async () => {
    restore(first, "older");
    mkdirSync(join(first.dataDir, "converting"));
    renameSync(join(first.dataDir, "member"), join(first.dataDir, "converting/member"));
    followAdvice(await start(first), "fix: ");
    const log = join(first.disk, "log");
    mkdirSync(log);
    writeFileSync(join(log, "0000000000000001.wal"), "TWAL");
    first.flags = [...first.flags, "--wal-dir", log];
    followAdvice(await start(first), "fix: ");
    expect(await start(first)).toBe("newer");
  });

  test("a restore of etcd's snapshot for up says that seccomp is off", async () => {
    const workshop = new Workshop();
    onTestFinished(() => workshop.close());
    const restore = (snapshot: string) =>
      workshop.done("snapshot", "restore", join(folder, snapshot), "--masters", "1", "--data-dir", snapshot);
    expect(await restore("kubernetes")).toContain("set spec.seccompDefault");
    // Without Kubernetes' keys, the result is a store alone.
    expect(await restore("newer")).not.toContain("seccomp");
  });

  test("keeps etcd's files, converts once, and does not ignore a later restore", async () => {
    restore(first, "older");
    const database = readFileSync(join(first.dataDir, "member/snap/db"));
    expect(await start(first)).toBe("older");
    await put(first, "written since");
    const choices = { "to keep Trimast's: ": "written since", "were restored: ": "newer" };
    for (const [choice, value] of Object.entries(choices)) {
      await first.stop();
      restore(first, "newer", "--data-dir", join(first.disk, value));
      run("cp", "-r", join(first.disk, value, "member"), first.dataDir);
      followAdvice(await start(first), choice);
      expect(await start(first), violation("other data is served than was chosen")).toBe(value);
    }
    expect(readFileSync(join(first.dataDir, "member/converted-etcd-1/member/snap/db")).equals(database)).toBe(true);
  });

  test("forms a cluster only of members with their own restore of one snapshot", async () => {
    const [, second, third] = site.machines;
    first.flags = second.flags;
    restore(first, "newer");
    restore(first, "newer", "--data-dir", second.dataDir);
    restore(third, "older");
    // As with kubeadm, the first member's flags name no peers.
    first.flags = [];
    first.start();
    followAdvice(await start(second), "fix: ", site.machines);
    expect(await start(second)).toBe("newer");
    expect(first.log).toContain("the data directory has other members than the settings");
    expect(await start(third), violation("different data is in one cluster")).toContain("restore the same backup");
  });

  if (IS_LONG_RUN)
    test("finishes a conversion that is killed again and again, with the log on another disk", async () => {
      const otherDisk = mkdtempSync("/dev/shm/trimast-move-");
      onTestFinished(() => rmSync(otherDisk, { recursive: true }));
      first.flags = [...first.flags, "--wal-dir", join(otherDisk, "log")];
      restore(first, "newer");
      const steps = [
        "renameSync .*/snap/db",
        "renameSync .*\\.snap",
        "renameSync .*\\.wal",
        "renameSync .*/identity.json",
        "rmSync .*/restoring.new/wal/.*",
        "renameSync .*/converted-etcd-1",
      ];
      for (const step of steps) {
        killAt(step);
        expect(first.files(/^member\/snap\/db$/), step).toHaveLength(1);
      }
      await expect(open({ dataDir: first.dataDir })).rejects.toThrow("did not finish");
      expect(await start(first), violation("the restored data is lost")).toBe("newer");
      expect(first.files(/^member\/converted-etcd-1\/member\/wal\/.*\.wal$/)).toHaveLength(1);
      expect(first.files(/converting/)).toEqual([]);
      expect(readdirSync(first.dataDir)).toEqual(["member"]);
    });

  test.for([
    ["member", "member/wal", "member/backend"],
    ["backend", "member/wal", "backend"],
    ["identity.json", "", "backend"],
    ["converted-etcd-1", "member/wal", "backend"],
  ] as const)("finishes a conversion of 0.7.0 that was killed before it renamed %s", async ([step, log, backend]) => {
    unpackRecorded("0.7.0", "killed-conversions.gz", first.disk, step);
    relinkLog(first.dataDir, join(first.dataDir, log));
    if (log !== "") first.flags = [...first.flags, "--wal-dir", join(first.dataDir, log)];
    for (const attempt of ["first", "second"]) {
      expect(await start(first), violation(`the restored data is lost at the ${attempt} start`)).toBe("newer");
      await first.stop();
    }
    expect(existsSync(join(first.dataDir, backend))).toBe(true);
    expect(first.files(/converting/)).toEqual([]);
  });

  test("does not ignore a restore beside the flat layout", async () => {
    restore(first, "older", "--data-dir", join(first.disk, "flat"));
    first.flags = [...first.flags, "--data-dir", join(first.disk, "flat")];
    await start(first);
    first.flags = clusterFlag([first]);
    await first.stop();
    renameSync(join(first.disk, "flat/member"), first.dataDir);
    for (const [choice, value] of Object.entries({ "to keep Trimast's: ": "older", "were restored: ": "newer" })) {
      restore(first, "newer", "--data-dir", join(first.disk, value));
      renameSync(join(first.disk, value, "member"), join(first.dataDir, "member"));
      followAdvice(await start(first), choice);
      expect(await start(first), violation("other data is served than was chosen")).toBe(value);
      await first.stop();
    }
  });

  test("keeps etcd from starting, and a copy of snap/db from being restored", async () => {
    await site.start([first]);
    await first.stop();
    const copy = [
      "snapshot",
      "restore",
      join(first.dataDir, "member/snap/db"),
      "--skip-hash-check",
      "--data-dir",
      join(first.disk, "copy"),
    ];
    expect(() => run(UTILITY, ...copy)).toThrow("invalid database");
    first.program = ["etcd"];
    expect(await start(first), violation("etcd starts in Trimast's directory")).toContain("invalid database");
    first.program = TRIMAST;
    first.start();
    expect(await site.missingAt(first)).toEqual([]);
  });
});
