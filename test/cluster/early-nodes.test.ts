import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { controlGet } from "../../src/cluster/control/index.ts";
import { controlSocketPath, logPath, updateClusterFile } from "../../src/cluster/directory/index.ts";
import { nodesPlan } from "../../src/cluster/processes/nodes.ts";
import { startProcess } from "../../src/cluster/processes/own-processes.ts";
import { defaultClusterSpec } from "../../src/cluster/settings/index.ts";
import { getProcessRef } from "../../src/lib/host/process/index.ts";
import { until } from "../kit/until.ts";

test.each([
  { attached: false, hasMaster: true, begin: true },
  { attached: false, hasMaster: false, begin: false },
  { attached: true, hasMaster: true, begin: false },
])("hollow nodes only load until the masters are ready; if their parent leaves before: %j", async ({ attached, hasMaster, begin }) => {
  const dataDir = mkdtempSync(join(tmpdir(), "early-"));
  const masters = hasMaster ? [{ name: "m1", socket: controlSocketPath(dataDir, "m1"), ...getProcessRef(process.pid) }] : [];
  updateClusterFile(dataDir, () => ({ formatVersion: 2, spec: defaultClusterSpec(1), origin: "a test", masters }));
  const plan = nodesPlan({ first: 1, count: 1, stages: [] });
  const nodes = startProcess({ dataDir, plan, attached, masters: new Promise(() => {}) });
  onTestFinished(() => {
    nodes.stop();
    rmSync(dataDir, { recursive: true });
  });
  const outcome = nodes.ready.catch((error: Error) => error.message);
  await until("the process lists no failed node", () => controlGet(controlSocketPath(dataDir, plan.name), "/nodes"));
  // There is no kubeconfig, so nodes that begin log a failure.
  const readLog = () => readFileSync(logPath(dataDir, plan.name), "utf8");
  expect(readLog()).toBe("");
  nodes.release();
  expect(await outcome).toContain(begin ? "code 1" : "code 0");
  expect(readLog().includes("the component cannot start")).toBe(begin);
});
