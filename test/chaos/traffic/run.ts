import { execFileSync } from "node:child_process";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import { type Random, seededRandom } from "../../../src/lib/base/index.ts";
import { NodeCluster } from "../../kit/node-cluster.ts";
import { until } from "../../kit/until.ts";
import { wait } from "../clients.ts";
import { ECHO_PORT, echoPod, ended, type Said, service, startClient, WEB_PORT } from "./client.ts";
import { BROKEN_FILE, POSTS_PORT, POSTS_SERVER, POSTS_SERVICE, Posts } from "./posts.ts";

export interface TrafficChaosOptions {
  readonly seed: number;
  readonly durationMs: number;
  readonly calmMs: number;
  /** Requests, each on a connection of its own. */
  readonly perSecond: number;
  readonly progress: (line: string) => void;
}
export interface TrafficChaosReport extends Said {
  readonly seed: number;
  readonly faults: readonly string[];
  /** POSTs that were answered through the Ingress and the Gateway. */
  readonly posted: number;
}
export const isGoodTraffic = ({ failures, broken }: TrafficChaosReport): boolean => failures.length === 0 && broken === "";

const MASTERS = 3;
const REPLICAS = 3;
/** What a pod still answers after the first word of its end: until then all nodes have heard that it goes. */
const LEAVING_SECONDS = 2;

/** Clients of a Service, an Ingress and a Gateway go on while pods leave the Service, and while the node's process and the masters are killed. */
export async function runTrafficChaos(options: TrafficChaosOptions): Promise<TrafficChaosReport> {
  const cluster = await NodeCluster.start({ masters: MASTERS });
  let posts: Posts | undefined;
  try {
    await cluster.apply(deployment, service("web", WEB_PORT, 8_080), echoPod(), service("echo", ECHO_PORT, ECHO_PORT));
    posts = await Posts.install(cluster);
    await cluster.kubectl("rollout", "status", "deployment", "web");
    await cluster.kubectl("wait", "--for=condition=Ready", "pod", "echo");
    const client = await startClient(cluster, options.perSecond);
    const faults = await attack(cluster, posts, options);
    await posts.stop();
    const said = await ended(client);
    return { ...said, seed: options.seed, faults, posted: posts.answered, failures: [...said.failures, ...posts.failures] };
  } finally {
    await posts?.stop();
    await cluster.stop();
  }
}

const READY_FILE = "/dev/shm/ready";
const SERVERS = `cd /dev/shm; hostname > index.html; touch ${READY_FILE}; nc -ll -p ${POSTS_PORT} -e sh -c "$SERVER" & exec httpd -f -p 8080`;
const deployment = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web" },
  spec: {
    replicas: REPLICAS,
    selector: { matchLabels: { app: "web" } },
    strategy: { rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } },
    template: {
      metadata: { labels: { app: "web" } },
      spec: {
        terminationGracePeriodSeconds: LEAVING_SECONDS + 2,
        containers: [
          {
            name: "c",
            image: "test:1",
            imagePullPolicy: "Never",
            command: ["sh", "-c", SERVERS],
            env: [{ name: "SERVER", value: POSTS_SERVER }],
            readinessProbe: { httpGet: { port: 8_080, path: "/ready" }, periodSeconds: 1, timeoutSeconds: 3, failureThreshold: 1 },
            lifecycle: { preStop: { sleep: { seconds: LEAVING_SECONDS } } },
          },
        ],
      },
    },
  },
};
type Fault = (cluster: NodeCluster, posts: Posts) => Promise<unknown>;
const FAULTS: Readonly<Record<string, Fault>> = {
  roll: async (cluster) => {
    await cluster.kubectl("rollout", "restart", "deployment", "web");
    await cluster.kubectl("rollout", "status", "deployment", "web");
  },
  "kill the leader": (cluster) => insist(cluster, "kill", "leader"),
  "kill the node's process": async (cluster, posts) => {
    // That process is the proxy of the Ingress and the Gateway, so their ports are closed until it is back.
    await posts.stop();
    execFileSync("pkill", ["-KILL", "-f", `component-process.js ${cluster.directory}`]);
  },
  "fail a probe": async (cluster) => {
    const [name = ""] = await allEndpoints(cluster);
    await cluster.inPod(name, `rm ${READY_FILE}`);
    await breakOnceRemoved(cluster, [name]);
    await cluster.inPod(name, `touch ${READY_FILE}`);
  },
  "change the selector": async (cluster) => {
    const [chosen = "", ...others] = await allEndpoints(cluster);
    await cluster.api.patch(RESOURCES.pods, chosen, { metadata: { labels: { chosen } } });
    await cluster.api.patch(RESOURCES.services, POSTS_SERVICE, { spec: { selector: { chosen } } });
    await breakOnceRemoved(cluster, others);
    await cluster.api.patch(RESOURCES.services, POSTS_SERVICE, { spec: { selector: { chosen: null } } });
  },
  scale: async (cluster) => {
    await cluster.kubectl("scale", "deployment", "web", "--replicas", "1");
    await wait((LEAVING_SECONDS + 1) * 1_000);
    await cluster.kubectl("scale", "deployment", "web", "--replicas", `${REPLICAS}`);
  },
};

/** The names of the ready pods behind the Ingress and the Gateway. */
async function readyEndpoints({ api }: NodeCluster): Promise<readonly string[]> {
  const slices = await api.list(RESOURCES.endpointSlices, { labelSelector: `kubernetes.io/service-name=${POSTS_SERVICE}` });
  const endpoints = slices.flatMap((slice) => slice.endpoints ?? []);
  return endpoints.flatMap(({ conditions, targetRef }) => (conditions?.ready ? (targetRef?.name ?? []) : []));
}
async function allEndpoints(cluster: NodeCluster): Promise<readonly string[]> {
  await until("all pods are ready", async () => (await readyEndpoints(cluster)).length === REPLICAS);
  return readyEndpoints(cluster);
}
/** Waits until these pods have left their Service, and then lets them fail every POST for a moment. */
async function breakOnceRemoved(cluster: NodeCluster, names: readonly string[]): Promise<void> {
  await until("the pods have left", async () => (await readyEndpoints(cluster)).every((name) => !names.includes(name)));
  await wait(LEAVING_SECONDS * 1_000);
  await Promise.all(names.map((name) => cluster.inPod(name, `touch ${BROKEN_FILE}; sleep 1; rm ${BROKEN_FILE}`)));
}

async function attack(cluster: NodeCluster, posts: Posts, options: TrafficChaosOptions): Promise<readonly string[]> {
  const random: Random = seededRandom(options.seed);
  const end = performance.now() + options.durationMs;
  const names = Object.keys(FAULTS);
  const done: string[] = [];
  await posts.start();
  while (performance.now() < end || done.length < names.length) {
    // Each once in this order, then any of them.
    const name = names[done.length < names.length ? done.length : random.below(names.length)] as string;
    done.push(name);
    options.progress(name);
    await until(name, () => FAULTS[name]?.(cluster, posts).then(() => true), 120_000);
    await insist(cluster, "start", "--all");
    await posts.start();
    await wait(options.calmMs / 2 + random.below(options.calmMs));
  }
  return done;
}
const insist = (cluster: NodeCluster, ...verb: readonly string[]): Promise<void> =>
  until(`trimast ${verb.join(" ")}`, () => cluster.trimast(...verb).then(() => true), 120_000).then(() => {});

const FAILURES_SAID = 10;
export const trafficReportText = ({ seed, faults, answered, posted, failures, echoes, broken }: TrafficChaosReport): string =>
  [
    `seed ${seed}: ${faults.length} faults (${faults.join(", ")}); ${answered} requests to the Service and ${posted} POSTs through the proxy were answered, ${failures.length} were not; ${echoes} echoes`,
    ...failures.slice(0, FAILURES_SAID).map(({ atMs, why }) => `FAILED  ${new Date(atMs).toISOString()} ${why}`),
    ...(broken === "" ? [] : [`BROKEN  the connection that stays: ${broken}`]),
  ].join("\n");
