import assert from "node:assert";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual, parseArgs } from "node:util";
import type { Node, Pod } from "../../src/kube/api/index.ts";
import { RESOURCES, startCluster, type TestCluster } from "../../src/testing/cluster/index.ts";
import { STAGES } from "./plane.ts";

// Fails a hollow node under a Deployment, a StatefulSet and a Job, and lists what the controllers make of it, in order.

export const NODE_FAILURES = { kill: "start", pause: "resume", cut: "heal" } as const;
type Failure = keyof typeof NODE_FAILURES;
const FACTS_FILE = join(import.meta.dirname, "node-failures.facts.json");
const VICTIM = "node-1";

/** The tolerations differ, so that the order of the evictions is no matter of chance. */
function template(app: string, tolerationSeconds: number, restartPolicy = "Always") {
  const preference = { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [VICTIM] }] };
  const spec = {
    restartPolicy,
    containers: [{ name: "c", image: "i" }],
    affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }] } },
    tolerations: [{ key: "node.kubernetes.io/unreachable", operator: "Exists", effect: "NoExecute", tolerationSeconds }],
  };
  return { metadata: { labels: { app } }, spec };
}
const replicated = (app: string, seconds: number) => ({
  replicas: 1,
  selector: { matchLabels: { app } },
  template: template(app, seconds),
});
const WORKLOADS = [
  [RESOURCES.deployments, "web", replicated("web", 5)],
  [RESOURCES.statefulSets, "db", { ...replicated("db", 12), serviceName: "db" }],
  [RESOURCES.jobs, "job", { template: template("job", 19, "Never") }],
] as const;

const listConditions = ({ status }: Node | Pod, types: readonly string[]): string[] =>
  (status?.conditions ?? [])
    .filter(({ type }) => types.includes(type))
    .map(({ type, status: value, reason }) => `${type}=${value}${reason ? `/${reason}` : ""}`)
    .sort();

/** Returns the states of each object in their order, and under "order" the milestones that cause each other. */
export async function playNodeFailure(cluster: TestCluster, failure: Failure, pause: (ms: number) => Promise<void>) {
  const pods = cluster.client.resource(RESOURCES.pods, "default");
  // While the victim still has the taint of a new node, the pods would go to the others.
  await cluster.until(async () => (await cluster.client.resource(RESOURCES.nodes).list()).items.every(({ spec }) => !spec?.taints), "2m");
  for (const [resource, name, spec] of WORKLOADS)
    await cluster.client.resource(resource as never, "default").create({ metadata: { name }, spec } as never);
  await cluster.until(async () => (await pods.list()).items.filter(({ status }) => status.phase === "Running").length === 3, "2m");
  assert((await pods.list()).items.every(({ spec }) => spec.nodeName === VICTIM));
  await pause(12_000);

  const states: Record<string, string[]> = {};
  const note = (key: string, state: string): void => {
    states[key] ??= [];
    if (states[key].at(-1) !== state) states[key].push(state);
  };
  const reach = (milestone: string): void => void (states["order"]?.includes(milestone) || note("order", milestone));
  const uids: Record<string, string[]> = {};
  const seePod = (type: string, pod: Pod): void => {
    const app = pod.metadata.labels?.["app"] ?? "";
    uids[app] ??= [];
    if (!uids[app].includes(pod.metadata.uid)) uids[app].push(pod.metadata.uid);
    const number = uids[app].indexOf(pod.metadata.uid) + 1;
    if (number > 1) return reach(`${app} has pod ${number}`);
    const isDeleting = pod.metadata.deletionTimestamp !== undefined;
    if (isDeleting) reach(`${app} is evicted`);
    const state = [pod.status.phase, ...listConditions(pod, ["Ready", "DisruptionTarget"]), ...(isDeleting ? ["deleting"] : [])];
    note(app, type === "DELETED" ? "deleted" : state.join(" "));
  };
  const seeNode = (_: string, node: Node): void => {
    if (node.metadata.name !== VICTIM) return;
    note("conditions", listConditions(node, ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"]).join(" "));
    const taints = (node.spec?.taints ?? []).map(({ key, effect }) => `${key}:${effect}`);
    for (const effect of ["NoSchedule", "NoExecute"]) note(effect, taints.filter((taint) => taint.endsWith(effect)).join());
    if (listConditions(node, ["Ready"])[0]?.includes("Unknown")) reach("the node is NotReady");
    if (taints.some((taint) => taint.endsWith("NoExecute"))) reach("the node is tainted");
  };
  const ended = new AbortController();
  const follow = async <T>(
    resource: { watch(options: object): Promise<AsyncIterable<unknown>> },
    see: (type: string, object: T) => void,
  ) => {
    for await (const event of await resource.watch({ signal: ended.signal })) {
      const { type, object } = event as { type: string; object: T };
      if (type !== "BOOKMARK") see(type, object);
    }
  };
  const watches = Promise.allSettled([follow(pods as never, seePod), follow(cluster.client.resource(RESOURCES.nodes) as never, seeNode)]);
  await pause(1_000);
  await cluster[failure](VICTIM);
  await pause(105_000);
  reach("the node returns");
  await cluster[NODE_FAILURES[failure]](VICTIM);
  await pause(20_000);
  ended.abort();
  await watches;
  return states;
}

export async function playOnTrimast(failure: Failure) {
  await using cluster = await startCluster({ time: "virtual", loops: true, nodes: 3, stages: STAGES });
  return await playNodeFailure(cluster, failure, (ms) => cluster.advance(ms));
}

async function playOnKubernetes(peers: string, failure: Failure) {
  await using cluster = await startCluster({ loops: ["scheduler"], nodes: 3, stages: STAGES });
  const flags = [`--kubeconfig=${(await cluster.env())["KUBECONFIG"]}`, "--leader-elect=false", "--secure-port=0"];
  const manager = spawn(join(peers, "kube-controller-manager"), flags, { stdio: "ignore" });
  try {
    return await playNodeFailure(cluster, failure, (ms) => sleep(ms));
  } finally {
    manager.kill("SIGKILL");
    await once(manager, "exit");
  }
}

export const readNodeFailureFacts = (): Record<Failure, unknown> => JSON.parse(readFileSync(FACTS_FILE, "utf8"));

/** Plays each failure with kube-controller-manager on Trimast's API, records that, and compares Trimast's controllers with it. */
export async function nodeFailuresCommand(args: string[]): Promise<number> {
  const peers = parseArgs({ args, options: { peers: { type: "string" } } }).values.peers ?? process.env["PEERS"];
  if (peers === undefined) {
    console.error("usage: npm run beside -- node-failures --peers DIR");
    return 2;
  }
  const failures = Object.keys(NODE_FAILURES) as Failure[];
  const facts = Object.fromEntries(await Promise.all(failures.map(async (failure) => [failure, await playOnKubernetes(peers, failure)])));
  writeFileSync(FACTS_FILE, `${JSON.stringify(facts, undefined, 2)}\n`);
  let differing = 0;
  for (const failure of failures) {
    const ours = await playOnTrimast(failure);
    const isSame = isDeepStrictEqual(ours, facts[failure]);
    console.log(`${failure}: ${isSame ? "the same" : `Trimast differs: ${JSON.stringify(ours, undefined, 2)}`}`);
    if (!isSame) differing++;
  }
  return differing === 0 ? 0 : 1;
}
