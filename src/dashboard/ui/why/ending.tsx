import { useEffect, useState } from "preact/hooks";
import { fetchJson } from "../api.js";
import { knownKinds, pathOf } from "../parts/kinds.js";
import { formatAge } from "../parts/text.js";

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
  const [found, setFound] = useState<readonly EndingObject[]>();
  const [why, setWhy] = useState("");
  const look = (): void => {
    allEnding().then(setFound, (error: Error) => setWhy(error.message));
  };
  useEffect(look, []);
  return (
    <section aria-label="Objects that are ending">
      <h2>Why is this still terminating?</h2>
      {why !== "" && <p role="alert">{why}</p>}
      {found?.length === 0 && <p class="faint">No object is stuck in deletion.</p>}
      <ul class="refused">
        {found?.map(({ kind, item }) => (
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

async function allEnding(): Promise<readonly EndingObject[]> {
  const lists = await Promise.all(
    (await knownKinds()).map(async (kind) => {
      // Only namespaces say in their conditions what is left.
      const accept = kind.id === "namespaces" ? "application/json" : METADATA;
      const list = await fetchJson<{ readonly items?: readonly Item[] }>(pathOf(kind), { accept }).catch(() => undefined);
      return (list?.items ?? []).filter((item) => item.metadata.deletionTimestamp !== undefined).map((item) => ({ kind: kind.kind, item }));
    }),
  );
  return lists.flat();
}
