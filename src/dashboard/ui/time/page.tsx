import { useEffect, useState } from "preact/hooks";
import type { Change } from "../../server/history/index.ts";
import { Reading } from "../parts/reading.tsx";
import { query, setQuery } from "../route.ts";
import { Changes } from "./changes.tsx";
import { firstFrom, followHistory, history, type LoadedHistory, namespaces } from "./history.ts";
import { ObjectThen } from "./object.tsx";
import { Then } from "./then.tsx";
import { Timeline } from "./timeline.tsx";
import "./time.css";

/** These are the field managers of system components. A change whose writer is unknown may be a person's. */
const LOOPS = /^(?:kube-(?:controller-manager|scheduler|apiserver)|kubelet|trimast(?!-dashboard).*)$/;

/** The whole cluster at any revision that the store still knows. */
export function Page() {
  useEffect(followHistory, []);
  return (
    <div class="time">
      <h1>Time machine</h1>
      <Reading read={history.value}>{(all) => <Moments all={all} />}</Reading>
    </div>
  );
}

function Moments({ all }: { readonly all: LoadedHistory }) {
  const [chosen, choose] = useState<Change>();
  const [at, namespace, text, people] = ["at", "ns", "q", "people"].map((name) => query.value.get(name) ?? "") as [
    string,
    string,
    string,
    string,
  ];
  const moment = at === "" ? undefined : Math.min(all.newest, Math.max(1, Number(at) || all.newest));
  const fits = (c: Change): boolean =>
    (namespace === "" || c.namespace === namespace) &&
    (people === "" || !LOOPS.test(c.by)) &&
    (text === "" || `${c.kind} ${c.name} ${c.by}`.toLowerCase().includes(text.toLowerCase()));
  const shown = all.changes.filter(fits);
  return (
    <>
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
      <div class="sides">
        <Changes changes={shown.slice(0, firstFrom(shown, (moment ?? all.newest) + 1))} choose={choose} />
        <Then namespace={namespace} moment={moment} />
      </div>
      {chosen && <ObjectThen change={chosen} close={() => choose(undefined)} />}
    </>
  );
}
