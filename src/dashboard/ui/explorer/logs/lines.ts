import { signal } from "@preact/signals";
import { feed } from "../../feed.ts";
import { Lines, withQuery } from "../../parts/live.ts";
import type { ContainerStatus, Pod } from "../object.ts";

/** Logs of many containers in one, by time. */

/** Log streams of a page, which may follow 64 topics. */
export const STREAMS_MAX = 40;
export const LINES_KEPT_MAX = 20_000;
/** From each container, when it begins. */
const TAIL_LINES = { all: 2_000, least: 50, most: 1_000 } as const;
const SHOW_MS = 100;

export interface Line {
  readonly id: number;
  readonly pod: string;
  readonly container: string;
  readonly atMs: number;
  readonly text: string;
}
interface Stream {
  readonly pod: string;
  readonly container: string;
  readonly namespace: string;
  /** The time of its newest line as it was written, and how many lines have the same. */
  last: { readonly at: string; readonly count: number };
  /** Lines up to this one come again, since logs can only be asked for by the second. */
  known: Stream["last"];
  unfollow: () => void;
}

export class Logs {
  readonly lines = signal<readonly Line[]>([]);
  /** Why a container has no log, by its name. */
  readonly refused = signal<ReadonlyMap<string, string>>(new Map());
  readonly #streams = new Map<string, Stream>();
  readonly #isPrevious: boolean;
  #kept: Line[] = [];
  #next = 1;
  #timer = 0;

  constructor({ isPrevious }: { readonly isPrevious: boolean }) {
    this.#isPrevious = isPrevious;
  }

  /** Follows the containers of these pods. Those that restarted are followed again; what pods said that are gone stays. */
  follow(pods: readonly Pod[], container: string): void {
    const wanted = pods.flatMap((pod) =>
      containersOf(pod)
        .filter(({ name }) => container === "" || name === container)
        .map((c) => ({ pod, ...c })),
    );
    const chosen = wanted.slice(0, STREAMS_MAX);
    const tail = Math.max(TAIL_LINES.least, Math.min(TAIL_LINES.most, Math.floor(TAIL_LINES.all / Math.max(1, chosen.length))));
    const keys = new Set<string>();
    for (const { pod, name, starts } of chosen) {
      const key = `${pod.metadata.uid}/${name}`;
      const run = `${key}/${starts}`;
      keys.add(run);
      if (this.#streams.has(run)) continue;
      const before = this.#streams.get(`${key}/${starts - 1}`);
      const { name: podName, namespace = "" } = pod.metadata;
      const stream: Stream = { pod: podName, container: name, namespace, last: before?.last ?? NONE, known: NONE, unfollow: () => {} };
      this.#streams.set(run, stream);
      this.#open(stream, tail);
    }
    for (const [key, stream] of this.#streams) if (!keys.has(key)) this.#drop(key, stream);
  }
  close(): void {
    clearTimeout(this.#timer);
    for (const [key, stream] of this.#streams) this.#drop(key, stream);
  }
  clear(): void {
    this.#kept = [];
    this.lines.value = [];
  }
  #drop(key: string, stream: Stream): void {
    stream.unfollow();
    this.#streams.delete(key);
  }

  #open(stream: Stream, tail: number): void {
    const { pod, container, namespace, last } = stream;
    stream.known = last;
    stream.last = NONE;
    const name = `${pod}/${container}`;
    const since = last.at === "" ? { tailLines: String(tail) } : { sinceTime: secondOf(last.at) };
    const run = this.#isPrevious ? { previous: "true" } : { follow: "true" };
    const path = withQuery(`/api/v1/namespaces/${namespace}/pods/${pod}/log`, { container, timestamps: "true", ...run, ...since });
    const lines = new Lines();
    stream.unfollow = feed.follow(
      "get",
      { path },
      {
        data: (bytes) => {
          for (const line of lines.push(bytes)) this.#add(stream, line);
          this.#soon();
        },
        end: (code, message) => {
          if (code >= 400) this.refused.value = new Map(this.refused.value).set(name, message);
        },
        moved: () => {
          stream.unfollow();
          this.#open(stream, tail);
        },
      },
    );
  }

  #add(stream: Stream, line: string): void {
    const [, at = stream.last.at, text = line] = STAMPED.exec(line) ?? [];
    stream.last = { at, count: at === stream.last.at ? stream.last.count + 1 : 1 };
    if (isKnown(stream)) return;
    const { pod, container } = stream;
    const entry = { id: this.#next++, pod, container, atMs: Date.parse(at), text: text.replace(/\r$/, "") };
    let place = this.#kept.length;
    while (place > 0 && (this.#kept[place - 1] as Line).atMs > entry.atMs) place--;
    if (place === this.#kept.length) this.#kept.push(entry);
    else this.#kept.splice(place, 0, entry);
  }

  #soon(): void {
    if (this.#timer !== 0) return;
    this.#timer = window.setTimeout(() => {
      this.#timer = 0;
      if (this.#kept.length > LINES_KEPT_MAX) this.#kept = this.#kept.slice(-LINES_KEPT_MAX);
      this.lines.value = [...this.#kept];
    }, SHOW_MS);
  }
}

const NONE = { at: "", count: 0 } as const;
const STAMPED = /^(\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:\d\d)) (.*)$/s;
const secondOf = (at: string): string => `${new Date(at).toISOString().slice(0, 19)}Z`;
function isKnown({ last, known }: Stream): boolean {
  if (known.at === "" || last.at === "") return false;
  return last.at === known.at ? last.count <= known.count : Date.parse(last.at) < Date.parse(known.at);
}

/** Containers that have begun, with how often. */
function containersOf({ spec, status }: Pod): readonly { readonly name: string; readonly starts: number }[] {
  const statuses = new Map<string, ContainerStatus>(
    [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].map((s) => [s.name, s]),
  );
  return [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].flatMap(({ name }) => {
    const now = statuses.get(name);
    const isFirst = now?.state?.["waiting"] !== undefined && now.lastState?.["terminated"] === undefined;
    return isFirst ? [] : [{ name, starts: now?.restartCount ?? 0 }];
  });
}
