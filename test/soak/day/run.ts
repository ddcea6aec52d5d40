import { setMaxListeners } from "node:events";
import { TestApi } from "../../kit/api.ts";
import { until } from "../../kit/until.ts";
import { ACTORS, type Actor, type Day } from "./actors.ts";
import { CONTAINER_ACTORS } from "./containers.ts";
import { hourlyGrowth, type Point } from "./slope.ts";
import { MEASURES, type Measure, type Usage, usageOf } from "./usage.ts";

export interface DayOptions {
  readonly durationMs: number;
  readonly sampleMs: number;
  /** A master dies so often, and is started again. */
  readonly killMs: number;
  /** Archive of the image `test:1`: its pods run in containers. Without it all nodes are hollow. */
  readonly image?: string;
  readonly progress?: (line: string) => void;
  /** Ends the day early, with a report of what there was of it. */
  readonly signal?: AbortSignal;
}
export interface Sample {
  readonly minute: number;
  readonly usage: Readonly<Record<string, Usage>>;
  /** Of the requests since the last sample. */
  readonly requests: number;
  readonly medianMs: number;
  readonly slowestMs: number;
}
export interface DayReport {
  readonly samples: readonly Sample[];
  /** Rounds that ended well, by actor. */
  readonly rounds: Readonly<Record<string, number>>;
  readonly failures: readonly string[];
}

/** Rounds that a slow machine has not ended: what more would begin is left out. */
const ROUNDS_AT_ONCE_MAX = 20;
const FAILURES_MAX = 20;

/** Plays a day of a cluster of three masters that is in use, and measures what its processes take. */
export async function playDay({ durationMs, sampleMs, killMs, image, progress = () => {}, signal }: DayOptions): Promise<DayReport> {
  const containers = image === undefined ? [] : ["--runtime", "containers", "--images", image];
  const actors = image === undefined ? ACTORS : [...ACTORS, ...CONTAINER_ACTORS];
  const api = await TestApi.start(3, { loops: true, nodes: 3, up: containers });
  const over = new AbortController();
  setMaxListeners(0, over.signal);
  if (signal?.aborted) over.abort();
  signal?.addEventListener("abort", () => over.abort());
  const times: number[] = [];
  const [rounds, failures, samples]: [Record<string, number>, string[], Sample[]] = [{}, [], []];
  const began = performance.now();
  const minute = (): number => (performance.now() - began) / 60_000;
  const day: Day = {
    api,
    pause: (ms) => paused(ms, over.signal),
    ask: async (method, path, body) => {
      const from = performance.now();
      // Connections end with their master; clients ask again.
      const answer = await until(`${method} ${path}`, () => api.request(method, path, body));
      times.push(performance.now() - from);
      return answer;
    },
  };
  const note = (what: string, error: unknown): void => {
    if (!over.signal.aborted && failures.length < FAILURES_MAX) failures.push(`${minute().toFixed(1)} min, ${what}: ${String(error)}`);
  };
  const measure = async (): Promise<void> => {
    const sorted = times.splice(0).sort((a, b) => a - b);
    const [requests, medianMs, slowestMs] = [sorted.length, sorted[sorted.length >> 1] ?? 0, sorted.at(-1) ?? 0];
    const sample = { minute: minute(), usage: await usageOf(api), requests, medianMs, slowestMs };
    samples.push(sample);
    progress(sampleText(sample));
  };
  try {
    const lanes = actors.map((actor) => repeat(actor, day, over.signal, { rounds, note }));
    const others = [
      every(sampleMs, over.signal, () => measure().catch((error: unknown) => note("a measurement", error))),
      every(killMs, over.signal, () => killOne(api).catch((error: unknown) => note("a killed master", error))),
    ];
    await paused(durationMs, over.signal);
    over.abort();
    await Promise.all([...lanes, ...others]);
    await measure();
    return { samples, rounds, failures };
  } finally {
    over.abort();
    await api.stop();
  }
}

async function killOne(api: TestApi): Promise<void> {
  await api.killLeader();
  await api.trimast("start", "--all");
}

async function every(ms: number, signal: AbortSignal, act: () => Promise<void>): Promise<void> {
  for (await paused(ms, signal); !signal.aborted; await paused(ms, signal)) await act();
}

async function repeat(
  actor: Actor,
  day: Day,
  signal: AbortSignal,
  { rounds, note }: { readonly rounds: Record<string, number>; note(what: string, error: unknown): void },
): Promise<void> {
  const open = new Set<Promise<void>>();
  rounds[actor.name] = 0;
  for (let round = 0; !signal.aborted; round++) {
    if (open.size < ROUNDS_AT_ONCE_MAX) {
      const acted = actor.act(day, round).then(
        () => {
          rounds[actor.name] = (rounds[actor.name] ?? 0) + 1;
        },
        (error: unknown) => note(actor.name, error),
      );
      open.add(acted);
      void acted.then(() => open.delete(acted));
    }
    await paused(actor.everyMs, signal);
  }
  await Promise.all(open);
}

/** Until then, or until the day is over. */
const paused = (ms: number, signal: AbortSignal): Promise<void> =>
  new Promise((done) => {
    if (signal.aborted) return done();
    const end = (): void => {
      clearTimeout(timer);
      signal.removeEventListener("abort", end);
      done();
    };
    const timer = setTimeout(end, ms);
    signal.addEventListener("abort", end);
  });

const shown = (value: number | undefined): string => (value === undefined ? "-" : value.toFixed(0)).padStart(10);
const row = (cells: readonly (number | undefined)[]): string => cells.map(shown).join("");
const HEAD = `${"process".padEnd(16)}${MEASURES.map((m) => m.padStart(10)).join("")}`;

function sampleText({ minute, usage, requests, medianMs, slowestMs }: Sample): string {
  const lines = Object.entries(usage).map(([name, of]) => `${name.padEnd(16)}${row(MEASURES.map((m) => of[m]))}`);
  const times = `${requests} requests, median ${medianMs.toFixed(0)} ms, slowest ${slowestMs.toFixed(0)} ms`;
  return [`minute ${minute.toFixed(1)}: ${times}`, HEAD, ...lines].join("\n");
}

/** How much more each process takes after an hour, by the last half of its life. One that was killed began anew. */
export function growthOf(samples: readonly Sample[]): Readonly<Record<string, Readonly<Partial<Record<Measure, number>>>>> {
  const names = new Set(samples.flatMap(({ usage }) => Object.keys(usage)));
  const pointsOf = (name: string, measure: Measure): readonly Point[] => {
    const last = samples.findLast(({ usage }) => usage[name] !== undefined)?.usage[name]?.pid;
    return samples.flatMap(({ minute, usage }) => {
      const { pid, [measure]: value } = usage[name] ?? {};
      return value === undefined || pid !== last ? [] : [{ minute, value }];
    });
  };
  return Object.fromEntries(
    [...names].map((name) => [name, Object.fromEntries(MEASURES.map((m) => [m, hourlyGrowth(pointsOf(name, m))]))]),
  );
}

export function dayText({ samples, rounds, failures }: DayReport): string {
  const growth = Object.entries(growthOf(samples)).map(([name, of]) => `${name.padEnd(16)}${row(MEASURES.map((m) => of[m]))}`);
  const done = Object.entries(rounds).map(([name, count]) => `${count} ${name}`);
  return ["growth an hour, by the last half of each process's life", HEAD, ...growth, `rounds: ${done.join(", ")}`, ...failures].join("\n");
}
