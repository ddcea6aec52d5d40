import { useRef, useState } from "preact/hooks";
import { isClusterComponent } from "../../../faults/table/index.js";
import type { RequestRow, RequestsFrame, SeenRequest } from "../../server/feed/index.js";
import { useFrame } from "../parts/follow.js";
import { formatNumber } from "../parts/text.js";
import { linkTo, linkToClient } from "../route.js";
import { curlOf, kubectlOf } from "./commands.js";
import "./requests.css";

const SHOWN_MAX = 40;

/** What is asked of the API, and how long it takes: of the master that serves this page. */
export function Page() {
  const { frame, why } = useFrame("requests");
  const rates = useRates(frame);
  if (frame === undefined) return <p role="status">{why}</p>;
  const rows = [...frame.rows].sort((a, b) => rates(b) - rates(a) || b.count - a.count).slice(0, SHOWN_MAX);
  return (
    <div class="requests">
      <header>
        <h1>Requests</h1>
        <p class="faint">
          Of the master that serves this page. By user, with watches and conduct: <a href={linkTo("clients")}>Clients</a>
        </p>
      </header>
      <section aria-label="By verb and kind">
        <h2>By verb and kind</h2>
        <div class="scroll">
          <table>
            <thead>
              <tr>
                <th>Verb</th>
                <th>Kind</th>
                <th class="number">Rate</th>
                <th class="number">Total</th>
                <th class="number">Refused</th>
                <th class="number">Median</th>
                <th class="number">99th percentile</th>
              </tr>
            </thead>
            <tbody>
              {rows.map((row) => (
                <tr key={`${row.verb} ${row.resource}`}>
                  <td>{row.verb}</td>
                  <th scope="row">{row.resource}</th>
                  <td class="number">{rates(row) === 0 ? "" : `${rates(row).toFixed(1)}/s`}</td>
                  <td class="number">{formatNumber(row.count)}</td>
                  <td class="number">{row.errors === 0 ? "" : formatNumber(row.errors)}</td>
                  <td class="number">{row.p50Ms.toFixed(1)} ms</td>
                  <td class="number">{row.p99Ms.toFixed(1)} ms</td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      </section>
      <Seen title="Slowest" requests={frame.slowest} />
      <Seen title="Refused" requests={frame.refused.slice(0, SHOWN_MAX)} />
    </div>
  );
}

/** Requests a second over the last few frames. */
function useRates(frame: RequestsFrame | undefined): (row: RequestRow) => number {
  const frames = useRef<readonly RequestsFrame[]>([]);
  if (frame !== undefined && frames.current.at(-1) !== frame) frames.current = [...frames.current.slice(-SPAN), frame];
  const first = frames.current[0];
  const seconds = ((frame?.atMs ?? 0) - (first?.atMs ?? 0)) / 1_000;
  const before = new Map(first?.rows.map((row) => [`${row.verb} ${row.resource}`, row.count]));
  return (row) => (seconds <= 0 ? 0 : Math.max(0, row.count - (before.get(`${row.verb} ${row.resource}`) ?? 0)) / seconds);
}
const SPAN = 12;

function Seen({ title, requests }: { readonly title: string; readonly requests: readonly SeenRequest[] }) {
  return (
    <section aria-label={title}>
      <h2>{title}</h2>
      {requests.length === 0 && <p class="faint">None.</p>}
      <ol class="seen">
        {requests.map((r) => (
          <li key={`${r.atMs} ${r.path} ${r.tookMs}`}>
            <span class="faint">{new Date(r.atMs).toLocaleTimeString()}</span> <b class={r.code >= 400 ? "bad" : ""}>{r.code}</b>{" "}
            {r.tookMs.toFixed(1)} ms{" "}
            <span class="mono">
              {r.method} {r.path}
            </span>{" "}
            <User name={r.user} /> <Copy request={r} />
            {r.message !== "" && <span class="message">{r.message}</span>}
          </li>
        ))}
      </ol>
    </section>
  );
}

const User = ({ name }: { readonly name: string }) =>
  name === "" || isClusterComponent(name) ? (
    <span class="faint">{name}</span>
  ) : (
    <a href={linkToClient(name)} title="Its watches and conduct">
      {name}
    </a>
  );

function Copy({ request }: { readonly request: SeenRequest }) {
  const [copied, setCopied] = useState("");
  const copy = (name: string, text: string): void =>
    void navigator.clipboard.writeText(text).then(
      () => setCopied(`${name} copied`),
      () => setCopied(text),
    );
  const kubectl = kubectlOf(request);
  return (
    <span class="copy">
      {kubectl !== undefined && (
        <button type="button" class="quiet" onClick={() => copy("kubectl", kubectl)}>
          kubectl
        </button>
      )}
      <button type="button" class="quiet" onClick={() => copy("curl", curlOf(request))}>
        curl
      </button>
      <span role="status">{copied}</span>
    </span>
  );
}
