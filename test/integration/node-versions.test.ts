import { execFile } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { nodeProgram } from "../kit/clients.js";
import { missingUnless } from "../kit/missing.js";
import { lacks } from "../kit/needs.js";

const exec = promisify(execFile);

/** Names a test or a group as `FILE:LINE`. Vitest fails if none begins in that line. */
function testAt(file: string, title: string): string {
  const source = readFileSync(file, "utf8");
  return `${file}:${source.slice(0, source.indexOf(title)).split("\n").length}`;
}

/** Each place where the source branches on what Node.js has, the tests of it, and a version for each side of the branch. */
const BRANCHES = [
  { source: "node/images/uncompressed.ts", tests: ["test/node/images/unzstd.test.ts"], majors: [20, 24, 26] },
  { source: "lib/wire/socket/upgrade.ts", tests: ["test/lib/http/upgrades.test.ts"], majors: [24, 26] },
  { source: "compat/etcd/service-manager.ts", tests: [testAt("test/integration/etcd-starts.test.ts", "Type=notify")], majors: [20, 24] },
  {
    source: "cluster/processes/engine-settings.ts",
    tests: [testAt("test/integration/etcd-starts.test.ts", "the settings of Node.js")],
    majors: [20, 24],
  },
];
/** These report the version, and do nothing else with it. */
const REPORTS = ["operations/doctor/probes.ts"];
const BRANCHING = /process\.versions\.|\b(process|zlib|fs|tls|crypto|module) as (\{|Newer)/;

test("the table has every branch", () => {
  const files = readdirSync("src", { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".ts"));
  const branching = files
    .filter((name) => BRANCHING.test(readFileSync(join("src", name), "utf8")))
    .map((name) => name.replaceAll("\\", "/"));
  expect(branching.sort()).toEqual([...BRANCHES.map(({ source }) => source), ...REPORTS].sort());
});

for (const major of new Set(BRANCHES.flatMap(({ majors }) => majors))) {
  const tests = BRANCHES.flatMap((branch) => (branch.majors.includes(major) ? branch.tests : []));
  const node = nodeProgram(major) ?? "";
  test.skipIf(lacks(missingUnless(node, `Node.js ${major}`)))(`the branches work on Node.js ${major}`, async () => {
    // The inner run must not write to this run's record, nor take its shard or the startup snapshot of another version.
    const inherited = Object.entries(process.env).filter(([name]) => !/^(VITEST|NODE_OPTIONS|TRIMAST_(TEST_|SHARD))/.test(name));
    const env = { ...Object.fromEntries(inherited), NO_COLOR: "1", PATH: `${dirname(node)}${delimiter}${process.env["PATH"]}` };
    const { stdout } = await exec(node, ["node_modules/vitest/vitest.mjs", "run", ...tests], { env }).catch((error) => ({
      stdout: `${error.stdout}${error.stderr}`,
    }));
    expect(stdout).toMatch(/Tests +[1-9]\d* passed/);
    expect(stdout).toContain(`Test Files  ${new Set(tests.map((name) => name.split(":")[0])).size} passed`);
    expect(stdout).not.toMatch(/FAIL|Unhandled/);
  });
}

test.each([
  ["20.18.3", 1],
  ["20.19.0", 0],
  ["21.7.3", 1],
  ["22.11.0", 1],
  ["22.12.0", 0],
  ["26.0.0", 0],
])("the check before the build ends on Node.js %s with %i", async (version, code) => {
  const program = `Object.defineProperty(process.versions, "node", { value: "${version}" }); import("./scripts/check-node.mjs")`;
  const ended = await exec(process.execPath, ["-e", program]).catch((error) => error);
  expect([ended.code ?? 0, ended.stderr]).toEqual([code, code === 0 ? "" : expect.stringContaining("Install Node.js 24")]);
});
