// Needs Unix: it sends signals, and uses the layout of a virtual environment there.
import { execFile, execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, expect, test } from "vitest";
import { DRIVER_PROGRAM, spawnDriver } from "../kit/driver.ts";
import { has } from "../kit/etcd.ts";
import { missingUnless } from "../kit/missing.ts";
import { needing } from "../kit/needs.ts";

const ROOT = resolve(import.meta.dirname, "../..");
const GO_MINOR_MIN = 27;
const folder = mkdtempSync(join(tmpdir(), "trimast-bindings-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** `node scripts/clients.ts` installs these. */
const pythonTool = (name: string): string => join(ROOT, ".clients/python/bin", name);
const withPythonTool = (name: string) => needing(missingUnless(existsSync(pythonTool(name)), `${name} of scripts/clients.ts`));
const goVersion = has("go", ["version"]) ? execFileSync("go", ["version"], { encoding: "utf8" }) : "";
const withGo = needing(missingUnless(Number(/go1\.(\d+)/.exec(goVersion)?.[1]) >= GO_MINOR_MIN, `Go 1.${GO_MINOR_MIN}`));

const ENV = {
  ...process.env,
  // Without the machine's cache, Go would compile its standard library in each run.
  HOME: userInfo().homedir,
  TRIMAST_BIN: DRIVER_PROGRAM,
  TRIMAST_RECORDINGS: folder,
  PYTHONPATH: join(ROOT, "bindings/python"),
  PYTHONDONTWRITEBYTECODE: "1",
  PYTEST_DISABLE_PLUGIN_AUTOLOAD: "1",
};

function run(cwd: string, program: string, ...args: readonly string[]): Promise<{ readonly passed: boolean; readonly output: string }> {
  return new Promise((done) => {
    execFile(program, args, { cwd: join(ROOT, cwd), env: ENV }, (error, stdout, stderr) =>
      done({ passed: error === null, output: stdout + stderr }),
    );
  });
}

async function expectToPass(...command: Parameters<typeof run>): Promise<string> {
  const { passed, output } = await run(...command);
  expect(passed, output).toBe(true);
  return output;
}

withPythonTool("ruff").test("ruff accepts the pytest plugin", async () => {
  await expectToPass("bindings/python", pythonTool("ruff"), "check", "--no-cache");
  await expectToPass("bindings/python", pythonTool("ruff"), "format", "--no-cache", "--diff");
});

withPythonTool("mypy").test("mypy accepts the pytest plugin", async () => {
  await expectToPass("bindings/python", pythonTool("mypy"), "--cache-dir", join(folder, "mypy"), "trimast");
});

withPythonTool("pytest").test("the pytest plugin passes its tests", async () => {
  const plugins = ["-p", "trimast.plugin", "-p", "pytester", "-p", "no:cacheprovider"];
  await expectToPass("test/bindings/python", pythonTool("pytest"), ...plugins, "--rootdir=.", `--basetemp=${join(folder, "pytest")}`);
});

withGo.test("go vet and gofmt accept the Go package", async () => {
  await expectToPass("bindings/go", "go", "vet", ".");
  const root = (await expectToPass("bindings/go", "go", "env", "GOROOT")).trim();
  expect(await expectToPass("bindings/go", join(root, "bin/gofmt"), "-l", ".")).toBe("");
});

withGo.test("the Go package passes its tests", async () => {
  await expectToPass("test/bindings/go", "go", "test", "-count=1", ".");
});

test.for(["its input ends", "it gets SIGTERM", "nothing reads its output"])("the driver leaves no file if %s", async (cause) => {
  const temporary = join(folder, cause);
  mkdirSync(temporary);
  await using driver = spawnDriver({ TMPDIR: temporary });
  const { client, child, exited } = driver;
  const cluster = await client.call("startCluster");
  await client.call("kubeconfigFile", { cluster });
  expect(readdirSync(temporary)).toHaveLength(1);
  if (cause === "nothing reads its output") {
    child.stdout.destroy();
    child.stdin.write("a line that needs a response\n");
  }
  if (cause === "it gets SIGTERM") child.kill("SIGTERM");
  else child.stdin.end();
  expect(await exited).toEqual([0, null]);
  expect(readdirSync(temporary)).toEqual([]);
});
