import { readFileSync } from "node:fs";
import { join } from "node:path";
import { RESOURCES } from "../../src/kube/api/index.ts";
import type { ApiObject, Lease, RestClient } from "../../src/kube/client/index.ts";
import { TestApi } from "../kit/api.ts";
import { until } from "../kit/until.ts";
import { clientOf, isShort, mastersOf } from "./loops.ts";
import type { BenchOptions } from "./options.ts";
import { POLL_MS } from "./systems.ts";
import { percentiles, type Row } from "./table.ts";
import { clusterPids, cpuSeconds, memoryMib } from "./usage.ts";

interface Size {
  readonly nodes: number;
  readonly deployments: number;
  readonly replicas: number;
}
/** As many pods a node as people run on one, in deployments of a size that they have. */
const PODS_A_NODE = 30;
const REPLICAS = 1_000;
const sizeFor = (nodes: number): Size => ({ nodes, deployments: Math.ceil((nodes * PODS_A_NODE) / REPLICAS), replicas: REPLICAS });
const SMALL = { nodes: 3, deployments: 2, replicas: 5 };
const READY_MS_A_POD = 20;
const READY_MS_MIN = 60_000;
const BACK_MS_MAX = 300_000;
const LOOK_MS = 1_000;
/** With more of them each would wait until this process has read what the others got. */
const CLIENTS = 2;
/** All nodes have their first Lease, and their events are written, this long after they joined. */
const JOIN_SETTLE_MS = 40_000;
const NAMESPACE = "default";

/** A large cluster that stands still: what its processes take together, and how long they make others wait. */
export async function heldBench(options: BenchOptions): Promise<Row[]> {
  const size = isShort(options) ? SMALL : sizeFor(options.nodes);
  const api = await TestApi.start(mastersOf(options), { loops: true });
  try {
    const client = clientOf(api);
    await addNodes(api, size.nodes, options);
    const pids = clusterPids(api.directory);
    const [from, cpuBefore] = [performance.now(), cpuSeconds(pids)];
    await filled(client, size);
    const [took, cpu] = [performance.now() - from, cpuSeconds(pids) - cpuBefore];
    const takeovers = await countTakeovers(client);
    options.progress(`all are ready; settling for ${options.settleSeconds} s`);
    await pause(options.settleSeconds * 1_000);
    const memory = memoryMib(pids);
    const waits = await asked(client, options.seconds * 1_000);
    const { back, survivor } = await killedLeader(api);
    const what = `${size.nodes} hollow nodes and ${size.deployments * size.replicas} pods`;
    const lower = { better: "lower", peer: [] } as const;
    return [
      { ...lower, name: `${what}: all are ready`, unit: "ms", ours: [took] },
      { ...lower, name: "- CPU time until then", unit: "s", ours: [cpu] },
      { ...lower, name: "- takeovers of the scheduler's and the controllers' Leases", unit: "", ours: [takeovers] },
      {
        ...lower,
        name: `- memory of ${isShort(options) ? "one master" : "three masters"} and the nodes' process`,
        unit: "MiB",
        ours: [memory],
        note: "what they share counts once",
      },
      ...[...waits].flatMap(([name, ms]) =>
        Object.entries(percentiles(ms)).map(([which, one]) => ({
          ...lower,
          name: `- ${name}, ${which} of ${ms.length}`,
          unit: "ms",
          ours: [one],
        })),
      ),
      ...survivor.map(([what, ms]) => ({
        ...lower,
        name: `- the leader is killed, until a survivor has served ${what}`,
        unit: "ms",
        ours: [ms],
      })),
      { ...lower, name: "- the killed master is started again, until its API is ready", unit: "ms", ours: [back] },
    ];
  } finally {
    await api.stop();
  }
}

export async function idleNodesBench(options: BenchOptions): Promise<Row[]> {
  const api = await TestApi.start(mastersOf(options), { loops: true });
  try {
    await addNodes(api, options.nodes, options);
    await pause(isShort(options) ? 0 : JOIN_SETTLE_MS);
    const pids = clusterPids(api.directory);
    const cpuBefore = cpuSeconds(pids);
    await pause(options.idleSeconds * 1_000);
    const cores = (cpuSeconds(pids) - cpuBefore) / options.idleSeconds;
    const lower = { better: "lower", peer: [] } as const;
    return [
      { ...lower, name: `${options.nodes} idle hollow nodes, with their masters`, unit: "cores", ours: [cores] },
      { ...lower, name: "- memory", unit: "MiB", ours: [memoryMib(pids)] },
    ];
  } finally {
    await api.stop();
  }
}

const addNodes = (api: TestApi, count: number, { heartbeatFactor }: BenchOptions): Promise<unknown> =>
  api.trimast("node", "add", "--hollow", String(count), "--heartbeat-factor", String(heartbeatFactor));

async function countTakeovers(client: RestClient): Promise<number> {
  const leases = client.resource<Lease>(RESOURCES.leases, "kube-system");
  const both = await Promise.all(["kube-scheduler", "kube-controller-manager"].map((name) => leases.get(name)));
  return both.reduce((sum, { spec }) => sum + (spec?.leaseTransitions ?? 0), 0);
}

const pause = (ms: number): Promise<void> => new Promise((done) => setTimeout(done, ms));

type Deployment = ApiObject & { readonly status?: { readonly readyReplicas?: number } };
async function filled(client: RestClient, { deployments, replicas }: Size): Promise<void> {
  const resource = client.resource<Deployment>(RESOURCES.deployments, NAMESPACE);
  for (let i = 0; i < deployments; i++) {
    const labels = { app: `web-${i}` };
    const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "i" }] } };
    await resource.create({ metadata: { name: `web-${i}` }, spec: { replicas, selector: { matchLabels: labels }, template } });
  }
  const areReady = async (): Promise<boolean> => {
    await pause(LOOK_MS);
    return (await resource.list()).items.every((d) => d.status?.readyReplicas === replicas);
  };
  await until("all pods are ready", areReady, Math.max(READY_MS_MIN, deployments * replicas * READY_MS_A_POD));
}

/** Returns when the signal is sent: `trimast kill` would wait for the election. */
async function killLeaderNow(api: TestApi): Promise<void> {
  const leads = async (store: string): Promise<boolean> =>
    /^etcd_server_is_leader 1$/m.test(await (await fetch(`${store}/metrics`)).text());
  const { spec, masters } = JSON.parse(readFileSync(join(api.directory, "cluster.json"), "utf8"));
  const { name } = await until("a master leads", async () => spec.masters[(await Promise.all(api.stores.map(leads))).indexOf(true)]);
  process.kill(masters.find((master: { readonly name: string }) => master.name === name).pid, "SIGKILL");
}

/** A list of pods and then a watch, at the address that all masters share. Both are timed from the call. */
async function firstServed(api: TestApi): Promise<readonly (readonly [what: string, ms: number])[]> {
  const from = performance.now();
  const polling = { timeoutMs: BACK_MS_MAX, everyMs: POLL_MS };
  await until("a list is served", async () => (await api.request("GET", "/api/v1/pods?limit=500")).code === 200, polling);
  const listMs = performance.now() - from;
  const watches = async () => (await api.begin("/api/v1/pods?watch=true&labelSelector=app%3Dweb-0")).text.includes("ADDED");
  await until("a watch is served", watches, polling);
  return [
    ["a list", listMs],
    ["a watch too", performance.now() - from],
  ];
}

async function killedLeader(api: TestApi) {
  const hasSurvivors = api.servers.length > 1;
  await (hasSurvivors ? killLeaderNow(api) : api.killLeader());
  const survivor = hasSurvivors ? await firstServed(api) : [];
  const from = performance.now();
  await api.trimast("start", "--all");
  const isReady = async (server: string): Promise<boolean> => (await api.requestAt(server, "GET", "/readyz", undefined, {})).code === 200;
  for (const server of api.servers) await until(`${server} is ready`, () => isReady(server), BACK_MS_MAX);
  return { back: performance.now() - from, survivor };
}

/** What each kind of call took, while clients made them all in turn. */
async function asked(client: RestClient, forMs: number): Promise<ReadonlyMap<string, readonly number[]>> {
  const pods = client.resource(RESOURCES.pods, NAMESPACE);
  const maps = client.resource(RESOURCES.configMaps, NAMESPACE);
  const { items } = await pods.list({ limit: 500 });
  const calls: Readonly<Record<string, (n: number) => Promise<unknown>>> = {
    "create a config map": (n) => maps.create({ metadata: { name: `m-${n}` }, data: { key: "value" } }),
    "get a pod": (n) => pods.get(items[n % items.length]?.metadata.name as string),
    "list 500 pods": () => pods.list({ limit: 500 }),
    "list a deployment's pods by label": (n) => pods.list({ labelSelector: `app=web-${n % 2}` }),
    "list a node's pods": (n) => pods.list({ fieldSelector: `spec.nodeName=${items[n % items.length]?.spec.nodeName}` }),
    "delete a config map": (n) => maps.delete(`m-${n}`),
  };
  const waits = new Map(Object.keys(calls).map((name) => [name, [] as number[]]));
  const end = performance.now() + forMs;
  let next = 0;
  const ask = async (): Promise<void> => {
    while (performance.now() < end) {
      const n = next++;
      for (const [name, call] of Object.entries(calls)) {
        const from = performance.now();
        await call(n);
        waits.get(name)?.push(performance.now() - from);
      }
    }
  };
  await Promise.all(Array.from({ length: CLIENTS }, ask));
  return waits;
}
