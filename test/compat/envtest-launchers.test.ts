// Needs Unix: the launchers are shell scripts.
// Tier change: it starts processes.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { writeLaunchers } from "../../src/compat/envtest/index.ts";

test("a launcher starts a program whose path has a quote and a line break", () => {
  const folder = mkdtempSync(join(tmpdir(), "launchers-it's\n"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const script = join(folder, "program.js");
  writeFileSync(script, "console.log(process.argv.slice(2).join())");
  const directory = writeLaunchers({ script, directory: join(folder, "assets"), env: {} }, () => {});
  expect(execFileSync(join(directory, "etcd"), ["--name", "a b"], { encoding: "utf8" })).toBe("etcd,--name,a b\n");
});
