// Tier change: it is too slow for the quick tier.
import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import { seededRandom } from "../../../src/lib/base/index.ts";
import { createNodeDisk } from "../../../src/lib/host/node/index.ts";
import { lockDirectory } from "../../../src/lib/host/node/lock.ts";
import { SimDisk } from "../../../src/lib/host/sim/index.ts";
import { diskConformance } from "../../conformance/disk.ts";
import { IS_WINDOWS } from "../../kit/systems.ts";

const roots: string[] = [];
function freshRoot(): string {
  const root = mkdtempSync(join(tmpdir(), "trimast-disk-"));
  roots.push(root);
  return root;
}
afterEach(() => {
  for (const root of roots.splice(0)) rmSync(root, { recursive: true, force: true });
});

diskConformance("node", () => createNodeDisk(freshRoot()));
diskConformance("sim", async () => new SimDisk({ random: seededRandom(1) }).disk);
diskConformance("sim with delays", async () => {
  const delay = (run: () => void) => setImmediate(run);
  return new SimDisk({ random: seededRandom(1), delay }).disk;
});

describe("lock of the node disk", () => {
  // The other process holds an abstract socket.
  test.runIf(process.platform === "linux")("a killed process leaves no lock behind", async () => {
    const root = freshRoot();
    const child = fork(join(import.meta.dirname, "lock-holder.mjs"), [root], { execArgv: [] });
    await once(child, "message");
    const held = await lockDirectory(root);
    expect(held).toEqual({ heldBy: child.pid });
    child.kill("SIGKILL");
    await once(child, "exit");
    const mine = await lockDirectory(root);
    expect("heldBy" in mine).toBe(false);
    if (!("heldBy" in mine)) await mine.release();
  });

  // It plays macOS, with ps.
  test.skipIf(IS_WINDOWS)("without abstract sockets: a dead pid, or a living one that began at another time, is healed", async () => {
    const root = freshRoot();
    mkdirSync(join(root, "m"));
    for (const stale of ["999999999 1", `${process.pid} 1`]) {
      writeFileSync(join(root, "m/LOCK"), stale);
      const lock = await lockDirectory(join(root, "m"), "darwin");
      expect("heldBy" in lock).toBe(false);
      expect(readFileSync(join(root, "m/LOCK"), "latin1")).toMatch(new RegExp(`^${process.pid} `));
      expect(await lockDirectory(join(root, "m"), "darwin")).toEqual({ heldBy: process.pid });
      if (!("heldBy" in lock)) await lock.release();
    }
  });
});

test("a lock of an earlier release, whose owner cannot be told from another process, is held and says which file names it", async () => {
  const root = freshRoot();
  writeFileSync(join(root, "LOCK"), `${process.pid} \n`);
  expect(await lockDirectory(root, "darwin")).toEqual({ heldBy: process.pid, doubtful: join(root, "LOCK") });
});

describe("node disk", () => {
  test("a path that leaves the root is a bug", async () => {
    const disk = await createNodeDisk(freshRoot());
    await expect(disk.readFile("../x")).rejects.toThrow(/leaves the root/);
  });
});
