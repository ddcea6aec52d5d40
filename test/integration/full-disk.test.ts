import { randomBytes } from "node:crypto";
import { readdirSync, readFileSync, rmSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import type { ClusterFile } from "../../src/cluster/directory/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { lacks } from "../kit/needs.ts";
import { mountSmallDisk, NO_SMALL_DISK } from "../kit/small-disk.ts";
import { until } from "../kit/until.ts";

const disk = mountSmallDisk(300);
const at = new Workshop();
afterAll(async () => {
  await at.close();
  disk?.remove();
});

/** Processes that were started with a path below the directory. */
const processesOf = (directory: string): readonly string[] =>
  readdirSync("/proc").filter((pid) => {
    try {
      return /^\d+$/.test(pid) && readFileSync(`/proc/${pid}/cmdline`, "utf8").includes(directory);
    } catch {
      return false;
    }
  });

test.skipIf(lacks(disk === undefined ? NO_SMALL_DISK : undefined))(
  "a start that fails on a full disk leaves nothing that down does not end, and down works there",
  async () => {
    const dataDir = join(disk?.directory ?? "", "d");
    const up = () => at.run(["up", "--detach", "--masters", "3", "--ports", "auto", "--roles", "store", "--data-dir", dataDir]);
    expect((await up()).code).toBe(0);
    for (const { pid } of (JSON.parse(readFileSync(join(dataDir, "cluster.json"), "utf8")) as ClusterFile).masters)
      process.kill(pid, "SIGKILL");
    await until("they are gone", () => processesOf(dataDir).length === 0);
    const filler = disk?.fill() ?? "";
    const refused = await up();
    expect(refused.code).not.toBe(0);
    expect(refused.stderr).toContain(`TE0115 the disk of ${dataDir} is full`);
    expect((await at.run(["status", "--data-dir", dataDir])).stdout).toContain(`the disk of ${dataDir} is full: 0 MB free`);
    expect(await at.run(["down", "--data-dir", dataDir])).toMatchObject({ code: 0 });
    await until("nothing runs", () => processesOf(dataDir).length === 0);

    rmSync(filler);
    expect(await up()).toMatchObject({ code: 0 });
    // A master that writes to the full disk exits by itself. Paused ones are still there for down.
    for (const pid of processesOf(dataDir)) process.kill(Number(pid), "SIGSTOP");
    disk?.fill();
    expect(await at.run(["down", "--data-dir", dataDir])).toMatchObject({ code: 0, stdout: expect.stringContaining("3 masters stopped") });
    await until("nothing runs", () => processesOf(dataDir).length === 0);
  },
);

test.skipIf(lacks(disk === undefined ? NO_SMALL_DISK : undefined))(
  "a save or a restore that fills the disk names its own target, and succeeds when it is repeated as advised",
  async () => {
    const small = mountSmallDisk(8);
    onTestFinished(() => small?.remove());
    const pathOf = (name: string): string => join(small?.directory ?? "", name);
    await at.done("up", "--detach", "--masters", "1", "--ports", "auto", "--roles", "store", "--data-dir", "source");
    for (const key of Array.from({ length: 30 }, (_, i) => `key-${i}`))
      await at.done("kv", "put", key, randomBytes(75_000).toString("base64"), "--data-dir", "source");
    await at.done("snapshot", "save", "b.db", "--data-dir", "source");
    for (const [target, args] of [
      [pathOf("b.db"), ["snapshot", "save", pathOf("b.db"), "--data-dir", "source"]],
      [pathOf("restored"), ["snapshot", "restore", "b.db", "--data-dir", pathOf("restored")]],
    ] as const) {
      // The disk has room again once the command has cleaned up, so its free space does not show which one was full.
      const filler = small?.fill() ?? "";
      truncateSync(filler, statSync(filler).size - 1_500_000);
      const { stderr } = await at.run(args);
      expect(stderr).toMatch(/TE0115 .*\n.*\n +fix: +free some space there, then repeat the command\n/);
      expect(stderr.split("\n")[0]).toContain(target);
      rmSync(filler);
      await at.done(...args);
      rmSync(target, { recursive: true });
    }
  },
);
