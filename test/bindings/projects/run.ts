// Makes a new project outside the checkout, installs the packed package as the manual says, and uses the binding as a team would.
// It needs Linux, because it looks for leftover processes in /proc.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, mkdirSync, mkdtempDisposableSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join, resolve } from "node:path";
import { text } from "node:stream/consumers";
import { widgetDefinition } from "../../kit/driver.ts";
import { blockOf } from "../../kit/manual.ts";
import { until } from "../../kit/until.ts";

const ROOT = resolve(import.meta.dirname, "../../..");
const COMMAND_MS_MAX = 20 * 60_000;
const TEST_COUNT = 200;
const CRD_COUNT = 20;

interface Plan {
  readonly create: string;
  /** This installs what the guide's test needs besides the manual's packages. */
  readonly addClients: string;
  readonly runManual: string;
  readonly runMany: string;
  readonly passed: RegExp;
  /** This runs two of the tests that kill the leader under a watch of the store. */
  readonly runFailovers: string;
  /** Each command runs a test that waits. SIGKILL then goes to its process group, or to its first process alone. */
  readonly kills: readonly (readonly [command: string, victim: "group" | "process"])[];
}

const PLANS = {
  python: {
    create: "python3 -m venv .venv",
    addClients: "pip install -r node_modules/trimast/examples/requirements.txt",
    runManual: "pytest",
    runMany: "pytest -n 2 -v test_many.py::test_many",
    passed: /PASSED test_many/g,
    runFailovers: "pytest 'test_many.py::test_many[0]' 'test_many.py::test_many[10]'",
    kills: [
      ["pytest -k test_hold", "process"],
      ["pytest -n 2 -k test_hold", "process"],
      ["pytest -n 2 -k test_hold", "group"],
    ],
  },
  go: {
    create: "go mod init example.com/app",
    addClients: "true",
    runManual: "go mod tidy",
    runMany: "go mod tidy && go test -c -o app.test . && go test -count=1 -v -parallel 8 -run TestMany .",
    passed: /--- PASS: TestMany\//g,
    runFailovers: "go test -count=1 -parallel 2 -run 'TestMany/^(0|10)$' .",
    // If only `go test` is killed, the test binary runs on, so that case is no kill of the tests.
    kills: [
      ["./app.test -test.run TestHold", "process"],
      ["go test -count=1 -run TestHold .", "group"],
    ],
  },
} as const satisfies Record<string, Plan>;
export type Language = keyof typeof PLANS;

class Project {
  readonly folder: string;
  /** Only the tests use this as TMPDIR, so whatever it contains is a leftover. */
  readonly temporary: string;
  readonly #env: NodeJS.ProcessEnv;

  constructor(parent: string) {
    const create = (name: string): string => mkdirSync(join(parent, name), { recursive: true }) ?? "";
    this.folder = create("project");
    this.temporary = create("tmp");
    this.#env = {
      ...process.env,
      // The settings and caches of pip and Go are the machine's.
      HOME: userInfo().homedir,
      PATH: `${this.folder}/.venv/bin:${process.env["PATH"]}`,
      GOTMPDIR: create("go-tmp"),
      PYTEST_DEBUG_TEMPROOT: create("pytest-tmp"),
      TRIMAST_RECORDINGS: create("recordings"),
      TRIMAST_BIN: undefined,
      PROJECT_UNDER_TEST: this.folder,
    };
  }

  start(command: string, env: NodeJS.ProcessEnv) {
    const options = { cwd: this.folder, env: { ...this.#env, ...env }, detached: true, timeout: COMMAND_MS_MAX };
    return spawn("sh", ["-ec", `exec 2>&1\n${command}`], { ...options, stdio: ["ignore", "pipe", "ignore"] });
  }

  async run(command: string, env: NodeJS.ProcessEnv = {}, expectedCode = 0): Promise<string> {
    const child = this.start(command, env);
    const [output, [code]] = await Promise.all([text(child.stdout), once(child, "exit")]);
    assert.equal(code, expectedCode, `${command}\n${output}`);
    return output;
  }

  /** Returns the processes that descend from this project's commands. */
  listProcesses(): readonly string[] {
    return readdirSync("/proc").filter((pid) => {
      try {
        return /^\d+$/.test(pid) && readFileSync(`/proc/${pid}/environ`, "utf8").includes(`PROJECT_UNDER_TEST=${this.folder}\0`);
      } catch {
        // The process has ended, or belongs to another user.
        return false;
      }
    });
  }

  async expectNoLeftovers(): Promise<void> {
    await until("all processes of the tests have ended", () => this.listProcesses().length === 0);
    assert.deepEqual(readdirSync(this.temporary), []);
  }

  [Symbol.dispose](): void {
    for (const pid of this.listProcesses()) process.kill(Number(pid), "SIGKILL");
  }
}

async function followManual(project: Project, language: Language): Promise<void> {
  const [plan, page] = [PLANS[language], `libraries/${language}.md`];
  execFileSync("npm", ["pack", "--silent", "--pack-destination", project.folder], { cwd: ROOT });
  writeFileSync(join(project.folder, "package.json"), '{ "private": true }');
  mkdirSync(join(project.folder, "crds"));
  for (let n = 1; n <= CRD_COUNT; n++) writeFileSync(join(project.folder, `crds/${n}.json`), JSON.stringify(widgetDefinition(n)));
  await project.run([plan.create, blockOf(page, "sh"), plan.addClients].join("\n"));
  for (const each of [page, "guide/tests.md"]) {
    const markdown = readFileSync(join(project.folder, "node_modules/trimast/docs", each), "utf8");
    for (const [, blockLanguage, name = "", code = ""] of markdown.matchAll(/^```(\w+) title="(.+)"\n([\s\S]*?)^```$/gm))
      if (blockLanguage === language) writeFileSync(join(project.folder, name), code);
  }
  await project.run(blockOf(page, "sh", plan.runManual));
}

async function killRunner(project: Project, [command, victim]: Plan["kills"][number]): Promise<number> {
  const holding = join(project.folder, "holding");
  rmSync(holding, { force: true });
  const runner = project.start(`exec ${command}`, { TMPDIR: project.temporary, HOLDING: holding });
  runner.stdout.resume();
  await until("the test has its cluster", () => existsSync(holding));
  assert.notDeepEqual(readdirSync(project.temporary), [], "the cluster has no folder that could be left behind");
  const processCount = project.listProcesses().length;
  assert(runner.pid !== undefined);
  process.kill(victim === "group" ? -runner.pid : runner.pid, "SIGKILL");
  await project.expectNoLeftovers();
  return processCount;
}

export async function runNewProject(language: Language, print: (line: string) => void): Promise<void> {
  using parent = mkdtempDisposableSync(join(tmpdir(), `trimast-${language}-`));
  using project = new Project(parent.path);
  const plan: Plan = PLANS[language];
  await followManual(project, language);
  print("the package is installed by the manual, and the tests of the manual and the guide pass");

  cpSync(join(import.meta.dirname, language), project.folder, { recursive: true });
  const startedMs = performance.now();
  const output = await project.run(plan.runMany, { TMPDIR: project.temporary });
  assert.equal(output.match(plan.passed)?.length, TEST_COUNT, output);
  await project.expectNoLeftovers();
  print(`${TEST_COUNT} tests passed in ${Math.round((performance.now() - startedMs) / 1_000)} s, and each saw only its own objects`);

  const failures = await project.run(plan.runFailovers, { ONE_ENDPOINT: "1" }, 1);
  const recordings = [...failures.matchAll(/trimast replay (\S+)/g)].filter(([, file = ""]) => existsSync(file));
  assert.deepEqual([failures.includes("the watch missed an event"), recordings.length], [true, 2], failures);
  print("with one endpoint, 2 of 2 failover tests failed and named their recordings");

  for (const kill of plan.kills)
    print(`after SIGKILL of the ${kill[1]} of \`${kill[0]}\`, none of ${await killRunner(project, kill)} processes and no file remained`);
}
