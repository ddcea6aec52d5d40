import { readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import type { ClusterFile } from "../../src/cluster/directory/index.js";
import { Workshop } from "../kit/command-line.js";
import { lacks } from "../kit/needs.js";
import { mountSmallDisk, NO_SMALL_DISK } from "../kit/small-disk.js";
import { until } from "../kit/until.js";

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
