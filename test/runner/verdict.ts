// Decides whether a CI run passes. It starts no processes itself: failed files are retried through `tryAgain`.
import { isViolation } from "../kit/violation.ts";
import { type FileResult, type RunRecord, sumOf } from "./record.ts";
import { type AllowedSkip, skipsText, unlistedSkips } from "./skips.ts";

/** If more files than this fail, the cause is not flakiness, and none is retried. */
export const SECOND_TRIES_MAX = 12;

export interface Run extends RunRecord {
  readonly name: string;
  /** The files that the run was expected to execute. */
  readonly files: readonly string[];
}

export interface Rules {
  /** Undefined on a machine that cannot have all programs: there any test may be skipped. */
  readonly allowedSkips: readonly AllowedSkip[] | undefined;
  tryAgain(file: string): RunRecord;
}

export interface Verdict {
  /** The last result of each file. */
  readonly results: readonly FileResult[];
  /** First results of files that passed their second try. */
  readonly flaky: readonly FileResult[];
  /** What fails the run, other than a failed test. */
  readonly problems: readonly string[];
}

const violationsOf = ({ errors }: FileResult): readonly string[] => errors.filter(isViolation);

function gapsOf({ name, files, results, runErrors }: Run): readonly string[] {
  const ended = new Set(results.map(({ file }) => file));
  return [
    ...files.filter((file) => !ended.has(file)).map((file) => `${file} has no result`),
    ...(runErrors?.map((error) => `${name} had an error outside of tests: ${error}`) ?? [`${name} did not reach its end`]),
  ];
}

export function judge(runs: readonly Run[], { allowedSkips, tryAgain }: Rules): Verdict {
  const first = runs.flatMap(({ results }) => results);
  const failed = first.filter((result) => result.failed > 0);
  const violations = failed.flatMap((result) => violationsOf(result).map((error) => `${result.file} gets no second try: ${error}`));
  const problems = [...runs.flatMap(gapsOf), ...violations];
  const files = [...new Set(failed.map(({ file }) => file))];
  const retried = problems.length === 0 && files.length <= SECOND_TRIES_MAX ? files : [];
  const again = retried.map((file): Run => ({ name: `the second try of ${file}`, files: [file], ...tryAgain(file) }));
  const second = again.flatMap(({ results }) => results);
  const results = [...first.filter(({ file }) => !second.some((result) => result.file === file)), ...second];
  return {
    results,
    flaky: failed.filter(({ file }) => second.some((result) => result.file === file && result.failed === 0)),
    problems: [
      ...problems,
      ...again.flatMap(gapsOf),
      ...(allowedSkips === undefined ? [] : results.flatMap((result) => unlistedSkips(result, allowedSkips))),
    ],
  };
}

export const failuresOf = ({ results, problems }: Verdict): number => sumOf(results, "failed") + problems.length;

const indent = (text: string): string => text.replace(/^/gm, "  ");
const section = (title: string, items: readonly string[]): string =>
  items.length === 0 ? "" : `\n${title}:\n${indent(items.join("\n"))}\n`;
const withErrors = ({ file, errors }: FileResult): string => `${file}\n${indent(errors.join("\n"))}`;

/** Ends with a summary in Vitest's form, and the counts on a line of their own. */
export function verdictText(verdict: Verdict): string {
  const { results, flaky, problems } = verdict;
  const failed = results.filter((result) => result.failed > 0);
  const countFiles = (some: readonly FileResult[]): number => new Set(some.map(({ file }) => file)).size;
  const [files, failedFiles] = [countFiles(results), countFiles(failed)];
  const [passed, failedTests, skipped] = [sumOf(results, "passed"), sumOf(results, "failed"), sumOf(results, "skipped")];
  const failures = (count: number): string => (count === 0 ? "" : `${count} failed | `);
  return [
    skipsText(results),
    section("flaky", flaky.map(withErrors)),
    section("failed", failed.map(withErrors)),
    section("the run fails because", problems),
    `\n Test Files  ${failures(failedFiles)}${files - failedFiles} passed (${files})\n`,
    `      Tests  ${failures(failedTests)}${passed} passed | ${skipped} skipped (${failedTests + passed + skipped})\n`,
    `\n${passed} passed, ${failuresOf(verdict)} failed\n`,
  ].join("");
}
