import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type Random, seededRandom } from "../../../src/lib/base/index.ts";
import { ENDED_RUNS_MAX } from "../../../src/node/kubelet/pods/limits.ts";
import { NodeCluster } from "../../kit/node-cluster.ts";
import { lastSeen, until } from "../../kit/until.ts";
import { violation, withFindings } from "../../kit/violation.ts";
import { wait } from "../clients.ts";
import { describeDoubles, type ListedProcess, MARK, podProcesses } from "./processes.ts";

export interface NodesChaosOptions {
  readonly seed: number;
  readonly durationMs: number;
  /** So many faults there are on the slowest machine, however long it takes. */
  readonly faultsMin: number;
  readonly calmMs: number;
  /** Longest until all pods are as they were asked for, once everything is up. */
  readonly settleMs: number;
  readonly progress: (line: string) => void;
}
export interface NodesChaosReport {
  readonly seed: number;
  readonly faults: readonly string[];
  readonly podsSeen: number;
  readonly settledMs: number;
  /** Must never have happened. */
  readonly broken: readonly string[];
}
export const isGoodNodes = ({ broken }: NodesChaosReport): boolean => broken.length === 0;

const MASTERS = 3;
const REPLICAS_MAX = 8;
const LOOK_MS = 100;
/** A pod keeps its latest run and the ended ones, and one more if the node was killed before it could remove the oldest. */
const RECORDS_OF_POD_MAX = ENDED_RUNS_MAX + 2;

/** Containers run while their node's process, their supervisors, they themselves and the masters are killed, and the workload changes. */
export async function runNodesChaos(options: NodesChaosOptions): Promise<NodesChaosReport> {
  const cluster = await NodeCluster.start({ masters: MASTERS });
  const watch = new PodWatch(cluster.directory);
  const faults: string[] = [];
  let settledMs = 0;
  const broken: string[] = [];
  try {
    await cluster.apply(deployment(cluster.directory, REPLICAS_MAX / 2));
    await attack(cluster, options, faults);
    const from = performance.now();
    broken.push(...(await unsettled(cluster, options)));
    settledMs = performance.now() - from;
    const uids = await podUids(cluster);
    await cluster.trimast("down");
    broken.push(...[...watch.doubles].map(violation), ...leftBehind(cluster), ...leakedRecords(cluster, uids));
  } catch (error) {
    // The cluster's stop may fail too, and must not replace this error.
    watch.stop();
    await cluster.stop().catch(() => {});
    throw withFindings(error, [...watch.doubles].map(violation));
  }
  watch.stop();
  await cluster.stop().catch((error: unknown) => Promise.reject(withFindings(error, broken)));
  return { seed: options.seed, faults, podsSeen: watch.seen.size, settledMs, broken };
}

const deployment = (directory: string, replicas: number): object => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web" },
  spec: {
    replicas,
    selector: { matchLabels: { app: "web" } },
    template: {
      metadata: { labels: { app: "web" } },
      spec: {
        terminationGracePeriodSeconds: 2,
        containers: [
          {
            name: "c",
            image: "test:1",
            command: ["sh", "-c", `trap exit TERM; while :; do sleep 0.2; done # ${directory} ${MARK}$(UID)`],
            env: [{ name: "UID", valueFrom: { fieldRef: { fieldPath: "metadata.uid" } } }],
          },
        ],
      },
    },
  },
});

/** Looks at the machine all the time: no pod may have two containers of one name at once. */
class PodWatch {
  readonly seen = new Set<string>();
  readonly doubles = new Set<string>();
  readonly #directory: string;
  readonly #timer = setInterval(() => this.#look(), LOOK_MS);

  constructor(directory: string) {
    this.#directory = directory;
  }
  #look(): void {
    const { containers } = podProcesses(this.#directory);
    for (const uid of containers.keys()) this.seen.add(uid);
    for (const double of describeDoubles(containers)) this.doubles.add(double);
  }
  stop(): void {
    clearInterval(this.#timer);
  }
}

type Fault = (cluster: NodeCluster, random: Random) => Promise<void>;
const kill = (pid: number | undefined): void => {
  if (pid !== undefined) process.kill(pid, "SIGKILL");
};
const anyOf = (processes: ReadonlyMap<string, readonly ListedProcess[]>, random: Random): number | undefined =>
  [...processes.values()][random.below(Math.max(1, processes.size))]?.[0]?.pid;

const FAULTS: Readonly<Record<string, Fault>> = {
  "kill the node": async (cluster, random) => {
    execFileSync("pkill", ["-KILL", "-f", `component-process.js ${cluster.directory}`]);
    await wait(random.below(2_000));
  },
  "kill a container": async (cluster, random) => kill(anyOf(podProcesses(cluster.directory).containers, random)),
  "kill a supervisor": async (cluster, random) => kill(anyOf(podProcesses(cluster.directory).supervisors, random)),
  "kill the leader": (cluster) => insist(cluster, "kill", "leader"),
  scale: async (cluster, random) => {
    await cluster.kubectl("scale", "deployment", "web", "--replicas", `${1 + random.below(REPLICAS_MAX)}`);
  },
  roll: async (cluster) => {
    await cluster.kubectl("rollout", "restart", "deployment", "web");
  },
};

async function attack(cluster: NodeCluster, options: NodesChaosOptions, done: string[]): Promise<void> {
  const random = seededRandom(options.seed);
  const end = performance.now() + options.durationMs;
  const names = Object.keys(FAULTS);
  while (performance.now() < end || done.length < options.faultsMin) {
    // Each once in this order, then any of them.
    const name = names[done.length < names.length ? done.length : random.below(names.length)] as string;
    done.push(name);
    options.progress(name);
    await FAULTS[name]?.(cluster, random);
    await insist(cluster, "start", "--all");
    await wait(options.calmMs / 2 + random.below(options.calmMs));
  }
}
const insist = (cluster: NodeCluster, ...verb: readonly string[]): Promise<void> =>
  until(`trimast ${verb.join(" ")}`, () => cluster.trimast(...verb).then(() => true), 120_000).then(() => {});

/** What is not as it was asked for when the time is over. */
function unsettled(cluster: NodeCluster, { settleMs }: NodesChaosOptions): Promise<readonly string[]> {
  const look = () => differences(cluster).catch((error: Error) => [error.message]);
  return lastSeen(look, ({ length }) => length === 0, { timeoutMs: settleMs, everyMs: LOOK_MS });
}
async function differences(cluster: NodeCluster): Promise<readonly string[]> {
  const { spec, status } = JSON.parse(await cluster.kubectl("get", "deployment", "web", "-o", "json")) as {
    readonly spec: { readonly replicas: number };
    readonly status: { readonly readyReplicas?: number; readonly replicas?: number };
  };
  const { items } = JSON.parse(await cluster.kubectl("get", "pods", "-o", "json")) as {
    readonly items: readonly { readonly metadata: { readonly uid: string; readonly name: string } }[];
  };
  const running = podProcesses(cluster.directory).containers;
  const uids = new Set(items.map(({ metadata }) => metadata.uid));
  return [
    ...(status.readyReplicas === spec.replicas && status.replicas === spec.replicas && items.length === spec.replicas
      ? []
      : [`${spec.replicas} pods were asked for: ${JSON.stringify(status)}, ${items.length} are there`]),
    ...items.flatMap(({ metadata }) => (running.has(metadata.uid) ? [] : [`pod ${metadata.name} has no process`])),
    ...[...running.keys()].flatMap((uid) => (uids.has(uid) ? [] : [`a container of pod ${uid} runs, which is gone`])),
    // The node removes a pod's records a moment after the API has forgotten the pod.
    ...leakedRecords(cluster, await podUids(cluster)),
  ];
}
const podUids = async (cluster: NodeCluster): Promise<readonly string[]> =>
  (await cluster.kubectl("get", "pods", "--all-namespaces", "-o", "jsonpath={.items[*].metadata.uid}")).trim().split(" ");

const recordOf = (path: string) => (existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : {});
/** Each record must belong to one of the pods in `uids`, and each pod, which has one container here, may have only a few. */
function leakedRecords(cluster: NodeCluster, uids: readonly string[]): readonly string[] {
  const root = join(cluster.directory, "data/node");
  return ["pod", "container"].flatMap((kind) => {
    const folders = readdirSync(root).map((node) => join(root, node, "runtime", `${kind}s`));
    const records = folders.flatMap((folder) => readdirSync(folder).map((id) => recordOf(join(folder, id, `${kind}.json`))));
    const owners: readonly string[] = records.map(({ config }) => config?.labels["io.kubernetes.pod.uid"] ?? "unknown");
    return [...new Set(owners)].flatMap((uid) => {
      const count = owners.filter((owner) => owner === uid).length;
      if (!uids.includes(uid)) return [`${count} ${kind} records belong to pod ${uid}, which is gone`];
      return count > RECORDS_OF_POD_MAX ? [`pod ${uid} has ${count} ${kind} records`] : [];
    });
  });
}

/** Only the records of stopped pods and ended containers may stay: the next kubelet learns from them what has run. */
function leftInRuntime(runtime: string): readonly string[] {
  const foldersOf = (kind: string) => readdirSync(join(runtime, kind)).map((id) => join(runtime, kind, id));
  return [
    ...foldersOf("pods").filter((folder) => recordOf(join(folder, "pod.json")).isStopped !== true),
    ...foldersOf("containers").filter(
      (folder) => recordOf(join(folder, "container.json")).end === undefined || readdirSync(folder).length > 1,
    ),
  ];
}

/** After `down`. */
function leftBehind(cluster: NodeCluster): readonly string[] {
  const { containers, supervisors } = podProcesses(cluster.directory);
  const root = join(cluster.directory, "data/node");
  const files = readdirSync(root).flatMap((node) => leftInRuntime(join(root, node, "runtime")));
  const mounts = readFileSync("/proc/mounts", "utf8")
    .split("\n")
    .filter((line) => line.includes(cluster.directory));
  return [
    ...[...containers.keys()].map((uid) => `a container of pod ${uid} was left behind`),
    ...[...supervisors.keys()].map((uid) => `a supervisor of pod ${uid} was left behind`),
    ...files.map((file) => `${file} was left behind`),
    ...mounts.map((line) => `a mount was left behind: ${line}`),
  ];
}

export const nodesReportText = (r: NodesChaosReport): string =>
  [
    `seed ${r.seed}: ${r.faults.length} faults (${r.faults.join(", ")}); ${r.podsSeen} pods ran; settled in ${Math.round(r.settledMs)} ms`,
    ...r.broken.map((why) => `BROKEN  ${why}`),
  ].join("\n");
