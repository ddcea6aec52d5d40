import { cpSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { containerNodes, firstName } from "../../src/cluster/processes/container-nodes.ts";

let dataDir: string;
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), "container-nodes-"));
});
afterEach(() => rmSync(dataDir, { recursive: true, force: true }));
const addVolume = (node: string): void => {
  mkdirSync(join(dataDir, "node", node, "claims/pvc-b4936809-22fa-49dd-96b3-65a39cd9f20d"), { recursive: true });
};
const names = (machine: string): string => firstName(dataDir, machine);

test("the first node has the machine's name, and the others a number behind it", () => {
  const nodes = containerNodes(dataDir, { front: "https://127.0.0.1:6443", runtime: "containers", containerNodes: 3 });
  const machine = hostname().toLowerCase();
  expect(nodes.map(({ name, processName }) => [name, processName])).toEqual([
    [machine, "container-node"],
    [`${machine}-2`, "container-node-2"],
    [`${machine}-3`, "container-node-3"],
  ]);
});

test("nodes keep the names that their volumes belong to", () => {
  expect(names("new")).toBe("new");
  addVolume("old");
  expect([names("new"), names("old")]).toEqual(["old", "old"]);
  // It has been a node under both names.
  cpSync(join(dataDir, "node/old"), join(dataDir, "node/new"), { recursive: true });
  expect([names("new"), names("old"), names("third")]).toEqual(["new", "old", "third"]);
});

test("of several nodes with volumes, the first one's name counts", () => {
  mkdirSync(join(dataDir, "node/old"), { recursive: true });
  addVolume("old-2");
  addVolume("old-3");
  expect(names("new")).toBe("old");
});

test("a machine may have a number in its name", () => {
  addVolume("worker-2");
  expect(names("new")).toBe("worker-2");
});
