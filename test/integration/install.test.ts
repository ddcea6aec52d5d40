// The package as people get it: packed, installed somewhere else, imported and started.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import {
  closeSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { basename, delimiter, dirname, join, resolve } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Archive } from "../../src/lib/host/start/archive.ts";
import { open } from "../../src/library/entries/kv.ts";
import { startCluster } from "../../src/testing/cluster/index.ts";
import { CHECKS, type CheckName, runCheck, writePrograms } from "../journey/tools/checks.ts";
import { currentAndReleasedExamples } from "../kit/examples.ts";
import { withExtraCertificates } from "../kit/extra-certificates.ts";
import { longCases, sampleUnlessLong } from "../kit/long.ts";
import { missingForMachines } from "../kit/machines.ts";
import { missingProgram } from "../kit/missing.ts";
import { slashed } from "../kit/systems.ts";
import { playService } from "./example-service.ts";
import { followGuide, type Situation } from "./guide.ts";

const ROOT = resolve(import.meta.dirname, "../..");
const MODULES = join(ROOT, "node_modules");
const TSC = join(dirname(createRequire(import.meta.url).resolve("typescript/package.json")), "bin/tsc");
/** Not in the sources, or not needed to build them. */
const LEFT_OUT = /^(\..*|node_modules|dist(\..*)?|test|coverage)$/;
const NO_REGISTRY = /ENOTFOUND|ECONNREFUSED|ECONNRESET|ETIMEDOUT|EAI_AGAIN|ENOTCACHED|ENETUNREACH/;
/** Building, packing and installing take over a minute of CPU time, and run beside the heaviest files. */
const INSTALL_MS_MAX = 900_000;
const exec = promisify(execFile);

const entries = Object.keys((JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")) as { readonly exports: object }).exports).filter(
  (entry) => !entry.endsWith(".json"),
);
/** Uses a value and a type of a whole cluster, and names every other entry. */
const PROGRAM = `${entries.map((entry, i) => `import * as part${i} from "trimast${entry.slice(1)}";`).join("\n")}
import { type ApiObject, RESOURCES, startCluster } from "trimast/testing";

const empty = [${entries.map((_, i) => `part${i}`).join(", ")}].filter((part) => Object.keys(part).length === 0);
const cluster = await startCluster();
const namespace: ApiObject = await cluster.client.resource(RESOURCES.namespaces).get("default");
await cluster.stop();
console.log(empty.length, namespace.metadata.name);
`;

const EXAMPLES = currentAndReleasedExamples(ROOT);
/** Examples that do not end by themselves, by their title, and what runs them. */
async function playController(program: string, cwd: string): Promise<void> {
  await using cluster = await startCluster();
  const child = spawn(process.execPath, [program], { cwd, env: { ...process.env, ...(await cluster.env()) }, stdio: "inherit" });
  const exited = once(child, "exit");
  try {
    const greeting = { apiVersion: "example.com/v1", kind: "Greeting", metadata: { name: "ada" }, spec: { name: "Ada" } };
    await cluster.eventually(() => cluster.client.apply(greeting), "1m");
    const path = "/api/v1/namespaces/default/configmaps/ada";
    await cluster.eventually(async () => expect(await cluster.client.text({ method: "GET", path })).toContain("Hello, Ada!"), "1m");
  } finally {
    child.kill("SIGTERM");
  }
  expect(await exited).toEqual([0, null]);
}
const DRIVERS: Readonly<Record<string, (program: string, cwd: string) => Promise<void>>> = {
  "service.ts": playService,
  "controller.ts": playController,
};

const UP = "trimast up --detach --roles store";
const UP_WITH_API = "trimast up --detach --no-context";
const loseDisks = (...names: readonly string[]): string => names.map((name) => `trimast kill ${name}; rm -r .trimast/${name}`).join("; ");
const UNTIL_SICK = "for try in $(seq 300); do trimast status | grep -q sick.*preCandidate && break; sleep 0.2; done";
/** These are the pages outside the guide that show commands with their output. */
const REFERENCE_PAGES: Readonly<Record<string, Situation>> = {
  "store/guarantees.md": { before: [UP, "", "", "trimast reset --yes"], varying: /(?<=revision )\d+/g },
  "store/tls.md": {},
  "security/access.md": { before: [UP_WITH_API] },
  "security/credentials.md": { before: [UP_WITH_API] },
  "operations/backup.md": {},
  "operations/dashboard.md": { before: [UP_WITH_API], varying: /(?<=:)\d+/g },
  "operations/incidents.md": { before: [`${UP}; trimast kill m2`] },
  "operations/monitoring.md": { before: [UP] },
  "operations/planned-stops.md": { before: [UP] },
  "operations/upgrade.md": { before: [UP] },
  "security/limits.md": { before: [UP] },
  "operations/resize.md": { before: [UP], varying: /(?<=:)\d+/g },
  "operations/recovery.md": {
    before: [`${UP}; ${loseDisks("m2")}`, `${loseDisks("m2", "m3")}; ${UNTIL_SICK}`],
    varying: /\b[\da-f]{9,16}\b|\d+ ms|(?<=:|term=| {2})\d+/g,
  },
  "testing/chaos.md": { varying: /\d[\d.:]*( m?s\b)?/g },
  "testing/findings.md": { varying: /\d[\d.:]*( m?s\b)?/g },
};

describe("the packed package", () => {
  const folder = mkdtempSync(join(tmpdir(), "trimast-install-"));
  const [checkout, app] = [join(folder, "checkout"), join(folder, "app")];
  const run = async (program: string, ...args: readonly string[]): Promise<string> => (await exec(program, [...args], { cwd: app })).stdout;
  let isThere = true;

  beforeAll(async () => {
    // npm builds before it packs: beside the build that other tests use now.
    cpSync(ROOT, checkout, { recursive: true, filter: (path) => dirname(path) !== ROOT || !LEFT_OUT.test(basename(path)) });
    symlinkSync(MODULES, join(checkout, "node_modules"));
    mkdirSync(app);
    await exec("npm", ["pack", "--silent", "--pack-destination", folder], { cwd: checkout });
    writeFileSync(join(app, "package.json"), JSON.stringify({ name: "app", private: true, type: "module" }));
    writeFileSync(join(app, "program.ts"), PROGRAM);
    const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")) as { readonly version: string };
    const install = ["install", "--prefer-offline", "--fetch-retries=0", join(folder, `trimast-${version}.tgz`)];
    await exec("npm", install, { cwd: app, env: withExtraCertificates() }).catch((error: Error) => {
      if (!NO_REGISTRY.test(error.message)) throw error;
      isThere = false;
    });
  }, INSTALL_MS_MAX);
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  test.for([{ resolution: "node16", module: "node16" }, ...longCases([{ resolution: "bundler", module: "esnext" }])])(
    "a program that imports every entry compiles under $resolution",
    async ({ resolution, module }, { skip }) => {
      if (!isThere) skip("no registry can be reached");
      const types = ["--typeRoots", join(MODULES, "@types"), "--types", "node"];
      const options = ["--strict", "--target", "es2022", "--module", module, "--moduleResolution", resolution, "--outDir", resolution];
      const { stdout } = await exec(process.execPath, [TSC, ...options, ...types, "program.ts"], { cwd: app }).catch(
        (error: { readonly stdout: string }) => error,
      );
      expect(stdout).toBe("");
      expect(await run(process.execPath, join(resolution, "program.js"))).toBe("0 default\n");
    },
  );

  test("programs bundle all libraries but level, the entries load the dependencies, and all that is bundled has its licence", ({
    skip,
  }) => {
    if (!isThere) skip("no registry can be reached");
    const dist = join(app, "node_modules/trimast/dist");
    const all = readdirSync(dist, { recursive: true, encoding: "utf8" });
    const maps = all.filter((name) => /^(program|lib).[^/]*\.js\.map$/.test(name));
    const archive = new Archive(join(dist, "program"), basename(all.find((name) => name.endsWith(".archive")) ?? "", ".archive"));
    const code = archive.names.map((name) => archive.read(name).toString()).join("\n");
    closeSync(archive.fd);
    const namesIn = (text: string, pattern: RegExp) => [...new Set([...text.matchAll(pattern)].map(([, name]) => name))].sort();
    const listed = namesIn(readFileSync(join(dist, "THIRD-PARTY-LICENSES.md"), "utf8"), /^## (\S+) [\d.]+ \(/gm);
    const sourcesIn = (folder: string): readonly string[] =>
      maps.filter((name) => name.startsWith(folder)).flatMap((name) => JSON.parse(readFileSync(join(dist, name), "utf8")).sources);
    const sources = sourcesIn("").join("\n");
    const bundled = namesIn(sources, /node_modules\/((?:@[^/]+\/)?[^/]+)\/(?!.*node_modules)/g);
    // The source map of @js-sdsl/ordered-map names a build folder beside that package, which is no library.
    const libraries = bundled.map((name) => (name === "@js-sdsl/.build-data" ? "@js-sdsl/ordered-map" : name));
    expect(listed).toEqual(expect.arrayContaining([...libraries, "preact", "bcryptjs"]));
    const { dependencies } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
    expect(Object.keys(dependencies)).toEqual(["@grpc/grpc-js", "jose", "level", "msgpackr", "protobufjs"]);
    expect(Object.keys(dependencies).filter((name) => code.includes(`require("${name}`))).toEqual(["level"]);
    expect(Object.keys(dependencies).filter((name) => !listed.includes(name))).toEqual(["level"]);
    expect(sourcesIn("lib").join("\n")).not.toMatch(/node_modules\/(@grpc|jose|level|msgpackr|protobufjs)\//);
  });

  test("it has no declarations that its entries do not reach", ({ skip }) => {
    if (!isThere) skip("no registry can be reached");
    const has = (file: string): boolean => existsSync(join(app, "node_modules/trimast/dist/types", file));
    expect(["library/entries/kv.d.ts", "cli", "store/raft/core.d.ts"].map(has)).toEqual([true, false, false]);
  });

  test("a stack trace names the source", async ({ skip }) => {
    if (!isThere) skip("no registry can be reached");
    const { stderr } = await exec(process.execPath, ["node_modules/trimast/dist/component-process.js"], { cwd: app }).catch((e) => e);
    const [, line] = /src\/node\/process\/component-process\.ts:(\d+):/.exec(stderr) ?? [];
    const source = readFileSync(join(ROOT, "src/node/process/component-process.ts"), "utf8").split("\n");
    expect(source[Number(line) - 1], stderr).toContain("needs the file of its arguments");
  });

  describe("the examples of docs/libraries/overview.md and its libraries' pages", () => {
    const examples = join(app, "examples");
    const node = (args: readonly string[], env: object = {}) =>
      exec(process.execPath, [...args], { cwd: examples, env: { ...process.env, ...env }, timeout: 280_000 }).catch(
        (error: Error & { readonly stdout: string }) => Promise.reject(new Error(`${error.message}\n${error.stdout}`)),
      );
    beforeAll(async () => {
      if (!isThere) return;
      mkdirSync(examples);
      for (const name of ["vitest", "zod"]) symlinkSync(join(MODULES, name), join(app, "node_modules", name));
      for (const { file, code } of EXAMPLES) writeFileSync(join(examples, `${file}.ts`), code);
      const types = ["--typeRoots", join(MODULES, "@types"), "--types", "node", "--skipLibCheck"];
      await node([TSC, "--strict", "--target", "es2022", "--module", "nodenext", ...types, ...EXAMPLES.map(({ file }) => `${file}.ts`)]);
    });

    test.for(EXAMPLES.filter((example) => !example.isTest))("$file", async ({ file, title = "" }, { skip }) => {
      if (!isThere) skip("no registry can be reached");
      const drive = DRIVERS[title];
      if (drive !== undefined) return drive(`${file}.js`, examples);
      await using store = await open({ dataDir: join(folder, file), listen: "127.0.0.1:0" });
      const cluster = await startCluster();
      try {
        const env = { KUBECONFIG: join(folder, `${file}.kubeconfig`), ETCD_ENDPOINTS: `127.0.0.1:${store.clientPorts[0]}` };
        writeFileSync(env.KUBECONFIG, (await cluster.https()).kubeconfig);
        expect((await node([`${file}.js`], env)).stderr).toBe("");
      } finally {
        await cluster.stop();
      }
    });

    test("those that are tests pass", async ({ skip }) => {
      if (!isThere) skip("no registry can be reached");
      const files = EXAMPLES.filter((example) => example.isTest).map(({ file }) => `${file}.js`);
      const report = join(folder, "report.json");
      await node([join(MODULES, "vitest/vitest.mjs"), "run", "--testTimeout=90000", "--reporter=json", `--outputFile=${report}`, ...files]);
      const { testResults } = JSON.parse(readFileSync(report, "utf8")) as { testResults: { status: string }[] };
      expect(testResults.map((result) => result.status)).toEqual(files.map(() => "passed"));
    });

    test("the tests of the package's controller pass", async ({ skip }) => {
      if (!isThere) skip("no registry can be reached");
      const { stdout } = await node(["--test-reporter=tap", "../node_modules/trimast/examples/controller-tests.mjs"]);
      expect(stdout).toContain("# pass 2");
    });

    test("the replicated service has at most 25 lines", () => {
      expect(
        EXAMPLES.find((example) => example.title === "service.ts")
          ?.code.trim()
          .split("\n").length,
      ).toBeLessThanOrEqual(25);
    });
  });

  describe("the commands of examples/README.md", () => {
    const all = readFileSync(join(ROOT, "examples/README.md"), "utf8").match(/^npx trimast .*/gm) ?? [];
    const commands = all.filter((command) => !command.includes("counter.mjs"));
    // Where it can run, outgoing.test.ts has the two that find the bugs, with the README's other commands.
    const fixed = commands.filter((command) => command.endsWith("--fixed"));
    // Notes can stand between the report's lines, for example on an event that was lost with its connection and sent again.
    const OUTPUTS = [/✓ passed: .* [1-9]\d* resumed without a gap/s, /2 of 2 plans passed/];

    test("are those of the README", () => {
      const shown = readFileSync(join(ROOT, "README.md"), "utf8").match(/npx trimast .*examples\/.*/g);
      expect([fixed.length, shown]).toEqual([OUTPUTS.length, commands.filter((command) => !command.endsWith("--fixed"))]);
    });
    const FINDINGS = [/skipped [1-9].* watch of jobs\/\*/, /with the fault +rolebindings.*shop\/deployer +\(absent\)/];
    const isFoundElsewhere = (missingForMachines() ?? missingProgram("nft", "kubectl")) === undefined;
    const cases = [
      ...OUTPUTS.map((words, i) => ({ command: fixed[i], exit: 0, words })),
      ...(isFoundElsewhere ? [] : FINDINGS.map((words, i) => ({ command: commands[2 * i], exit: 1, words }))),
      // In the long run, client-bugs.test.ts has the model client under faults.
      { command: all.find((command) => command.includes("counter.mjs")), exit: 0, words: /counted to 3/ },
    ];
    test.for(cases)("command %# exits with $exit", async ({ command, exit, words }, { skip }) => {
      if (!isThere) skip("no registry can be reached");
      const [program = "", ...args] = command?.replaceAll("examples/", "node_modules/trimast/examples/").split(" ") ?? [];
      const ended: { code?: number; stdout: string; stderr: string } = await exec(program, args, { cwd: app }).catch((error) => error);
      expect([ended.code ?? 0, ended.stdout + ended.stderr]).toEqual([exit, expect.stringMatching(words)]);
    });
  });

  test.for(readdirSync(join(ROOT, "docs/guide")))("the commands of the guide's %s print what it shows", async (page, { skip }) => {
    if (!isThere) skip("no registry can be reached");
    await followGuide(join(app, "node_modules/trimast/docs/guide", page), app);
  });

  test("every other page that shows commands with their output is followed too", () => {
    const pages = readdirSync(join(ROOT, "docs"), { recursive: true, encoding: "utf8" }).filter((name) => /^(?!guide).*\.md$/.test(name));
    const withOutput = pages.filter((name) => readFileSync(join(ROOT, "docs", name), "utf8").includes("```console"));
    expect(withOutput.map(slashed).sort()).toEqual(Object.keys(REFERENCE_PAGES).sort());
  });

  const sample = ["store/guarantees.md", "security/limits.md"];
  test.for(sampleUnlessLong(Object.keys(REFERENCE_PAGES), sample))("the commands of %s print what it shows", async (page, { skip }) => {
    if (!isThere) skip("no registry can be reached");
    const missing = page === "testing/findings.md" && missingProgram("etcdctl");
    if (missing) skip(missing);
    await followGuide(join(app, "node_modules/trimast/docs", page), app, REFERENCE_PAGES[page]);
  });

  test.for<CheckName>([
    "node:test",
    "sockets under fake timers",
    "the CommonJS copy",
    "a module bundle",
    ...longCases<CheckName>(["the other faults", "a faulty client", "timers faked before the import", "a CommonJS bundle"]),
  ])("a user's project with %s ends as it must", async (name, { skip }) => {
    if (!isThere) skip("no registry can be reached");
    writePrograms(ROOT, app);
    const PATH = [join(app, "node_modules/.bin"), join(MODULES, ".bin"), process.env["PATH"]].join(delimiter);
    expect(await runCheck(CHECKS[name], { cwd: app, env: { ...process.env, PATH } })).toBeUndefined();
  });

  test("its command starts a cluster", async ({ skip }) => {
    if (!isThere) skip("no registry can be reached");
    const small = ["--masters", "1", "--roles", "store,apiserver", "--ports", "auto", "--detach"];
    try {
      expect(await run("npx", "trimast", "up", ...small)).toContain("ready in");
      expect(await run("npx", "trimast", "kv", "put", "a", "1")).toBe("OK\n");
    } finally {
      await run("npx", "trimast", "reset", "--yes");
    }
  });
});
