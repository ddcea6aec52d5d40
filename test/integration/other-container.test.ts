// A directory has one owner, also if the other process runs in another container, where its pid and its abstract sockets mean nothing.
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { MIXES, runContenders, WITHOUT_FLOCK, WITHOUT_SCRATCH } from "../chaos/contenders.ts";
import { Workshop } from "../kit/command-line.ts";
import { runCommand } from "../kit/commands.ts";
import { Container, missingForContainers } from "../kit/container.ts";
import { fingerprint } from "../kit/files.ts";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { nodeOptionsWith } from "../kit/node-options.ts";
import { RUN_SEED } from "../kit/seeds.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";
import { buildPreviousRelease, missingPreviousRelease } from "../promises/upgrade/previous-release.ts";

const PROGRAM = resolve("dist/trimast.js");
const EXIT_LOCKED = 5;

let at: Workshop;
const containers: Container[] = [];
beforeEach(() => {
  at = new Workshop();
});
afterEach(async () => {
  await Promise.all(containers.splice(0).map((container) => container.kill()));
  await at.close();
});

async function start(command?: string[], log?: string): Promise<Container> {
  const container = await Container.start(command, log && at.path(log));
  containers.push(container);
  return container;
}
const runIn = (container: Container, ...args: string[]) =>
  runCommand({ program: PROGRAM, args, wrapper: container.exec(at.directory), timeoutMs: 200_000, needsOwnProcess: true });

async function startMember(command: string[], log: string): Promise<Container> {
  const member = await start([...command, "--data-dir", at.path("data")], log);
  await until(`${log} is ready`, () => at.read(log).includes("ready to serve client requests"));
  return member;
}
/** A paused owner changes nothing, so that any change is the contender's. */
async function pause(container: Container): Promise<readonly string[]> {
  container.signal("SIGSTOP");
  let last: readonly string[] = [];
  return until("the files are at rest", () => {
    const before = last;
    last = fingerprint(at.path("data"));
    return before.join() === last.join() && last;
  });
}

describe.skipIf(lacks(missingForContainers()))("in another container", () => {
  for (const mix of MIXES)
    test.skipIf(lacks(mix === "previous" ? missingPreviousRelease() : undefined))(
      `contenders for one directory lose no acknowledged write: ${mix}`,
      async () => {
        const { wrong, acknowledged } = await runContenders({ seed: RUN_SEED, rounds: 4, mix });
        expect(wrong, violation("two members used one directory")).toEqual([]);
        expect(acknowledged).toBeGreaterThan(0);
      },
    );

  const previous = (): string[] => [process.execPath, buildPreviousRelease().program, "etcd"];
  const today = (): string[] => [process.execPath, PROGRAM, "etcd"];
  for (const [owner, command] of [
    ["a member", today],
    ["a member of the previous release", previous],
    ["a member that cannot run flock", () => [...WITHOUT_FLOCK, ...today()]],
    ["a member that holds only its backend's lock, as the first releases do,", today],
  ] as const)
    test.skipIf(lacks(command === previous ? missingPreviousRelease() : undefined))(
      `${owner} keeps its directory until it is killed`,
      async () => {
        const first = await startMember(command(), "first.log");
        if (owner.includes("backend")) {
          for (const name of ["LOCK", "LOCK.fcntl"]) rmSync(at.path("data/member", name));
          at.write("data/member/LOCK", "");
        }
        const before = await pause(first);
        const second = await runIn(await start(), "etcd", "--data-dir", "data");
        expect([second.code, second.stderr]).toEqual([EXIT_LOCKED, expect.stringContaining("may run in another container")]);
        expect((await at.run(["verify", "--data-dir", "data"])).stdout).toContain("is in use");
        expect(fingerprint(at.path("data"))).toEqual(before);
        await first.kill();
        await startMember([process.execPath, PROGRAM, "etcd"], "third.log");
      },
    );

  test.each([
    ["neither has", WITHOUT_FLOCK, WITHOUT_FLOCK],
    ["only the first has", [], WITHOUT_FLOCK],
    ["only the second has", WITHOUT_FLOCK, []],
  ])("a member that has not opened its backend yet keeps its directory if %s flock", async (_, firstWrapper, secondWrapper) => {
    const etcd = [process.execPath, PROGRAM, "etcd", "--data-dir", at.path("data")];
    await (await startMember(etcd.slice(0, 3), "seed.log")).kill();
    at.write("stall.mjs", STALL_AT_LOG);
    const options = `NODE_OPTIONS=${nodeOptionsWith(`--import ${at.path("stall.mjs")}`)}`;
    await start([...firstWrapper, "env", options, ...etcd], "first.log");
    await until("the first member stalls", () => at.read("first.log").includes("stalled"));
    const second = await start([...secondWrapper, ...etcd], "second.log");
    await until("the second member ends or serves", () => second.hasEnded || at.read("second.log").includes("ready to serve"));
    expect(second.hasEnded && (await second.exitCode()), violation("two members used one directory")).toBe(EXIT_LOCKED);
  });

  test.skipIf(lacks(missingPreviousRelease())).each([
    ["the record lock", WITHOUT_FLOCK],
    ["flock", WITHOUT_SCRATCH],
  ])("a member of the previous release that has only %s leaves the directory alone", async (_, wrapper) => {
    const before = await pause(await startMember(today(), "first.log"));
    const second = await start([...wrapper, ...previous(), "--data-dir", at.path("data")], "second.log");
    expect([await second.exitCode(), fingerprint(at.path("data"))], violation("two members used one directory")).toEqual([
      EXIT_LOCKED,
      before,
    ]);
  });

  test("a member that cannot take the record lock does not start", async () => {
    const member = await start([...WITHOUT_SCRATCH, ...today(), "--data-dir", at.path("data")], "first.log");
    expect([await member.exitCode(), at.read("first.log")]).toEqual([1, expect.stringMatching(/needs a writable \/dev\/shm.*EROFS/)]);
  });

  test("commands outside refuse a running cluster, and those inside still control it", async () => {
    const inside = await start();
    const done = async (...args: string[]) => expect(await runIn(inside, ...args)).toMatchObject({ code: 0 });
    await done("up", "--detach", "--masters", "1", "--nodes", "1", "--no-context");
    await done("kv", "put", "kept", "yes");
    await done("snapshot", "save", "b.db");
    const records = at.read(".trimast/cluster.json");
    const outside = await start();
    for (const line of [
      "status",
      "down",
      "up --detach",
      "start m1",
      "restart",
      "kill m1",
      "reset --yes",
      "snapshot restore b.db --data-dir .trimast",
    ]) {
      const { code, stderr } = await runIn(outside, ...line.split(" "));
      expect([line, code, stderr]).toEqual([line, EXIT_LOCKED, expect.stringMatching(/m1 of .* runs in another container/)]);
    }
    expect((await runIn(outside, "doctor")).stdout).toContain("the cluster's state is unknown");
    expect(at.read(".trimast/cluster.json")).toBe(records);
    expect((await runIn(inside, "kv", "get", "kept")).stdout).toContain("yes");

    // Without the owner's name only the lock itself is left to protect the data.
    writeFileSync(at.path(".trimast/m1/LOCK"), "");
    expect((await runIn(outside, "reset", "--yes")).code).toBe(EXIT_LOCKED);
    expect(existsSync(at.path(".trimast/m1/wal")), violation("reset deleted a running master's data")).toBe(true);
    await inside.kill();
    expect(await runIn(outside, "reset", "--yes")).toMatchObject({ code: 0 });
    expect(existsSync(at.path(".trimast"))).toBe(false);
  });

  test("reset outside refuses a foreground up whose masters are all down", async () => {
    const data = ["--data-dir", at.path("data")];
    const inside = await start([process.execPath, PROGRAM, "up", "--masters", "1", "--roles", "store", "--no-context", ...data], "up.log");
    await until("the master serves", async () => (await runIn(inside, "kv", "put", "a", "1", ...data)).code === 0);
    expect(await runIn(inside, "kill", "m1", ...data)).toMatchObject({ code: 0 });
    const refused = { code: EXIT_LOCKED, stderr: expect.stringMatching(/trimast up of .* runs in another container/) };
    expect(await runIn(await start(), "reset", "--yes", ...data)).toMatchObject(refused);
  });

  test("a running restore is neither discarded nor reset, and an interrupted one can be repeated", async () => {
    await at.done("up", "--detach", "--masters", "1", "--roles", "store", "--ports", "auto", "--data-dir", "old");
    await at.done("snapshot", "save", "b.db", "--data-dir", "old");
    await at.done("down", "--data-dir", "old");
    at.write("stall.mjs", STALL_AT_PUBLISH);
    const restore = ["snapshot", "restore", at.path("b.db"), "--data-dir", at.path("data")];
    const options = `NODE_OPTIONS=${nodeOptionsWith(`--import ${at.path("stall.mjs")}`)}`;
    const first = await start(["env", options, process.execPath, PROGRAM, ...restore], "first.log");
    await until("the restore stalls", () => at.read("first.log").includes("stalled"));
    const before = fingerprint(at.path("data"));
    for (const args of [restore, ["reset", "--yes", "--data-dir", "data"]])
      expect((await at.run(args)).stderr).toContain("a process in another container is restoring");
    expect(fingerprint(at.path("data"))).toEqual(before);
    await first.kill();
    await at.done(...restore);
  });

  test("a running service is neither uninstalled, recovered nor started twice", async () => {
    const inside = await start();
    const [nsenter = "", ...enter] = inside.exec(at.directory);
    for (const line of [
      "link add eth0 type veth peer name eth1",
      "address add 192.0.2.1/24 dev eth0",
      "link set eth0 up",
      "link set eth1 up",
    ])
      expect(spawnSync(nsenter, [...enter, "ip", ...line.split(" ")]).status).toBe(0);
    const init = await runIn(inside, "init", "--data-dir", "data", "--address", "192.0.2.1", "--no-service", "--no-node");
    expect(init).toMatchObject({ code: 0 });
    const serving = runIn(inside, "serve", "--data-dir", "data");
    await until("the service runs", async () => (await runIn(inside, "wait", "--for", "leader", "--data-dir", "data")).code === 0);
    const machine = at.read("data/machine.json");
    const outside = await start();
    for (const line of ["uninstall --yes", "recover --yes", "serve"]) {
      const { stderr } = await runIn(outside, ...line.split(" "), "--data-dir", "data");
      expect([line, stderr]).toEqual([line, expect.stringContaining("runs in another container")]);
    }
    expect(at.read("data/machine.json")).toBe(machine);
    await inside.kill();
    await serving;
    expect(await runIn(outside, "uninstall", "--yes", "--data-dir", "data")).toMatchObject({ code: 0 });
  });

  test.skipIf(lacks(missingProgram("etcd")))("an idle etcd is neither imported nor converted", async () => {
    mkdirSync(at.path("data"), { mode: 0o700 });
    const before = await pause(await startMember(["etcd"], "etcd.log"));
    const outside = await start();
    for (const line of ["import data --data-dir new", "etcd --data-dir data"])
      expect((await runIn(outside, ...line.split(" "))).stderr).toContain("an etcd runs in");
    expect(fingerprint(at.path("data"))).toEqual(before);
  });
});

const STALL_AT_PUBLISH = `
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
const rename = fs.renameSync;
fs.renameSync = (from, to) => {
  if (!String(from).endsWith("restoring.new/wal")) return rename(from, to);
  fs.writeSync(1, "stalled");
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
};
syncBuiltinESMExports();
`;

const STALL_AT_LOG = `
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
const open = fs.open;
fs.open = (path, ...rest) => {
  if (!String(path).includes("/member/wal/")) return open(path, ...rest);
  fs.writeSync(1, "stalled");
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
};
syncBuiltinESMExports();
`;
