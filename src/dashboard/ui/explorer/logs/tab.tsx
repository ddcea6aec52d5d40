import { Component } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { look, runsIn } from "../../parts/ansi.ts";
import { readValue } from "../../parts/read.ts";
import { Reading } from "../../parts/reading.tsx";
import { formatNumber, pluralize } from "../../parts/text.ts";
import type { TabProps } from "../detail/pane.tsx";
import { usePods } from "../pods.ts";
import { type Line, Logs, STREAMS_MAX } from "./lines.ts";
import "../../parts/ansi.css";
import "./logs.css";

/** In the document; older ones are in the download, and found by the filter. */
const LINES_SHOWN_MAX = 2_000;
const HUES = 8;

/** What all containers of a workload say, as they say it. */
export function LogsTab({ kind, object }: TabProps) {
  const read = usePods(kind, object);
  const pods = readValue(read);
  const [container, setContainer] = useState("");
  const [isPrevious, setPrevious] = useState(false);
  const [hasTimes, setTimes] = useState(false);
  const [text, setText] = useState("");
  const logs = useMemo(() => new Logs({ isPrevious }), [isPrevious]);
  useEffect(() => () => logs.close(), [logs]);
  useEffect(() => logs.follow(pods ?? [], container), [logs, pods, container]);
  const names = [
    ...new Set(pods?.flatMap(({ spec }) => [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].map((c) => c.name))),
  ];
  const hues = useHues();
  const matching = useMemo(() => matches(logs.lines.value, text, container), [logs.lines.value, text, container]);
  const streams = (pods?.length ?? 0) * (container === "" ? names.length : 1);
  return (
    <div class="tall">
      <div class="tools">
        <input
          type="search"
          aria-label="Filter lines"
          placeholder="Filter lines"
          value={text}
          onInput={(e) => setText(e.currentTarget.value)}
        />
        {names.length > 1 && (
          <select aria-label="Container" value={container} onChange={(e) => setContainer(e.currentTarget.value)}>
            <option value="">All containers</option>
            {names.map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        )}
        <Switch text="Times" isOn={hasTimes} turn={setTimes} />
        <Switch text="Before restart" isOn={isPrevious} turn={setPrevious} />
        <button type="button" onClick={() => logs.clear()}>
          Clear
        </button>
        <button type="button" disabled={matching.length === 0} onClick={() => download(object.metadata.name, matching)}>
          Download
        </button>
      </div>
      <Reading read={read} none="No pods." />
      <Refusals logs={logs} />
      {streams > STREAMS_MAX && (
        <p class="faint">
          The first {STREAMS_MAX} of {formatNumber(streams)} containers are followed.
        </p>
      )}
      <Lines
        lines={matching.slice(-LINES_SHOWN_MAX)}
        hues={hues}
        hasTimes={hasTimes}
        podFrom={sharedStart(pods?.map(({ metadata }) => metadata.name) ?? [])}
        hasContainers={names.length > 1 && container === ""}
      />
      <p class="faint" role="status">
        {matching.length === 0
          ? read.kind === "known" && read.value.length > 0 && logs.refused.value.size === 0 && "No lines yet."
          : `${pluralize(matching.length, "line")}${matching.length > LINES_SHOWN_MAX ? `, the newest ${formatNumber(LINES_SHOWN_MAX)} are shown` : ""}`}
      </p>
    </div>
  );
}

function Switch({ text, isOn, turn }: { readonly text: string; readonly isOn: boolean; readonly turn: (on: boolean) => void }) {
  return (
    <label class="switch">
      <input type="checkbox" checked={isOn} onChange={(e) => turn(e.currentTarget.checked)} /> {text}
    </label>
  );
}
function Refusals({ logs }: { readonly logs: Logs }) {
  const refused = [...logs.refused.value];
  const [first] = refused;
  if (first === undefined) return null;
  const more = refused.length > 1 ? ` (and ${refused.length - 1} more)` : "";
  return <p class="warn">{`${first[0]}: ${first[1]}${more}`}</p>;
}

function matches(lines: readonly Line[], text: string, container: string): readonly Line[] {
  const wanted = text.toLowerCase();
  if (wanted === "" && container === "") return lines;
  return lines.filter(
    (line) => (container === "" || line.container === container) && (line.text.toLowerCase().includes(wanted) || line.pod.includes(wanted)),
  );
}

/** web-1, web-2: 4. All of it where there is one pod. */
function sharedStart(names: readonly string[]): number {
  const [first = "", ...others] = names;
  if (others.length === 0) return first.length;
  let shared = 0;
  while (shared < first.length && others.every((name) => name[shared] === first[shared])) shared++;
  return first.lastIndexOf("-", shared - 1) + 1;
}

/** A pod keeps its colour while the page is open. */
function useHues(): (pod: string) => number {
  const given = useRef(new Map<string, number>());
  return (pod) => {
    const known = given.current.get(pod) ?? given.current.size % HUES;
    given.current.set(pod, known);
    return known;
  };
}

interface LinesProps {
  readonly lines: readonly Line[];
  readonly hues: (pod: string) => number;
  readonly hasTimes: boolean;
  /** Letters that the names of all pods begin with, and that are left out. */
  readonly podFrom: number;
  readonly hasContainers: boolean;
}
/** Follows the newest line until one scrolls up. */
function Lines({ lines, hues, ...shown }: LinesProps) {
  const box = useRef<HTMLDivElement>(null);
  const isAtEnd = useRef(true);
  const look = (): void => {
    const { scrollTop = 0, scrollHeight = 0, clientHeight = 0 } = box.current ?? {};
    isAtEnd.current = scrollTop + clientHeight > scrollHeight - 30;
  };
  useLayoutEffect(() => {
    if (isAtEnd.current && box.current) box.current.scrollTop = box.current.scrollHeight;
  });
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, by keyboard too.
    <div class="lines mono" ref={box} onScroll={look} role="log" aria-live="off" aria-label="Lines" tabIndex={0}>
      {lines.map((line) => (
        <Entry key={line.id} line={line} hue={hues(line.pod)} {...shown} />
      ))}
    </div>
  );
}

type EntryProps = Omit<LinesProps, "lines" | "hues"> & { readonly line: Line; readonly hue: number };
/** Lines never change, and there are many. */
class Entry extends Component<EntryProps> {
  override shouldComponentUpdate({ hasTimes, podFrom, hasContainers }: EntryProps): boolean {
    const { props } = this;
    return hasTimes !== props.hasTimes || podFrom !== props.podFrom || hasContainers !== props.hasContainers;
  }
  render({ line, hue, hasTimes, podFrom, hasContainers }: EntryProps) {
    const from = [line.pod.slice(podFrom), ...(hasContainers ? [line.container] : [])].join(" ").trim();
    return (
      <div>
        {hasTimes && !Number.isNaN(line.atMs) && <time>{new Date(line.atMs).toISOString().slice(11, 23)} </time>}
        {from !== "" && (
          <b class={`hue-${hue}`} title={line.pod}>
            {from}{" "}
          </b>
        )}
        {runsIn(line.text).map((run, i) => (
          <span key={i} {...look(run.style)}>
            {run.text}
          </span>
        ))}
      </div>
    );
  }
}

function download(name: string, lines: readonly Line[]): void {
  const times = (line: Line): string => (Number.isNaN(line.atMs) ? "" : `${new Date(line.atMs).toISOString()} `);
  const text = lines.map((line) => `${times(line)}${line.pod} ${line.container} ${line.text}\n`);
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob(text, { type: "text/plain" }));
  link.download = `${name}.log`;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 10_000);
}
