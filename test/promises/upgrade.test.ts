import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { kubeconfigPath } from "../../src/cluster/pki/index.ts";
import { connectCluster, RESOURCES } from "../../src/library/entries/client.ts";
import { Workshop } from "../kit/command-line.ts";
import { lacks } from "../kit/needs.ts";
import { nodeOptionsWith } from "../kit/node-options.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";
import { PREVIOUS_VERSION } from "./recorded.ts";
import { buildPreviousRelease, missingPreviousRelease } from "./upgrade/previous-release.ts";
import { isGoodUpgrade, runUpgrade, upgradeText } from "./upgrade/run.ts";

/** The tests may build a release first, which exceeds the usual limit on a slow machine. */
const SLOW = { timeout: 900_000 };

const withPrevious = test.skipIf(lacks(missingPreviousRelease()));

withPrevious(
  "a cluster in use goes from the previous release to this one, back, and there for good: clients see failovers, containers nothing",
  SLOW,
  async () => {
    const report = await runUpgrade({ everyMs: 50, durationMs: 0 });
    expect(report.wrong, violation("an acknowledged write is lost, or a watch has a gap")).toEqual([]);
    expect(isGoodUpgrade(report), upgradeText(report)).toBe(true);
    const [previous, unfinished, finished] = report.served;
    expect(unfinished).toEqual({ ...previous, publishesBundle: false });
    const updateStrategy = { type: "RollingUpdate", rollingUpdate: { partition: 0, maxUnavailable: 1 } };
    expect(finished).toMatchObject({ publishesBundle: true });
    expect(finished.set, violation("a field is lost")).toEqual({ generation: 1, spec: { ...previous.set.spec, updateStrategy } });
  },
);

/** Returns an environment in which the previous release reports 0.9.0, in each JSON object that has the field `marker`. */
function poseAsOlderRelease(at: Workshop, marker: string): NodeJS.ProcessEnv {
  at.write(
    "pose.cjs",
    `const { stringify } = JSON;
JSON.stringify = (value, ...rest) =>
  stringify(value?.version === "${PREVIOUS_VERSION}" && "${marker}" in value ? { ...value, version: "0.9.0" } : value, ...rest);`,
  );
  return { ...process.env, NODE_OPTIONS: nodeOptionsWith(`--require ${at.path("pose.cjs")}`) };
}

withPrevious("a running cluster of an older release is refused, and is upgraded as the advice says", SLOW, async () => {
  const at = new Workshop();
  onTestFinished(() => at.close());
  const run = (...args: string[]) => at.run([...args, "--data-dir", "d"]);
  const done = (...args: string[]) => at.done(...args, "--data-dir", "d");
  const up = [buildPreviousRelease().program, "up", "--detach", "--ports", "auto", "--nodes", "1", "--data-dir", "d"];
  expect(spawnSync(process.execPath, up, { cwd: at.directory, env: poseAsOlderRelease(at, "peers"), stdio: "ignore" }).status).toBe(0);
  await done("kv", "put", "kept", "yes");
  await done("snapshot", "save", "before.db");

  const { masters } = at.clusterFile("d");
  for (const command of [["restart", "--rolling"], ["resize", "5"], ["start", "--all"], ["status"]]) {
    const { code, stderr } = await run(...command);
    expect(stderr, command.join(" ")).toMatch(
      /m1 runs release 0.9.0.*stop all masters and nodes, and upgrade them together: trimast down.*, then trimast up/s,
    );
    expect([code, at.clusterFile("d").masters]).toEqual([1, masters]);
  }
  await done("down");
  await done("up", "--detach", "--no-context");
  expect(await done("kv", "get", "kept", "-o", "value"), violation("a write is lost")).toBe("yes\n");
});

withPrevious("a foreground up of an older release is refused, although its masters are recent", SLOW, async () => {
  const at = new Workshop();
  onTestFinished(() => at.close());
  const up = [buildPreviousRelease().program, "up", "--masters", "1", "--roles", "store", "--ports", "auto", "--data-dir", "d"];
  const parent = spawn(process.execPath, up, { cwd: at.directory, env: poseAsOlderRelease(at, "failures"), stdio: "ignore" });
  const exited = once(parent, "exit");
  await until("it takes a write", () => at.done("kv", "put", "a", "1", "--data-dir", "d"));
  expect((await at.run(["restart", "--rolling", "--data-dir", "d"])).stderr).toContain("trimast up runs release 0.9.0");
  await at.done("down", "--data-dir", "d");
  await exited;
});

test("a node of an older release is refused while it renews its Lease", async () => {
  const at = new Workshop();
  onTestFinished(() => at.close());
  await at.done("up", "--detach", "--masters", "1", "--roles", "store,apiserver", "--ports", "auto", "--no-context", "--data-dir", "d");
  using client = await connectCluster({ kubeconfig: kubeconfigPath(at.path("d")) });
  const nodes = client.resource(RESOURCES.nodes);
  const leases = client.resource(RESOURCES.leases, "kube-node-lease");
  const renewAt = (name: string, ms: number) =>
    leases.patch(name, "merge", { spec: { renewTime: new Date(ms).toISOString().replace("Z", "000Z") } });
  const beforeStartMs = Date.now() - 30 * 60_000;

  for (const [name, runtime, labels] of [
    ["real", "trimast", {}],
    ["hollow", "hollow", { "trimast.dev/hollow": "true" }],
  ] as const) {
    const runs = (version: string) =>
      nodes.patch(
        name,
        "merge",
        { status: { nodeInfo: { containerRuntimeVersion: `${runtime}://${version}` } } },
        { subresource: "status" },
      );
    await nodes.create({ metadata: { name, labels } });
    await until("the namespace exists", () => leases.create({ metadata: { name }, spec: { leaseDurationSeconds: 3_600 } }));
    await runs("0.9.0");
    await renewAt(name, beforeStartMs);
    await at.done("status", "--data-dir", "d");

    await renewAt(name, Date.now());
    const { masters } = at.clusterFile("d");
    for (const command of ["status", "restart"])
      expect((await at.run([command, "--data-dir", "d"])).stderr).toContain(`node ${name} runs release 0.9.0`);
    expect(at.clusterFile("d").masters).toEqual(masters);
    await runs("0.10.0");
    await at.done("status", "--data-dir", "d");
  }
}, 120_000);
