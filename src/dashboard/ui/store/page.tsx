import { useState } from "preact/hooks";
import { indentJson, parseJson } from "../../../lib/base/json/index.js";
import type { KeyHistory, KeyLevel, LeaseFrame, StoreFrame } from "../../server/feed/index.js";
import { useFetchedJson } from "../parts/asked.js";
import { useFrame } from "../parts/follow.js";
import { formatAge, formatNumber, megabytes, pluralize } from "../parts/text.js";
import { query, setQuery } from "../route.js";
import "./store.css";

/** The store below the API: what is in it, key by key, and how it is doing. */
export function Page() {
  const { frame, why } = useFrame("store");
  const key = query.value.get("key") ?? "";
  return (
    <div class="store">
      <h1>Store</h1>
      {why !== "" && <p role="alert">{why}</p>}
      {frame && <Numbers frame={frame} />}
      <section aria-label="Keys">
        <h2>Keys</h2>
        <Level below="" />
      </section>
      <section aria-label="Key" class="key">
        <h2>{key || "No key is chosen"}</h2>
        {key === "" && <p class="faint">Open a folder and choose a key to see its value at each revision.</p>}
        {key !== "" && <KeyStates name={key} />}
      </section>
      <Leases />
    </div>
  );
}

function Numbers({ frame }: { readonly frame: StoreFrame }) {
  const { watches } = frame;
  const facts: readonly (readonly [string, string, string])[] = [
    [
      "Revision",
      formatNumber(frame.revision),
      frame.compactedRevision > 1 ? `history back to ${formatNumber(frame.compactedRevision)}` : "with all history",
    ],
    ["Keys", formatNumber(frame.keys), pluralize(frame.leases, "lease")],
    ["Size", megabytes(frame.bytes), `${megabytes(frame.liveBytes)} without history, of ${megabytes(frame.quotaBytes)}`],
    ["Log", megabytes(frame.walBytes), "on disk"],
    [
      "Watchers",
      formatNumber(watches.watchers),
      watches.late === 0 ? "none is behind" : `${watches.late} behind by ${pluralize(watches.pendingEvents, "change")}`,
    ],
  ];
  return (
    <dl class="numbers">
      {facts.map(([name, value, more]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>
            <b>{value}</b> <span class="faint">{more}</span>
          </dd>
        </div>
      ))}
    </dl>
  );
}

function Level({ below }: { readonly below: string }) {
  const [after, setAfter] = useState("");
  const { value, why } = useFetchedJson<KeyLevel>(`/trimast/keys?${new URLSearchParams({ below, after })}`);
  if (why !== "") return <p role="alert">{why}</p>;
  return (
    <ul class="level">
      {after !== "" && (
        <li>
          <button type="button" onClick={() => setAfter("")}>
            From the beginning
          </button>
        </li>
      )}
      {value?.entries.map((entry) => (
        <li key={entry.name}>{entry.isFolder ? <Folder {...entry} below={below} /> : <Key name={entry.name} below={below} />}</li>
      ))}
      {value?.next !== undefined && (
        <li>
          <button type="button" onClick={() => setAfter(value.next ?? "")}>
            More
          </button>
        </li>
      )}
    </ul>
  );
}
function Folder({ name, count: inside, below }: { readonly name: string; readonly count: number; readonly below: string }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <span class="mono">{name.slice(below.length)}</span> <span class="faint">{formatNumber(inside)}</span>
      </summary>
      {isOpen && <Level below={name} />}
    </details>
  );
}
const Key = ({ name, below }: { readonly name: string; readonly below: string }) => (
  <button type="button" class="quiet mono" aria-pressed={query.value.get("key") === name} onClick={() => setQuery({ key: name })}>
    {name.slice(below.length)}
  </button>
);

function KeyStates({ name }: { readonly name: string }) {
  const { value, why, again } = useFetchedJson<KeyHistory>(`/trimast/key?${new URLSearchParams({ name })}`);
  const [chosen, choose] = useState<number>();
  if (why !== "") return <p role="alert">{why}</p>;
  if (value === undefined) return null;
  const state = value.states.find((s) => s.revision === chosen) ?? value.states.at(-1);
  return (
    <>
      <p>
        <select aria-label="Revision" value={state?.revision} onChange={(event) => choose(Number(event.currentTarget.value))}>
          {[...value.states].reverse().map((s) => (
            <option key={s.revision} value={s.revision}>
              revision {s.revision}, {s.value === undefined ? "deleted" : `version ${s.version}`}
            </option>
          ))}
        </select>{" "}
        <button type="button" onClick={again}>
          Read again
        </button>
      </p>
      {state === undefined && <p>There is no such key.</p>}
      {state?.lease && <p>It ends with lease {state.lease}.</p>}
      {state?.isBinary && <p class="faint">No text: shown in base64.</p>}
      {state?.totalBytes !== undefined && <p role="status">Only the beginning is shown. The value has {state.totalBytes} bytes.</p>}
      {state?.value !== undefined && <pre>{readable(state.value)}</pre>}
    </>
  );
}
/** Indents a value that is valid JSON. It does not encode the value again, because that would turn 1.10 into 1.1. */
function readable(value: string): string {
  try {
    parseJson(value);
    return indentJson(value, "  ");
  } catch {
    return value;
  }
}

function Leases() {
  const { value, why, again } = useFetchedJson<readonly LeaseFrame[]>("/trimast/leases");
  return (
    <section aria-label="Leases" class="leases">
      <h2>Leases</h2>
      {why !== "" && <p role="alert">{why}</p>}
      {value?.length === 0 && <p class="faint">None.</p>}
      <ul>
        {value?.map(({ id, ttlSeconds, grantedSeconds, keys }) => (
          <li key={id}>
            <span class="mono">{id}</span>{" "}
            <meter min={0} max={grantedSeconds} value={Math.max(0, ttlSeconds)} aria-label={`Time left of ${id}`} /> expires in{" "}
            {formatAge(ttlSeconds * 1_000)}, {pluralize(keys.length, "key")}
          </li>
        ))}
      </ul>
      <button type="button" onClick={again}>
        Read again
      </button>
    </section>
  );
}
