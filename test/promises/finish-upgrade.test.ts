import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { DEFAULT_BACKUPS } from "../../src/cluster/settings/index.ts";
import { utf8 } from "../../src/lib/base/index.ts";
import { putRequest } from "../../src/store/etcd/api/index.ts";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { clusterFlag, launchEtcd, stopEtcd } from "../kit/etcd-member.ts";
import { lacks } from "../kit/needs.ts";
import { freePorts } from "../kit/ports.ts";
import { until } from "../kit/until.ts";
import { buildRelease, ROOT } from "./upgrade/old-release.ts";

const built = buildRelease("0.3.0", readFileSync(join(ROOT, "test/promises/releases/0.3.0/commit"), "utf8").trim());
const OLD = "program" in built ? built.program : "";
const NEW = join(ROOT, "dist/trimast.js");
const MIB = 1024 * 1024;
const ALL = [0, 1, 2] as const;
const soon = () => ({ deadlineMonotonicMs: performance.now() + 20_000 });

let at: Workshop;
let ports: readonly number[];
const running = new Map<number, { readonly child: ChildProcess; readonly log: string[] }>();
beforeEach(async () => {
  at = new Workshop();
  ports = await freePorts(6);
});
afterEach(async () => {
  await Promise.all([...running.keys()].map((member) => stop(member, "SIGKILL")));
  await at.close();
});

const client = (member: number): string => `http://127.0.0.1:${ports[member]}`;
const peer = (member: number): string => `http://127.0.0.1:${ports[member + 3]}`;
const memberOf = (n: number) => ({ name: `e${n}`, dataDir: at.path(`e${n}`), endpoint: client(n), peerUrl: peer(n) });
const endpoints = () => ["--endpoints", ALL.map(client).join(), "--timeout", "60s"];
const logOf = (member: number): string => running.get(member)?.log.join("") ?? "";

function launch(member: number, program: string, quotaMib: number): ChildProcess {
  const flags = [...clusterFlag(ALL.map(memberOf)), `--quota-backend-bytes=${quotaMib * MIB}`];
  const child = launchEtcd([process.execPath, program, "etcd"], memberOf(member), flags, { stdio: ["ignore", "ignore", "pipe"] });
  const log: string[] = [];
  child.stderr?.on("data", (text: Buffer) => log.push(text.toString()));
  running.set(member, { child, log });
  return child;
}
async function stop(member: number, signal: NodeJS.Signals = "SIGTERM"): Promise<void> {
  const child = running.get(member)?.child;
  running.delete(member);
  await stopEtcd(child, signal);
}
async function ask<T>(member: number, run: (api: RemoteEtcd) => Promise<T>): Promise<T> {
  const api = new RemoteEtcd({ endpoints: [client(member)] });
  return run(api).finally(() => api.close());
}
const put = (member: number, key: string, bytes = 1) =>
  ask(member, (api) => api.put(soon(), putRequest({ key: utf8(key), value: Buffer.alloc(bytes) })));
const serves = (member: number) => until(`e${member} serves`, () => ask(member, (api) => api.memberList(soon(), { linearizable: true })));

async function restart(members: readonly number[], program: string, quotaMib: number): Promise<void> {
  for (const member of members) {
    await stop(member);
    launch(member, program, quotaMib);
    await serves(member);
  }
}
/** Members of 0.3.0 and of this release do not work together, so all of them change at once. */
async function startAll(program: string, quotaMib: number): Promise<void> {
  await Promise.all(ALL.map((member) => stop(member)));
  for (const member of ALL) launch(member, program, quotaMib);
  await Promise.all(ALL.map(serves));
}
const quotaIs = (mib: number) =>
  until(`the quota is ${mib} MiB`, async () =>
    (await Promise.all(ALL.map((member) => ask(member, (api) => api.status(soon()))))).every((s) => s.dbSizeQuota === mib * MIB),
  );
const disarm = () =>
  ask(0, async (api) => {
    const { alarms } = await api.alarm(soon(), { action: "get", memberId: 0n as never, alarm: "none" });
    for (const alarm of alarms) await api.alarm(soon(), { action: "deactivate", ...alarm });
  });
const isSound = () =>
  until("all is sound", async () => {
    await disarm();
    return at.done("verify", ...endpoints());
  });

describe.skipIf(lacks(OLD === "" ? "this clone lacks the history of release 0.3.0" : undefined))("a cluster of 0.3.0", () => {
  test("can go back until finish-upgrade, and quotas never split it", async () => {
    await startAll(OLD, 1);
    await put(0, "a", 0.75 * MIB);
    expect((await at.run(["finish-upgrade", "--yes", ...endpoints()])).stderr).toMatch(/TE0208 not running this release: http/);
    await startAll(NEW, 1);
    await stop(2);
    expect((await at.run(["finish-upgrade", "--yes", ...endpoints()])).stderr).toMatch(/TE0208 .*not reachable: .*e2/);
    await restart([2], NEW, 1);
    await until("the suggestion is logged", () => logOf(2).includes("trimast finish-upgrade"));

    await restart([1], NEW, 2);
    await expect(put(1, "b", 0.75 * MIB)).rejects.toThrow("database space exceeded");
    await isSound();
    await startAll(OLD, 1);
    await isSound();

    await startAll(NEW, 2);
    await quotaIs(2);
    await disarm();
    await put(1, "b", 0.75 * MIB);

    const unconfirmed = await at.run(["finish-upgrade", ...endpoints()]);
    expect([unconfirmed.code, unconfirmed.stderr]).toEqual([2, expect.stringMatching(/TE0205 .*0\.3\.0/)]);
    expect(await at.done("finish-upgrade", "--yes", ...endpoints())).toContain("the cluster's version is now 2");
    expect(JSON.parse(await at.done("finish-upgrade", "-o", "json", ...endpoints()))).toEqual({ clusterVersion: 2, raised: false });

    await restart(ALL, NEW, 3);
    await quotaIs(3);
    await put(1, "c", 0.75 * MIB);

    await stop(2);
    const [code] = await once(launch(2, OLD, 3), "close");
    expect([code, logOf(2)]).toEqual([1, expect.stringContaining("TE0106")]);
    await restart([2], NEW, 3);
    await isSound();
  }, 240_000);

  test("refuses a rolling upgrade, and both sides advise to upgrade all masters together", async () => {
    await startAll(OLD, 8);
    await put(0, "kept");
    await stop(2);
    launch(2, NEW, 8);
    for (const member of ALL)
      await until(`e${member} logs the advice`, () => logOf(member).includes("stop all masters and upgrade them together"));
    await until("the old majority takes a write", () => put(0, "missed"));
    // It may log the advice before its client port is open.
    expect((await until("e2 responds", () => ask(2, (api) => api.status(soon())))).leader).toBe(0n);

    await startAll(NEW, 8);
    expect(await at.done("kv", "get", "--prefix", "", "--keys-only", "--endpoints", client(2))).toMatch(/kept\s+missed/);
  }, 240_000);

  test("only root finishes the upgrade where authentication is on", async () => {
    await startAll(OLD, 8);
    await ask(0, async ({ auth }) => {
      for (const name of ["root", "guest"]) await auth.userAdd(soon(), { name, password: "secret", noPassword: false });
      await auth.userGrantRole(soon(), { user: "root", role: "root" });
      await auth.enable(soon());
    });
    await Promise.all(ALL.map((member) => stop(member)));
    for (const member of ALL) launch(member, NEW, 8);
    await until("all is sound", () => at.done("verify", "--user", "root:secret", ...endpoints()));
    expect((await at.run(["verify", ...endpoints()])).stdout).toContain("--user root");
    expect((await at.run(["finish-upgrade", "--yes", "--user", "guest:secret", ...endpoints()])).stderr).toContain("permission denied");
    expect(await at.done("finish-upgrade", "--yes", "--user", "root:secret", ...endpoints())).toContain("is now 2");
  }, 240_000);

  test("of `up` is told by status when the upgrade can be finished", async () => {
    const D = ["--data-dir", "d"] as const;
    // Using the data directory once registers it with the workshop, which stops its processes after the test.
    await at.run(["status", ...D]);
    const up = [OLD, "up", "--detach", "--ports", "auto", "--roles", "store", ...D];
    expect(await once(spawn(process.execPath, up, { cwd: at.directory, stdio: "ignore" }), "exit")).toEqual([0, null]);
    await at.done("down", ...D);
    const file = at.clusterFile("d");
    at.write("d/cluster.json", JSON.stringify({ ...file, spec: { ...file.spec, backups: { ...DEFAULT_BACKUPS, folder: at.path("b") } } }));
    await at.done("up", "--detach", ...D);
    await until("status suggests it", async () => (await at.done("status", ...D)).includes("trimast finish-upgrade --data-dir d"));
    rmSync(at.path("b"), { recursive: true, force: true });
    at.write("b", "a file where the backups should go");
    expect((await at.run(["finish-upgrade", "--yes", "--timeout", "60s", ...D])).stderr).toMatch(/TE0208 m1 cannot save a backup first/);
    rmSync(at.path("b"));
    expect((await at.done("finish-upgrade", "--yes", "--timeout", "60s", ...D)).match(/m\d saved .*_upgrade_/g)).toHaveLength(3);
    expect(JSON.parse(await at.done("status", "-o", "json", ...D)).versions).toEqual({ cluster: 2, newest: 2, blockers: [] });
    expect(await at.done("status", ...D)).not.toContain("finish-upgrade");
  }, 240_000);
});
