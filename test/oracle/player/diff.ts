import { DIFF_INPUT_LINES_MAX, DIFF_OUTPUT_LINES_MAX } from "./limits.ts";

/** The lines that only one side has, by the longest common subsequence. */
export function diffLines(sides: { readonly expected: readonly string[]; readonly actual: readonly string[] }): string {
  const [expected, actual] = [sides.expected.slice(0, DIFF_INPUT_LINES_MAX), sides.actual.slice(0, DIFF_INPUT_LINES_MAX)];
  const width = actual.length + 1;
  const lengths = new Uint16Array((expected.length + 1) * width);
  const common = (i: number, j: number): number => lengths[i * width + j] ?? 0;
  for (let i = expected.length - 1; i >= 0; i--)
    for (let j = actual.length - 1; j >= 0; j--)
      lengths[i * width + j] = expected[i] === actual[j] ? common(i + 1, j + 1) + 1 : Math.max(common(i + 1, j), common(i, j + 1));
  const lines: string[] = [];
  for (let i = 0, j = 0; i < expected.length || j < actual.length;) {
    if (expected[i] === actual[j]) [i, j] = [i + 1, j + 1];
    else if (j < actual.length && (i === expected.length || common(i, j + 1) >= common(i + 1, j)))
      lines.push(`    got      ${actual[j++]}`);
    else lines.push(`    expected ${expected[i++]}`);
  }
  return lines.slice(0, DIFF_OUTPUT_LINES_MAX).join("\n");
}
