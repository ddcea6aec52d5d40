import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { controlGet } from "../../src/cluster/control/index.ts";
import { controlSocketPath, logPath } from "../../src/cluster/directory/index.ts";
import { nodesPlan } from "../../src/cluster/processes/nodes.ts";
import { startProcess } from "../../src/cluster/processes/own-processes.ts";
import { until } from "../kit/until.ts";

test("hollow nodes only load until the masters are ready, and begin if their parent leaves before", async () => {
  const dataDir = mkdtempSync(join(tmpdir(), "early-"));
  const plan = nodesPlan({ first: 1, count: 1, stages: [] });
  const nodes = startProcess({ dataDir, plan, attached: false, masters: new Promise(() => {}) });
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
  await outcome;
  expect(readLog()).toContain("the component cannot start");
});
