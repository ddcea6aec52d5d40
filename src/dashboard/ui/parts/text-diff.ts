import { diffArrays } from "diff";

/** A line or a word of two texts. A gap stands for shared ones that are left out. */
export interface DiffLine {
  readonly kind: "same" | "old" | "new" | "gap";
  readonly text: string;
}

/** The comparison takes quadratic time in the number of edits. Beyond this, the text is shown as replaced. */
const EDITS_MAX = 2_000;
const AROUND = 3;

/** Compares two texts line by line. The result is empty only if they are equal. */
export const diff = (before: string, after: string): readonly DiffLine[] => diffParts(before.split("\n"), after.split("\n"));

export function diffParts(before: string[], after: string[]): readonly DiffLine[] {
  const runs = diffArrays(before, after, { maxEditLength: EDITS_MAX }) ?? [
    { added: false, removed: true, value: before },
    { added: true, removed: false, value: after },
  ];
  return shortened(
    runs.flatMap(({ added, removed, value }) => value.map((text): DiffLine => ({ kind: added ? "new" : removed ? "old" : "same", text }))),
  );
}

/** Without what is far from any change. */
function shortened(lines: readonly DiffLine[]): readonly DiffLine[] {
  const near = new Set(
    lines.flatMap(({ kind }, i) => (kind === "same" ? [] : Array.from({ length: 2 * AROUND + 1 }, (_, k) => i + k - AROUND))),
  );
  return lines.flatMap((line, i): readonly DiffLine[] => (near.has(i) ? [line] : near.has(i - 1) ? [{ kind: "gap", text: "" }] : []));
}
