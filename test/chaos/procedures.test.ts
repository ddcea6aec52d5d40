// Tier long: it is a short form of `npm run chaos -- procedures`, and test/integration has cases of moves, replacements and restores.
import { expect } from "vitest";
import { missingProgram } from "../kit/missing.ts";
import { needing } from "../kit/needs.ts";
import { findTools, playSetup } from "./procedures/run.ts";

const { test } = needing(missingProgram("etcd", "etcdctl"));

test("members with a file and TLS move from etcd, change an address, and are replaced", async () => {
  const fault = await playSetup("file", { from: "etcd", tools: findTools(), steps: ["found", "move", "update", "replace"] });
  expect(fault, fault).toBeUndefined();
});

test("discovery in a file and beside empty wal folders makes one cluster", async () => {
  const fault = await playSetup("discovery", { from: "Trimast", tools: findTools(), steps: ["found"] });
  expect(fault, fault).toBeUndefined();
});

test("scripts that test for member and replace it restart and restore a cluster", async () => {
  const fault = await playSetup("hypershift", { from: "Trimast", tools: findTools(), steps: ["found", "restart", "restore"] });
  expect(fault, fault).toBeUndefined();
});
