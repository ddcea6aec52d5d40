import { diffLines } from "./diff.ts";
import type { Comparison } from "./playback.ts";

export interface Verdict {
  readonly same: number;
  readonly differ: number;
  readonly allowed: number;
  /** Holds a diff for each step whose output differs and is not on the allowlist. */
  readonly reports: readonly string[];
}

/** The steps that a file like differences.txt names: a line is `FILE#ID`, two spaces, and the reason. */
export function parseAllowed(text: string): ReadonlySet<string> {
  const names = text.split("\n").map((line) => line.split(/ {2,}/)[0]?.trim() ?? "");
  return new Set(names.filter((name) => name !== "" && !name.startsWith("#")));
}

/** Counts and reports the differences of one scenario. `file` is its base name, as used in the allowlist. */
export function judge(file: string, comparisons: readonly Comparison[], allowed: ReadonlySet<string>): Verdict {
  const different = comparisons.filter(({ expected, actual }) => expected.join("\n") !== actual.join("\n"));
  const failed = different.filter(({ id }) => !allowed.has(`${file}#${id}`.trim()));
  return {
    same: comparisons.length - different.length,
    differ: failed.length,
    allowed: different.length - failed.length,
    reports: failed.map((comparison) => `\n${file}#${comparison.id}  ${comparison.title}\n${diffLines(comparison)}`),
  };
}
