// Clusters that release 0.3.0 founded have cluster version 1 until their upgrade is finished.
import type { ChildProcess } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { DEFAULT_BACKUPS } from "../../src/cluster/settings/index.ts";
import { utf8 } from "../../src/lib/base/index.ts";
import { putRequest } from "../../src/store/etcd/api/index.ts";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import { Site } from "../chaos/accidents/site.ts";
import { Workshop } from "../kit/command-line.ts";
import { clusterFlag, launchEtcd } from "../kit/etcd-member.ts";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { stopProcess } from "../kit/processes.ts";
import { inTurn } from "../kit/turns.ts";
import { until } from "../kit/until.ts";
import { TURN_PORT } from "./configuration.ts";
import { ROOT, unpackRecorded } from "./recorded.ts";

const PROGRAM = join(ROOT, "dist/trimast.js");
const MIB = 1024 * 1024;
const ALL = [0, 1, 2] as const;
const soon = () => ({ deadlineMonotonicMs: performance.now() + 20_000 });

let at: Workshop;
const running = new Map<number, { readonly child: ChildProcess; readonly log: string[] }>();
beforeEach(() => {
  at = new Workshop();
});
afterEach(() => at.close());

/** Unpacks recorded data, whose addresses are fixed, and stops its processes before another test gets them. */
function withRecorded(archive: string, folder: string | undefined, check: () => Promise<void>): Promise<void> {
  unpackRecorded("0.3.0", archive, at.path("d"), folder);
  const stopAll = () => Promise.all([at.run(["down", "--data-dir", "d"]), ...ALL.map((member) => stop(member, "SIGKILL"))]);
  return inTurn(TURN_PORT, () => check().finally(stopAll));
}

const client = (member: number): string => `http://127.0.0.1:2${member + 1}379`;
const peer = (member: number): string => `http://127.0.0.1:2${member + 1}380`;
const memberOf = (n: number) => ({ name: `e${n}`, dataDir: at.path(`d/e${n}`), endpoint: client(n), peerUrl: peer(n) });
const endpoints = () => ["--endpoints", ALL.map(client).join(), "--timeout", "60s"];
const logOf = (member: number): string => running.get(member)?.log.join("") ?? "";

function launch(member: number, quotaMib: number): void {
  const flags = [...clusterFlag(ALL.map(memberOf)), `--quota-backend-bytes=${quotaMib * MIB}`];
  const child = launchEtcd([process.execPath, PROGRAM, "etcd"], memberOf(member), flags, { stdio: ["ignore", "ignore", "pipe"] });
  const log: string[] = [];
  child.stderr?.on("data", (text: Buffer) => log.push(text.toString()));
  running.set(member, { child, log });
}
async function stop(member: number, signal: NodeJS.Signals = "SIGTERM"): Promise<void> {
  const child = running.get(member)?.child;
  running.delete(member);
  await stopProcess(child, signal);
}
async function ask<T>(member: number, run: (api: RemoteEtcd) => Promise<T>): Promise<T> {
  const api = new RemoteEtcd({ endpoints: [client(member)] });
  return run(api).finally(() => api.close());
}
const put = (member: number, key: string, bytes = 1) =>
  ask(member, (api) => api.put(soon(), putRequest({ key: utf8(key), value: Buffer.alloc(bytes) })));
const serves = (member: number) => until(`e${member} serves`, () => ask(member, (api) => api.memberList(soon(), { linearizable: true })));

async function restart(members: readonly number[], quotaMib: number): Promise<void> {
  for (const member of members) {
    await stop(member);
    launch(member, quotaMib);
    await serves(member);
  }
}
async function startAll(quotaMib: number): Promise<void> {
  await Promise.all(ALL.map((member) => stop(member)));
  for (const member of ALL) launch(member, quotaMib);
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

describe("a cluster of 0.3.0", { timeout: 600_000 }, () => {
  // It was recorded with a quota of 1 MiB, and holds a value of 0.75 MiB.
  test("keeps its version until finish-upgrade, and quotas never split it", () =>
    withRecorded("etcd-clusters.gz", "plain", async () => {
      await startAll(1);
      await stop(2);
      expect((await at.run(["finish-upgrade", "--yes", ...endpoints()])).stderr).toMatch(/TE0208 .*not reachable: .*e2/);
      await restart([2], 1);
      await until("the suggestion is logged", () => logOf(2).includes("trimast finish-upgrade"));

      await restart([1], 2);
      await expect(put(1, "b", 0.75 * MIB)).rejects.toThrow("database space exceeded");
      await isSound();

      await startAll(2);
      await quotaIs(2);
      await disarm();
      await put(1, "b", 0.75 * MIB);

      const unconfirmed = await at.run(["finish-upgrade", ...endpoints()]);
      expect([unconfirmed.code, unconfirmed.stderr]).toEqual([2, expect.stringMatching(/TE0205 .*0\.10\.0/)]);
      expect(await at.done("finish-upgrade", "--yes", ...endpoints())).toContain("the cluster's version is now 3");
      expect(JSON.parse(await at.done("finish-upgrade", "-o", "json", ...endpoints()))).toEqual({ clusterVersion: 3, raised: false });

      await restart(ALL, 3);
      await quotaIs(3);
      await put(1, "c", 0.75 * MIB);

      await isSound();
    }));

  test("only root finishes the upgrade where authentication is on", () =>
    withRecorded("etcd-clusters.gz", "auth", async () => {
      for (const member of ALL) launch(member, 8);
      await until("all is sound", () => at.done("verify", "--user", "root:secret", ...endpoints()));
      expect((await at.run(["verify", ...endpoints()])).stdout).toContain("--user root");
      expect((await at.run(["finish-upgrade", "--yes", "--user", "guest:secret", ...endpoints()])).stderr).toContain("permission denied");
      expect(await at.done("finish-upgrade", "--yes", "--user", "root:secret", ...endpoints())).toContain("is now 3");
    }));

  test("of `up` is told by status when the upgrade can be finished", () =>
    withRecorded("killed.gz", undefined, async () => {
      const D = ["--data-dir", "d"] as const;
      const file = at.clusterFile("d");
      at.write(
        "d/cluster.json",
        JSON.stringify({ ...file, spec: { ...file.spec, backups: { ...DEFAULT_BACKUPS, folder: at.path("b") } } }),
      );
      await at.done("up", "--detach", ...D);
      await until("status suggests it", async () => (await at.done("status", ...D)).includes("trimast finish-upgrade --data-dir d"));
      rmSync(at.path("b"), { recursive: true, force: true });
      at.write("b", "a file where the backups should go");
      expect((await at.run(["finish-upgrade", "--yes", "--timeout", "60s", ...D])).stderr).toMatch(/TE0208 m1 cannot save a backup first/);
      rmSync(at.path("b"));
      expect((await at.done("finish-upgrade", "--yes", "--timeout", "60s", ...D)).match(/m\d saved .*_upgrade_/g)).toHaveLength(3);
      expect(JSON.parse(await at.done("status", "-o", "json", ...D)).versions).toEqual({ cluster: 3, newest: 3, blockers: [] });
      expect(await at.done("status", ...D)).not.toContain("finish-upgrade");
    }));

  test("of `up` keeps a chosen release of Kubernetes through finish-upgrade and a restore, and never lowers it", () =>
    withRecorded("stopped.gz", undefined, async () => {
      const D = ["--data-dir", "d"] as const;
      const up = (...flags: string[]) => at.run(["up", "--detach", ...flags, ...D]);
      const servedAfterUp = async (...flags: string[]) => {
        expect(await up(...flags)).toMatchObject({ code: 0 });
        return JSON.parse(await at.done("status", "-o", "json", ...D)).kubernetes;
      };
      expect((await up("--kubernetes", "1.37")).stderr).toContain("only after `trimast finish-upgrade`");
      expect(at.clusterFile("d").spec, "0.10.0 would refuse this setting").not.toHaveProperty("kubernetes");
      expect(await servedAfterUp("--kubernetes", "1.36")).toBe("1.36");
      expect(await at.done("finish-upgrade", "--yes", "--timeout", "60s", ...D)).toContain("serves Kubernetes 1.36, as was chosen");

      await at.done("snapshot", "save", "backup", ...D);
      await at.done("down", ...D);
      rmSync(at.path("d"), { recursive: true });
      await at.done("snapshot", "restore", "backup", ...D);
      expect(await servedAfterUp()).toBe("1.36");
      await at.done("down", ...D);
      expect(await servedAfterUp("--kubernetes", "1.37")).toBe("1.37");
      await at.done("down", ...D);
      expect((await up("--kubernetes", "1.36")).stderr).toContain("cannot go back to 1.36");
    }));
});

test.skipIf(lacks(missingProgram("etcd")))("a member that does not know the request is named", async () => {
  const site = await Site.create(["etcd"]);
  onTestFinished(() => site.close());
  const [machine] = site.machines;
  machine.flags = [];
  await site.start([machine]);
  expect((await at.run(["finish-upgrade", "--yes", "--endpoints", machine.clientUrl])).stderr).toMatch(
    /TE0208 not running this release: http/,
  );
});
