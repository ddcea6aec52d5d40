import { useEffect, useState } from "preact/hooks";
import type { Change } from "../../server/history/index.js";
import { query, setQuery } from "../route.js";
import { Changes } from "./changes.jsx";
import { failure, firstFrom, followHistory, known, namespaces } from "./history.js";
import { ObjectThen } from "./object.jsx";
import { Then } from "./then.jsx";
import { Timeline } from "./timeline.jsx";
import "./time.css";

/** Field managers of system components. */
const LOOPS = /^(?:kube-(?:controller-manager|scheduler|apiserver)|kubelet|trimast.*|)$/;

/** The whole cluster at any revision that the store still knows. */
export function Page() {
  const [chosen, choose] = useState<Change>();
  useEffect(followHistory, []);
  const all = known.value;
  if (all === undefined) return <p role="status">{failure.value || "Reading the store's history …"}</p>;
  const [at, namespace, text, people] = ["at", "ns", "q", "people"].map((name) => query.value.get(name) ?? "") as [
    string,
    string,
    string,
    string,
  ];
  const moment = at === "" ? undefined : Math.min(all.newest, Math.max(all.oldest, Number(at) || all.newest));
  const fits = (c: Change): boolean =>
    (namespace === "" || c.namespace === namespace) &&
    (people === "" || !LOOPS.test(c.by)) &&
    (text === "" || `${c.kind} ${c.name} ${c.by}`.toLowerCase().includes(text.toLowerCase()));
  const shown = all.changes.filter(fits);
  return (
    <div class="time">
      <h1>Time machine</h1>
      <form class="filters" onSubmit={(event) => event.preventDefault()}>
        <label>
          Namespace{" "}
          <select value={namespace} onChange={(event) => setQuery({ ns: event.currentTarget.value })}>
            <option value="">all</option>
            {namespaces.value.map((n) => (
              <option key={n}>{n}</option>
            ))}
          </select>
        </label>
        <label>
          Kind, name or writer <input type="search" value={text} onInput={(event) => setQuery({ q: event.currentTarget.value })} />
        </label>
        <label>
          <input
            type="checkbox"
            checked={people !== ""}
            onChange={(event) => setQuery({ people: event.currentTarget.checked ? "1" : undefined })}
          />{" "}
          Hide changes by controllers, the scheduler and nodes
        </label>
      </form>
      <Timeline
        loadedHistory={all}
        visibleChanges={shown}
        selectedRevision={moment ?? all.newest}
        onSelect={(revision) => setQuery({ at: revision?.toString() })}
      />
      {failure.value !== "" && <p role="alert">{failure.value}</p>}
      <div class="sides">
        <Changes changes={shown.slice(0, firstFrom(shown, (moment ?? all.newest) + 1))} choose={choose} />
        <Then namespace={namespace} moment={moment} />
      </div>
      {chosen && <ObjectThen change={chosen} close={() => choose(undefined)} />}
    </div>
  );
}
