import { signal } from "@preact/signals";
import { formatAge } from "../../parts/text.ts";
import type { Column, Row } from "./rows.ts";

/** Times that the server prints as ages, once. Here they go on. */

const nowMs = signal(Date.now());
setInterval(() => {
  nowMs.value = Date.now();
}, 1_000);

/** Of something else than the object itself: counted from when the row came. */
const SINCE = new Set(["Last Seen", "First Seen", "Last Schedule"]);
const SECONDS: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3_600, d: 86_400, y: 31_536_000 };

/** 1h5m: 3900. Undefined if it is no age. */
export function secondsIn(text: string): number | undefined {
  if (!/^(\d+[smhdy])+$/.test(text)) return undefined;
  const parts = text.split(/(?<=[smhdy])/).filter(Boolean);
  return parts.reduce((sum, part) => sum + Number.parseInt(part, 10) * (SECONDS[part.at(-1) as string] as number), 0);
}
/** When that was of which a cell says how long ago it was; undefined for all other cells. */
export function startOf({ name }: Column, row: Row, at: number): number | undefined {
  if (name === "Age") return Number.isNaN(row.bornMs) ? undefined : row.bornMs;
  const seconds = SINCE.has(name) ? secondsIn(row.cells[at] ?? "") : undefined;
  return seconds === undefined ? undefined : row.cameMs - seconds * 1_000;
}

/** Grows by itself, without the rest of the table. */
export const Age = ({ startMs }: { readonly startMs: number }) => <>{formatAge(nowMs.value - startMs)}</>;

export function Cell({ column, row, at }: { readonly column: Column; readonly row: Row; readonly at: number }) {
  const startMs = startOf(column, row, at);
  return startMs === undefined ? <span>{row.cells[at] ?? ""}</span> : <Age startMs={startMs} />;
}
