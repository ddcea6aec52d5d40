import { useEffect, useState } from "preact/hooks";
import { fetchJson } from "../api.js";
import { type Kind, knownKinds, pathOf } from "../parts/kinds.js";
import { formatNumber } from "../parts/text.js";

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

/** Shows a namespace ("" for all) at a past revision, as `kubectl get` would have printed it then. */
export function Then({ namespace, moment }: { readonly namespace: string; readonly moment: number | undefined }) {
  const [lists, setLists] = useState<readonly Listed[]>();
  const [why, setWhy] = useState("");
  useEffect(() => {
    const stop = new AbortController();
    // The slider passes many moments on its way.
    const settled = setTimeout(() => {
      allAt(namespace, moment, stop.signal).then(
        (all) => {
          setLists(all);
          setWhy("");
        },
        (error: Error) => stop.signal.aborted || setWhy(error.message),
      );
    }, SETTLED_MS);
    return () => {
      clearTimeout(settled);
      stop.abort();
    };
  }, [namespace, moment]);
  const title = namespace === "" ? "All namespaces" : `Namespace ${namespace}`;
  if (why !== "") return <p role="alert">{why}</p>;
  return (
    <section aria-label={`${title} at this moment`}>
      <h2>
        {title} {moment === undefined ? "now" : `at revision ${formatNumber(moment)}`}
      </h2>
      {lists === undefined && <progress aria-label="Loading" />}
      {lists?.length === 0 && <p class="faint">There was nothing in it.</p>}
      {lists?.map((list) => (
        <OneKind key={list.kind.id} {...list} hasNamespaces={namespace === ""} />
      ))}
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

async function allAt(namespace: string, moment: number | undefined, signal: AbortSignal): Promise<readonly Listed[]> {
  const query = `?limit=${ROWS_MAX}${moment === undefined ? "" : `&resourceVersion=${moment}&resourceVersionMatch=Exact`}`;
  const wanted = (await knownKinds()).filter((kind) => kind.isNamespaced && !LEFT_OUT.has(kind.plural));
  const lists = await Promise.all(
    wanted.map(async (kind) => {
      const asked = fetchJson<Table>(`${pathOf(kind, namespace)}${query}`, { accept: TABLE, signal });
      // Kinds that the user may not read, or that came later, are left out.
      return { kind, table: await asked.catch((error: Error) => (signal.aborted ? Promise.reject(error) : undefined)) };
    }),
  );
  return lists.filter((list): list is Listed => (list.table?.rows?.length ?? 0) > 0);
}
