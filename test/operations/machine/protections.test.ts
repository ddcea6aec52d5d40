import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MACHINE_FORMAT, type MachineFile, type MasterSettings } from "../../../src/cluster/directory/index.ts";
import { type ClusterSpec, DEFAULT_STORE, LOOPS } from "../../../src/cluster/settings/index.ts";
import { buildMasterSpec, MACHINE_LIMITS, settingsPath } from "../../../src/master/machine/index.ts";
import { checkSecuritySettingsForJoin } from "../../../src/operations/join/protections.ts";
import { checkCanRestart, recordSpec } from "../../../src/operations/machine/index.ts";
import { compareSecurityWithBackup } from "../../../src/operations/recover/prepare.ts";

const settings: MasterSettings = {
  cluster: { name: "trimast", loops: LOOPS, store: DEFAULT_STORE },
  ports: MACHINE_LIMITS.PORTS,
  tls: { client: { kind: "cluster" }, peer: { kind: "cluster" } },
};
const specWith = (more: Partial<ClusterSpec> = {}): ClusterSpec => ({
  ...settings.cluster,
  masters: [buildMasterSpec(settings, "a", "127.0.0.1")],
  ...more,
});
const fileOf = (spec: object): string => `apiVersion: trimast.dev/v1alpha1\nkind: Cluster\nspec: ${JSON.stringify(spec)}\n`;

let dataDir = "";
const writeSettings = (spec: object): void => writeFileSync(settingsPath(dataDir), fileOf(spec));
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), "trimast-protections-"));
});
afterEach(() => rmSync(dataDir, { recursive: true, force: true }));

test.each(["encryptionConfig", "admissionConfig", "auditPolicy"])("a master that joins does not lose %s", async (key) => {
  const strict = { [key]: join(dataDir, "file.yaml") };
  const offer = { settings, settingsFile: fileOf(strict) };
  expect(await checkSecuritySettingsForJoin(dataDir, offer, undefined)).toEqual([]);
  const edited = { settings, settingsFile: fileOf({}), specInForce: specWith(strict) };
  await expect(checkSecuritySettingsForJoin(dataDir, edited, undefined)).rejects.toThrow(`weaken the cluster's ${key}`);
  await expect(checkSecuritySettingsForJoin(dataDir, { settings }, specWith(strict))).rejects.toThrow(`weaken this machine's ${key}`);
  writeSettings({});
  await expect(checkSecuritySettingsForJoin(dataDir, offer, undefined)).rejects.toThrow(`weaken the cluster's ${key}`);
  writeSettings({ unset: [key] });
  expect(await checkSecuritySettingsForJoin(dataDir, offer, specWith(strict))).toEqual([]);
});

test("a recovery needs the backup's encryption, and names other protections that the machine lacks", async () => {
  const [encrypted, audited] = [specWith({ encryptionConfig: "/e.yaml" }), specWith({ auditPolicy: "/a.yaml" })];
  expect(await compareSecurityWithBackup(dataDir, encrypted, specWith())).toEqual([]);
  expect(await compareSecurityWithBackup(dataDir, specWith(), audited)).toEqual([expect.stringContaining("auditPolicy")]);
  await expect(compareSecurityWithBackup(dataDir, specWith(), encrypted)).rejects.toThrow("weaker than the backup's");
  writeSettings({ unset: ["encryptionConfig"] });
  expect(await compareSecurityWithBackup(dataDir, specWith(), encrypted)).toEqual([]);
});

test("the check before a restart reads files that are in use already", async () => {
  const auditPolicy = join(dataDir, "audit.yaml");
  const machine: MachineFile = {
    formatVersion: MACHINE_FORMAT,
    phase: { kind: "ready" },
    role: "master",
    name: "a",
    address: "127.0.0.1",
    link: "lo",
    settings,
  };
  writeSettings({ auditPolicy });
  recordSpec(dataDir, specWith({ auditPolicy }));
  await expect(checkCanRestart(dataDir, machine)).rejects.toThrow("which is missing on this machine");
  writeFileSync(auditPolicy, "kind: Other\n");
  await expect(checkCanRestart(dataDir, machine)).rejects.toMatchObject({ reason: "startFailed" });
  writeFileSync(auditPolicy, "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{ level: Metadata }]\n");
  await checkCanRestart(dataDir, machine);
});
