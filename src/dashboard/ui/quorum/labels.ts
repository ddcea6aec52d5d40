const LABEL_ROWS = 3;
/** `character` is an upper estimate for the chart's font. */
export const LABEL_PX = { high: 15, character: 7.5, gap: 5 } as const;

export interface LabelPlace {
  readonly row: number;
  /** The label's extent. It ends at its mark, or begins there if the chart's left edge is too near. */
  readonly from: number;
  readonly to: number;
}

/** Places the labels of marks, given oldest first, so that none covers another. Newer ones win; one without room gets `undefined`. */
export function placeLabels(marks: readonly { readonly x: number; readonly text: string }[]): readonly (LabelPlace | undefined)[] {
  const places: (LabelPlace | undefined)[] = [];
  const rows = Array.from({ length: LABEL_ROWS }, (_, row) => row);
  for (const { x, text } of [...marks].reverse()) {
    const width = text.length * LABEL_PX.character + 2 * LABEL_PX.gap;
    const from = x >= width ? x - width : x;
    const to = from + width;
    const row = rows.find((one) => !places.some((other) => other?.row === one && other.from < to && from < other.to));
    places.unshift(row === undefined ? undefined : { row, from, to });
  }
  return places;
}
