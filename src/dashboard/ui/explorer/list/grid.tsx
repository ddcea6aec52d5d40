import { Component } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { scaledPx, textScale } from "../../parts/text-scale.ts";
import { useWidth, useWindow } from "../../parts/windowed.ts";
import { query, setQuery } from "../../route.ts";
import { linkToObject, objectShown } from "../address.ts";
import { toneOf } from "../tone.ts";
import { Age, startOf } from "./ages.tsx";
import { type Sort, sortIn } from "./choose.ts";
import type { Column, Row } from "./rows.ts";

// These lengths, and the widths of columns, hold for the usual size of text.
const ROW_PX = 32;
/** Of a cell with its padding. */
const CELL_PX = { least: 56, most: 340, name: 460, nameLeast: 225, padding: 30 } as const;
/** A list narrower than this has room for only two or three columns. */
const PHONE_PX = 400;
/** Enough rows to know how wide a column is. */
const MEASURED_ROWS = 400;

interface Shown extends Column {
  readonly px: number;
  readonly text: (row: Row) => string;
  /** For ages, which go on. */
  readonly startMs: (row: Row) => number | undefined;
}
export interface GridProps {
  readonly kind: string;
  readonly label: string;
  readonly columns: readonly Column[];
  readonly rows: readonly Row[];
  readonly hasNamespaces: boolean;
}

/** A table of any length: rows out of sight are not made. Arrows move in it, Enter opens. */
export function Grid({ kind, label, columns, rows, hasNamespaces }: GridProps) {
  const box = useRef<HTMLDivElement>(null);
  const width = useWidth(box) / textScale.value;
  const rowPx = scaledPx(ROW_PX);
  const shown = useMemo(() => columnsFor(columns, rows, hasNamespaces, width), [columns, rows, hasNamespaces, width]);
  const { first, end } = useWindow(box, rows.length, rowPx);
  const { current, press } = useArrows(box, rows, rowPx);
  const open = objectShown.value;
  const sort = sortIn(query.value.get("sort") ?? "");
  // One link is made, and its middle replaced for each row.
  const [before = "", after = ""] = linkToObject({ kind, namespace: "*", name: "*" }).split("*/*");
  return (
    <div class="grid" ref={box} style={{ "--row-height": `${rowPx}px` }}>
      <div style={{ height: `${(rows.length + 1) * rowPx}px` }}>
        <table
          aria-label={label}
          aria-rowcount={rows.length + 1}
          style={{ marginTop: `${first * rowPx}px`, minWidth: `${scaledPx(shown.reduce((sum, c) => sum + c.px, 0))}px` }}
        >
          <colgroup>
            {shown.map((c) => (
              <col key={c.name} style={{ width: `${scaledPx(c.px)}px` }} />
            ))}
          </colgroup>
          <thead>
            <tr aria-rowindex={1}>
              {shown.map((c) => (
                <Head key={c.name} column={c} sort={sort} />
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.slice(first, end).map((row, i) => (
              <Line
                key={row.id}
                row={row}
                index={first + i}
                columns={shown}
                href={`${before}${encodeURIComponent(row.namespace || "-")}/${encodeURIComponent(row.name)}${after}`}
                isOpen={open !== undefined && open.name === row.name && open.namespace === row.namespace}
                isCurrent={first + i === current}
                press={press}
              />
            ))}
          </tbody>
        </table>
      </div>
    </div>
  );
}

interface LineProps {
  readonly row: Row;
  readonly index: number;
  readonly columns: readonly Shown[];
  readonly href: string;
  readonly isOpen: boolean;
  readonly isCurrent: boolean;
  readonly press: (event: KeyboardEvent) => void;
}
/** Made anew only when something of it changed: while one scrolls, most rows stay. */
class Line extends Component<LineProps> {
  override shouldComponentUpdate(next: LineProps): boolean {
    const { row, index, columns, href, isOpen, isCurrent } = this.props;
    const isSame = next.row === row && next.index === index && next.columns === columns && next.href === href;
    return !isSame || next.isOpen !== isOpen || next.isCurrent !== isCurrent;
  }
  render({ row, index, columns, href, isOpen, isCurrent }: LineProps) {
    return (
      <tr aria-rowindex={index + 2}>
        {columns.map((column, at) => {
          const text = column.text(row);
          const startMs = column.startMs(row);
          const shown = startMs === undefined ? text : <Age startMs={startMs} />;
          return (
            <td key={column.name} class={toneOf(column.name, text)} title={column.px === CELL_PX.most ? text : undefined}>
              {at > 0 ? (
                shown
              ) : (
                <a
                  href={href}
                  tabIndex={isCurrent ? 0 : -1}
                  data-row={index}
                  aria-current={isOpen ? "true" : undefined}
                  onKeyDown={(event) => this.props.press(event)}
                >
                  {shown}
                </a>
              )}
            </td>
          );
        })}
      </tr>
    );
  }
}
function Head({ column, sort }: { readonly column: Shown; readonly sort: Sort | undefined }) {
  const isSorted = sort?.column === column.name;
  const next = !isSorted ? column.name : sort.isDown ? undefined : `-${column.name}`;
  return (
    <th scope="col" aria-sort={isSorted ? (sort.isDown ? "descending" : "ascending") : undefined}>
      <button type="button" class="quiet" title={column.description || undefined} onClick={() => setQuery({ sort: next })}>
        {column.name}
        {isSorted && <span aria-hidden="true">{sort.isDown ? " ↓" : " ↑"}</span>}
      </button>
    </th>
  );
}

/** The server's columns with their widths; those of `kubectl get -o wide` as far as there is room for them. */
function columnsFor(columns: readonly Column[], rows: readonly Row[], hasNamespaces: boolean, widthPx: number): readonly Shown[] {
  const sample = rows.slice(0, MEASURED_ROWS);
  const sized = columns.map((column, at): Shown => {
    const text = (row: Row): string => row.cells[at] ?? "";
    const longest = longestOf(sample.map((row) => row.cells[at] ?? ""));
    return {
      ...column,
      text,
      startMs: (row) => startOf(column, row, at),
      px: widthOf([column.name, longest], at === 0 ? Math.min(CELL_PX.name, Math.max(CELL_PX.nameLeast, widthPx / 2)) : CELL_PX.most),
    };
  });
  const always = sized.filter(({ priority }) => priority === 0);
  if (hasNamespaces) {
    const px = widthOf(["Namespace", longestOf(sample.map((row) => row.namespace))], CELL_PX.most);
    always.splice(1, 0, {
      name: "Namespace",
      type: "string",
      description: "",
      priority: 0,
      px,
      text: (row) => row.namespace,
      startMs: () => undefined,
    });
  }
  if (widthPx < PHONE_PX) return withStatusInSight(always, widthPx);
  let roomPx = widthPx - always.reduce((sum, { px }) => sum + px, 0);
  const says = (c: Shown): boolean => sample.some((row) => !["", "<none>"].includes(c.text(row)));
  const more = sized.filter((column) => {
    if (column.priority === 0 || roomPx < column.px || !says(column)) return false;
    roomPx -= column.px;
    return true;
  });
  return [...always, ...more];
}
/** On a phone, the status follows the name, which is truncated so that both are visible without scrolling. */
function withStatusInSight(columns: readonly Shown[], widthPx: number): readonly Shown[] {
  const [first, ...others] = columns;
  const status = others.find(({ name }) => name === "Status");
  if (first === undefined || status === undefined) return columns;
  const px = Math.min(first.px, Math.max(widthPx / 2, widthPx - status.px));
  return [{ ...first, px }, status, ...others.filter((column) => column !== status)];
}
const longestOf = (texts: readonly string[]): string =>
  texts.reduce((longest, text) => (text.length > longest.length ? text : longest), "");

const pen = document.createElement("canvas").getContext("2d");
function widthOf(texts: readonly string[], mostPx: number): number {
  if (pen === null) return mostPx;
  // Names are in this weight, so others have room to spare.
  pen.font = "600 14px system-ui, sans-serif";
  const px = Math.max(...texts.map((text) => (pen as CanvasRenderingContext2D).measureText(text).width));
  return Math.min(mostPx, Math.max(CELL_PX.least, Math.ceil(px) + CELL_PX.padding));
}

/** One row takes the focus; the keys of a list move it, also to rows that are not made yet. */
function useArrows(box: { readonly current: HTMLElement | null }, rows: readonly Row[], rowPx: number) {
  const [current, move] = useState(0);
  // The row is kept here, because the effect of an earlier render may run after a key was pressed.
  const wanted = useRef<number | undefined>(undefined);
  useEffect(() => {
    if (wanted.current === undefined) return;
    const link = box.current?.querySelector<HTMLElement>(`[data-row="${wanted.current}"]`);
    if (!link) return;
    wanted.current = undefined;
    link.focus({ preventScroll: true });
  });
  const press = (event: KeyboardEvent): void => {
    const element = box.current;
    const from = Number((event.target as HTMLElement).dataset["row"] ?? Number.NaN);
    if (element === null || Number.isNaN(from)) return;
    const page = Math.max(1, Math.floor(element.clientHeight / rowPx) - 2);
    const steps: Readonly<Record<string, number>> = {
      ArrowDown: 1,
      ArrowUp: -1,
      PageDown: page,
      PageUp: -page,
      Home: -rows.length,
      End: rows.length,
    };
    const step = steps[event.key];
    if (step === undefined || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    const to = Math.max(0, Math.min(rows.length - 1, from + step));
    wanted.current = to;
    move(to);
    // Below the head, which stays.
    const top = to * rowPx;
    if (top < element.scrollTop) element.scrollTop = top;
    else if (top + 2 * rowPx > element.scrollTop + element.clientHeight) element.scrollTop = top + 2 * rowPx - element.clientHeight;
  };
  return { current: Math.min(current, Math.max(0, rows.length - 1)), press };
}
