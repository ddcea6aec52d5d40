// Needs Linux: it writes to /dev/full.
// Commands neither do more than their arguments say, nor report success for what they have not done.
import { execFile } from "node:child_process";
import { resolve } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { Workshop } from "../kit/command-line.ts";
import { connect } from "../kit/etcd.ts";
import { until } from "../kit/until.ts";

const at = new Workshop();
beforeAll(async () => {
  await at.done("up", "--detach", "--no-context", "--ports", "auto", "--roles", "store", "--data-dir", ".trimast");
  await at.done("kv", "put", "kept", "yes");
});
afterAll(() => at.close());

const pids = () => at.clusterFile(".trimast").masters.map(({ pid }) => pid);
async function shell(line: string) {
  const script = `trimast() { "${process.execPath}" "${resolve("dist/trimast.js")}" "$@"; }; ${line}; echo "exit \${PIPESTATUS[0]}"`;
  const { stdout, stderr } = await promisify(execFile)("bash", ["-c", script], { cwd: at.directory });
  return `${stderr}${stdout}`;
}

test.each([
  [["reset", "--yes", "--data-dir", ""], "--data-dir is empty"],
  [["reset", "--yes", "--data-dir="], "--data-dir is empty"],
  [["reset", "--yes", "--name", ""], "--name is empty"],
  [["reset", "--yes", "--data-dir", "other", "--data-dir", ".trimast"], "--data-dir is given twice"],
  [["reset", "--yes", "other"], "too many arguments"],
  [["reset", "--yes", "--datadir", "other"], "unknown option"],
  [["down", "m1"], "too many arguments"],
  [["uninstall", "--yes", "--data-dir", ""], "--data-dir is empty"],
  [["restart", ""], "an argument of restart is empty"],
  [["kill", ""], "an argument of kill is empty"],
  [["remove", "", "--force"], "an argument of remove is empty"],
  [["resize", ""], "an argument of resize is empty"],
  [["start", "m1", "--all"], "names or --all"],
  [["partition", "m1", "--for", ""], "--for is empty"],
  [["token", "rm", ""], "an argument of rm is empty"],
  [["image", "rm", ""], "an argument of rm is empty"],
  [["kubeconfig", "--for", "ann", "--namespace", ""], "--namespace is empty"],
  [["kubeconfig", "--for", "ann", "--role", ""], "--role is empty"],
  [["kv", "del", "kept", "--endpoints", ""], "--endpoints is empty"],
  [["kv", "put", "kept", "no", "--lease", ""], "--lease is empty"],
  [["snapshot", "save", ""], "an argument of save is empty"],
])("%j is refused", async (args, message) => {
  const before = pids();
  const { code, stderr } = await at.run(args);
  expect(stderr).toContain(message);
  expect([code, pids(), await at.done("kv", "get", "kept", "-o", "value")]).toEqual([2, before, "yes\n"]);
});

test("a rolling restart finishes after its output was closed", async () => {
  const before = pids();
  expect(await shell("trimast restart --rolling 2>&1 | head -1")).toMatch(/^.* restarted.*\nexit 0\n$/);
  expect(pids().filter((pid) => before.includes(pid))).toEqual([]);
});

test("a command that only prints ends with its reader, and not with 0", async () => {
  expect(await shell("trimast top --watch | head -1 >/dev/null")).toBe("exit 141\n");
});

test.each(["kv get kept", "status -o json", "--version"])("%s fails if its result cannot be written", async (command) => {
  expect(await shell(`trimast ${command} >/dev/full`)).toMatch(/^cannot write to standard output: ENOSPC.*\nexit 1\n$/);
});

test.each(["nospace", "corrupt"] as const)("no command calls a cluster with the alarm %s healthy", async (alarm) => {
  const { api, close } = await connect(at.clusterFile(".trimast").spec.masters.flatMap(({ clientUrls }) => clientUrls));
  onTestFinished(close);
  const { memberId } = (await api.status({})).header;
  await api.alarm({}, { action: "activate", memberId, alarm });
  const status = await at.run(["status"]);
  expect([status.code, status.stdout]).toEqual([3, expect.stringMatching(/ALARM is active.*alarm m\d/s)]);
  expect(status.stdout).not.toContain("can lose");
  const wait = await at.run(["wait", "--timeout", "300ms"]);
  expect([wait.code, wait.stderr]).toEqual([3, expect.stringContaining(`:${alarm} is active`)]);
  expect((await at.run(["doctor"])).stdout).toMatch(new RegExp(`! cluster in .*alarm m\\d:${alarm}`));
  expect(JSON.parse(await at.done("ls", "-o", "json")).clusters).toContainEqual(expect.objectContaining({ state: "degraded" }));

  await api.alarm({}, { action: "deactivate", memberId, alarm });
  await until("the cluster is healthy again", async () => (await at.run(["status"])).code === 0);
  await at.done("wait");
});
