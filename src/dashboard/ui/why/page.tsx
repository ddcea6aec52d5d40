import type { SeenRequest } from "../../server/feed/index.js";
import { type Asked, useFetchedJson } from "../parts/asked.js";
import { useFrame } from "../parts/follow.js";
import { query, setQuery } from "../route.js";
import { Ending } from "./ending.jsx";
import { PodPlaces } from "./places.jsx";
import "./why.css";

interface Pods {
  readonly items?: readonly {
    readonly metadata: { readonly namespace: string; readonly name: string };
    readonly status?: { readonly phase?: string };
  }[];
}
const WRITES: ReadonlySet<string> = new Set(["POST", "PUT", "PATCH", "DELETE"]);
const REFUSED_SHOWN = 10;

/** Why things are as they are: pods without a node, objects that do not end, writes that were refused. */
export function Page() {
  const waiting = useFetchedJson<Pods>("/api/v1/pods?fieldSelector=spec.nodeName=,status.phase=Pending&limit=100");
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
            {waiting.value?.items?.map(({ metadata }) => (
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

function Waiting({ pods }: { readonly pods: Asked<Pods> }) {
  if (pods.why !== "") return <p role="alert">{pods.why}</p>;
  if (pods.value === undefined) return <p class="faint">Loading …</p>;
  const { items = [] } = pods.value;
  if (items.length === 0) return <p class="faint">No pod waits for a node.</p>;
  return (
    <ul class="waiting" aria-label="Pods that wait for a node">
      {items.map(({ metadata: { namespace, name } }) => (
        <li key={`${namespace}/${name}`}>
          <button type="button" onClick={() => setQuery({ pod: `${namespace}/${name}` })}>
            {namespace}/{name}
          </button>
        </li>
      ))}
    </ul>
  );
}

function Refused() {
  const { frame, why } = useFrame("requests");
  const writes = (frame?.refused ?? [])
    .filter((r: SeenRequest) => WRITES.has(r.method) && r.message !== "" && r.code !== 409)
    .slice(0, REFUSED_SHOWN);
  return (
    <section aria-label="Refused writes">
      <h2>Why was this refused?</h2>
      {why !== "" && <p role="alert">{why}</p>}
      {frame !== undefined && writes.length === 0 && <p class="faint">The master that serves this page has refused no write lately.</p>}
      <ul class="refused">
        {writes.map((r) => (
          <li key={`${r.atMs} ${r.path}`}>
            <b>{r.message}</b>
            <span class="faint">
              {new Date(r.atMs).toLocaleTimeString()}, {r.user}, {r.method} <span class="mono">{r.path.split("?")[0]}</span>
            </span>
          </li>
        ))}
      </ul>
    </section>
  );
}
