import { useRef } from "preact/hooks";
import { isClusterComponent } from "../../../faults/table/index.ts";
import type { RequestRow, RequestsFrame, SeenRequest } from "../../server/feed/index.ts";
import { knownUnless } from "../parts/read.ts";
import { Reading } from "../parts/reading.tsx";
import { useRequests } from "../parts/requests.ts";
import { formatNumber } from "../parts/text.ts";
import { linkTo, linkToClient } from "../route.ts";
import "./requests.css";

const SHOWN_MAX = 100;

/** What is asked of the API, and how long it takes. */
export function Page() {
  const read = useRequests();
  return (
    <div class="requests">
      <header>
        <h1>Requests</h1>
        <p class="faint">
          Each master counts from its own start, and times are those of the slowest master. By user, with watches and conduct:{" "}
          <a href={linkTo("clients")}>Clients</a>
        </p>
      </header>
      <Reading read={read}>{(frame) => <Requests key={frame.unknown?.join()} frame={frame} isComplete={read.kind === "known"} />}</Reading>
    </div>
  );
}

function Requests({ frame, isComplete }: { readonly frame: RequestsFrame; readonly isComplete: boolean }) {
  const rates = useRates(frame);
  const rows = [...frame.rows].sort((a, b) => rates(b) - rates(a) || b.count - a.count);
  return (
    <>
      <Seen title="Refused" requests={frame.refused} isComplete={isComplete} />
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
      <Seen title="Slowest" requests={frame.slowest} isComplete={isComplete} />
    </>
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
const SPAN = 3;

interface SeenProps {
  readonly title: string;
  readonly requests: readonly SeenRequest[];
  readonly isComplete: boolean;
}

function Seen({ title, requests, isComplete }: SeenProps) {
  const lacks = requests.length > SHOWN_MAX && `These are the first ${SHOWN_MAX} of ${requests.length}.`;
  return (
    <section aria-label={title}>
      <h2>{title}</h2>
      <Reading read={knownUnless(requests, lacks)} none={isComplete ? "None." : undefined} />
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the list must be focusable so that the keyboard can scroll it. */}
      <ol class="seen" tabIndex={0}>
        {requests.slice(0, SHOWN_MAX).map((r) => (
          <li key={`${r.atMs} ${r.path} ${r.tookMs}`}>
            <span class="faint">{new Date(r.atMs).toLocaleTimeString()}</span> <b class={r.code >= 400 ? "bad" : ""}>{r.code}</b>{" "}
            {r.tookMs.toFixed(1)} ms{" "}
            <span class="mono">
              {r.method} {r.path}
            </span>{" "}
            <User name={r.user} />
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
