// Needs Unix: it removes files that are open.
import { closeSync, mkdirSync, mkdtempSync, openSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { logFile, rotationOf } from "../../../src/compat/etcd/log-files.ts";

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "trimast-log-"));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const rotation = { ...rotationOf("{}"), bytesMax: 10 };

test("a log that is full is put aside, and a new one begun", () => {
  const write = logFile(join(root, "etcd.log"), rotation);
  write("12345678\n");
  write("abcdefgh\n");
  expect(readFileSync(join(root, "etcd.log"), "utf8")).toBe("abcdefgh\n");
  const aside = readdirSync(root).filter((name) => name !== "etcd.log");
  expect(aside.map((name) => readFileSync(join(root, name), "utf8"))).toEqual(["12345678\n"]);
});

test("a log that cannot be put aside grows on, and no other file is written to or closed", () => {
  const [folder, moved] = [join(root, "logs"), join(root, "moved")];
  mkdirSync(folder);
  const write = logFile(join(folder, "etcd.log"), rotation);
  renameSync(folder, moved);
  write("12345678\n");
  write("abcdefgh\n");
  const other = openSync(join(root, "other"), "a");
  write("ijklmnop\n");
  closeSync(other);
  expect(readFileSync(join(root, "other"), "utf8")).toBe("");
  expect(readFileSync(join(moved, "etcd.log"), "utf8")).toBe("12345678\nabcdefgh\nijklmnop\n");
});
