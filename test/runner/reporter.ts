import { relative } from "node:path";
import type { Reporter, TestModule } from "vitest/node";
import { RUN_SEED } from "../kit/seeds.ts";
import { heaviestFilesText } from "./heaviest.ts";
import { appendToRecord, type FileResult, sumOf } from "./record.ts";
import { skipsText } from "./skips.ts";

/** Errors arrive from the workers as plain objects. */
function textOf(error: unknown): string {
  const { message, stack = "", cause } = error as Partial<Error>;
  return `${message ?? String(error)}\n${stack}${cause === undefined || cause === null ? "" : `\ncaused by: ${textOf(cause)}`}`;
}

function resultOf(module: TestModule): FileResult {
  const tests = [...module.children.allTests()];
  const count = (state: string): number => tests.filter((test) => test.result().state === state).length;
  const hookErrors = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors().map(textOf));
  const testErrors = tests.flatMap((test) => test.result().errors?.map((error) => `${test.fullName}: ${textOf(error)}`) ?? []);
  const notes = tests.map((test) => test.result()).flatMap((result) => (result.state === "skipped" && result.note ? [result.note] : []));
  // A file that cannot be loaded, or whose hook fails, has no test that failed.
  const failed = Math.max(count("failed"), module.state() === "failed" || hookErrors.length > 0 ? 1 : 0);
  return {
    file: relative(process.cwd(), module.moduleId).replaceAll("\\", "/"),
    passed: count("passed"),
    failed,
    // Tests after a failed hook count as skipped too.
    skipped: hookErrors.length > 0 ? 0 : count("skipped"),
    skipReasons: [...new Set([...(module.meta().missing ?? []), ...notes])],
    errors: [...hookErrors, ...testErrors],
    seconds: Math.round(module.diagnostic().duration / 1_000),
    cpuSeconds: module.meta().cpuSeconds,
  };
}

/** False for a file whose process died, or whose run was cancelled. */
const hasEnded = (module: TestModule): boolean =>
  module.state() !== "queued" && module.state() !== "pending" && [...module.children.allTests("pending")].length === 0;

export const SEED_LINE = `seed ${RUN_SEED}: TRIMAST_SEED=${RUN_SEED} plays it again\n`;
const RECORD = process.env["TRIMAST_TEST_RECORD"];

/** Writes the run's record, if one is named. Before Vitest's summary it prints the heaviest files, skips, the seed and `N passed, N failed`. */
export const countReporter: Reporter = {
  onTestRunStart(): void {
    process.stdout.write(SEED_LINE);
  },
  onTestModuleEnd(module): void {
    if (RECORD !== undefined && hasEnded(module)) appendToRecord(RECORD, { kind: "file", result: resultOf(module) });
  },
  onTestRunEnd(modules, errors): void {
    if (RECORD !== undefined) appendToRecord(RECORD, { kind: "end", errors: errors.map(textOf) });
    const results = modules.map(resultOf);
    const counts = `${sumOf(results, "passed")} passed, ${sumOf(results, "failed") + errors.length} failed`;
    process.stdout.write(`${heaviestFilesText(results)}\n${skipsText(results)}\n${SEED_LINE}\n${counts}\n`);
  },
};
