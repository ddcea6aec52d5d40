// Tier change: it is too slow for the quick tier.
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readUpSettings } from "../../../src/cli/up/flags.ts";
import { prepareCertificates } from "../../../src/cluster/pki/machine-pki.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { MasterFaults } from "../../../src/master/faults/index.ts";
import { startMaster } from "../../../src/master/process/index.ts";
import { planUp } from "../../../src/operations/up/plan.ts";

/** Long after the master has stopped: what hangs would do so for an hour. */
const END_MS_MAX = 60_000;

test("a program that runs a master ends by itself once it has stopped it", () => {
  const clusterDir = mkdtempSync(join(tmpdir(), "trimast-embedded-"));
  try {
    const args = ["test/master/process/embedded-process.ts", clusterDir];
    const { stdout, status, signal } = spawnSync(process.execPath, args, { encoding: "utf8", timeout: END_MS_MAX });
    expect({ stdout, status, signal }).toEqual({ stdout: "stopped\n", status: 0, signal: null });
  } finally {
    rmSync(clusterDir, { recursive: true, force: true });
  }
});

test("a master resolves the target of a fault that is set before mayServe", async () => {
  const clusterDir = mkdtempSync(join(tmpdir(), "trimast-embedded-"));
  onTestFinished(() => rmSync(clusterDir, { recursive: true, force: true }));
  const { spec: cluster } = await planUp(clusterDir, undefined, readUpSettings({ masters: "1", nodes: "0", ports: "auto" }));
  prepareCertificates(clusterDir, cluster, cluster.masters);
  let serve = (): void => {};
  const mayServe = new Promise<void>((resolve) => (serve = resolve));
  const faults = new MasterFaults();
  const place = { cluster, clusterDir, name: "m1", dataDir: join(clusterDir, "m1"), initialState: "new" as const };
  const master = await startMaster({
    ...place,
    log: SILENT,
    fatal: (error) => expect.unreachable(String(error)),
    faults,
    mayServe,
  });
  onTestFinished(() => master.stop());
  const answer = faults.clients.answer({ kind: "set", id: "f", fault: { side: "api", kind: "watch-end", user: "app", target: "cm" } });
  serve();
  expect(JSON.stringify((await answer).set)).toContain('"target":"configmaps"');
});
