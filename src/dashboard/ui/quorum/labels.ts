// Lays out the labels of event marks, such as "master-1 killed", above the dashboard's latency chart.

const LABEL_ROWS = 3;
/** Label dimensions in pixels. `character` is an upper estimate of a character's width. */
export const LABEL_PX = { height: 15, character: 7.5, gap: 5 } as const;

export interface LabelPosition {
  readonly row: number;
  /** The label's horizontal extent. It is placed to the left of its mark, or to the right if there is no room on the left. */
  readonly from: number;
  readonly to: number;
}

/**
 * Places the labels so that they do not overlap. `marks` must be sorted oldest first. The marks of killed masters are placed first,
 * because the other marks are their consequences. Within each of these two groups, newer marks are placed before older ones. The
 * position of a label that does not fit is `undefined`.
 */
export function placeLabels(
  marks: readonly { readonly x: number; readonly text: string; readonly isKill?: boolean }[],
): readonly (LabelPosition | undefined)[] {
  const positions = marks.map((): LabelPosition | undefined => undefined);
  const rows = Array.from({ length: LABEL_ROWS }, (_, row) => row);
  const byPriority = [...marks.entries()].reverse().sort(([, a], [, b]) => Number(b.isKill ?? false) - Number(a.isKill ?? false));
  for (const [i, { x, text }] of byPriority) {
    const width = text.length * LABEL_PX.character + 2 * LABEL_PX.gap;
    const from = x >= width ? x - width : x;
    const to = from + width;
    const row = rows.find((candidate) => !positions.some((other) => other?.row === candidate && other.from < to && from < other.to));
    if (row !== undefined) positions[i] = { row, from, to };
  }
  return positions;
}
