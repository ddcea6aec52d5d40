import { encodeText } from "../syntax/byte-string.ts";
import type { Output } from "./output.ts";

export interface Table {
  readonly headings: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/** Draws a table with centred headings and cells that are aligned to the right. */
export function writeTable(out: Output, { headings, rows }: Table): void {
  const cells = rows.map((row) => row.map((cell) => cell.trim()));
  const widths = headings.map((heading, column) => Math.max(heading.length, ...cells.map((row) => row[column]?.length ?? 0)));
  const rule = ([left, middle, right]: string): void =>
    out.line(encodeText(`${left}${widths.map((width) => "─".repeat(width + 2)).join(middle)}${right}`));
  const line = (row: readonly string[], align: (cell: string, width: number) => string): void =>
    out.line(encodeText(`│ ${widths.map((width, column) => align(row[column] ?? "", width)).join(" │ ")} │`));

  rule("┌┬┐");
  line(headings, (cell, width) => cell.padStart(Math.floor((width + cell.length) / 2)).padEnd(width));
  if (rows.length > 0) rule("├┼┤");
  for (const row of cells) line(row, (cell, width) => cell.padStart(width));
  rule("└┴┘");
}

export function writeRows(out: Output, { rows }: Table): void {
  for (const row of rows) out.line(encodeText(row.join(", ")));
}
