import type { ComponentChildren } from "preact";
import { useEffect, useMemo } from "preact/hooks";
import { HollowClusterNotice } from "../../parts/hollow.tsx";
import { type Kind, pathOf } from "../../parts/kinds.ts";
import { mapRead, readValue } from "../../parts/read.ts";
import { Reading } from "../../parts/reading.tsx";
import { useRights } from "../../parts/rights.ts";
import { formatNumber } from "../../parts/text.ts";
import { query, setQuery } from "../../route.ts";
import { filters, linkToNew } from "../address.ts";
import { titleOf } from "../menu.ts";
import { filtered, sorted, sortIn } from "./choose.ts";
import { Grid } from "./grid.tsx";
import { LiveTable, NO_TABLE } from "./rows.ts";

/** All objects of a kind that the filters let through. */
export function List({ kind, children }: { readonly kind: Kind; readonly children: ComponentChildren }) {
  const { namespace, labels, text } = filters.value;
  const inNamespace = kind.isNamespaced ? namespace : "";
  const table = useMemo(() => new LiveTable(pathOf(kind, inNamespace), { labelSelector: labels }), [kind, inNamespace, labels]);
  useEffect(() => () => table.close(), [table]);
  const rights = useRights({
    create: { verb: "create", group: kind.group, resource: kind.plural, ...(inNamespace && { namespace: inNamespace }) },
  });
  const read = table.shown.value;
  const { columns, rows, isWhole } = readValue(read) ?? NO_TABLE;
  const isEvents = kind.id === "events";
  const sort = query.value.get("sort") ?? (isEvents ? "Last Seen" : "");
  const ordered = useMemo(() => sorted(rows, columns, sortIn(sort)), [rows, columns, sort]);
  const shown = useMemo(() => filtered(ordered, text), [ordered, text]);
  const amount = shown.length === rows.length ? formatNumber(rows.length) : `${formatNumber(shown.length)} of ${formatNumber(rows.length)}`;
  const none = (
    <>
      {rows.length === 0 && labels === ""
        ? `No ${titleOf(kind).toLowerCase()}${inNamespace && ` in ${inNamespace}`}.`
        : "Nothing matches the filters."}{" "}
      {(text !== "" || labels !== "") && (
        <button type="button" onClick={() => setQuery({ text: undefined, labels: undefined })}>
          Clear them
        </button>
      )}
    </>
  );
  return (
    <>
      <div class="bar">
        <h1>{titleOf(kind)}</h1>
        <output class="faint">{columns.length === 0 ? "" : `${amount}${isWhole ? "" : " …"}`}</output>
        {children}
        {!isEvents && rights.has("create") && kind.verbs.has("create") && (
          <a class="button main" href={linkToNew()}>
            New
          </a>
        )}
      </div>
      {(kind.id === "pods" || kind.id === "nodes") && <HollowClusterNotice />}
      <Reading read={mapRead(read, () => shown)} none={isWhole ? none : undefined}>
        {() => (
          <Grid
            kind={kind.id}
            label={titleOf(kind)}
            columns={columns}
            rows={shown}
            hasNamespaces={kind.isNamespaced && inNamespace === ""}
          />
        )}
      </Reading>
    </>
  );
}
