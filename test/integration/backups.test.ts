// The backups that masters save by themselves, as an operator sees them.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, renameSync, rmSync } from "node:fs";
import { resolve } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { VERSION } from "../../src/cluster/settings/index.ts";
import { listBackups } from "../../src/master/backups/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { freePorts } from "../kit/ports.ts";
import { until } from "../kit/until.ts";

const PROGRAM = resolve(import.meta.dirname, "../../dist/trimast.js");
const D = ["--data-dir", "d"] as const;

let at: Workshop;
let ports: readonly number[];
let master: ChildProcess | undefined;
beforeEach(async () => {
  at = new Workshop();
  ports = await freePorts(6);
});
afterEach(async () => {
  await stop("SIGKILL");
  await at.close();
});

function configure(masters: number, ...keys: readonly string[]): void {
  const rows = ports
    .slice(0, masters)
    .map((port, i) => `{ name: m${i + 1}, client: "127.0.0.1:${port}", peer: "127.0.0.1:${ports[i + 3]}" }`);
  at.write("c.yaml", `apiVersion: trimast.dev/v1alpha1\nkind: Cluster\nspec:\n  masters: [${rows.join(", ")}]\n  ${keys.join("\n  ")}\n`);
}
function start(...keys: readonly string[]): void {
  configure(1, ...keys);
  master = spawn(process.execPath, [PROGRAM, "master", "--config", "c.yaml", "--name", "m1", ...D], { cwd: at.directory, stdio: "ignore" });
}
async function stop(signal: NodeJS.Signals = "SIGTERM"): Promise<void> {
  if (master?.kill(signal)) await once(master, "exit");
  master = undefined;
}
const backups = () => listBackups(at.path("d"), {});
const status = async (...more: readonly string[]): Promise<string> => (await at.run(["status", ...D, ...more])).stdout;

test("a master keeps its last few, reports them, saves one for a new release, and one of them restores", async () => {
  start("backups: { interval: 1s, keep: 2 }");
  await until("it serves", () => at.done("kv", "put", "a", "saved", ...D));
  const putAt = new Date();
  await until("older backups are replaced", () => backups().length === 2 && backups().every(({ time }) => time > putAt));
  expect(await status()).toMatch(/last backup: m1 \d+s ago/);
  expect(await (await fetch(`http://127.0.0.1:${ports[0]}/metrics`)).text()).toMatch(
    /^trimast_backup_last_success_timestamp_seconds 1\d{9}/m,
  );
  await stop();

  for (const file of readdirSync(at.path("d/backups")))
    renameSync(at.path("d/backups", file), at.path("d/backups", file.replace(`_${VERSION}.db`, "_0.0.1.db")));
  start();
  const { path } = await until("the new release saves one", () => backups().find(({ reason }) => reason === "upgrade"));
  await until("status has it", async () => JSON.parse(await status("-o", "json")).members[0].backups.last.path === path);
  await stop();

  await at.done("snapshot", "restore", path, "--data-dir", "restored");
  await at.done("reset", "--yes", ...D);
  expect(existsSync(at.path("d"))).toBe(false);
  await at.done("up", "--detach", "--data-dir", "restored");
  expect(await at.done("kv", "get", "a", "--data-dir", "restored")).toContain("saved");
}, 180_000);

test("status names a backup that fails, until one succeeds, also without a quorum", async () => {
  at.write("elsewhere", "a file where the folder should be");
  configure(3, "roles: store", "backups: { interval: 1s, folder: elsewhere }");
  await at.done("up", "--detach", "--config", "c.yaml", ...D);
  await until("it is named", async () => /the backup of m1 failed: .*elsewhere.* fix: check that folder/.test(await status()));
  for (const { name, pid } of at.clusterFile("d").masters) if (name !== "m1") process.kill(pid, "SIGKILL");
  await until("there is no quorum", async () => (await status()).includes("NO QUORUM"));
  rmSync(at.path("elsewhere"));
  await until("one is saved", async () => /last backup: m1 \d+s ago/.test(await status()));
  expect(await status()).not.toContain("failed");
}, 180_000);
