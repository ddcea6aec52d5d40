import { type FileResult, sumOf } from "./record.ts";

type Skips = Pick<FileResult, "file" | "skipped" | "skipReasons">;

export interface AllowedSkip {
  /** The beginning of the reason that the test gives. */
  readonly reason: string;
  /** Maps each file to the maximum number of tests that it may skip for this reason. */
  readonly files: Readonly<Record<string, number>>;
  /** Why `.ci/run` cannot install or arrange what is missing. */
  readonly why: string;
}

const NO_REASON = "no reason was given: see test/kit/needs.ts";
const reasonsOf = ({ skipReasons }: Skips): readonly string[] => (skipReasons.length > 0 ? skipReasons : [NO_REASON]);

/** Lists each skip reason, followed by the affected files and their counts of skipped tests. */
export function skipsText(results: readonly FileResult[]): string {
  const files = results.filter(({ skipped }) => skipped > 0);
  if (files.length === 0) return "skipped: nothing\n";
  const lines = [...new Set(files.flatMap(reasonsOf))].sort().flatMap((reason) => {
    const affected = files.filter((each) => reasonsOf(each).includes(reason));
    // Reasons are recorded per file, so the count is exact only for a file with a single reason.
    return [`  ${reason}`, ...affected.map((each) => `    ${each.file}${each.skipReasons.length > 1 ? "" : ` (${each.skipped})`}`)];
  });
  return `skipped: ${sumOf(files, "skipped")} tests\n${lines.join("\n")}\n`;
}

/** Reports skip reasons that are not allowed for the file, or more skipped tests than its reasons allow. */
export function unlistedSkips(result: Skips, allowed: readonly AllowedSkip[]): readonly string[] {
  const { file, skipped } = result;
  if (skipped === 0) return [];
  const rowOf = (reason: string) => allowed.find((row) => reason.startsWith(row.reason) && file in row.files);
  const unlisted = reasonsOf(result).filter((reason) => rowOf(reason) === undefined);
  if (unlisted.length > 0) return unlisted.map((reason) => `${file} skips tests: ${reason}`);
  const covered = [...new Set(reasonsOf(result).map(rowOf))].reduce((sum, row) => sum + (row?.files[file] ?? 0), 0);
  return skipped > covered ? [`${file} skips ${skipped} tests, and at most ${covered} are listed`] : [];
}
