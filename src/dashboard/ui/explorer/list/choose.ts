import { secondsIn, startOf } from "./ages.tsx";
import type { Column, Row } from "./rows.ts";

/** Which rows of a table are shown, in which order. */

/** All words must occur somewhere in a row. */
export function filtered(rows: readonly Row[], text: string): readonly Row[] {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  return words.length === 0 ? rows : rows.filter((row) => words.every((word) => row.text.includes(word)));
}

export interface Sort {
  readonly column: string;
  readonly isDown: boolean;
}
export const sortIn = (text: string): Sort | undefined =>
  text === "" ? undefined : { column: text.replace(/^-/, ""), isDown: text.startsWith("-") };

const NAMES = new Intl.Collator("en", { numeric: true });

export function sorted(rows: readonly Row[], columns: readonly Column[], sort: Sort | undefined): readonly Row[] {
  if (sort === undefined) return rows;
  const at = columns.findIndex(({ name }) => name === sort.column);
  const sign = sort.isDown ? -1 : 1;
  if (sort.column === "Namespace") return [...rows].sort((a, b) => sign * NAMES.compare(a.namespace, b.namespace));
  if (at < 0) return rows;
  const column = columns[at] as Column;
  // The younger, the smaller.
  const keyed = rows.map((row) => ({ row, key: -(startOf(column, row, at) ?? Number.NaN) || keyOf(row.cells[at] ?? "") }));
  return keyed.sort((a, b) => sign * compare(a.key, b.key)).map(({ row }) => row);
}
/** Numbers, ages and fractions (1/3) by their value, all others as text. */
function keyOf(cell: string): number | string {
  const number = /^-?\d+(\.\d+)?(?=$|\/\d+$| \()/.exec(cell);
  if (number !== null) return Number(number[0]);
  return secondsIn(cell) ?? cell;
}
function compare(a: number | string, b: number | string): number {
  if (typeof a === "number" && typeof b === "number") return a - b;
  if (typeof a === "string" && typeof b === "string") return NAMES.compare(a, b);
  return typeof a === "number" ? -1 : 1;
}
