import { isClusterComponent } from "../../../faults/table/index.ts";
import type { SeenRequest } from "../../server/feed/index.ts";
import { knownUnless, mapRead, REFRESH_MS, type Read, readValue, useJson } from "../parts/read.ts";
import { Reading } from "../parts/reading.tsx";
import { useRequests } from "../parts/requests.ts";
import { query, setQuery } from "../route.ts";
import { Ending } from "./ending.tsx";
import { PodPlaces } from "./places.tsx";
import "./why.css";

interface Pods {
  readonly metadata?: { readonly continue?: string };
  readonly items?: readonly {
    readonly metadata: { readonly namespace: string; readonly name: string };
    readonly status?: { readonly phase?: string };
  }[];
}
const WRITES: ReadonlySet<string> = new Set(["POST", "PUT", "PATCH", "DELETE"]);
const REFUSED_SHOWN = 10;
const WAITING_SHOWN = 100;

/** Why things are as they are: pods without a node, objects that do not end, writes that were refused. */
export function Page() {
  const [waiting] = useJson<Pods>(`/api/v1/pods?fieldSelector=spec.nodeName=,status.phase=Pending&limit=${WAITING_SHOWN}`, {
    lacks: ({ metadata }) => metadata?.continue && `These are the first ${WAITING_SHOWN}, and more pods may wait.`,
    refreshMs: REFRESH_MS.slow,
  });
  const pod = query.value.get("pod") ?? "";
  return (
    <div class="why">
      <h1>Why</h1>
      <section aria-label="Where a pod may run">
        <h2>Why is this pod there, or nowhere?</h2>
        <form
          onSubmit={(event) => {
            event.preventDefault();
            setQuery({ pod: String(new FormData(event.currentTarget).get("pod")).trim() });
          }}
        >
          <label>
            Namespace/pod <input name="pod" defaultValue={pod} key={pod} placeholder="default/web-0" list="waiting" />
          </label>
          <datalist id="waiting">
            {readValue(waiting)?.items?.map(({ metadata }) => (
              <option key={metadata.namespace + metadata.name} value={`${metadata.namespace}/${metadata.name}`} />
            ))}
          </datalist>{" "}
          <button type="submit">Explain</button>
        </form>
        <Waiting pods={waiting} />
        {pod !== "" && <PodPlaces pod={pod} />}
      </section>
      <Ending />
      <Refused />
    </div>
  );
}

const Waiting = ({ pods }: { readonly pods: Read<Pods> }) => (
  <Reading read={mapRead(pods, ({ items = [] }) => items)} none="No pod waits for a node.">
    {(items) => (
      <ul class="waiting" aria-label="Pods that wait for a node">
        {items.map(({ metadata: { namespace, name } }) => (
          <li key={`${namespace}/${name}`}>
            <button type="button" onClick={() => setQuery({ pod: `${namespace}/${name}` })}>
              {namespace}/{name}
            </button>
          </li>
        ))}
      </ul>
    )}
  </Reading>
);

/** Controllers lose races all the time, and try again. Requests lists those refusals too. */
const isRoutine = ({ user, code }: SeenRequest): boolean => isClusterComponent(user) && (code === 404 || code === 409);

function Refused() {
  const read = mapRead(useRequests(), ({ refused }) => refused.filter((r) => WRITES.has(r.method) && !isRoutine(r)));
  const all = readValue(read) ?? [];
  const writes = all.slice(0, REFUSED_SHOWN);
  const lacks = all.length > REFUSED_SHOWN && `These are the newest ${REFUSED_SHOWN} of ${all.length}. Requests lists more.`;
  return (
    <section aria-label="Refused writes">
      <h2>Why was this refused?</h2>
      <Reading
        read={read.kind === "known" ? knownUnless(all, lacks) : read}
        none="No write was refused lately, apart from races among controllers."
      />
      <ul class="refused">
        {writes.map((r) => (
          <li key={`${r.atMs} ${r.path}`}>
            <b>{r.message || `status ${r.code}`}</b>
            <span class="faint">
              {new Date(r.atMs).toLocaleTimeString()}, {r.user}, {r.method} <span class="mono">{r.path.split("?")[0]}</span>
            </span>
          </li>
        ))}
      </ul>
    </section>
  );
}
