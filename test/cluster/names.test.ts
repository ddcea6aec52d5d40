// Tier change: it is too slow for the quick tier.
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { claimName, clustersFolder, listNamedClusters, unregisterClusterName } from "../../src/cluster/directory/index.ts";
import { IS_WINDOWS } from "../kit/systems.ts";

let root = "";
const VARIABLE = IS_WINDOWS ? "LOCALAPPDATA" : "XDG_DATA_HOME";
const DATA_HOME = process.env[VARIABLE];
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "trimast-names-"));
  process.env[VARIABLE] = join(root, "home");
});
afterEach(() => {
  if (DATA_HOME === undefined) delete process.env[VARIABLE];
  else process.env[VARIABLE] = DATA_HOME;
  rmSync(root, { recursive: true, force: true });
});

const project = (...parts: string[]): string => join(root, ...parts, ".trimast");

test("a cluster is called after its project, and keeps the name", () => {
  expect(claimName(project("shop"), "three-masters")).toBe("shop");
  expect(claimName(project("shop"), "shop")).toBe("shop");
  expect(listNamedClusters()).toEqual([{ name: "shop", directory: project("shop") }]);
});

test("clusters of one configuration, and of projects with one name, get names that differ", () => {
  expect(claimName(project("shop"), "dev")).toBe("dev");
  expect(claimName(project("bank"), "dev")).toBe("dev-bank");
  expect(claimName(project("old", "bank"), "dev")).toBe("dev-bank-2");
  expect(claimName(project("bank"), "dev-bank")).toBe("dev-bank");
  expect(claimName(project("a", "web"), "three-masters")).toBe("web");
  expect(claimName(project("b", "web"), "three-masters")).toBe("web-2");
});

test("a name is free again when its cluster is reset, or its directory was deleted", () => {
  claimName(project("a", "web"), "trimast");
  unregisterClusterName(project("a", "web"));
  expect(readdirSync(clustersFolder())).toEqual([]);
  expect(claimName(project("b", "web"), "trimast")).toBe("web");
  rmSync(join(root, "b"), { recursive: true });
  expect(claimName(project("a", "web"), "trimast")).toBe("web");
});

test("a directory in the folder of names is called by its own", () => {
  expect(claimName(join(clustersFolder(), "blue"), "dev")).toBe("blue");
  expect(readdirSync(clustersFolder())).toEqual(["blue"]);
});

test("without a home that can be written to, a cluster has a name all the same", () => {
  mkdirSync(root, { recursive: true });
  writeFileSync(join(root, "home"), "");
  expect(claimName(project("shop"), "three-masters")).toBe("shop");
  expect(listNamedClusters()).toEqual([]);
});
