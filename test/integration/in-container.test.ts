// What the image needs of the program, in namespaces that stand in for a container. `npm run chaos -- image` tests the image itself.
import { spawnSync } from "node:child_process";
import { mkdirSync, symlinkSync } from "node:fs";
import { resolve } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { Workshop } from "../kit/command-line.ts";
import { runCommand } from "../kit/commands.ts";
import { Container, missingForContainers } from "../kit/container.ts";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { until } from "../kit/until.ts";

const PROGRAM = resolve("dist/trimast.js");
const WITH_HEALTH = ["env", "TRIMAST_HEALTH_SOCKET=1"];
/** This is the container's address, at which a published port would arrive. */
const ADDRESS = "10.79.0.2";
const PORTS = { sharedApi: 6443, api: 16443, client: 2379, peer: 2380, dashboard: 6480 };

let at: Workshop;
let container: Container | undefined;
beforeEach(() => {
  at = new Workshop();
});
afterEach(async () => {
  await container?.kill();
  await at.close();
});

const wrapper = (): readonly string[] => [...(container?.exec(at.directory) ?? ["false"]), ...WITH_HEALTH];
const trimast = (...args: string[]) =>
  runCommand({ program: PROGRAM, args, wrapper: wrapper(), timeoutMs: 200_000, needsOwnProcess: true });
function inside(...command: string[]) {
  const [program = "", ...args] = [...wrapper(), ...command];
  return spawnSync(program, args, { encoding: "utf8" });
}
const CURL_REFUSED = 7;
const listOpenPorts = (): readonly string[] =>
  Object.entries(PORTS).flatMap(([name, port]) =>
    inside("curl", "--noproxy", "*", "--max-time", "1", `http://${ADDRESS}:${port}/`).status === CURL_REFUSED ? [] : [name],
  );
async function up(...flags: string[]): Promise<string> {
  const { code, stdout, stderr } = await trimast("up", "--detach", "--no-context", "--masters", "1", ...flags);
  expect(code, stderr).toBe(0);
  return stdout + stderr;
}
async function startContainer(): Promise<void> {
  container = await Container.start();
  expect(inside("ip", "address", "add", ADDRESS, "dev", "lo").status).toBe(0);
}

describe.skipIf(lacks(missingForContainers() ?? missingProgram("curl", "pgrep")))("in a container", () => {
  test("--listen 0.0.0.0 opens the API alone, and is kept; --open-store opens the client ports until the next up", async () => {
    await startContainer();
    expect((await trimast("health")).stdout).toContain("no master serves");
    expect(await up("--nodes", "0", "--listen", "0.0.0.0", "--open-store", "0.0.0.0")).toContain("every right over the API");
    expect(listOpenPorts()).toEqual(["sharedApi", "api", "client"]);
    expect(at.read(".trimast/kubeconfig")).toContain("server: https://127.0.0.1:6443");
    expect((await trimast("health")).code).toBe(0);
    expect(await up("--listen", "127.0.0.1", "--open-store", ADDRESS)).toContain("--listen, --open-store: nothing changes");
    expect(await up()).toContain("the store is open on 0.0.0.0");
    await trimast("down");
    const output = await up();
    expect(output).not.toContain("the store is open");
    expect(output).toContain("https://127.0.0.1:6443   also open on 0.0.0.0");
    expect(listOpenPorts()).toEqual(["sharedApi", "api"]);
  });

  test("up suggests only programs that the image has", async () => {
    await startContainer();
    const output = await up("--nodes", "0");
    expect(output).toContain("try:  trimast kubeconfig --for NAME");
    expect(output).not.toContain("etcdctl");
  });

  test("without an API --listen warns, and one address of --open-store is served beside loopback", async () => {
    await startContainer();
    expect((await trimast("up", "--open-store", "10.79.0.3")).stderr).toContain("must be an address of this machine");
    expect(await up("--roles", "store", "--listen", "0.0.0.0")).toContain("--listen has no effect");
    expect(listOpenPorts()).toEqual([]);
    await trimast("down");
    expect(await up("--open-store", ADDRESS)).toContain(`127.0.0.1:2379   also open on ${ADDRESS}`);
    expect(listOpenPorts()).toEqual(["client"]);
    expect((await trimast("kv", "put", "a", "1")).code).toBe(0);
    await trimast("kill", "m1");
    const { stdout, stderr } = await trimast("start", "m1");
    expect(stdout + stderr).toContain(`the store is open on ${ADDRESS}`);
  });

  test("a data directory on a read-only root is reported as not writable", async () => {
    await startContainer();
    mkdirSync(at.path("root"));
    expect(inside("mount", "-t", "tmpfs", "-o", "ro", "tmpfs", at.path("root")).status).toBe(0);
    for (const command of [["etcd"], ["up", "--no-context"]])
      expect((await trimast(...command, "--data-dir", at.path("root/data"))).stderr).toContain("TE0116");
  });

  test("under the name etcd, scripts find the process, and a member without a quorum is not healthy", async () => {
    symlinkSync(PROGRAM, at.path("etcd"));
    const members = "ETCD_INITIAL_CLUSTER=default=http://localhost:2380,other=http://localhost:22380";
    container = await Container.start([...WITH_HEALTH, members, at.path("etcd"), "--data-dir", at.path("data")], at.path("log"));
    await until("the health check finds no leader", async () => {
      const { code, stdout } = await trimast("health");
      return code === 1 && stdout.includes("process 1: RAFT NO LEADER");
    });
    expect([inside("pgrep", "-f", "^etcd --data-dir").stdout, inside("pgrep", "-x", "etcd").stdout]).toEqual(["1\n", "1\n"]);
    container.signal("SIGTERM");
    expect(await container.exitCode()).toBe(0);
  });
});
