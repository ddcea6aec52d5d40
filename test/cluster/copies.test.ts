import { cpSync, mkdirSync, renameSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readClusterFile, updateClusterFile } from "../../src/cluster/directory/index.ts";
import { defaultClusterSpec } from "../../src/cluster/settings/index.ts";
import { folderFor } from "../kit/folder.ts";

const MASTER = { name: "m1", pid: 1, startedAt: "1", socket: "m1.sock" };

function original(masters = [MASTER]) {
  const base = folderFor("trimast-copies-");
  const [first, second] = [join(base, "a"), join(base, "b")];
  updateClusterFile(first, () => ({ formatVersion: 1, spec: defaultClusterSpec(1), origin: "a test", masters }));
  return { first, second };
}
const copiedFrom = { copiedFrom: expect.stringMatching(/[\\/]a$/) };

test.each([[[MASTER]], [[]]])("a copy knows its original, and has none of its processes %j", (masters) => {
  const { first, second } = original(masters);
  cpSync(first, second, { recursive: true });
  expect(readClusterFile(second)).toMatchObject({ ...copiedFrom, masters: [] });
  expect(readClusterFile(first)).not.toHaveProperty("copiedFrom");
});

test("it stays a copy when its file is written, until a master starts in it", () => {
  const { first, second } = original();
  cpSync(first, second, { recursive: true });
  updateClusterFile(second, (file) => file);
  expect(readClusterFile(second)).toMatchObject(copiedFrom);
  updateClusterFile(second, (file) => file && { ...file, masters: [{ ...MASTER, pid: 2 }] });
  expect(readClusterFile(second)).toMatchObject({ masters: [{ pid: 2 }] });
  expect(readClusterFile(second)).not.toHaveProperty("copiedFrom");
});

test("a directory that was renamed keeps its processes, also when its old name is used again", () => {
  const { first, second } = original();
  renameSync(first, second);
  expect(readClusterFile(second)).toMatchObject({ masters: [MASTER] });
  mkdirSync(first);
  expect(readClusterFile(second)).toMatchObject({ masters: [MASTER] });
});

test("a copy does not have the supervisor of its original", () => {
  const { first, second } = original();
  updateClusterFile(first, (file) => file && { ...file, detachedSupervisor: MASTER });
  cpSync(first, second, { recursive: true });
  expect(readClusterFile(first)).toHaveProperty("detachedSupervisor");
  expect(readClusterFile(second)).not.toHaveProperty("detachedSupervisor");
});
