import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { requireExecution, requireFileOwners, UnfitDisk } from "../../../src/lib/host/folders/index.ts";
import { missingRoot } from "../../kit/missing.ts";
import { needing } from "../../kit/needs.ts";

const isRoot = process.getuid?.() === 0;
let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "trimast-disk-"));
});
afterEach(() => rmSync(directory, { recursive: true }));

test("files belong to several users where this one may give them away", async () => {
  const found = requireFileOwners(directory);
  if (isRoot) await found;
  else await expect(found).rejects.toThrow(UnfitDisk);
  expect(readdirSync(directory)).toEqual([]);
});

needing(missingRoot()).test("a disk on which no program runs is refused, and named", async () => {
  await requireExecution(directory);
  execFileSync("mount", ["-t", "tmpfs", "-o", "noexec,size=1m", "trimast-test", directory]);
  try {
    await expect(requireExecution(directory)).rejects.toThrow(
      `programs cannot run in ${directory}, whose file system is mounted with noexec`,
    );
  } finally {
    execFileSync("umount", [directory]);
  }
});
