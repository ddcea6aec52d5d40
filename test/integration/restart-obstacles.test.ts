// Needs Linux: the tests use util-linux's `script` and a small tmpfs.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { renameSync, statfsSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { listLiveMasters, readClusterFile } from "../../src/cluster/directory/index.ts";
import { shellQuote } from "../../src/cluster/settings/index.ts";
import { assertDefined } from "../../src/lib/base/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { missingProgram, missingRoot } from "../kit/missing.ts";
import { needing } from "../kit/needs.ts";
import { mountSmallDisk, NO_SMALL_DISK } from "../kit/small-disk.ts";
import { until } from "../kit/until.ts";

const UP = ["up", "--roles", "store", "--ports", "auto"];

function openWorkshop(): Workshop {
  const shop = new Workshop();
  onTestFinished(() => shop.close());
  return shop;
}
function livePids(dataDir: string): readonly number[] {
  const file = readClusterFile(dataDir);
  return file === undefined ? [] : listLiveMasters(file).map(({ pid }) => pid);
}

test("two rolling restarts take turns, and one that down interrupts says so", async () => {
  const shop = openWorkshop();
  const run = (...args: readonly string[]) => shop.run([...args, "--data-dir", "d"]);
  await shop.done(...UP, "--detach", "--data-dir", "d");
  const both = await Promise.all([run("restart", "--rolling"), run("restart", "--rolling")]);
  expect(both.map(({ code, stderr }) => (code === 0 ? "done" : stderr))).toEqual(["done", "done"]);

  const before = livePids(shop.path("d"));
  const interrupted = run("restart", "--rolling");
  await until("the first master has stopped", () => before.some((pid) => !livePids(shop.path("d")).includes(pid)), { everyMs: 5 });
  await shop.done("down", "--data-dir", "d");
  expect((await interrupted).stderr).toContain("TE0201 another command stopped the cluster during the restart");
  expect(livePids(shop.path("d"))).toEqual([]);
});

test("status names a moved data directory as the reason why its master is down", async () => {
  const shop = openWorkshop();
  await shop.done(...UP, "--masters", "1", "--detach", "--data-dir", "d");
  renameSync(shop.path("d"), shop.path("moved"));
  await until("the master exits", () => livePids(shop.path("moved")).length === 0);
  const { stdout, stderr } = await shop.run(["status", "--data-dir", "moved"]);
  expect(stdout + stderr).toMatch(/m1 is down: its data directory was moved from \S+\/d, /);
});

needing(missingRoot()).test("restart stops no master on a full disk", async () => {
  const disk = assertDefined(mountSmallDisk(256), NO_SMALL_DISK);
  onTestFinished(() => disk.remove());
  const shop = openWorkshop();
  const dataDir = join(disk.directory, "d");
  await shop.done(...UP, "--masters", "1", "--detach", "--data-dir", dataDir);
  const before = livePids(dataDir);
  // This room is too small for a start. With none at all, the master would exit by itself at its next write.
  const { bavail, bsize } = statfsSync(disk.directory);
  writeFileSync(join(disk.directory, "filler"), Buffer.alloc(bavail * bsize - 8 * 1024 ** 2));
  for (const flags of [[], ["--rolling"]]) await expect(shop.done("restart", ...flags, "--data-dir", dataDir)).rejects.toThrow("TE0115");
  expect(livePids(dataDir)).toEqual(before);
});

needing(missingProgram("script", "bash")).test("up runs as a background job of a shell with a terminal", async () => {
  const shop = openWorkshop();
  const up = [process.execPath, resolve("dist/trimast.js"), ...UP, "--masters", "1", "--data-dir", "d"].map(shellQuote).join(" ");
  // With job control, `wait` also returns if the job is suspended.
  shop.write("job.sh", `set -m\n${up} &\nwait $!\necho "job ended with $?"\n`);
  const terminal = spawn("script", ["-qec", "bash job.sh", "/dev/null"], { cwd: shop.directory });
  const closed = once(terminal, "close");
  onTestFinished(() => void terminal.kill("SIGKILL"));
  let output = "";
  terminal.stdout.setEncoding("utf8").on("data", (text: string) => {
    output += text;
  });
  await until("up is ready", () => /ctrl-c stops|press h|job ended/.test(output));
  await shop.done("down", "--data-dir", "d");
  await closed;
  expect(output).toMatch(/ctrl-c stops.*job ended with 0/s);
});
