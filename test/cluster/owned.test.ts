import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import * as directory from "../../src/cluster/directory/index.ts";
import { OWN_PROCESSES, processName } from "../../src/cluster/settings/index.ts";

const { clusterFolder, listUnrelatedFiles, ownedPath, removeTrimastFiles } = directory;
const HEX = "0a".repeat(32);

let dataDir: string;
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), "owned-"));
});
afterEach(() => rmSync(dataDir, { recursive: true, force: true }));

function create(paths: readonly string[]): void {
  for (const path of paths) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, "");
  }
}

test("a writer cannot get the path of a file that reset would leave", () => {
  expect(ownedPath("d", "run", "dashboard.html")).toBe(join("d", "run", "dashboard.html"));
  for (const names of [["notes.txt"], ["run", "new-file.json"], ["run"], ["run", "..", "kubeconfig"], []])
    expect(() => ownedPath("d", ...names)).toThrow("missing from the table");
});

test("reset removes the files of every writer, and the temporary files that a crash leaves beside them", () => {
  const processes = ["m1", "nodes-4", ...OWN_PROCESSES.map(processName)];
  const paths = [
    ...[directory.clusterFilePath, directory.schedulerCopyPath, directory.machineFilePath].map((pathOf) => pathOf(dataDir)),
    ...processes.flatMap((name) => [directory.logPath(dataDir, name), directory.argumentsPath(dataDir, name)]),
    ...[...processes, "run", "run/chaos"].map((name) => join(dataDir, name, "control.sock")),
    directory.clusterCertificate(dataDir).keyFile,
    directory.startRecordPath(join(dataDir, "m1")),
    directory.ownCertificate(join(dataDir, "m1"), "peer").keyFile,
    ...[
      `run/ended-session-${HEX}.json`,
      `fault-${crypto.randomUUID()}.tally`,
      `m1/images/mirror/places/${HEX}/${HEX}`,
      "m1/member/removed",
      ".trimast-doctor-a1B2c3/sync",
    ].map((path) => join(dataDir, path)),
  ];
  create(paths.flatMap((path) => [path, `${path}.123.tmp`]));
  expect(listUnrelatedFiles(dataDir, clusterFolder(["m1"]))).toEqual([]);
  removeTrimastFiles(dataDir, clusterFolder(["m1"]), "cluster.json");
  expect(existsSync(dataDir)).toBe(false);
});

test("a user's files stay, also with the suffix of a temporary file", () => {
  const names = [join("m1", "images", ".1.tmp"), "notes.1.tmp", join("run", "notes.json")];
  create(names.map((name) => join(dataDir, name)));
  removeTrimastFiles(dataDir, clusterFolder(["m1"]), "cluster.json");
  expect(listUnrelatedFiles(dataDir, clusterFolder(["m1"]))).toEqual(names);
});
