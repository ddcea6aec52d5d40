import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { closeSync, copyFileSync, cpSync, existsSync, openSync, readdirSync, readFileSync, truncateSync, writeSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { restoreBackup } from "../../src/operations/member-data/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { has, startRealEtcd } from "../kit/etcd.ts";
import { TestCluster, type TestMaster } from "../kit/masters.ts";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { freePorts } from "../kit/ports.ts";

/** Files between us and a real etcd, with its own programs: the etcd and etcdctl on the path, and etcdutl where it is there (before 3.6 etcdctl
 *  does the same). */

const FILES = has("etcdutl", ["version"]) ? "etcdutl" : "etcdctl";
/** etcd's pages. */
const PAGE_BYTES = 4_096;
const run = promisify(execFile);

let at: Workshop;
let ends: (() => Promise<void>)[] = [];
beforeEach(() => {
  at = new Workshop();
});
afterEach(async () => {
  for (const end of ends.reverse()) await end();
  ends = [];
  await at.close();
});
function ending<T extends { close(): Promise<void> }>(thing: T): T {
  ends.push(() => thing.close());
  return thing;
}

const SILENT = { debug() {}, info() {}, warn() {}, error() {}, with: () => SILENT };
/** Of all files below a directory. */
function digestOf(directory: string): string {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((f) => f.isFile());
  const hash = createHash("sha256");
  for (const path of files.map((f) => join(f.parentPath, f.name)).sort()) hash.update(path).update(readFileSync(path));
  return hash.digest("hex");
}

type Ask = (...args: readonly string[]) => Promise<string>;
const clientOf =
  (endpoint: string): Ask =>
  async (...args) =>
    (await run("etcdctl", ["--endpoints", endpoint, ...args], { env: { ...process.env, ETCDCTL_API: "3" } })).stdout;

/** History with a compaction in it, deletions, several writes a revision, a value of many pages, leases, a user and a role. */
async function fill(ask: Ask): Promise<void> {
  for (let i = 0; i < 12; i++) await ask("put", `k${i % 5}`, `value ${i}`);
  await ask("del", "k1");
  await ask("compaction", "8");
  await ask("del", "--prefix", "k");
  await ask("put", "k2", "again");
  await ask("put", "large", "x".repeat(100_000));
  const lease = /lease ([0-9a-f]+) granted/.exec(await ask("lease", "grant", "5000"))?.[1] as string;
  await ask("put", "leased", "1", "--lease", lease);
  await ask("role", "add", "reader");
  await ask("role", "grant-permission", "reader", "read", "k", "l");
  await ask("user", "add", "ada:secret");
  await ask("user", "grant-role", "ada", "reader");
  await ask("user", "add", "root:of all");
  await ask("user", "grant-role", "root", "root");
}
/** Passwords and permissions are worth something on the other side. */
async function checkUsers(ask: Ask): Promise<void> {
  await ask("auth", "enable");
  expect(await ask("--user", "ada:secret", "get", "k2", "--print-value-only")).toBe("again\n");
  await expect(ask("--user", "ada:secret", "get", "large")).rejects.toThrow("permission denied");
  await expect(ask("--user", "ada:wrong", "get", "k2")).rejects.toThrow("authentication failed");
}

/** The hash covers each key's every revision since the compaction. */
async function contentOf(ask: Ask): Promise<unknown> {
  const [{ HashKV }] = JSON.parse(await ask("endpoint", "hashkv", "-w", "json")) as [{ readonly HashKV: { readonly hash: number } }];
  const newest = JSON.parse(await ask("get", "k2", "-w", "json")) as { readonly header: { readonly revision: number } };
  return {
    hash: HashKV.hash,
    revision: newest.header.revision,
    leases: await ask("lease", "list"),
    user: await ask("user", "get", "ada"),
    role: await ask("role", "get", "reader"),
  };
}

describe.skipIf(lacks(missingProgram("etcd", "etcdctl")))("files between us and etcd", () => {
  test("etcd's own program restores our snapshot, and etcd has all of it", async () => {
    const cluster = await TestCluster.start(1);
    ends.push(() => cluster.stop());
    const ask = clientOf(cluster.endpoints);
    await fill(ask);
    const file = at.path("backup.db");
    await ask("snapshot", "save", file);
    const status = JSON.parse((await run(FILES, ["snapshot", "status", file, "-w", "json"])).stdout) as { readonly revision: number };
    const content = await contentOf(ask);
    expect(status.revision).toBe((content as { revision: number }).revision);
    await run(FILES, ["snapshot", "restore", file, "--data-dir", at.path("restored")]);
    const etcd = ending(await startRealEtcd("etcd", at.path("restored")));
    const there = clientOf(etcd.endpoint);
    expect(await contentOf(there)).toEqual(content);
    await checkUsers(there);
  });

  /** The store alone, from a directory that a command wrote. */
  async function serve(dataDir: string): Promise<Ask> {
    await at.done("up", "--detach", "--data-dir", dataDir);
    return clientOf(at.clusterFile(dataDir).spec.masters[0]?.clientUrls[0] as string);
  }
  const STORE = ["apiVersion: trimast.dev/v1alpha1", "kind: Cluster", "metadata: { name: one }", "spec:", "  masters:"];
  async function writeConfiguration(): Promise<void> {
    const [client, peer] = await freePorts(2);
    at.write("one.yaml", [...STORE, `    - { name: m1, client: "127.0.0.1:${client}", peer: "127.0.0.1:${peer}" }`, ""].join("\n"));
  }

  test("a snapshot of etcd's restores here with all of it; a damaged one leaves nothing", async () => {
    const etcd = ending(await startRealEtcd());
    const ask = clientOf(etcd.endpoint);
    await fill(ask);
    const file = at.path("etcd.db");
    await ask("snapshot", "save", file);
    const content = await contentOf(ask);
    expect(JSON.parse(await at.done("snapshot", "status", "etcd.db", "-o", "json"))).toMatchObject({ members: [{ name: "e1" }] });
    await writeConfiguration();
    copyFileSync(file, at.path("cut.db"));
    truncateSync(at.path("cut.db"), 10_000);
    const refused = await at.run(["snapshot", "restore", "cut.db", "--data-dir", "cut", "--config", "one.yaml"]);
    expect(refused.stderr).toContain("TE0601");
    expect(existsSync(at.path("cut"))).toBe(false);
    const cluster = await TestCluster.create(1);
    ends.push(() => cluster.stop());
    const [master] = cluster.masters as [TestMaster];
    await restoreBackup({ file, cluster: cluster.spec, name: "m1", dataDir: master.dataDir, bumpRevision: 0, log: SILENT });
    cluster.startMaster(master);
    await cluster.ready();
    const here = clientOf(master.endpoint);
    expect(await contentOf(here)).toEqual(content);
    await checkUsers(here);
  });

  test("the directory of an etcd that was killed is imported with what only its log has, and is left as it was", async () => {
    const etcd = await startRealEtcd("etcd", at.path("etcd"));
    const ask = clientOf(etcd.endpoint);
    await fill(ask);
    await writeConfiguration();
    const early = await at.run(["import", "etcd", "--data-dir", "ours", "--config", "one.yaml"]);
    if (process.platform === "linux") expect(early.stderr).toContain("stop it first");
    await ask("put", "k3", "the last");
    await ask("role", "add", "late");
    const content = await contentOf(ask);
    await etcd.kill();
    const before = digestOf(at.path("etcd"));
    expect(await at.done("import", "etcd", "--data-dir", "ours", "--config", "one.yaml")).toContain("has the data of etcd");
    expect(digestOf(at.path("etcd"))).toBe(before);

    cpSync(at.path("etcd"), at.path("damaged"), { recursive: true });
    const database = openSync(at.path("damaged/member/snap/db"), "r+");
    // Behind the two pages that say where everything lies.
    writeSync(database, Buffer.alloc(PAGE_BYTES * 100, 0xff), 0, PAGE_BYTES * 100, PAGE_BYTES * 2);
    closeSync(database);
    const refused = await at.run(["import", "damaged", "--data-dir", "new/ours", "--config", "one.yaml"]);
    expect(refused.stderr).toContain("TE0601");
    expect(existsSync(at.path("new"))).toBe(false);

    const ours = await serve("ours");
    expect(await contentOf(ours)).toEqual(content);
    expect(await ours("role", "list")).toContain("late");
  });
});
