import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { resolveMasterSettings, withStartedBy } from "../../src/cli/settings.ts";
import { argumentsPath, clusterFilePath } from "../../src/cluster/directory/index.ts";
import { defaultClusterSpec, resolveSpec } from "../../src/cluster/settings/index.ts";

const PROTECTIONS = { encryptionConfig: "/enc.yaml", admissionConfig: "/admission.yaml", auditPolicy: "/audit.yaml" };

/** A directory of release 0.4.0 with the usual addresses. Only `up` leaves a file of arguments. */
function upgradedDirectory(command: "up" | "master") {
  const dataDir = mkdtempSync(join(tmpdir(), "trimast-settings-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const { spec } = resolveSpec({ command: "up", requested: { ...defaultClusterSpec(3), ...PROTECTIONS }, isFromFile: true });
  const file = { formatVersion: 2, spec, origin: "c.yaml", masters: [] };
  writeFileSync(clusterFilePath(dataDir), JSON.stringify(file));
  if (command === "up") {
    mkdirSync(dirname(argumentsPath(dataDir, "m1")), { recursive: true });
    writeFileSync(argumentsPath(dataDir, "m1"), "{}");
  }
  return withStartedBy(dataDir, file);
}

test("a master without a file keeps the protections of an upgraded cluster of up", async () =>
  expect((await resolveMasterSettings({}, upgradedDirectory("up"))).spec).toMatchObject(PROTECTIONS));

test("a master without a file is refused if it last ran with protections", () =>
  expect(resolveMasterSettings({}, upgradedDirectory("master"))).rejects.toThrow("weaken the cluster's encryptionConfig"));
