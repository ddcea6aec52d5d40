// Runs Vitest on generated test files, to check that the reporter records each kind of outcome as the CI verdict expects.
// Tier change: it is too slow for the quick tier.
import { execFile } from "node:child_process";
import { existsSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { folderFor } from "../kit/folder.ts";
import { seedOfRun } from "../kit/seeds.ts";
import { isViolation } from "../kit/violation.ts";
import { ALLOWED_SKIPS } from "./allowed-skips.ts";
import { type RunRecord, readRecord } from "./record.ts";

const SEED = "4711";
const from = (file: string): string => JSON.stringify(resolve(file));
const CONFIG = `import { countReporter } from ${from("test/runner/reporter.ts")};
export default { cacheDir: "cache", test: { maxWorkers: 1, reporters: [countReporter], setupFiles: [${from("test/kit/file-seed.ts")}] } };`;
const IMPORTS = `import * as fc from "fast-check";
import { afterAll, describe, expect, test } from "vitest";
import { Bug } from ${from("src/lib/base/assert.ts")};
import { until } from ${from("test/kit/until.ts")};
import { violation } from ${from("test/kit/violation.ts")};
`;
const LOST = `expect(["k"], violation("a write is lost")).toEqual([])`;

const PLANTED = [
  { name: "passes", body: `test("t", () => {});`, is: "passed" },
  { name: "hangs", body: `test("t", () => new Promise(() => {}), 50);`, is: "failed" },
  { name: "cannot-load", body: `throw new Error("no");`, is: "failed" },
  { name: "dies", body: `test("s", () => {}); test("t", () => new Promise(() => process.kill(process.pid, "SIGKILL")));`, is: "no result" },
  { name: "loses-a-write", body: `test("t", () => ${LOST});`, is: "violation" },
  { name: "loses-it-in-a-hook", body: `describe("d", () => { afterAll(() => ${LOST}); test("t", () => {}); });`, is: "violation" },
  { name: "breaks-a-property", body: `test("t", () => fc.assert(fc.property(fc.nat(), (n) => n < 5)));`, is: "violation" },
  { name: "breaks-an-invariant", body: `test("t", () => { throw new Bug("commit beyond the log"); });`, is: "violation" },
  { name: "wraps-a-bug", body: `test("t", () => { throw new Error("no start", { cause: new Bug("x") }); });`, is: "violation" },
  {
    name: "meets-a-bug-once",
    body: `let n = 0; test("t", () => until("u", () => n++ > 0 || Promise.reject(new Bug("x"))));`,
    is: "violation",
  },
  { name: "skips", body: `test("s", () => {}); test.skip("t", () => {});`, is: "skipped" },
  { name: "is-to-do", body: `test("s", () => {}); test.todo("t");`, is: "skipped" },
];

const folder = folderFor("trimast-runs-");
let record: RunRecord;
let output: string;
beforeAll(async () => {
  symlinkSync(resolve("node_modules"), join(folder, "node_modules"));
  writeFileSync(join(folder, "vitest.config.mts"), CONFIG);
  for (const { name, body } of PLANTED) writeFileSync(join(folder, `${name}.test.ts`), `${IMPORTS}${body}\n`);
  const env = { ...process.env, TRIMAST_SEED: SEED, TRIMAST_TEST_RECORD: join(folder, "record.jsonl") };
  const args = [resolve("node_modules/vitest/vitest.mjs"), "run"];
  output = await new Promise((done) => execFile(process.execPath, args, { cwd: folder, env }, (_, out, error) => done(`${out}${error}`)));
  record = readRecord(env.TRIMAST_TEST_RECORD);
});
const resultOf = (name: string) => record.results.find(({ file }) => file === `${name}.test.ts`);

function outcomeOf(name: string): string {
  const result = resultOf(name);
  if (result === undefined) return "no result";
  if (result.failed > 0) return result.errors.some(isViolation) ? "violation" : "failed";
  return result.skipped > 0 ? "skipped" : "passed";
}

test.each(PLANTED)("a file that $name is recorded as $is", ({ name, is }) => {
  expect(outcomeOf(name), output).toBe(is);
});

test("the seed that was given is printed, and properties draw from it", () => {
  expect(output).toContain(`TRIMAST_SEED=${SEED}`);
  expect(resultOf("breaks-a-property")?.errors.join()).toContain(`seed: ${SEED},`);
});

test.each(["", "-1", "1.5", "seven", "9999999999"])("the seed %j is refused", (seed) => {
  expect(() => seedOfRun({ TRIMAST_SEED: seed })).toThrow("give a number");
});

test("`npm run test:change` has a fixed seed, unless another is given", () => {
  const env = { npm_lifecycle_event: "test:change" };
  expect([seedOfRun(env), seedOfRun({ ...env, TRIMAST_SEED: "7" })]).toEqual([122_930_838, 7]);
});

test("each file of the allowed skips exists", () => {
  expect(ALLOWED_SKIPS.flatMap(({ files }) => Object.keys(files)).filter((file) => !existsSync(file))).toEqual([]);
});
