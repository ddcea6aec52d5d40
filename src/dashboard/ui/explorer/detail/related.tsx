import { useEffect, useMemo } from "preact/hooks";
import { encodeJson, parseJson } from "../../../../lib/base/json/index.ts";
import { type Kind, pathOf } from "../../parts/kinds.ts";
import { readValue } from "../../parts/read.ts";
import { Reading } from "../../parts/reading.tsx";
import { formatNumber } from "../../parts/text.ts";
import { linkToObject, linkToSelected } from "../address.ts";
import { Cell } from "../list/ages.tsx";
import { sorted } from "../list/choose.ts";
import { LiveTable, NO_TABLE } from "../list/rows.ts";
import { titleOf } from "../menu.ts";
import type { Selection } from "../object.ts";
import { toneOf } from "../tone.ts";

const SHOWN_ROWS = 12;

interface RelatedProps {
  readonly title?: string;
  readonly kind: Kind;
  readonly namespace: string;
  readonly selection: Selection;
  /** Only what this uid owns. */
  readonly owner?: string | undefined;
  readonly without?: readonly string[];
  /** A column; else by name. */
  readonly order?: string;
}

/** Objects that have to do with another one, as a short live table; nothing where there are none. */
export function Related({ title, kind, namespace, selection, owner, without = [], order }: RelatedProps) {
  const key = encodeJson(selection);
  const table = useMemo(() => new LiveTable(pathOf(kind, namespace), parseJson(key) as Selection), [kind, namespace, key]);
  useEffect(() => () => table.close(), [table]);
  const read = table.shown.value;
  const { columns, rows: all } = readValue(read) ?? NO_TABLE;
  const rows = owner === undefined ? all : all.filter((row) => row.owners.includes(owner));
  if (rows.length === 0 && (read.kind === "known" || read.kind === "loading")) return null;
  const ordered = sorted(rows, columns, order === undefined ? undefined : { column: order, isDown: false });
  const isEvents = kind.id === "events";
  const shown = columns.map((column, at) => ({ ...column, at })).filter((c) => c.priority === 0 && !without.includes(c.name));
  const name = title ?? titleOf(kind);
  return (
    <section aria-label={name}>
      <h3>
        {name}{" "}
        {rows.length > 0 && (
          <span class="faint">
            {rows.length > SHOWN_ROWS && `${SHOWN_ROWS} of `}
            {formatNumber(rows.length)}
          </span>
        )}
      </h3>
      <Reading read={read} />
      <div class={`scroll ${isEvents ? "wrapped" : ""}`}>
        <table>
          <thead>
            <tr>
              {shown.map((c) => (
                <th key={c.name} scope="col">
                  {c.name}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {ordered.slice(0, SHOWN_ROWS).map((row) => (
              <tr key={row.id}>
                {shown.map((c) => {
                  const text = row.cells[c.at] ?? "";
                  return (
                    <td key={c.name} class={toneOf(c.name, text)}>
                      {c.at === 0 && !isEvents ? (
                        <a href={linkToObject({ kind: kind.id, ...row })}>{text}</a>
                      ) : (
                        <Cell column={c} row={row} at={c.at} />
                      )}
                    </td>
                  );
                })}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {rows.length > SHOWN_ROWS && selection.labelSelector !== undefined && (
        <a href={linkToSelected(kind.id, namespace, selection.labelSelector)}>All {formatNumber(rows.length)}</a>
      )}
    </section>
  );
}
