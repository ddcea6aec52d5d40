import { RESOURCES } from "../../src/kube/api/index.ts";
import { type ApiObject, httpsTransport, type ResourceClient, RestClient, readKubeconfig } from "../../src/kube/client/index.ts";
import { createNodeClock } from "../../src/lib/host/node/index.ts";
import { startCluster } from "../../src/testing/cluster/index.ts";
import { TestApi } from "../kit/api.ts";
import { until } from "../kit/until.ts";
import type { BenchOptions } from "./options.ts";
import { Pace, type Paced, pacedRow } from "./pace.ts";
import type { Row } from "./table.ts";

/** Nodes, pods before and pods that are measured, as the original's scheduler benchmark has them (5000Nodes_10000Pods); and of a run that
 *  only shows that it works. */
const NODES = 5_000;
const PODS_BEFORE = 1_000;
const PODS = 10_000;
const SMALL = { nodes: 12, before: 2, pods: 8, hollow: 5, replicas: 5 };
const HOLLOW = 1_000;
const REPLICAS = 100;
const ZONES = 3;
const AT_ONCE = 50;
const DONE_MS_MAX = 120_000;
const LOOK_MS = 50;
/** When there are so few writes in so long, Leases', all that was done before is told: events follow a second later. */
const CALM_MS = 2_000;
const SHORT_CALM_MS = 200;
const CALM_WRITES_MAX = 20;
/** Looking costs what is measured. */
const seldom = (probe: () => Promise<boolean>) => async (): Promise<boolean> => {
  await new Promise((done) => setTimeout(done, LOOK_MS));
  return probe();
};

type Pod = ApiObject & { readonly spec: { readonly nodeName?: string } };
export const isShort = (options: BenchOptions): boolean => options.keys < NODES;
/** A short run only shows that the bench works, which one master does at a third of the cost. */
export const mastersOf = (options: BenchOptions): 1 | 3 => (isShort(options) ? 1 : 3);
/** Deployments behind the first: a node takes 110 pods. */
const ROLLED_OUT_AGAIN = 5;
const labels = { app: "bench" };
const selector = { labelSelector: { matchLabels: labels } };

interface Workload {
  /** What a pod asks besides its resources, and how many of them: those that look at all pods are fewer. */
  readonly spec: object;
  readonly pods: number;
  /** Pods that each node has before, which have to go. */
  readonly before?: number;
}
const WORKLOADS: Readonly<Record<string, Workload>> = {
  basic: { spec: {}, pods: PODS },
  "topology spreading": {
    spec: {
      topologySpreadConstraints: [
        { maxSkew: 5, topologyKey: "topology.kubernetes.io/zone", whenUnsatisfiable: "DoNotSchedule", ...selector },
      ],
    },
    pods: PODS,
  },
  "pod affinity": {
    spec: { affinity: { podAffinity: required("topology.kubernetes.io/zone") } },
    pods: PODS / 2,
  },
  // No two of them on a node: there must be more nodes than pods.
  "pod anti-affinity": {
    spec: { affinity: { podAntiAffinity: required("kubernetes.io/hostname") } },
    pods: PODS / 5,
  },
  // Three of a node's four go for each.
  preemption: {
    spec: { priorityClassName: "high", containers: [asking("3")] },
    pods: PODS / 2,
    before: 4,
  },
};
const LOW_CPU = "900m";
function required(topologyKey: string): object {
  return { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey, ...selector }] };
}
const ROOM = { cpu: "4", memory: "32Gi", pods: "110" };
const node = (i: number) => ({
  metadata: { name: `n${i}`, labels: { "kubernetes.io/hostname": `n${i}`, "topology.kubernetes.io/zone": `z${i % ZONES}` } },
  status: { capacity: ROOM, allocatable: ROOM, conditions: [{ type: "Ready", status: "True" }] },
});
function asking(cpu: string): object {
  return { name: "c", image: "i", resources: { requests: { cpu, memory: "500Mi" } } };
}
const pod = (name: string, more: object) => ({
  metadata: { name, labels },
  spec: { automountServiceAccountToken: false, containers: [asking("100m")], ...more },
});
async function inParallel(count: number, one: (i: number) => Promise<unknown>): Promise<void> {
  let next = 0;
  const worker = async (): Promise<void> => {
    while (next < count) await one(next++);
  };
  await Promise.all(Array.from({ length: AT_ONCE }, worker));
}
/** Nodes without the taint that admission puts on new ones. */
async function nodesOf(client: RestClient, count: number): Promise<void> {
  const nodes = client.resource(RESOURCES.nodes);
  await inParallel(count, async (i) => {
    await nodes.create(node(i));
    await nodes.patch(`n${i}`, "merge", { spec: { taints: null } });
  });
}
const account = (client: RestClient): Promise<unknown> =>
  client
    .resource(RESOURCES.serviceAccounts, "default")
    .create({ metadata: { name: "default" } })
    .catch(() => undefined);

/** Nodes full of pods that go at once when they are deleted. */
async function fill(client: RestClient, nodes: number, each: number): Promise<void> {
  await client.resource(RESOURCES.priorityClasses).create({ metadata: { name: "high" }, value: 10 });
  const low = { terminationGracePeriodSeconds: 0, containers: [asking(LOW_CPU)] };
  await bound(client.resource<Pod>(RESOURCES.pods, "default"), "low", nodes * each, low);
}

/** Pods a second, from the first that is made to the last that is bound: making them is part of it. */
async function scheduled(
  client: RestClient,
  { before, count, calmMs }: { readonly before: number; readonly count: number; readonly calmMs: number },
  more: object,
  pace: Pace,
): Promise<Paced> {
  const pods = client.resource<Pod>(RESOURCES.pods, "default");
  await bound(pods, "before", before, {});
  await calm(pods, calmMs);
  return pace.around(async () => {
    const from = performance.now();
    await bound(pods, "p", count, more);
    return (count * 1_000) / (performance.now() - from);
  });
}
/** Makes them and waits until the last one is bound, then until all are: looking for those that are not means looking at all. */
async function bound(pods: ResourceClient<Pod>, prefix: string, count: number, more: object): Promise<void> {
  await inParallel(count, (i) => pods.create(pod(`${prefix}${i}`, more)));
  const isBound = async (name: string): Promise<boolean> => (await pods.get(name)).spec.nodeName !== undefined;
  await until(
    "the last one is bound",
    seldom(() => isBound(`${prefix}${count - 1}`)),
    DONE_MS_MAX,
  );
  await until(
    "all are bound",
    seldom(() => noneLeft(pods)),
    DONE_MS_MAX,
  );
}
async function calm(pods: ResourceClient<Pod>, calmMs: number): Promise<void> {
  const revision = async (): Promise<number> => Number((await pods.list({ limit: 1 })).resourceVersion);
  for (let seen = 0, now = await revision(); now - seen > CALM_WRITES_MAX; now = await revision()) {
    seen = now;
    await new Promise((done) => setTimeout(done, calmMs));
  }
}
const noneLeft = async (pods: ResourceClient<Pod>): Promise<boolean> =>
  (await pods.list({ fieldSelector: "spec.nodeName=", limit: 1 })).items.length === 0;

/** One process, in memory, and its scheduler; then the same through three synced masters. */
export async function schedulerBench(options: BenchOptions): Promise<Row[]> {
  const nodes = isShort(options) ? SMALL.nodes : NODES;
  const rows: Row[] = [];
  const pace = await Pace.start(options, { looksOnce: isShort(options) });
  const base = await startCluster();
  try {
    await nodesOf(base.client, nodes);
    await account(base.client);
    for (const [name, { spec, pods, before = 0 }] of Object.entries(WORKLOADS)) {
      const runs: Paced[] = [];
      for (let i = 0; i < options.pairs; i++) {
        const cluster = await base.clone({ loops: ["scheduler"] });
        try {
          if (before > 0) await fill(cluster.client, nodes, before);
          runs.push(await scheduled(cluster.client, sizeOf(options, pods), spec, pace));
        } finally {
          await cluster.stop();
        }
      }
      options.progress(name);
      rows.push(pacedRow({ name: `${name}, ${nodes} nodes`, unit: "pods/s", better: "higher" }, runs));
    }
    rows.push(await throughMasters(options, nodes, pace));
  } finally {
    await base.stop();
    await pace.stop();
  }
  return rows;
}
const sizeOf = (options: BenchOptions, count: number) =>
  isShort(options) ? { before: SMALL.before, count: SMALL.pods, calmMs: SHORT_CALM_MS } : { before: PODS_BEFORE, count, calmMs: CALM_MS };
async function throughMasters(options: BenchOptions, nodes: number, pace: Pace): Promise<Row> {
  const api = await TestApi.start(mastersOf(options), { loops: true });
  try {
    const client = clientOf(api);
    await nodesOf(client, nodes);
    const run = await scheduled(client, sizeOf(options, PODS), {}, pace);
    const masters = isShort(options) ? "one synced master" : "three synced masters";
    options.progress(masters);
    return pacedRow({ name: `basic, ${nodes} nodes, ${masters}`, unit: "pods/s", better: "higher" }, [run]);
  } finally {
    await api.stop();
  }
}
export function clientOf(api: TestApi): RestClient {
  const transport = httpsTransport(readKubeconfig(api.kubeconfig));
  return new RestClient({ transport, clock: createNodeClock(), userAgent: "bench" });
}

/** Hollow nodes that come, and a deployment that is rolled out on ten of them. */
export async function hollowBench(options: BenchOptions): Promise<Row[]> {
  const [registered, first, again]: [Paced[], Paced[], Paced[]] = [[], [], []];
  const pace = await Pace.start(options, { looksOnce: isShort(options) });
  const once = async (api: TestApi): Promise<void> => {
    const client = clientOf(api);
    const replicas = isShort(options) ? SMALL.replicas : REPLICAS;
    await joined(api, client, 10);
    first.push(await pace.around(() => rolledOut(client, "web-0", replicas)));
    for (let n = 1; n <= (isShort(options) ? 1 : ROLLED_OUT_AGAIN); n++)
      again.push(await pace.around(() => rolledOut(client, `web-${n}`, replicas)));
    registered.push(await pace.around(() => joined(api, client, isShort(options) ? SMALL.hollow : HOLLOW)));
  };
  try {
    for (let i = 0; i < options.pairs; i++) {
      const api = await TestApi.start(mastersOf(options), { loops: true });
      await once(api).finally(() => api.stop());
      options.progress(`${i + 1} of ${options.pairs}`);
    }
  } finally {
    await pace.stop();
  }
  const row = (name: string, runs: readonly Paced[]): Row => pacedRow({ name, unit: "ms", better: "lower" }, runs);
  return [
    row("a deployment's pods are ready on 10 nodes: the first of a new cluster", first),
    row("- the next ones", again),
    row("hollow nodes registered and Ready", registered),
  ];
}
type Node = ApiObject & { readonly status?: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] } };
const isReady = (n: Node): boolean => n.status?.conditions?.some((c) => c.type === "Ready" && c.status === "True") ?? false;
/** Until the command says that they are registered, which they are as Ready ones: whoever looks then finds them all so. */
async function joined(api: TestApi, client: RestClient, count: number): Promise<number> {
  const nodes = client.resource<Node>(RESOURCES.nodes);
  const before = (await nodes.listAll()).items.length;
  const from = performance.now();
  await api.trimast("node", "add", "--hollow", String(count));
  const took = performance.now() - from;
  const ready = (await nodes.listAll()).items.filter(isReady).length;
  if (ready !== before + count) throw new Error(`${ready} of ${before + count} nodes are ready when all are registered`);
  return took;
}
type Deployment = ApiObject & { readonly status?: { readonly readyReplicas?: number } };
async function rolledOut(client: RestClient, name: string, replicas: number): Promise<number> {
  const deployments = client.resource<Deployment>(RESOURCES.deployments, "default");
  const own = { app: name };
  const template = { metadata: { labels: own }, spec: { containers: [{ name: "c", image: "i" }] } };
  const web = { metadata: { name }, spec: { replicas, selector: { matchLabels: own }, template } };
  const from = performance.now();
  await deployments.create(web);
  await until(
    "all are ready",
    seldom(async () => (await deployments.get(name)).status?.readyReplicas === replicas),
    DONE_MS_MAX,
  );
  return performance.now() - from;
}
