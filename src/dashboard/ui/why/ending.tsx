import { fetchJson } from "../api.ts";
import { readEachKind } from "../parts/each-kind.ts";
import { discover, pathOf } from "../parts/kinds.ts";
import { REFRESH_MS, type Read, readValue, useRead } from "../parts/read.ts";
import { Reading } from "../parts/reading.tsx";
import { formatAge } from "../parts/text.ts";

interface Metadata {
  readonly namespace?: string;
  readonly name: string;
  readonly deletionTimestamp?: string;
  readonly finalizers?: readonly string[];
}
interface Condition {
  readonly type: string;
  readonly status: string;
  readonly message?: string;
}
interface Item {
  readonly metadata: Metadata;
  readonly status?: { readonly conditions?: readonly Condition[] };
  readonly spec?: { readonly finalizers?: readonly string[] };
}
interface EndingObject {
  readonly kind: string;
  readonly item: Item;
}
const METADATA = "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io,application/json";

/** Objects that were deleted and are still there, with what holds them. */
export function Ending() {
  const [read, look] = useRead("ending", readEnding, REFRESH_MS.costly);
  return (
    <section aria-label="Objects that are ending">
      <h2>Why is this still terminating?</h2>
      <Reading read={read} none="No object is stuck in deletion." />
      <ul class="refused">
        {readValue(read)?.map(({ kind, item }) => (
          <li key={`${kind} ${item.metadata.namespace} ${item.metadata.name}`}>
            <b>
              {kind} {item.metadata.namespace ? `${item.metadata.namespace}/` : ""}
              {item.metadata.name}
            </b>{" "}
            for {formatAge(Date.now() - Date.parse(item.metadata.deletionTimestamp ?? ""))}
            {reasonsOf(item).map((reason) => (
              <span key={reason}>{reason}</span>
            ))}
          </li>
        ))}
      </ul>
      <button type="button" onClick={look}>
        Look again
      </button>
    </section>
  );
}

function reasonsOf({ metadata, status, spec }: Item): readonly string[] {
  const finalizers = [...(metadata.finalizers ?? []), ...(spec?.finalizers ?? [])];
  const told = (status?.conditions ?? []).flatMap(({ type, status: is, message }) =>
    is === "True" && /Remaining|Failure/.test(type) && message ? [message] : [],
  );
  const waits = finalizers.map((f) => `waits for whoever removes the finalizer ${f}`);
  return waits.length + told.length === 0 ? ["its pods have not ended yet, or its grace period has not"] : [...told, ...waits];
}

/** The kinds are discovered each time, because one may have been defined since the page was opened. */
async function readEnding(signal: AbortSignal): Promise<Read<readonly EndingObject[]>> {
  return readEachKind(await discover(), async (kind) => {
    // Only namespaces say in their conditions what is left.
    const accept = kind.id === "namespaces" ? "application/json" : METADATA;
    const { items = [] } = await fetchJson<{ readonly items?: readonly Item[] }>(pathOf(kind), { accept, signal });
    return { items: items.filter((item) => item.metadata.deletionTimestamp !== undefined).map((item) => ({ kind: kind.kind, item })) };
  });
}
