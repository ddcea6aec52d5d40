import { fstatSync, mkdirSync, mkdtempSync, openSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Level } from "level";
import { expect, onTestFinished, test } from "vitest";
import { closeStrayDescriptors } from "../../src/cluster/processes/child-start.ts";
import { missingLinux } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";

test.skipIf(lacks(missingLinux()))("a child closes a store's files, but not others that native code has open", async () => {
  const folder = mkdtempSync(join(tmpdir(), "trimast-stray-"));
  // Like OpenSSL, this library opens its files without O_CLOEXEC.
  const other = new Level(join(folder, "other"));
  onTestFinished(() => other.close().then(() => rmSync(folder, { recursive: true })));
  await other.open();
  mkdirSync(join(folder, "gen-1"));
  const inherited = openSync(join(folder, "gen-1", "000005.log"), "w");
  closeStrayDescriptors();
  expect(() => fstatSync(inherited)).toThrow("EBADF");
  await expect(other.put("key", "value")).resolves.toBeUndefined();
});
