import { readEachKind } from "../parts/each-kind.ts";
import { discover, type Kind, pathOf } from "../parts/kinds.ts";
import { REFRESH_MS, type Read, useRead } from "../parts/read.ts";
import { Reading } from "../parts/reading.tsx";
import { sleep } from "../parts/sleep.ts";
import { formatNumber } from "../parts/text.ts";
import { listAt } from "./at-revision.ts";

interface Table {
  readonly metadata?: { readonly continue?: string };
  readonly columnDefinitions: readonly { readonly name: string; readonly type: string; readonly priority: number }[];
  readonly rows?: readonly {
    readonly cells: readonly (string | number | boolean | null)[];
    readonly object: { readonly metadata: { readonly name: string; readonly namespace?: string; readonly creationTimestamp?: string } };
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
/** The API counts these columns up to the present, even in a list of a past revision. */
const UNTIL_NOW: ReadonlySet<string> = new Set(["Age", "Duration", "Last Schedule"]);
const AGO = / \(\w+ ago\)$/;

/** Shows a namespace ("" for all) at a past revision, as `kubectl get` would have printed it then. */
export function Then({ namespace, moment }: { readonly namespace: string; readonly moment: number | undefined }) {
  const [read] = useRead(
    `${namespace}@${moment}`,
    (signal) => allAt(namespace, moment, signal),
    moment === undefined ? REFRESH_MS.slow : undefined,
  );
  const title = namespace === "" ? "All namespaces" : `Namespace ${namespace}`;
  return (
    <section aria-label={`${title} at this moment`}>
      <h2>
        {title} {moment === undefined ? "now" : `at revision ${formatNumber(moment)}`}
      </h2>
      <Reading read={read} none="There was nothing in it.">
        {(lists) =>
          lists.map((list) => <OneKind key={list.kind.id} {...list} hasNamespaces={namespace === ""} isPast={moment !== undefined} />)
        }
      </Reading>
    </section>
  );
}

function OneKind({ kind, table, hasNamespaces, isPast }: Listed & { readonly hasNamespaces: boolean; readonly isPast: boolean }) {
  const columns = table.columnDefinitions.flatMap(({ name, type, priority }, i) =>
    priority === 0 && !(isPast && (UNTIL_NOW.has(name) || type === "date")) ? [{ name, i }] : [],
  );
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
            {isPast && <th>Created</th>}
          </tr>
        </thead>
        <tbody>
          {table.rows?.map(({ cells, object }) => (
            <tr key={`${object.metadata.namespace}/${object.metadata.name}`}>
              {hasNamespaces && <td class="faint">{object.metadata.namespace}</td>}
              {columns.map(({ name, i }) => (
                <td key={name}>{isPast ? String(cells[i] ?? "").replace(AGO, "") : String(cells[i] ?? "")}</td>
              ))}
              {isPast && <td>{object.metadata.creationTimestamp && new Date(object.metadata.creationTimestamp).toLocaleString()}</td>}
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
