const LABEL_ROWS = 3;
/** `character` is an upper estimate for the chart's font. */
export const LABEL_PX = { high: 15, character: 7.5, gap: 5 } as const;

export interface LabelPlace {
  readonly row: number;
  /** The label's extent. It ends at its mark, or begins there if the chart's left edge is too near. */
  readonly from: number;
  readonly to: number;
}

/**
 * Places the labels of marks, which are given oldest first, so that none overlaps another. Kills have priority, because the other marks
 * are their consequences, and then newer marks. A label that does not fit gets `undefined`.
 */
export function placeLabels(
  marks: readonly { readonly x: number; readonly text: string; readonly isKill?: boolean }[],
): readonly (LabelPlace | undefined)[] {
  const places = marks.map((): LabelPlace | undefined => undefined);
  const rows = Array.from({ length: LABEL_ROWS }, (_, row) => row);
  const byRank = [...marks.entries()].reverse().sort(([, a], [, b]) => Number(b.isKill ?? false) - Number(a.isKill ?? false));
  for (const [i, { x, text }] of byRank) {
    const width = text.length * LABEL_PX.character + 2 * LABEL_PX.gap;
    const from = x >= width ? x - width : x;
    const to = from + width;
    const row = rows.find((one) => !places.some((other) => other?.row === one && other.from < to && from < other.to));
    if (row !== undefined) places[i] = { row, from, to };
  }
  return places;
}
