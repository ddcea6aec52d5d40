import { type ApiSystem, type Called, call, made, startOurs, startPeer, within } from "./api-systems.ts";
import { type Heard, openWatchers } from "./api-watchers.ts";
import { loadHttp, type Shape } from "./h2load.ts";
import { listsBench } from "./lists.ts";
import { alternate, type BenchOptions, warmUp } from "./options.ts";
import { median, type Percentiles, percentiles, type Row } from "./table.ts";

const SHAPE: Shape = { connections: 10, streams: 10 };
const MAPS = "/api/v1/namespaces/default/configmaps";
/** Of the list that is read whole, and how many are made at a time. */
const LISTED = 12_000;
const LISTED_SHORT = 300;
const AT_ONCE = 40;
/** Objects that are added while it is watched how late timers run. */
const ADDED = 100_000;
const map = (name: Record<string, string>): object => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: name,
  data: { value: "v".repeat(256) },
});

/** Three masters, one of which is asked, and a kube-apiserver beside three etcds. */
export async function apiBench(options: BenchOptions): Promise<Row[]> {
  const { apiPeerBinary, peerBinary } = options;
  const startOther = apiPeerBinary && peerBinary ? () => startPeer(apiPeerBinary, peerBinary) : undefined;
  const lists = await listsBench(options);
  const first = await newClusters({ ours: () => startOurs("whole"), peer: startOther }, options);
  const rows = await within(
    () => startOurs("api"),
    (ours) => (startOther ? within(startOther, (peer) => measured({ ours, peer }, options)) : measured({ ours, peer: undefined }, options)),
  );
  return [...first, ...rows, ...lists];
}

type Start = () => Promise<ApiSystem>;

/** Creations in a new cluster: in rounds, on one connection each. */
const ROUND = { shape: { connections: 1, streams: 50 }, requests: 1_000, seconds: 30 } as const;
const ROUNDS = 4;

/** All that a test or a CI job sees: a new cluster for each run. */
export async function newClusters(
  starts: { readonly ours: Start; readonly peer: Start | undefined },
  options: Pick<BenchOptions, "pairs" | "progress">,
): Promise<Row[]> {
  const runs = await alternate(starts, options.pairs, (start) => within(start, firstRounds));
  options.progress("new clusters");
  return [
    rowOf("from the command to ready", "ms", runs, (run) => run.readyMs),
    rowOf("from the command to 1,000 objects", "ms", runs, (run) => run.filledMs),
    rowOf("the first 1,000 creations", "ms", runs, (run) => run.firstMs),
    rowOf("the fourth 1,000", "ms", runs, (run) => run.lastMs),
  ];
}
async function firstRounds(side: ApiSystem) {
  const firstMs = await roundMs(side);
  const filledMs = performance.now() - side.startedMs;
  let lastMs = firstMs;
  for (let round = 1; round < ROUNDS; round++) lastMs = await roundMs(side);
  return { readyMs: side.readyMs - side.startedMs, filledMs, firstMs, lastMs };
}
async function roundMs(side: ApiSystem): Promise<number> {
  const { succeeded, perSecond } = await loadHttp({ ...requestOf(side, "create"), ...ROUND });
  if (succeeded !== ROUND.requests) throw new Error(`${succeeded} of ${ROUND.requests} creations succeeded`);
  return (succeeded / perSecond) * 1_000;
}

interface Sides {
  readonly ours: ApiSystem;
  readonly peer: ApiSystem | undefined;
}
async function measured(sides: Sides, options: BenchOptions): Promise<Row[]> {
  const both = [sides.ours, ...(sides.peer ? [sides.peer] : [])];
  for (const side of both) made(await call(side, "POST", MAPS, map({ name: "one" })));
  const watched = await watchersOf(sides, options);
  const rows = [...watched, ...(await loaded(sides, options, "get")), ...(await loaded(sides, options, "create"))];
  const count = options.keys < LISTED ? LISTED_SHORT : LISTED;
  for (const side of both) await fill(side, count);
  const path = "/api/v1/namespaces/bench-list/configmaps";
  const runs = await alternate(sides, options.pairs, (side) => medianListMs(side, path));
  options.progress("list");
  const lag = await lagOf(sides.ours, options.keys < LISTED ? LISTED_SHORT : ADDED);
  options.progress("lag");
  return [...rows, lag, { name: `list of ${count}`, unit: "ms", better: "lower", ours: runs.ours, peer: runs.peer }];
}

/** Single lists differ by a factor of two, and the first ones are the slowest. */
const LISTS = 9;
async function medianListMs(side: ApiSystem, path: string): Promise<number> {
  const timesMs: number[] = [];
  while (timesMs.length < LISTS) {
    const from = performance.now();
    made(await call(side, "GET", path));
    timesMs.push(performance.now() - from);
  }
  return median(timesMs);
}

type Load = "get" | "create";
function requestOf(side: ApiSystem, what: Load) {
  const headers = [`authorization: Bearer ${side.token}`, "content-type: application/json"];
  const url = `${side.server}${MAPS}`;
  return what === "get"
    ? { headers, url: `${url}/one` }
    : { headers, url, body: Buffer.from(JSON.stringify(map({ generateName: "bench-" }))) };
}
type Loaded = Percentiles & { readonly perSecond: number };
async function load(side: ApiSystem, what: Load, seconds: number): Promise<Loaded> {
  const result = await loadHttp({ ...requestOf(side, what), shape: SHAPE, seconds, wantsTimes: true });
  if (result.failed > 0 || !(result.succeeded > 0)) throw new Error(`${what}: ${result.succeeded} succeeded, ${result.failed} failed`);
  return { perSecond: result.perSecond, ...percentiles(result.timesMs ?? []) };
}

interface Runs<T> {
  readonly ours: readonly T[];
  readonly peer: readonly T[];
}
const rowOf = <T>(name: string, unit: string, runs: Runs<T>, figure: (run: T) => number): Row => ({
  name,
  unit,
  better: unit === "/s" || unit === "%" ? "higher" : "lower",
  ours: runs.ours.map(figure),
  peer: runs.peer.map(figure),
});
const timeRows = (name: string, runs: Runs<Percentiles>): Row[] =>
  (["p50", "p99"] as const).map((which) => rowOf(`${name}: ${which}`, "ms", runs, (run) => run[which]));
const loadRows = (name: string, runs: Runs<Loaded>): Row[] => [rowOf(name, "/s", runs, (run) => run.perSecond), ...timeRows(name, runs)];

async function loaded(sides: Sides, options: BenchOptions, what: Load): Promise<Row[]> {
  await warmUp(sides, options, (side) => load(side, what, 1));
  const runs = await alternate(sides, options.pairs, (side) => load(side, what, options.seconds));
  options.progress(what);
  return loadRows(`${what} 10 x 10`, runs);
}

const WATCHED = "/api/v1/namespaces/default/configmaps?watch=true&labelSelector=watched%3Dtrue";
const CHANGES_A_SECOND = 50;
const WARM_CHANGES = 1_000;
interface Fan {
  readonly watchers: number;
  readonly connections: number;
  readonly objects: number;
  readonly changesMax?: number;
}
const FANS: readonly Fan[] = [
  { watchers: 200, connections: 20, objects: CHANGES_A_SECOND },
  { watchers: 1_000, connections: 50, objects: CHANGES_A_SECOND },
  // The writes compete as soon as one takes longer than 20 ms. They then pile up until they are refused, so this is only a burst.
  { watchers: 1_000, connections: 50, objects: 1, changesMax: 150 },
];
const FANS_SHORT: readonly Fan[] = [{ watchers: 20, connections: 4, objects: 2 }];
/** What is not delivered so long after the last change counts as lost. */
const LATE_MS = 5_000;

const watchedMap = (n: number) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: `watched-${n}`, labels: { watched: "true" } },
});
/** A change of 1 KB is written every 20 ms, and told to all. */
async function watchersOf(sides: Sides, options: BenchOptions): Promise<Row[]> {
  const rows: Row[] = [];
  for (const side of [sides.ours, ...(sides.peer ? [sides.peer] : [])])
    for (let n = 0; n < CHANGES_A_SECOND; n++) made(await call(side, "POST", MAPS, watchedMap(n)));
  for (const fan of options.keys < LISTED ? FANS_SHORT : FANS) {
    const changes = Math.min(options.changes, fan.changesMax ?? options.changes);
    // Unmeasured: new clusters have rows of their own.
    await alternate(sides, 1, (side) => fannedOut(side, fan, Math.min(changes, WARM_CHANGES)));
    const runs = await alternate(sides, options.pairs, (side) => fannedOut(side, fan, changes));
    const name = `${fan.watchers} watchers on ${fan.connections} connections${fan.objects === 1 ? ", one object" : ""}`;
    rows.push(
      ...timeRows(name, runs),
      rowOf(`${name}: delivered`, "%", runs, (run) => run.delivered * 100),
      rowOf(`${name}: the load client`, "% of a core", runs, (run) => run.clientShare * 100),
    );
    options.progress(name);
  }
  return rows;
}

async function fannedOut(side: ApiSystem, fan: Fan, changes: number): Promise<Heard & { readonly clientShare: number }> {
  const { resourceVersion } = (
    JSON.parse(made(await call(side, "GET", `${MAPS}?limit=1`)).text) as { metadata: { resourceVersion: string } }
  ).metadata;
  const watchers = await openWatchers(side, `${WATCHED}&resourceVersion=${resourceVersion}`, { ...fan, changes });
  try {
    const usedBefore = process.cpuUsage();
    const answers: Promise<Called>[] = [];
    const from = performance.now();
    for (let i = 0; i < changes; i++) {
      const due = from + (i * 1_000) / CHANGES_A_SECOND;
      await new Promise((done) => setTimeout(done, Math.max(0, due - performance.now())));
      watchers.next();
      const data = { mark: `${resourceVersion}-${i}`, value: "v".repeat(1_000) };
      // Without a version, no other change is in its way.
      answers.push(call(side, "PUT", `${MAPS}/watched-${i % fan.objects}`, { ...watchedMap(i % fan.objects), data }));
    }
    for (const answer of await Promise.all(answers)) made(answer);
    const { user, system } = process.cpuUsage(usedBefore);
    const clientShare = (user + system) / 1_000 / (performance.now() - from);
    return { ...(await watchers.heard(LATE_MS)), clientShare };
  } finally {
    watchers.close();
  }
}

async function fill(side: ApiSystem, count: number, name = "bench-list"): Promise<void> {
  const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name } };
  made(await call(side, "POST", "/api/v1/namespaces", namespace));
  let next = 0;
  const worker = async (): Promise<void> => {
    while (next < count) made(await call(side, "POST", `/api/v1/namespaces/${name}/configmaps`, map({ name: `m-${next++}` })));
  };
  await Promise.all(Array.from({ length: AT_ONCE }, worker));
}

/** How late timers run in the master that is asked, while many objects are added. */
async function lagOf(side: ApiSystem, count: number): Promise<Row> {
  const read = async (): Promise<ReadonlyMap<number, number>> => lagBuckets(await (await fetch(side.metrics ?? "")).text());
  const before = await read();
  await fill(side, count, "bench-lag");
  const after = await read();
  const p99 = quantile(new Map([...after].map(([le, n]) => [le, n - (before.get(le) ?? 0)])), 0.99);
  return { name: `loop lag p99 while ${count} are added`, unit: "ms", better: "lower", ours: [p99], peer: [] };
}
/** Samples up to each bound. */
function lagBuckets(text: string): ReadonlyMap<number, number> {
  const lines = text.matchAll(/^loop_lag_ms_bucket\{le="([^"]+)"\} (\d+)$/gm);
  return new Map([...lines].map(([, le, n]) => [le === "+Inf" ? Number.POSITIVE_INFINITY : Number(le), Number(n)]));
}
/** As Prometheus reckons it: evenly spread within a bucket. */
function quantile(buckets: ReadonlyMap<number, number>, q: number): number {
  const sorted = [...buckets].sort(([a], [b]) => a - b);
  const rank = q * (sorted.at(-1)?.[1] ?? 0);
  let [low, below] = [0, 0];
  for (const [le, n] of sorted) {
    if (n >= rank) return Number.isFinite(le) ? low + ((le - low) * (rank - below)) / Math.max(1, n - below) : low;
    [low, below] = [le, n];
  }
  return low;
}
