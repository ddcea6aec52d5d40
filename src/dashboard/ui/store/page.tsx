import { useMemo, useState } from "preact/hooks";
import { indentJson, parseJson } from "../../../lib/base/json/index.ts";
import { FEED_LIMITS, type KeyHistory, type KeyLevel, type KeyState, type LeaseFrame, type StoreFrame } from "../../server/feed/index.ts";
import { feed } from "../feed.ts";
import { useFrame } from "../parts/follow.ts";
import { knownUnless, mapRead, readValue, useJson } from "../parts/read.ts";
import { Reading } from "../parts/reading.tsx";
import { formatAge, formatNumber, megabytes, pluralize } from "../parts/text.ts";
import { query, setQuery } from "../route.ts";
import "./store.css";

/** Indentation grows with the square of the nesting, and a browser takes seconds to lay out megabytes. */
const INDENTED_CHARS_MAX = 1024 * 1024;

/** The store below the API: what is in it, key by key, and how it is doing. */
export function Page() {
  const read = useFrame("store");
  const key = query.value.get("key") ?? "";
  return (
    <div class="store">
      <h1>Store</h1>
      <Reading read={read}>{(frame) => <Numbers frame={frame} />}</Reading>
      <section aria-label="Keys">
        <h2>Keys</h2>
        <Level below="" />
      </section>
      <section aria-label="Key" class="key">
        <h2>{key || "No key is chosen"}</h2>
        {key === "" && <p class="faint">Open a folder and choose a key to see its value at each revision.</p>}
        {key !== "" && <KeyStates key={key} name={key} />}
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
    ["Log", megabytes(frame.walBytes), `on the disk of ${feed.master.value}`],
    [
      `Watchers of ${feed.master.value}`,
      formatNumber(watches.watchers),
      watches.late === 0
        ? "none is behind"
        : `${watches.late} behind${watches.revisionsBehind ? ` by up to ${pluralize(watches.revisionsBehind, "revision")}` : ""}`,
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
  const [from, setFrom] = useState("");
  const [read] = useJson<KeyLevel>(`/trimast/keys?${new URLSearchParams({ below, from })}`);
  const next = readValue(read)?.next;
  return (
    <>
      {from !== "" && (
        <button type="button" onClick={() => setFrom("")}>
          From the beginning
        </button>
      )}
      <Reading read={mapRead(read, ({ entries }) => entries)} none="No keys.">
        {(entries) => (
          <ul class="level">
            {entries.map((entry) => (
              <li key={entry.name}>{entry.isFolder ? <Folder {...entry} below={below} /> : <Key name={entry.name} below={below} />}</li>
            ))}
          </ul>
        )}
      </Reading>
      {next !== undefined && (
        <button type="button" onClick={() => setFrom(next)}>
          More
        </button>
      )}
    </>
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
    {name.slice(below.length) || `${name} itself`}
  </button>
);

function KeyStates({ name }: { readonly name: string }) {
  const [read] = useJson<KeyHistory>(`/trimast/key?${new URLSearchParams({ name })}`, {
    lacks: ({ earlierStates }) => earlierStates > 0 && `${pluralize(earlierStates, "earlier revision")} not listed.`,
  });
  const [chosen, choose] = useState<number>();
  return (
    <Reading read={mapRead(read, ({ states }) => states)} none="There is no such key.">
      {(states) => {
        const state = states.find((s) => s.revision === chosen) ?? (states.at(-1) as KeyState);
        return (
          <>
            <select aria-label="Revision" value={state.revision} onChange={(event) => choose(Number(event.currentTarget.value))}>
              {states.toReversed().map((s) => (
                <option key={s.revision} value={s.revision}>
                  revision {s.revision}, {s.value === undefined ? "deleted" : `version ${s.version}`}
                </option>
              ))}
            </select>
            <StoredValue state={state} />
          </>
        );
      }}
    </Reading>
  );
}

function StoredValue({ state: { value, bytes = 0, lease, isBinary, isCut, isEncrypted } }: { readonly state: KeyState }) {
  const [isRaw, setRaw] = useState(false);
  const shown = useMemo(() => (value === undefined || isRaw || isBinary ? value : readable(value)), [value, isRaw, isBinary]);
  if (shown === undefined) return null;
  return (
    <>
      <p>
        {pluralize(bytes, "byte")}
        {isBinary && ", which are not readable text, and are shown in base64"}
        {lease !== "" && `. The key ends with lease ${lease}`}.{" "}
        {!isBinary && !isEncrypted && (
          <label>
            <input type="checkbox" checked={isRaw} onChange={(event) => setRaw(event.currentTarget.checked)} /> Raw
          </label>
        )}
      </p>
      <Reading read={knownUnless(shown, isCut && "Only the beginning is shown.")}>{(text) => <pre>{text}</pre>}</Reading>
    </>
  );
}
/** Indents a value that is valid JSON. It does not encode the value again, because that would turn 1.10 into 1.1. */
function readable(value: string): string {
  try {
    parseJson(value);
    const indented = indentJson(value, "  ");
    return indented.length > INDENTED_CHARS_MAX ? value : indented;
  } catch {
    return value;
  }
}

function Leases() {
  const [read] = useJson<readonly LeaseFrame[]>("/trimast/leases", {
    lacks: ({ length }) => length >= FEED_LIMITS.LEASES_MAX && `Only the first ${length} are listed.`,
  });
  return (
    <section aria-label="Leases" class="leases">
      <h2>Leases</h2>
      <Reading read={read} none="None." />
      <ul>
        {readValue(read)?.map(({ id, ttlSeconds, grantedSeconds, keys }) => (
          <li key={id}>
            <span class="mono">{id}</span>{" "}
            <meter min={0} max={grantedSeconds} value={Math.max(0, ttlSeconds)} aria-label={`Time left of ${id}`} /> expires in{" "}
            {formatAge(ttlSeconds * 1_000)}, {pluralize(keys.length, "key")}
          </li>
        ))}
      </ul>
    </section>
  );
}
