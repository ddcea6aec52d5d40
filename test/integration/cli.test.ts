import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { type ClusterFile, isAlive, signal } from "../../src/cluster/directory/index.ts";
import { getProcessRef } from "../../src/lib/host/process/index.ts";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import { type Ended, runCommand } from "../kit/commands.ts";
import { doneInProcess, runInProcess } from "../kit/in-process.ts";
import { addMember, removeMember } from "../kit/masters.ts";
import { freePorts } from "../kit/ports.ts";
import { awakeMs, until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";

const PROGRAM = resolve(process.env["TRIMAST_CLI"] ?? resolve(import.meta.dirname, "../../dist/trimast.js"));

/** Where a test is about masters alone: the API's start is most of the work. */
const STORE = ["--roles", "store"] as const;
const LOST = violation("an acknowledged write is lost");
const COMMAND_MS_MAX = 200_000;

let directory = "";
const children: ChildProcess[] = [];
function makeDirectory(): void {
  directory = mkdtempSync(join(tmpdir(), "trimast-cli-"));
}
async function leaveNothing(): Promise<void> {
  // Many tests are about commands that start nothing.
  if (processes().some((one) => isAlive(one))) await ask("down");
  for (const child of children.splice(0)) child.kill("SIGKILL");
  for (const left of processes()) signal(left, "SIGKILL");
  rmSync(directory, { recursive: true, force: true });
}
function inOwnDirectories(): void {
  beforeEach(makeDirectory);
  afterEach(leaveNothing);
}

function environment(more: Readonly<Record<string, string>> = {}): NodeJS.ProcessEnv {
  const inherited = Object.entries(process.env).filter(([k]) => !k.startsWith("ETCD_") && !k.startsWith("TRIMAST_"));
  return { ...Object.fromEntries(inherited), TRIMAST_DATA_DIR: join(directory, "data"), NO_COLOR: "1", ...more };
}
function begin(
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): { readonly child: ChildProcess; readonly ended: Promise<Ended>; readonly stdout: () => string } {
  const child = spawn(process.execPath, [PROGRAM, ...args], { env: environment(env), cwd: directory, stdio: ["ignore", "pipe", "pipe"] });
  children.push(child);
  let stdout = "";
  let stderr = "";
  child.stdout?.on("data", (text: Buffer) => (stdout += text.toString()));
  child.stderr?.on("data", (text: Buffer) => (stderr += text.toString()));
  const ended = new Promise<Ended>((done) => child.on("close", (code) => done({ code, stdout, stderr })));
  return { child, ended, stdout: () => stdout };
}
const cli = (...args: string[]): Promise<Ended> =>
  runCommand({ program: PROGRAM, args, env: environment(), cwd: directory, timeoutMs: COMMAND_MS_MAX });
async function done(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await cli(...args);
  expect({ args, code, stderr }).toEqual({ args, code: 0, stderr: "" });
  return stdout;
}
/** By itself it waits for five seconds: an election on a busy machine may take longer. */
const kv = (...args: string[]): Promise<string> => done("kv", ...args, "--timeout", "60s");
/** Without a process: for polling, and for commands that are not the test's subject. */
const ask = (...args: string[]): Promise<Ended> => runInProcess([...args, "--data-dir", join(directory, "data")]);
const askKv = (...args: string[]): Promise<string> =>
  doneInProcess("kv", ...args, "--timeout", "60s", "--data-dir", join(directory, "data"));

const file = (): ClusterFile => JSON.parse(readFileSync(join(directory, "data", "cluster.json"), "utf8")) as ClusterFile;
function processes(): ClusterFile["masters"] {
  try {
    return file().masters;
  } catch {
    return [];
  }
}
const pids = (): readonly number[] => processes().map(({ pid }) => pid);
const status = async () =>
  JSON.parse((await ask("status", "-o", "json")).stdout) as {
    quorum: { members: number; up: number; canLose: number; leader: string | null; term: number };
    members: { name: string; pid: number | null; state: string; role: string | null; term: number | null }[];
  };
const led = () =>
  until("somebody leads", async () => {
    const now = await status();
    return now.quorum.leader !== null && now;
  });
const upAttached = async (...more: string[]) => {
  const up = begin(["up", "--ports", "auto", ...more]);
  await until(`up is ready\n${up.stdout()}`, () => /ready in|"event":"ready"/.test(up.stdout()));
  return up;
};

const asConfig = () => ({
  apiVersion: "trimast.dev/v1alpha1",
  kind: "Cluster",
  spec: { masters: file().spec.masters.map((m) => ({ name: m.name, client: m.clientUrls[0], peer: m.peerUrls[0] })) },
});

const clientOf = (name: string): string => file().spec.masters.find((m) => m.name === name)?.advertiseClientUrls[0] ?? "";
const endpointsBut = (name: string | null): string =>
  file()
    .spec.masters.filter((m) => m.name !== name)
    .map((m) => m.advertiseClientUrls[0])
    .join();

describe("a cluster from the command line", () => {
  inOwnDirectories();

  test("up, put, get, kill the leader, start it, down, up again with the data", async () => {
    expect(await done("up", "--detach", "--ports", "auto")).toMatch(/3 masters · data .*ready in \d+ ms[\s\S]*can lose 1 more[\s\S]*try: /);
    expect(await kv("put", "a", "1")).toBe("OK\n");
    const before = await led();
    expect(before.quorum).toMatchObject({ members: 3, up: 3, canLose: 1 });
    expect(Object.keys(before.members[0] ?? {}).slice(0, 10)).toEqual([
      "name",
      "pid",
      "state",
      "role",
      "term",
      "raftIndex",
      "appliedIndex",
      "clientUrl",
      "peerUrl",
      "rssBytes",
    ]);

    const killed = await done("kill", "leader");
    const [, victim = ""] = /✗ (m\d) killed/.exec(killed) ?? [];
    expect(killed, LOST).not.toMatch(/[1-9]\d* acknowledged writes? lost/);
    expect(killed).toMatch(
      /✗ m\d killed \(pid \d+, SIGKILL\) +t=0\n.*elected, term \d+ +t=\+\d+ ms\n.*first write acknowledged by m\d,m\d +t=\+\d+ ms +0 acknowledged writes lost/,
    );
    expect(killed).toContain("2 of 3 masters up: losing one more stops writes.");
    expect(await kv("get", "a", "-o", "value"), LOST).toBe("1\n");
    expect((await status()).quorum).toMatchObject({ up: 2, canLose: 0 });

    expect(await done("start", victim)).toContain("3 of 3 up");
    expect(await done("wait", "--for=ready", "--timeout", "60s")).toContain("ready after");
    expect(await done("up", "--detach")).toContain("already running");
    expect(await done("down")).toContain("3 masters stopped, data kept in");
    expect(await done("down")).toContain("nothing runs");
    expect(await done("up", "--detach")).toContain("ready in");
    expect(await askKv("get", "a", "-o", "value"), LOST).toBe("1\n");
  });

  test("a member whose disk is lost is replaced: removed, added, and told who it is by the others", async () => {
    await done("up", "--detach", "--ports", "auto", ...STORE);
    await askKv("put", "a", "1");
    await done("kill", "m2");
    rmSync(join(directory, "data", "m2"), { recursive: true });
    writeFileSync(join(directory, "c.yaml"), JSON.stringify(asConfig()));
    const others = file().spec.masters.filter((m) => m.name !== "m2");
    const api = new RemoteEtcd({ endpoints: others.map((m) => m.advertiseClientUrls[0] ?? "") });
    const peerUrls = file().spec.masters[1]?.advertisePeerUrls ?? [];
    try {
      await removeMember(api, "m2");
      await addMember(api, { peerUrls, isLearner: false });
    } finally {
      api.close();
    }
    begin(["master", "--name", "m2", "--config", "c.yaml", "--initial-cluster-state", "existing"]);
    await until(
      "it follows with all that was",
      async () => (await ask("kv", "get", "a", "--serializable", "-o", "value", "--endpoints", clientOf("m2"))).stdout === "1\n",
    );
    await until("it is registered", async () => (await status()).quorum.up === 3);
    expect(await done("restart", "m2")).toContain("3 of 3 up");
  });

  test("a backup restores as a new cluster with a higher revision", async () => {
    await done("up", "--detach", "--ports", "auto", "--masters", "1", ...STORE);
    for (const value of ["1", "2", "3"]) await askKv("put", "a", value);
    await done("snapshot", "save", "b.db");
    const [client = 0, peer = 0] = await freePorts(2);
    writeFileSync(join(directory, "c.yaml"), oneMaster(client, peer));
    expect(JSON.parse(await done("snapshot", "status", "b.db", "-o", "json"))).toMatchObject({ revision: 4, records: 3 });
    await done("down");
    expect(
      await done("snapshot", "restore", "b.db", "--data-dir", "again", "--config", "c.yaml", "--bump-revision", "1000", "--mark-compacted"),
    ).toContain("revision 1004");
    expect((await cli("snapshot", "restore", "b.db", "--data-dir", "again", "--config", "c.yaml")).stderr).toContain("TE0602");
    await done("up", "--detach", "--data-dir", "again");
    try {
      expect(JSON.parse(await kv("get", "a", "-o", "json", "--data-dir", "again"))).toMatchObject({
        revision: 1004,
        kvs: [{ value: "3", version: 3 }],
      });
      expect((await cli("kv", "get", "a", "--rev", "3", "--data-dir", "again")).stderr).toContain("has been compacted");
      expect(await kv("put", "a", "4", "--data-dir", "again", "-o", "json")).toContain('"revision":1005');
    } finally {
      await done("down", "--data-dir", "again");
    }
  });
});

describe("three stores that break and are whole again", () => {
  beforeAll(async () => {
    makeDirectory();
    await done("up", "--detach", "--ports", "auto", ...STORE);
  });
  afterAll(leaveNothing);
  beforeEach(async () => {
    // Only after a test that failed.
    if (!processes().every((one) => isAlive(one))) await done("start", "--all");
  });

  test("without a quorum it says so, and any majority in any order brings it back", async () => {
    await askKv("put", "a", "1");
    await done("kill", "m1");
    expect(await done("kill", "m3")).toContain("1 of 3 up: NO QUORUM");
    const lost = await cli("status");
    expect(lost.code).toBe(4);
    expect(lost.stdout).toContain("m1 is down   fix: trimast start m1");
    await until("a write says that there is no quorum", async () => {
      const { code, stderr } = await ask("kv", "put", "b", "2", "--timeout", "1s", "--endpoints", clientOf("m2"));
      return code === 4 && stderr.includes("TE0401");
    });
    expect((await cli("wait", "--for=quorum", "--timeout", "50ms")).code).toBe(3);
    expect(await done("start", "m3")).toContain("2 of 3 up");
    await done("wait", "--for=leader", "--timeout", "60s");
    expect(await askKv("get", "a", "-o", "value"), LOST).toBe("1\n");
    expect(await done("start", "--all")).toContain("3 of 3 up");
  });

  test("partition, slow, heal, pause and resume say what is broken now", async () => {
    await led();
    const cut = await done("partition", "leader");
    const [, leader = ""] = /cut (m\d) off from m\d,m\d: nothing passes/.exec(cut) ?? [];
    expect(leader, cut).not.toBe("");
    expect(cut).toContain("next: trimast heal");
    await until("the others elect", async () => {
      const now = (await status()).quorum.leader;
      return now !== null && now !== leader;
    });
    expect(await askKv("put", "a", "1", "--endpoints", endpointsBut(leader))).toBe("OK\n");
    expect(await done("heal")).toContain("no injected faults any more");
    // One leads, whichever, and all know of the same term.
    await until("the cut-off one is back", async () => {
      const { members, quorum } = await status();
      return members.every((m) => m.term === quorum.term) && members.filter((m) => m.role === "leader").length === 1;
    });
    expect(await done("slow", "m2", "20ms", "--for", "300ms")).toContain("20 ms late");
    await until("it heals by itself", async () => !(await ask("status")).stdout.includes("slowed"));
    expect(await done("pause", "m1")).toContain("m1 is paused");
    expect((await status()).members[0]?.state).toBe("paused");
    expect(await done("resume", "m1")).toContain("m1 is running");
  });
});

describe("up in the foreground", () => {
  inOwnDirectories();

  test("Ctrl-C stops all soon, says so and exits with 130", async () => {
    const up = await upAttached(...STORE);
    const masters = processes();
    const began = awakeMs();
    up.child.kill("SIGINT");
    const { code, stdout } = await up.ended;
    // Under a second where nothing else runs; a stop that waits for clients or elections would take ten.
    expect(awakeMs() - began).toBeLessThan(6_000);
    expect(code).toBe(130);
    expect(stdout).toMatch(/3 masters stopped, data kept in /);
    expect(masters.filter((one) => isAlive(one))).toEqual([]);
  });

  test("its masters do not outlive a SIGKILL, and the next verb sees the truth", async () => {
    const up = await upAttached(...STORE);
    const masters = processes();
    up.child.kill("SIGKILL");
    await until("all are gone", () => masters.every((one) => !isAlive(one)));
    expect((await status()).quorum.up).toBe(0);
    expect(await done("up", "--detach")).toContain("ready in");
  });

  test("start and down from elsewhere are its own work; --restart starts a dead master again, also after the disk refused", async () => {
    const up = await upAttached("--json", "--restart", ...STORE);
    const [victim = 0] = pids();
    process.kill(victim, "SIGKILL");
    await until("it says that it starts it again", () => up.stdout().includes('"event":"restarting"'));
    await isReplaced(victim);
    await restartOnRefusingDisk(up.stdout);
    await done("down");
    const { code, stdout } = await up.ended;
    expect(code).toBe(0);
    const events = stdout
      .trim()
      .split("\n")
      .map((line) => (JSON.parse(line) as { event: string }).event);
    expect(events.slice(0, 3)).toEqual(["spawned", "spawned", "spawned"]);
    expect(events).toContain("ready");
    expect(events.at(-1)).toBe("stopped");
  });

  async function isReplaced(victim: number): Promise<void> {
    await until("the new process is recorded", () => pids().length === 3 && !pids().includes(victim));
    expect(await ask("wait", "--for=ready", "--timeout", "60s")).toMatchObject({ code: 0 });
  }
  /** The restart is tried again: the process that does it lives on, and with it the other masters. */
  async function restartOnRefusingDisk(stdout: () => string): Promise<void> {
    const [victim = 0, ...others] = pids();
    // A folder in the file's place fails every write to it, for root too.
    const [path, aside] = [join(directory, "data", "cluster.json"), join(directory, "aside.json")];
    renameSync(path, aside);
    mkdirSync(path);
    process.kill(victim, "SIGKILL");
    await until("it says why", () => stdout().includes("cannot be started"));
    rmdirSync(path);
    renameSync(aside, path);
    await isReplaced(victim);
    expect(others.every((pid) => pids().includes(pid) && process.kill(pid, 0))).toBe(true);
  }
});

describe("bad input", () => {
  inOwnDirectories();

  test("a directory in use exits with 5", async () => {
    await done("up", "--detach", "--ports", "auto", "--masters", "1", ...STORE);
    writeFileSync(join(directory, "c.yaml"), JSON.stringify(asConfig()));
    const { code, stderr } = await cli("master", "--name", "m1", "--config", "c.yaml");
    expect([code, stderr]).toEqual([5, expect.stringContaining("TE0301")]);
    expect(stderr).toContain(String(pids()[0]));
  });

  test("another cluster's directory is refused", async () => {
    await done("up", "--detach", "--ports", "auto", "--masters", "1", ...STORE);
    writeFileSync(join(directory, "c.yaml"), JSON.stringify({ ...asConfig(), spec: { ...asConfig().spec, store: { token: "other" } } }));
    await done("down");
    const viaUp = await cli("up", "--detach", "--config", "c.yaml");
    expect([viaUp.code, viaUp.stderr]).toEqual([2, expect.stringContaining("TE0103")]);
    const { code, stderr } = await cli("master", "--name", "m1", "--config", "c.yaml");
    expect([code, stderr]).toEqual([1, expect.stringContaining("TE0105")]);
    expect((await cli("up", "--masters", "5")).stderr).toContain("TE0103");
  });

  test.each([
    [["kil", "leader"], 2, "Did you mean kill?"],
    [["up", "--mastres", "3"], 2, "Did you mean --masters?"],
    [["up", "--masters", "4"], 2, "a quorum has 1, 3 or 5 masters"],
    [["up", "--config", "none.yaml"], 2, "TE0101"],
    [["up", "--roles", "scheduler"], 2, "TE0002"],
    [["status"], 1, "TE0201"],
    [["kill", "leader"], 1, "trimast up"],
    [["wait", "--for=peace"], 2, "Allowed choices are quorum, leader, ready"],
    [["etcd", "--discovery", "x"], 2, "TE0701"],
    [["kv", "get", "a", "--endpoints", "127.0.0.1:1"], 1, "TE0501"],
    [["snapshot", "status", "none.db"], 1, "TE0601"],
  ])("%j", async (args, exit, says) => {
    const { code, stderr } = await cli(...args);
    expect([code, stderr]).toEqual([exit, expect.stringContaining(says)]);
    expect(stderr).toMatch(/fix: {2}\S/);
  });

  test("off loopback is refused without TLS", async () => {
    writeFileSync(join(directory, "c.yaml"), oneMaster(1, 2).replace("127.0.0.1", "0.0.0.0"));
    const { code, stderr } = await cli("up", "--config", "c.yaml");
    expect([code, stderr]).toEqual([2, expect.stringContaining("TE0102 0.0.0.0:1")]);
  });

  test("after a reboot, programs that got the remembered numbers are left alone: down finds nothing, up starts", async () => {
    await done("up", "--detach", "--ports", "auto", "--masters", "1", ...STORE);
    await done("down");
    const innocent = spawn(process.execPath, ["-e", "setInterval(() => {}, 1000)"], { stdio: "ignore" });
    children.push(innocent);
    const ref = { ...getProcessRef(innocent.pid ?? 0), bootId: "an-earlier-boot" };
    const path = join(directory, "data", "cluster.json");
    const socket = join(directory, "data", "m1", "control.sock");
    const remembered = { masters: [{ ...ref, name: "m1", socket }], nodes: [{ ...ref, name: "nodes-1" }], supervisor: { ...ref, socket } };
    writeFileSync(path, JSON.stringify({ ...file(), ...remembered }));
    writeFileSync(join(directory, "data", "m1", "LOCK"), `${ref.pid} ${ref.startedAt} ${ref.bootId}\n`);
    expect(await done("down")).toContain("nothing runs");
    writeFileSync(path, JSON.stringify({ ...file(), ...remembered }));
    expect(await done("up", "--detach")).toContain("ready in");
    await done("down");
    expect(innocent.signalCode).toBeNull();
  });

  test("reset asks, and deletes only what is ours", async () => {
    await done("up", "--detach", "--ports", "auto", "--masters", "1", ...STORE);
    const masters = processes();
    expect((await cli("reset")).stderr).toContain("TE0205");
    expect(await done("reset", "--yes")).toContain("deleted");
    expect(existsSync(join(directory, "data"))).toBe(false);
    expect(masters.some((one) => isAlive(one))).toBe(false);
    expect(await done("reset", "--yes", "--data-dir", directory)).toContain("no Trimast data");
    expect(existsSync(directory)).toBe(true);
  });
});

const oneMaster = (client: number, peer: number): string =>
  `apiVersion: trimast.dev/v1alpha1\nkind: Cluster\nspec:\n  masters:\n    - name: m1\n      client: 127.0.0.1:${client}\n      peer: 127.0.0.1:${peer}\n`;

describe("without a cluster", () => {
  inOwnDirectories();

  test("explain, help and version work", async () => {
    expect(await done("explain", "te0401")).toContain("trimast start --all");
    expect(await done()).toContain("trimast kill leader");
    expect(await done("--version")).toMatch(/^trimast v\d/);
    expect(await done("etcd", "--version")).toMatch(/^etcd Version: \d+\.\d+\.\d+\nGit SHA: .*\nGo Version: .*\nGo OS\/Arch: .*\n$/);
  });
});
