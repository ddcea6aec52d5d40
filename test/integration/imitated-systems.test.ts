// Needs Linux: real processes play macOS, shared folders and a later Node.js, with a preloaded module.
import childProcess, { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, existsSync, lstatSync, readdirSync, readlinkSync, rmSync, statSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { type AddressInfo, createServer, Server } from "node:net";
import { resolve } from "node:path";
import { promisify } from "node:util";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { ENGINE_FLAGS, selectEngineFlags } from "../../src/cluster/processes/index.ts";
import { isTaken } from "../../src/cluster/processes/ports.ts";
import { descendantsOf, getProcessRef, isAlive, signal } from "../../src/lib/host/process/index.ts";
import { quorumFrame } from "../../src/master/dashboard/quorum.ts";
import { Workshop } from "../kit/command-line.ts";
import { missingProgram, missingRoot } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { nodeOptionsWith } from "../kit/node-options.ts";
import { freePorts } from "../kit/ports.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";

const DATA = ["--data-dir", "data"];
const UP_STORE = ["up", "--detach", "--roles", "store", "--ports", "auto", ...DATA];
const STRANGER = 54_321;
const MACOS = 'Object.defineProperty(process, "platform", { value: "darwin" });';

let at: Workshop;
beforeEach(() => {
  at = new Workshop();
});
afterEach(() => at.close());

/** Returns the environment in which every process runs this code first. LevelDB's loader still takes the binary for Linux. */
function preload(code: string): Record<string, string> {
  at.write("preload.cjs", `${code}\nrequire("node:module").syncBuiltinESMExports();`);
  return { NODE_OPTIONS: nodeOptionsWith(`--require ${at.path("preload.cjs")}`), npm_config_platform: "linux" };
}

/** Returns a function that runs a command there, and requires its success. The cluster is stopped in the same environment. */
function commandsIn(env: Record<string, string>) {
  const done = async (...args: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await at.run(args, { env });
    expect(code, stderr).toBe(0);
    return stdout + stderr;
  };
  return async (work: (run: typeof done) => Promise<void>): Promise<void> => {
    await work(done).finally(() => at.run(["down", ...DATA], { env }));
  };
}

async function getHealthAs(uid: number): Promise<string> {
  const { host, port } = new URL(at.clusterFile("data").spec.masters[0]?.clientUrls[0] ?? "");
  const script = `exec 3<>/dev/tcp/127.0.0.1/${port}; printf 'GET /health HTTP/1.1\\r\\nHost: ${host}\\r\\nConnection: close\\r\\n\\r\\n' >&3; cat <&3`;
  return (await promisify(execFile)("bash", ["-c", script], { uid, gid: uid, cwd: "/" })).stdout;
}

const needsLsof = test.skipIf(lacks(missingRoot() ?? missingProgram("lsof", "curl")));

needsLsof("on macOS the store refuses another user, also after a restart and without cluster.json", () =>
  commandsIn(preload(MACOS))(async (done) => {
    expect(await done(...UP_STORE, "--masters", "3")).not.toContain("every user");
    await done("kv", "put", "a", "b", ...DATA);
    expect(await getHealthAs(0)).toContain("200 OK");
    expect(await getHealthAs(STRANGER), violation("another user was admitted")).toContain(`not user ${STRANGER}`);
    await done("restart", "m1", ...DATA);
    expect(await getHealthAs(STRANGER), violation("another user was admitted")).toContain("403");
    rmSync(at.path("data/cluster.json"));
    await done("restart", "m1", ...DATA);
    expect(await getHealthAs(STRANGER), violation("another user was admitted")).toContain("403");
  }),
);

needsLsof("on macOS a lookup that fails refuses everyone, and names the flag that opens the store", () => {
  const brokenLsof = `const processes = require("node:child_process"), { execFile } = processes;
    processes.execFile = (program, ...rest) => execFile(program.endsWith("/lsof") ? "/bin/true" : program, ...rest);`;
  return commandsIn(preload(MACOS + brokenLsof))(async (done) => {
    const output = await done(...UP_STORE, "--masters", "1");
    expect(output).toMatch(/will refuse its own user.*--allowed-users '\*'/);
    expect(await getHealthAs(STRANGER), violation("another user was admitted")).toMatch(/403.*--allowed-users '\*'/s);
    await done("down", ...DATA);
    expect(await done(...UP_STORE, "--allowed-users", "*")).toContain("open to every user of this machine");
    expect(await getHealthAs(STRANGER)).toContain("200 OK");
  });
});

/** This module prints whether the store at `url` serves root and another user. */
const PROBE = `import { execFile } from "node:child_process";
  const ask = (url, uid) => new Promise((resolve) => execFile("curl", ["-sf", "-m", "30", url + "/version"], { uid, gid: uid, cwd: "/", env: {} },
    (error) => resolve(error === null ? "served" : "refused")));
  export const probe = async (url) => console.log("root", await ask(url, 0), "stranger", await ask(url, ${STRANGER}));`;
const importOf = (entry: string): string => `await import(${JSON.stringify(resolve(`dist/lib/${entry}.js`))})`;
const PORTS: Readonly<Record<string, (port: number) => string>> = {
  "trimast/testing": () => `await using cluster = await (${importOf("testing")}).startCluster(); await probe(await cluster.grpc());`,
  "trimast/kv": (port) =>
    `await using store = await (${importOf("kv")}).open({ dataDir: "kv", listen: "127.0.0.1:${port}" }); await probe("http://127.0.0.1:${port}");`,
};

for (const [name, open] of Object.entries(PORTS))
  needsLsof(`on macOS the port of ${name} refuses another user, unless TRIMAST_ALLOWED_USERS admits it`, async () => {
    const [port = 0] = await freePorts(1);
    at.write("probe.mjs", `${PROBE}\n${open(port)}`);
    const play = async (more: object): Promise<string> => {
      const env = { ...process.env, ...preload(MACOS), ...more };
      return (await promisify(execFile)(process.execPath, ["probe.mjs"], { cwd: at.directory, env })).stdout;
    };
    expect(await play({}), violation("another user was admitted")).toBe("root served stranger refused\n");
    expect(await play({ TRIMAST_ALLOWED_USERS: "*" })).toBe("root served stranger served\n");
  });

needsLsof("on macOS the relay of run refuses another user", async () => {
  at.write("probe.mjs", `${PROBE}\nawait probe(process.env.ETCD_ENDPOINTS.split(",")[0]);`);
  const args = ["run", "--chaos", "--roles", "store", "--no-recording", "--", process.execPath, "probe.mjs"];
  const { stdout } = await at.run(args, { env: preload(MACOS) });
  expect(stdout, violation("another user was admitted")).toContain("root served stranger refused");
});

test.each([
  ["later", ":"],
  ["before it has registered its command", "kill -KILL $PPID"],
])("on macOS a run that is killed %s takes the command's descendants with it", async (_, step) => {
  const command = ["sh", "-c", `sleep 300 & echo $! >pid; ${step}; wait`];
  const args = [resolve("dist/trimast.js"), "run", "--masters", "1", "--roles", "store", "--no-recording", "--", ...command];
  const env = { ...process.env, ...preload(MACOS), TMPDIR: at.directory };
  const run = spawn(process.execPath, args, { cwd: at.directory, env, stdio: "ignore" });
  onTestFinished(() => void run.kill("SIGKILL"));
  const pid = await until("the command runs", () => existsSync(at.path("pid")) && Number(at.read("pid")));
  const grandchild = getProcessRef(pid);
  onTestFinished(() => void signal(grandchild, "SIGKILL"));
  const helpers = descendantsOf(run.pid ?? 0);
  run.kill("SIGKILL");
  await until("all its processes have ended", () => ![grandchild, ...helpers].some((ref) => isAlive(ref)));
  await until("its directory is removed", () => !readdirSync(at.directory).some((name) => name.startsWith("trimast-run-")));
});

function playPlatform(platform: string): void {
  const spy = vi.spyOn(process, "platform", "get").mockReturnValue(platform as NodeJS.Platform);
  onTestFinished(() => spy.mockRestore());
}

test("on macOS a frame of the dashboard waits for no program", () =>
  commandsIn(preload(MACOS))(async (done) => {
    await done(...UP_STORE, "--masters", "3");
    await done("pause", "m3", ...DATA);
    playPlatform("darwin");
    const spy = vi.spyOn(childProcess, "execFileSync");
    syncBuiltinESMExports();
    const { members } = await quorumFrame(at.path("data"), Date.now);
    const blockingRuns = spy.mock.calls.length;
    vi.restoreAllMocks();
    syncBuiltinESMExports();
    expect([members.map(({ state }) => state), blockingRuns]).toEqual([["running", "running", "paused"], 0]);
  }));

test.each(["darwin", "win32"])("on %s a port counts as taken if it answers, although it could be bound", async (platform) => {
  const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  // These systems grant the bind beside a listener on all addresses.
  const { listen } = Server.prototype;
  const spy = vi.spyOn(Server.prototype, "listen").mockImplementation(function (this: Server, _: unknown, onListening?: () => void) {
    return listen.call(this, { host: "127.0.0.1", port: 0 }, onListening);
  });
  onTestFinished(() => spy.mockRestore());
  playPlatform(platform);
  expect(await isTaken(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)).toBe(true);
});

const FAIL = `const fail = (code, syscall) => Object.assign(new Error(code), { code, syscall }), isShared = (path) => String(path).endsWith("/control.sock");`;
test.each([
  [
    "set a socket's mode",
    `const fs = require("node:fs"), { chmodSync } = fs;
     fs.chmodSync = (path, mode) => { if (isShared(path)) throw fail("EINVAL", "chmod"); chmodSync(path, mode); };`,
  ],
  [
    "bind a socket",
    `const { prototype } = require("node:net").Server, { listen } = prototype;
     prototype.listen = function (...args) {
       if (!isShared(args[0])) return listen.apply(this, args);
       process.nextTick(() => this.emit("error", fail("ENOTSUP", "listen")));
       return this;
     };`,
  ],
])("a cluster runs in a shared folder that cannot %s", (_, code) =>
  commandsIn(preload(FAIL + code))(async (done) => {
    const link = at.path("data/m1/control.sock");
    await done(...UP_STORE, "--masters", "1");
    const socket = readlinkSync(link);
    expect(statSync(socket).mode & 0o777).toBe(0o600);
    await done("restart", "m1", ...DATA);
    rmSync(socket);
    await until("the socket is renewed", () => existsSync(link));
    await done("status", ...DATA);
    await done("down", ...DATA);
    expect([existsSync(socket), lstatSync(link, { throwIfNoEntry: false })]).toEqual([false, undefined]);
    await done("up", "--detach", ...DATA);
    await done("kill", "m1", ...DATA);
    await done("reset", "--yes", ...DATA);
    expect([existsSync(socket), existsSync(at.path("data"))]).toEqual([false, false]);
  }),
);

test("a Node.js that has lost one of V8's flags is started with the others", async () => {
  const [lost = "", ...others] = ENGINE_FLAGS;
  at.write(
    "node",
    `#!/bin/sh\ncase "$*" in *${lost}*) exec "${process.execPath}" --no-such-flag;; esac\nexec "${process.execPath}" "$@"\n`,
  );
  chmodSync(at.path("node"), 0o755);
  expect(selectEngineFlags(at.path("node"))).toEqual(others);
  const laterNode = `process.execPath = ${JSON.stringify(at.path("node"))}; Object.defineProperty(process.versions, "node", { value: "99.0.0" });`;
  await commandsIn(preload(laterNode))(async (done) => {
    await done(...UP_STORE, "--masters", "1");
  });
});
