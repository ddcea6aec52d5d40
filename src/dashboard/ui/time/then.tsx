import { readEachKind } from "../parts/each-kind.ts";
import { discover, type Kind, pathOf } from "../parts/kinds.ts";
import { type Read, useRead } from "../parts/read.ts";
import { Reading } from "../parts/reading.tsx";
import { sleep } from "../parts/sleep.ts";
import { formatNumber } from "../parts/text.ts";
import { listAt } from "./at-revision.ts";

interface Table {
  readonly metadata?: { readonly continue?: string };
  readonly columnDefinitions: readonly { readonly name: string; readonly priority: number }[];
  readonly rows?: readonly {
    readonly cells: readonly (string | number | boolean | null)[];
    readonly object: { readonly metadata: { readonly name: string; readonly namespace?: string } };
  }[];
}
interface Listed {
  readonly kind: Kind;
  readonly table: Table;
}
const TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io";
/** What fills a page and tells little of a moment. */
const LEFT_OUT = new Set(["events", "leases", "endpointslices", "controllerrevisions"]);
const SETTLED_MS = 150;
const ROWS_MAX = 100;
const REFRESH_MS = 3_000;

/** Shows a namespace ("" for all) at a past revision, as `kubectl get` would have printed it then. */
export function Then({ namespace, moment }: { readonly namespace: string; readonly moment: number | undefined }) {
  const [read] = useRead(
    `${namespace}@${moment}`,
    (signal) => allAt(namespace, moment, signal),
    moment === undefined ? REFRESH_MS : undefined,
  );
  const title = namespace === "" ? "All namespaces" : `Namespace ${namespace}`;
  return (
    <section aria-label={`${title} at this moment`}>
      <h2>
        {title} {moment === undefined ? "now" : `at revision ${formatNumber(moment)}`}
      </h2>
      <Reading read={read} none="There was nothing in it.">
        {(lists) => lists.map((list) => <OneKind key={list.kind.id} {...list} hasNamespaces={namespace === ""} />)}
      </Reading>
    </section>
  );
}

function OneKind({ kind, table, hasNamespaces }: Listed & { readonly hasNamespaces: boolean }) {
  const columns = table.columnDefinitions.flatMap(({ name, priority }, i) => (priority === 0 ? [{ name, i }] : []));
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, by keyboard too.
    <div class="scroll" tabIndex={0}>
      <table>
        <caption>
          {kind.kind}
          {table.metadata?.continue && `, the first ${ROWS_MAX}`}
        </caption>
        <thead>
          <tr>
            {hasNamespaces && <th>Namespace</th>}
            {columns.map(({ name }) => (
              <th key={name}>{name}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {table.rows?.map(({ cells, object }) => (
            <tr key={`${object.metadata.namespace}/${object.metadata.name}`}>
              {hasNamespaces && <td class="faint">{object.metadata.namespace}</td>}
              {columns.map(({ name, i }) => (
                <td key={name}>{String(cells[i] ?? "")}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

async function allAt(namespace: string, moment: number | undefined, signal: AbortSignal): Promise<Read<readonly Listed[]>> {
  // The slider passes many moments on its way.
  await sleep(SETTLED_MS);
  signal.throwIfAborted();
  // Kinds without `watch`, such as metrics, are not stored, and have no history.
  const wanted = (await discover()).filter((kind) => kind.isNamespaced && kind.verbs.has("watch") && !LEFT_OUT.has(kind.plural));
  return readEachKind(wanted, async (kind) => {
    const table = await listAt<Table>(pathOf(kind, namespace), { limit: String(ROWS_MAX) }, moment, { accept: TABLE, signal });
    return { items: table.rows?.length ? [{ kind, table }] : [] };
  });
}
