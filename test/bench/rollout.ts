import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Deployment, Node } from "../../src/kube/api/index.ts";
import { TestApi } from "../kit/api.ts";
import { until } from "../kit/until.ts";
import { assertRunning, type Called, call, made, startPeer } from "./api-systems.ts";
import { KWOK_STAGES } from "./kwok-stages.ts";
import { isShort, mastersOf } from "./loops.ts";
import { alternate, type BenchOptions } from "./options.ts";
import type { Row } from "./table.ts";
import { clusterPids, cpuSeconds, memoryMib } from "./usage.ts";

const FULL = { nodes: 333, deployments: 10, replicas: 1_000, settleMs: 10_000 };
const SHORT = { nodes: 3, deployments: 2, replicas: 5, settleMs: 0 };
type Size = typeof FULL;
const DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
const POLL_MS = 500;
const WAIT_MS_MAX = 1_800_000;
const LOG_CHARACTERS_MAX = 2_000;
const STAGES_FILE = "stages.yaml";
/** These flags lift client-go's rate limits, which would otherwise decide the result. */
const LOOP_FLAGS = ["--kube-api-qps=5000", "--kube-api-burst=10000", "--secure-port=0"];
const PEER_PROGRAMS = {
  "kube-controller-manager": LOOP_FLAGS,
  "kube-scheduler": LOOP_FLAGS,
  kwok: [`--config=${STAGES_FILE}`, "--manage-all-nodes=true", "--node-lease-duration-seconds=40", "--cidr=10.128.0.0/12"],
};

interface Cluster {
  request(method: string, path: string, body?: object): Promise<Called>;
  /** Adds the nodes, and returns all processes of the cluster. */
  addNodes(count: number): Promise<readonly number[]>;
  stop(): Promise<void>;
}

/** Rolls out the same Deployments on a new cluster of each kind: Trimast with hollow nodes, and Kubernetes with kwok. */
export async function rolloutBench(options: BenchOptions): Promise<Row[]> {
  const size = isShort(options) ? SHORT : FULL;
  const { peers } = options;
  const starts = { ours: () => startTrimast(options), peer: peers === undefined ? undefined : () => startKubernetes(peers) };
  const runs = await alternate(starts, options.pairs, async (start) => {
    const cluster = await start();
    const run = await measure(cluster, size).finally(() => cluster.stop());
    options.progress(`${start === starts.ours ? "trimast" : "kubernetes"}: ${run.seconds.toFixed(1)} s`);
    return run;
  });
  const row = (name: string, unit: string, key: "seconds" | "cpu" | "memory"): Row => ({
    name,
    unit,
    better: "lower",
    ours: runs.ours.map((run) => run[key]),
    peer: runs.peer.map((run) => run[key]),
  });
  return [
    row(`${size.deployments * size.replicas} pods are ready on ${size.nodes} nodes`, "s", "seconds"),
    row("- CPU time of all processes", "s", "cpu"),
    row("- their memory at the end", "MiB", "memory"),
  ];
}

async function measure(cluster: Cluster, { nodes, deployments, replicas, settleMs }: Size) {
  const pids = await cluster.addNodes(nodes);
  const isUsable = ({ spec, status }: Node): boolean =>
    !spec?.taints?.length && status?.conditions?.some((c) => c.type === "Ready" && c.status === "True") === true;
  await waitForList<Node>(cluster, "/api/v1/nodes", (items) => items.filter(isUsable).length === nodes);
  await sleep(settleMs);
  const [fromMs, cpuBefore] = [performance.now(), cpuSeconds(pids)];
  for (let i = 0; i < deployments; i++) {
    const labels = { app: `web-${i}` };
    const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "i" }] } };
    const spec = { replicas, selector: { matchLabels: labels }, template };
    made(await cluster.request("POST", DEPLOYMENTS, { metadata: { name: labels.app }, spec }));
  }
  await waitForList<Deployment>(cluster, DEPLOYMENTS, (items) => items.every(({ status }) => status?.readyReplicas === replicas));
  return { seconds: (performance.now() - fromMs) / 1_000, cpu: cpuSeconds(pids) - cpuBefore, memory: memoryMib(pids) };
}

async function waitForList<T>(cluster: Cluster, path: string, isDone: (items: readonly T[]) => boolean): Promise<void> {
  const isReady = async (): Promise<boolean> => {
    const { code, text } = await cluster.request("GET", path);
    return code === 200 && isDone(JSON.parse(text).items);
  };
  await until(`${path} is ready`, isReady, { timeoutMs: WAIT_MS_MAX, everyMs: POLL_MS, endsAtError: true });
}

async function startTrimast(options: BenchOptions): Promise<Cluster> {
  const api = await TestApi.start(mastersOf(options), { loops: true });
  return {
    request: (method, path, body) => api.request(method, path, body),
    addNodes: async (count) => {
      await api.trimast("node", "add", "--hollow", String(count));
      return clusterPids(api.directory);
    },
    stop: () => api.stop(),
  };
}

async function startKubernetes(peers: string): Promise<Cluster> {
  const api = await startPeer(join(peers, "kube-apiserver"), join(peers, "etcd"));
  const directory = mkdtempSync(join(tmpdir(), "trimast-bench-rollout-"));
  const kubeconfig = join(directory, "kubeconfig");
  const config = {
    apiVersion: "v1",
    kind: "Config",
    "current-context": "bench",
    clusters: [{ name: "bench", cluster: { server: api.server, "insecure-skip-tls-verify": true } }],
    users: [{ name: "bench", user: { token: api.administratorToken } }],
    contexts: [{ name: "bench", context: { cluster: "bench", user: "bench" } }],
  };
  writeFileSync(kubeconfig, JSON.stringify(config));
  writeFileSync(join(directory, STAGES_FILE), KWOK_STAGES);
  const logs = new Map<ChildProcess, string>();
  const children = Object.entries(PEER_PROGRAMS).map(([name, flags]) => {
    const child = spawn(resolve(peers, name), [`--kubeconfig=${kubeconfig}`, ...flags], {
      stdio: ["ignore", "ignore", "pipe"],
      cwd: directory,
      env: { HOME: directory },
    });
    const log = (text: Buffer | Error): void => void logs.set(child, `${logs.get(child) ?? ""}${text}`.slice(-LOG_CHARACTERS_MAX));
    child.stderr.on("data", log);
    return child.on("error", log);
  });
  const processes = [...api.processes, ...children];
  const kill = (): void => {
    for (const child of children) child.kill("SIGKILL");
  };
  process.once("exit", kill);
  const request: Cluster["request"] = (method, path, body) =>
    call({ ...api, token: api.administratorToken }, method, path, body).finally(() => assertRunning(processes, (child) => logs.get(child)));
  return {
    request,
    addNodes: async (count) => {
      const capacity = { cpu: "32", memory: "256Gi", pods: "110" };
      for (let i = 0; i < count; i++) {
        const metadata = { name: `node-${i}`, labels: { "kubernetes.io/hostname": `node-${i}` } };
        made(await request("POST", "/api/v1/nodes", { metadata, status: { capacity, allocatable: capacity } }));
      }
      return processes.flatMap(({ pid }) => pid ?? []);
    },
    stop: async () => {
      kill();
      await api.stop();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
